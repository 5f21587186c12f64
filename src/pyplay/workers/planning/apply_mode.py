"""The mode in which workers apply a plan: each item is checked against its planned step."""

from __future__ import annotations

from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, cast

from pyplay.actions.base import ActionRefused
from pyplay.actions.registry import action_of
from pyplay.plan.approvals import Approvals, stable_address
from pyplay.plan.contradictions import describe_mismatch, edited_lines
from pyplay.plan.model import Call, HostStatus, Plan, Step, Verdict
from pyplay.plan.removals.model import Status
from pyplay.plan.values import differences, is_known, to_stored
from pyplay.source.shapes import is_map
from pyplay.startup.dataclass import dataclass, replace
from pyplay.workers.contract import outcome
from pyplay.workers.contract.doubts import OpenRound
from pyplay.workers.planning.examine import Finding, Terms, examine
from pyplay.workers.planning.ledger import late_intents
from pyplay.workers.planning.leeway import PlanExemption
from pyplay.workers.planning.lifecycle.applied import ReplacingItem, after_removal
from pyplay.workers.planning.recording import RecordedItem, RecordedTask, may_manage, talks
from pyplay.workers.task.task_run import OPEN, RunMode, TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.actions.base import ActionCall, Remote
    from pyplay.playbook.model import Task
    from pyplay.workers.contract.messages import Round, TaskResult
    from pyplay.workers.planning.recording import ExaminedRemote
    from pyplay.workers.task.background import Background
    from pyplay.workers.task.context import TaskContext
    from pyplay.workers.task.item_run import ItemOutcome

CONTRADICTION = "contradiction"
"""The key under which the result of a halted host lists how it differs from the plan."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ApplyOptions:
    """`strict` checks unsettled steps as fully as settled ones. `allow_newer` accepts changed moving values."""

    strict: bool = False
    allow_newer: bool = False
    no_refresh: bool = False  # do not probe settled, unchanged steps again


class ApplyMode(RunMode):
    """Applies `plan`."""

    def __init__(self, plan: Plan, options: ApplyOptions) -> None:
        self._plan, self._options = plan, options
        self._open: dict[tuple[str, int], OpenRound] = {}

    @cached_property
    def _approvals(self) -> Approvals:
        return Approvals(self._plan)

    def begin(self, work: Round) -> None:
        """Store the round's information about hosts whose plan is open-ended."""
        if isinstance(work, OpenRound):
            self._open.update({(host, work.task_id): work for host in work.hosts})

    @cached_property
    def _replacing(self) -> set[str]:
        steps = (step for host in self._plan.hosts.values() for step in host.steps)
        return {stable_address(step.address) for step in steps if step.replacement or step.lifecycle}

    def _replaces(self, task: Task) -> bool:
        return bool(self._replacing) and stable_address(task.address) in self._replacing

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = OPEN) -> TaskRun:
        """Return the guarded run of `task` on `host`."""
        item = partial(_RuledAppliedItem, mode=self) if task.lifecycle or self._replaces(task) else AppliedItem
        item = partial(item, approvals=self._approvals, how=self._options)
        work = self._open.get((host, task.id))
        if work is None:
            return RecordedTask(context, task, host, gate, item)
        leeway = PlanExemption(() if self._options.strict else work.variables, unseen=work.unseen)
        if task.lifecycle:
            item = partial(item, mode=_TriggerMode(self, leeway))
        return _OpenTask(context, task, host, gate, partial(item, leeway=leeway), leeway=leeway)


class _TriggerMode(RunMode):
    """Runs the actions that a task triggers: they are checked against the plan only if the task is."""

    def __init__(self, guarded: RunMode, leeway: PlanExemption) -> None:
        self._guarded, self._leeway = guarded, leeway

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = OPEN) -> TaskRun:
        if self._leeway.granted:
            return RecordedTask(context, task, host, gate, RecordedItem)
        return self._guarded.task_run(context, task, host, gate)


class _OpenTask(RecordedTask):
    """A task on a host whose plan is open-ended. If it gets `leeway`, an open-ended step tells the engine so."""

    def __init__(self, *args: Any, leeway: PlanExemption) -> None:
        super().__init__(*args)
        self._leeway, self._base = leeway, leeway.watching(self._base)

    def skipped(self) -> TaskResult | None:
        result = super().skipped()
        return result and self._marked(result)

    async def _finish(self, result: dict[str, Any], label: Any, **fields: Any) -> TaskResult:
        return self._marked(await super()._finish(result, label, **fields))

    def _marked(self, result: TaskResult) -> TaskResult:
        mark = Step(address=self._task.address, verdict=Verdict.UNDECIDED, open_ended=True)
        return replace(result, steps=(*result.steps, mark)) if self._leeway.granted else result


class _HaltError(Exception):
    """The host must stop; `result` says why."""

    def __init__(self, result: dict[str, Any]) -> None:
        self.result = result
        super().__init__(result["msg"])


def _contradiction(lines: Sequence[str]) -> _HaltError:
    message = (
        "The host no longer matches the plan, so this task and the remaining ones are not applied. Make a new plan."
    )
    return _HaltError(outcome.failure(message, **{CONTRADICTION: list(lines)}))


class AppliedItem(RecordedItem):
    """One item of an apply."""

    def __init__(
        self, *args: Any, approvals: Approvals, how: ApplyOptions, leeway: PlanExemption | None = None, **options: Any
    ) -> None:
        super().__init__(*args, **options)
        self._approvals, self._how, self._leeway = approvals, how, leeway or PlanExemption()
        self._unmade: dict[tuple[str, str], Call] = {}  # planned calls; each guards one call
        self._guarding: Call | None = None
        self._held_to: Step | None = None
        self._settled = True
        self._attempted = self._confirmed = False
        self._halt: _HaltError | None = None

    async def run(self) -> ItemOutcome:
        """Run the item. `ignore_errors` does not apply to a contradiction."""
        await super().run()
        self._outcome.ignore_errors &= not self._outcome.halts
        return self._outcome

    def _step(self, verdict: Verdict, **fields: Any) -> Step:
        if self._confirmed and verdict is Verdict.NONE and not self._calls:  # the controller only counts it
            return Step(address=self._task.address, scope=self._ran_on)
        return super()._step(verdict, **fields)

    async def _call_catching_errors(self) -> tuple[dict[str, Any], bool]:
        try:
            return await super()._call_catching_errors()
        except _HaltError as halt:
            self._outcome.halts = True
            return halt.result, True

    async def _act(self, call: ActionCall, background: Background | None) -> dict[str, Any]:
        again, self._attempted = self._attempted, True
        step = None if again or not talks(call.task) else self._approved(call.args)
        if step is None:
            return await super()._act(call, background)
        if step.replacement or step.lifecycle:
            step = await self._make_way(step)
        if step.answer is not None and is_known(step.answer):
            return to_stored(step.answer)  # a copy
        if self._how.no_refresh and step.verdict is Verdict.NONE and step.settled and not step.detached:
            self._calls, self._route = list(step.calls), step.route
            return to_stored(step.result or {"changed": False})
        if step.verdict is Verdict.NONE and self._settled and not step.calls:
            return await self._unchanged(call)
        self._held_to = step
        self._unmade = {_target(made.module, made.args): made for made in step.calls}
        answer = await super()._act(call, background)
        if step.answer is not None and is_map(answer.get("ansible_facts")):  # those that the plan relied on
            answer["ansible_facts"] |= {
                name: fact for name, fact in step.answer["ansible_facts"].items() if is_known(fact)
            }
        return answer

    async def _make_way(self, step: Step) -> Step:
        """Remove what `step` replaces, and return the step to check the item against.

        Raises _HaltError, ActionRefused.
        """
        return step

    async def _unchanged(self, call: ActionCall) -> dict[str, Any]:
        """Re-probe an action that calls no module on the host, such as synchronize. Raises _HaltError."""
        remote = cast("ExaminedRemote", call.remote).plain
        answer = await action_of(call.task.resolved_action)(replace(call, check_mode=True, remote=remote))
        if answer.get("changed"):
            raise _contradiction([f"{call.task.action}: the plan has no change, but the host needs one"])
        return answer

    def _approved(self, args: Mapping[str, Any]) -> Step | None:
        """Return the item's approved step, or None if the plan left it open. Raises _HaltError."""
        steps = self._approvals.candidates(self._host, self._task.address, self._position)
        status = self._approvals.host(self._host).status
        if status is not HostStatus.PLANNED and not (steps and steps[0].verdict is Verdict.READ):
            ended = outcome.unreachable if status is HostStatus.UNREACHABLE else outcome.failure
            raise _HaltError(ended(f"The host is skipped because it is {status} in the plan."))
        actual = to_stored(args)
        fitting = [step for step in steps if step.arguments is None or not differences(step.arguments, actual)]
        if self._leeway.granted or (not steps and self._approvals.allows_unplanned(self._host, self._play.address)):
            return None
        if not steps:
            raise _contradiction(["the plan does not include this task for this host"])
        if not fitting:
            raise _contradiction(
                [f"the option {name} differs from the plan" for name in differences(steps[0].arguments, actual)]
            )
        step = fitting[0]
        if step.handler and len(fitting) > 1:  # it may run at several flushes, and the plan cannot tell which
            return None
        self._settled = step.settled or self._how.strict
        return step

    async def _announce(self, remote: Any, name: str, args: Mapping[str, Any], how: Mapping[str, Any]) -> None:
        """Write the intents of a call that neither the plan nor the ledger has."""
        witness, pretends = self._witness, self._pretends or how.get("check_mode")
        if witness is None or pretends or not may_manage(self._task.resolved_action) or self._has_receipt(name, args):
            return
        if probe := await late_intents.probe(self._context, remote, name, args, how):
            late_intents.announce(witness, str.__str__(self._host), self._intended(witness, name, args, probe, how))

    async def _examine(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> Finding:
        if self._halt is not None:  # the files of a tree are copied concurrently
            raise self._halt
        if self._leeway.granted:  # a template file is read after the step is found
            self._unmade.clear()
        approved = self._unmade.pop(_target(name, args), None)
        self._guarding = approved or self._guarding  # a job's contradiction comes with its status
        if approved is None:
            await self._announce(remote, name, args, how)
        brief = approved is not None and self._repeats(approved, args)
        terms = Terms(
            job=self._job, approved=approved, settled=self._settled, allow_newer=self._how.allow_newer, brief=brief
        )
        finding = await examine(remote, name, args, terms, **how)
        if finding.contradicted:
            self._halt = _contradiction(self._both_sides(approved or self._guarding, finding))
            raise self._halt
        return finding

    def _repeats(self, planned: Call, args: Mapping[str, Any]) -> bool:
        """Whether the item makes the only call of a settled step that changes nothing, exactly as it was planned."""
        step, task = self._held_to, self._task
        if step is None or step.verdict is not Verdict.NONE or not step.settled or len(step.calls) != 1:
            return False
        if task.async_seconds or task.lifecycle or step.lifecycle or self._pretends:
            return False
        return args == planned.args and not any(each.unknown for each in planned.resources)

    def _note(self, name: str, args: Mapping[str, Any], finding: Finding, how: Mapping[str, Any]) -> None:
        """Add a call to those of the item, unless it went as planned and the ledger holds its step."""
        step, witness = self._held_to, self._witness
        if step and witness and finding.is_as_approved:
            here = self._task.address, self._key(), self._route, self._ran_on
            same = (step.address, step.key, step.route, step.scope or self._host) == here
            self._confirmed = same and witness.is_recorded(str.__str__(self._host), step)
            if self._confirmed:
                return
        super()._note(name, args, finding, how)

    def _both_sides(self, planned: Call | None, finding: Finding) -> list[str]:
        if planned is None:
            return ["the job did nothing, because the host no longer matches the plan"]
        lines, step = describe_mismatch(planned, finding.resources, settled=self._settled), self._held_to
        shows_diffs = self._task.diff in (None, True) and not self._outcome.private
        if shows_diffs and step and step.settled and len(step.calls) == 1 and (step.diffs or not planned.changed):
            lines += edited_lines(step.diffs, finding.result.get("diff"), self._base.environment.secrets.mask)
        return lines


class _RuledAppliedItem(ReplacingItem, AppliedItem):
    """An item of an apply that has lifecycle rules."""

    async def _make_way(self, step: Step) -> Step:
        removed = await self._replace(step)
        if removed is None:
            return step
        if removed.status is not Status.DONE:
            raise _contradiction([removed.reason]) if removed.status is Status.LEFT else ActionRefused(removed.reason)
        self._settled = False
        return after_removal(step) if self._renews is True else step


def _target(module: str, args: Mapping[str, Any]) -> tuple[str, str]:
    """Return a key that distinguishes the calls of one item: copying a tree makes one call per path."""
    family = "copy" if module == "file" else module  # `ignore_changes` turns one into the other
    return family, str(args.get("dest") or args.get("path") or "")
