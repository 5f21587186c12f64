"""Check one task or loop item of an apply against its planned step.

The worker finds the item's step and compares the arguments. It then sends each planned module call along with the real
call. The host compares the plan with its current state before it changes anything. A mismatch is a *contradiction*,
which stops the host. A step that only reads is repeated, and `applied_task` follows up on a result that differs from
the plan.

A step is not *settled* if an earlier task may affect what the plan saw for it. Its state before the change may then
differ, so only the known values of its outcome must match.

Before a change, its *intents* are written to the ledger, so that a crash cannot leave the change unrecorded.

With *look-ahead*, a task starts before the host's earlier tasks have ended. `refuse_ahead()` marks the work that must
not be done so early. A task that is ahead gives up there, and runs in its turn.
"""

from __future__ import annotations

from functools import partial
from itertools import islice, takewhile
from typing import TYPE_CHECKING, Any, cast

from pyplay.actions.base import ActionRefused
from pyplay.actions.registry import action_of
from pyplay.contract import outcome
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.resources.model import Resource, ResourceId, text_digest
from pyplay.planning.apply.deviations import difference_line
from pyplay.planning.apply.device_commands import DeviceCheck
from pyplay.planning.apply.observations import inventory_of, is_forced, may_write_anywhere
from pyplay.planning.apply.rereads import ReadTrail, Reread, explanation, reread_of, source_of
from pyplay.planning.model.removals import RemovalAnswer, Status
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM
from pyplay.planning.model.steps import Call, Expectation, HostStatus, Step, Verdict
from pyplay.planning.model.values import differences, to_stored
from pyplay.planning.record import announcing, traits
from pyplay.planning.record.claiming import may_manage
from pyplay.planning.record.direct_mode import DirectAccess
from pyplay.planning.record.examine import Finding, Terms, examine, find_unchanged
from pyplay.planning.record.protocol import observing_call
from pyplay.planning.record.recording import ItemRecorder, contacts_host
from pyplay.planning.render.contradictions import describe_mismatch, edited_lines, halting_result, has_same_state
from pyplay.playbook.action_table import traits_of
from pyplay.shipping.call_status import CallState
from pyplay.source.blocking import refuse_ahead
from pyplay.startup.dataclass import dataclass, replace
from pyplay.tasks.item_outcome import HaltError, ItemOutcome
from pyplay.tasks.lookahead.guard import is_ahead
from pyplay.tasks.parts import ItemParts, RemoteCall, RunAction, RunAttempts, SendCall
from pyplay.tasks.predictions import LACKS
from pyplay.variables.versions import ABSENT, VERSIONS

if TYPE_CHECKING:
    from collections.abc import Awaitable, Iterator, Mapping, Sequence

    from pyplay.actions.base import ActionCall
    from pyplay.planning.apply.unplanned import PlanExemption
    from pyplay.planning.lifecycle.item import ItemRules
    from pyplay.planning.model.approvals import Approvals
    from pyplay.source.shapes import ModuleOptions, Result
    from pyplay.tasks.interception import InterceptedRemote
    from pyplay.tasks.lookahead.pipelines import CallPosition
    from pyplay.tasks.task_run import TaskRun

_CALLS_PER_WRITE = 32  # the files of a tree whose intents share one wait for the disk
_NO_CONTENT = text_digest("")


@dataclass(frozen=True, slots=True, kw_only=True)
class ApplyOptions:
    """The options of `pyplay apply` that affect workers.

    Attributes:
        strict: Check unsettled steps as fully as settled ones.
        allow_newer: Accept different *moving* values, which change by themselves, such as a package's latest version.
        allow_unplanned_commands: Let a network device get commands that its plan did not show.
        no_refresh: Skip settled steps that change nothing, instead of checking them on the host again.
        planned_at: When the plan was made, in seconds since the epoch.
    """

    strict: bool = False
    allow_newer: bool = False
    allow_unplanned_commands: bool = False
    no_refresh: bool = False
    planned_at: float = 0


def _contradiction(lines: Sequence[str]) -> HaltError:
    return HaltError(halting_result(lines))


@dataclass(frozen=True, slots=True)
class TaskChecks:
    """What the items of the task of `run` share in an apply.

    Attributes:
        trail: Finds the changed reads on which the task depends. None as long as no read has changed.
        rereads: By loop position, the results that differ from the plan. The items add them.
    """

    run: TaskRun
    approvals: Approvals
    options: ApplyOptions
    exemption: PlanExemption
    trail: ReadTrail | None
    rereads: dict[int, Reread]

    def hides_values(self) -> bool:
        """Whether messages about the task must not show values, which may come from a task with `no_log`."""
        reads = self.trail.reads() if self.trail else ()
        return self.run.task.diff not in (None, True) or any(read.is_hidden for read in reads)

    def causes(self, *, volatile: bool = False) -> list[str]:
        """Return lines that name the changed reads on which the task depends."""
        reads = self.trail.reads(volatile=volatile) if self.trail else ()
        source = source_of(self.run.task)
        return explanation(reads, self.run.host, source, volatile=volatile, hidden=self.hides_values())


class AppliedItem:
    """The item of `recorder` in an apply. It has `rules` if its task has lifecycle rules or replaces a resource."""

    def __init__(self, recorder: ItemRecorder, checks: TaskChecks, rules: ItemRules | None) -> None:
        self._recorder, self._item, self._checks, self._rules = recorder, recorder.item, checks, rules
        self._approvals, self._apply_options, self._exemption = checks.approvals, checks.options, checks.exemption
        self._planned_step: Step | None = None  # the step with whose calls the item's calls are compared
        self._reference: Step | None = None  # the step with whose result the item's result is compared
        self._settled = True  # whether the state before the change must match the plan, too

        # The planned calls that have not been made yet, by `_call_key`. Each is used at most once.
        self._planned_calls: dict[tuple[str, str], Call] = {}
        self._last_planned_call: Call | None = None
        self._announced: dict[int, Awaitable[None]] = {}  # by the id of a planned call, the write of its intents

        self._attempted = False  # only the first attempt of a task with `until` has a planned step
        self._may_have_acted = rules is not None  # rules remove and trigger things outside the item's own action
        self._confirmed: bool | None = None  # whether the ledger has the step; None until a call has gone as planned
        self._halt: HaltError | None = None
        strict, allows_more = checks.options.strict, checks.options.allow_unplanned_commands
        self._device = DeviceCheck(recorder, checks.exemption, strict=strict, allows_more=allows_more)

    async def run(self) -> ItemOutcome:
        """Run the item. `ignore_errors` does not apply to a contradiction."""
        # Each `around_` hook wraps one stage of an ordinary run, and gets that stage as `proceed`.
        parts = ItemParts(
            around_attempts=(self._compare_result,),
            action_options=self._recorder.note_options,
            around_action=(self._mark_renewed if self._rules else self._note_effect, self._act, self._device.act),
            around_call=(self._device.call, self._call),
            find_unchanged=find_unchanged,
        )
        parts = self._rules.around(parts) if self._rules else parts
        item_outcome = await self._recorder.run(self._recorder.following_ids(parts), self._steps)
        if item_outcome.halts:
            item_outcome.ignore_errors = False
        return item_outcome

    def _steps(self) -> tuple[Step, ...]:
        """Return the steps that tell the controller what the item has done. An `inert` step changed nothing."""
        # The ledger has already recorded this step, so a minimal step is enough.
        if self._confirmed and not self._recorder.calls and self._recorder.verdict() is Verdict.NONE:
            return (Step(address=self._item.task.address, scope=self._recorder.claimant.machine, inert=True),)
        steps, planned = self._recorder.steps(), self._planned_step
        if planned is not None and planned.harmless and traits.is_temporary_step(planned):
            # A temporary file is neither counted nor recorded in the ledger.
            return tuple(
                step if step.verdict is Verdict.FAILURE else replace(step, verdict=Verdict.NONE, calls=())
                for step in steps
            )
        return steps if self._may_have_acted else tuple(replace(step, inert=True) for step in steps)

    async def _note_effect(self, proceed: RunAction, call: ActionCall) -> Result:
        """Run the action, and note whether it may have changed something. If nothing has, the plan is not used up."""
        answer = None
        try:
            answer = await proceed(call)
            return answer
        finally:
            self._may_have_acted |= not self._is_inert(answer)

    def _is_inert(self, answer: Result | None) -> bool:
        """Whether there is evidence that the last attempt has changed nothing. `answer` is None if it has raised."""
        item, step = self._item, self._reference
        action_traits = traits_of(item.task.resolved_action)
        is_harmless = step is not None and step.harmless and step.expected is Expectation.UNCHANGED
        if is_harmless or (step is not None and step.verdict is Verdict.READ):
            return True  # the plan itself was allowed to run it
        if self._device.has_failed_probe:
            return True
        if action_traits.writes_here or item.context.names.action_plugin(item.task) is not None:
            return False  # it can act without a call to the host
        if all(status.state is CallState.NOT_STARTED for status in item.sent):
            return True  # as after a wrong password for the vault, the login or become
        # "Not changed" is no evidence if it comes from a third-party module or from `uri`.
        tells_of_changes = action_traits.may_manage and not action_traits.is_third_party and action_traits.name != "uri"
        return tells_of_changes and answer is not None and not (answer.get("changed") or answer.get("failed"))

    async def _compare_result(self, proceed: RunAttempts, attempts: int) -> Result:
        """Run the attempts. If their result differs from the plan's, keep both for later checks (see `rereads`)."""
        result = await proceed(attempts)
        if self._reference is None or self._item.outcome.halts or result.get("unreachable"):
            return result
        private, mask = self._item.outcome.private, self._item.base.environment.secrets.mask
        reread = reread_of(self._item.task, self._item.host, self._reference, result, private=private, mask=mask)
        if reread is None:
            return result
        self._checks.rereads[self._recorder.position] = reread
        self._store_facts(reread)
        return dict(reread.stored)

    def _store_facts(self, reread: Reread) -> None:
        """Store the facts that differ from the plan's, along with their planned and fresh versions."""
        facts = list(reread.of_facts())
        if not facts:
            return
        values = {fact.name: fact.stored for fact in facts if fact.stored is not ABSENT}
        versions = {fact.key: fact for fact in facts}
        host = self._item.facts_owner
        self._item.loop_state.store.merge({"facts": {host: values}, VERSIONS: {host: versions}})

    async def _mark_renewed(self, proceed: RunAction, call: ActionCall) -> Result:
        """Run the action. If it replaces its resource, it counts as changed whatever the module says."""
        answer = await proceed(call)
        is_renewed = self._rules is not None and self._rules.is_renewed
        return {**answer, "changed": True} if is_renewed and not answer.get("failed") else answer

    async def _act(self, proceed: RunAction, call: ActionCall) -> Result:
        """Find the item's step, and run the action as far as the step asks for it."""
        is_retry = self._attempted
        self._attempted = True
        step = None if is_retry or not contacts_host(call.task) else self._find_planned_step(call.args)
        if step is None:
            return await proceed(call)
        if step.replacement or step.lifecycle:
            step = await self._remove_replaced(step)
        # A read is repeated, and `_compare_result` looks at what it finds now.
        if step.answer is not None and (step.verdict is Verdict.READ or traits.is_harmless(call.task, call.args)):
            self._reference = step
            return await proceed(replace(call, remote=cast("InterceptedRemote", call.remote).plain))
        self._item.unexpected_facts.update(step.unexpected_facts)
        if step.answer is not None:
            # The plan has seen this task fail, and the user has approved what follows from that.
            answer = to_stored(step.answer)  # a copy
            await self._verify_failure(call, step, answer.pop(LACKS, None))
            return answer
        if self._apply_options.no_refresh and step.verdict is Verdict.NONE and step.settled and not step.detached:
            return self._answer_from_plan(step)
        if step.verdict is Verdict.NONE and self._settled and not step.calls:
            return await self._verify_unchanged(call)
        self._planned_step = self._reference = step
        self._planned_calls = {_call_key(each.module, each.args): each for each in step.calls}
        return await proceed(call)

    def _answer_from_plan(self, step: Step) -> Result:
        """Return the planned result without asking the host, and record the planned calls as if they were made."""
        ledger_view = self._recorder.ledger_view
        binding = ledger_view.planned_binding(step.scope or self._item.host) if ledger_view else ""
        self._recorder.calls = [replace(call, binding=binding) for call in step.calls]
        self._recorder.claimant.route = step.route
        return to_stored(step.result or {"changed": False})

    async def _remove_replaced(self, step: Step) -> Step:
        """Remove the resources that `step` replaces, and return the step to check the item against.

        Raises HaltError or ActionRefused if they cannot be removed.
        """
        refuse_ahead()
        rules = self._rules
        if rules is None or (removed := await _begin_replacement(self._recorder, rules, step)) is None:
            return step
        if removed.status is Status.LEFT:
            raise _contradiction([removed.reason])
        if removed.status is not Status.DONE:
            raise ActionRefused(removed.reason)
        self._settled = False  # the plan saw the host before this removal
        return _after_removal(step) if rules.is_renewed else step

    async def _verify_unchanged(self, call: ActionCall) -> dict[str, Any]:
        """Run the action in check mode, and raise HaltError if it would change something.

        This is used for actions that have no planned module calls to compare, such as synchronize.
        """
        answer = await self._in_check_mode(call)
        if answer.get("changed"):
            raise _contradiction([f"{call.task.action}: the plan has no change, but the host needs one"])
        return answer

    async def _verify_failure(self, call: ActionCall, step: Step, lacks: Sequence[str] | None) -> None:
        """Raise HaltError if the module that failed in the plan would now succeed. It runs only in check mode.

        If the plan has inferred the failure, `lacks` is the kind and identity of the resource that was missing.
        """
        if lacks:
            refuse_ahead()
            remote, missing = self._item.context.remote(self._recorder.probe_request()), ResourceId(*lacks)
            finding = await examine(remote, *observing_call([missing], {missing: {"content": False}}), Terms())
            if any(resource.before is not None for resource in finding.resources):
                raise _contradiction([f"the {missing.kind} {missing.identity} was missing in the plan, but now exists"])
        elif step.calls and step.calls[-1].failed:
            answer = await self._in_check_mode(call)
            if not answer.get("failed"):
                raise _contradiction([f"{call.task.action} failed in the plan, but would now succeed"])

    async def _in_check_mode(self, call: ActionCall) -> dict[str, Any]:
        refuse_ahead()  # the call bypasses look-ahead, so that no later task starts on the strength of its success
        remote = self._item.context.remote(replace(self._recorder.probe_request(), diff=call.diff))
        return await action_of(call.task.resolved_action)(replace(call, check_mode=True, remote=remote))

    def _find_planned_step(self, args: ModuleOptions) -> Step | None:
        """Return the item's planned step, or None if the item may run without one.

        Raises HaltError if the plan does not allow the item.
        """
        steps = self._approvals.candidates(self._item.host, self._item.task.address, self._recorder.position)
        status = self._approvals.host(self._item.host).status
        is_planned_read = bool(steps) and steps[0].verdict is Verdict.READ
        if status is not HostStatus.PLANNED and not is_planned_read:
            make_result = outcome.unreachable if status is HostStatus.UNREACHABLE else outcome.failure
            raise HaltError(make_result(f"The host is skipped because it is {status} in the plan."))
        actual = to_stored(args)
        matching = [step for step in steps if step.arguments is None or not differences(step.arguments, actual)]
        may_run_unplanned = not steps and self._approvals.allows_unplanned(self._item.host, self._item.play.address)
        if self._exemption.granted or may_run_unplanned:
            return None
        if not steps:
            causes = self._checks.causes(volatile=True)
            raise _contradiction(["the plan does not include this task for this host", *causes])
        if not matching:
            raise _contradiction(self._describe_arguments(steps[0].arguments or {}, actual))
        self._device.steps = matching
        step = matching[0]
        if step.handler and len(matching) > 1:  # the handler runs at several flushes, so its step is ambiguous
            return None
        self._settled = step.settled or self._apply_options.strict
        if step.lifecycle and any(is_forced(step, resource) for resource in step.resources):
            self._settled = False
        return step

    def _describe_arguments(self, planned: Mapping[str, Any], actual: Mapping[str, Any]) -> list[str]:
        """Return a line for each argument that differs, followed by the changed reads that may be the cause."""
        mask = self._item.base.environment.secrets.mask
        lines = [
            difference_line(name, planned.get(name), actual.get(name), None if self._checks.hides_values() else mask)
            for name in differences(planned, actual)
        ]
        return lines + self._checks.causes()

    async def _announce_planned(self, call: RemoteCall, planned: Call) -> None:
        """Write the intents of a call that is planned to change something, once it is certain to be sent."""
        step, ledger_view = self._planned_step, self._recorder.ledger_view
        if step is None or step.verdict is not Verdict.CHANGE or ledger_view is None:
            return
        if not any(resource.changes for resource in planned.resources):
            return
        host, key = str.__str__(self._item.host), self._recorder.claimant.key()

        def announce(*calls: Call) -> Awaitable[None]:
            binding = ledger_view.planned_binding(step.scope or host)
            bound = tuple(replace(each, binding=binding) for each in calls)
            return announcing.announce(
                ledger_view, host, replace(step, address=self._item.task.address, key=key, calls=bound)
            )

        if is_ahead() and _only_writes_content(planned):
            # Leave the write to look-ahead, which does it before it sends the call.
            cast("CallPosition", self._item.gate).preparation = partial(announce, planned)
            return
        refuse_ahead()  # after a crash, nobody could tell whether the host had got as far as this call
        await call.remote.start_runner()
        # One write also covers the item's next planned calls, which then only wait for it.
        if id(planned) not in self._announced:
            following = (each for each in self._planned_calls.values() if id(each) not in self._announced)
            calls = [planned, *islice(following, _CALLS_PER_WRITE - 1)]
            write = announce(*calls)
            self._announced.update({id(covered): write for covered in calls})
        await self._announced[id(planned)]

    async def _announce_unplanned(self, call: RemoteCall) -> None:
        """Before an unplanned call, find out what it will change, and write the intents."""
        recorder, ledger_view = self._recorder, self._recorder.ledger_view
        if (
            ledger_view is None
            or recorder.is_check_mode
            or call.options.get("check_mode")
            or not may_manage(self._item.task.resolved_action)
            or recorder.claimant.has_receipt(ledger_view, call)
        ):
            return
        if probe := await announcing.probe(self._item.context, call):
            recorder.note_machine(probe, call.remote.destination.connection)
            await announcing.announce(ledger_view, str.__str__(self._item.host), recorder.predicted_step(call, probe))

    async def _call(self, _proceed: SendCall, call: RemoteCall) -> Result:
        """Make a call and record it, unless it went as planned and the ledger already has its step."""
        finding = await self._recorder.send(call, self._examine)
        step, ledger_view = self._planned_step, self._recorder.ledger_view
        if step and ledger_view and finding.is_as_approved and self._confirmed is None:
            host = str.__str__(self._item.host)
            self._confirmed = self._has_identity_of(step) and ledger_view.is_recorded(host, step)
        if not (finding.is_as_approved and self._confirmed):
            self._recorder.record(call, finding)
        return finding.result

    def _has_identity_of(self, step: Step) -> bool:
        """Whether this is the same task and loop item as in `step`, and reaches the same machine in the same way."""
        claimant = self._recorder.claimant
        actual = self._item.task.address, claimant.key(), claimant.route, claimant.machine
        planned = step.address, step.key, step.route, step.scope or self._item.host
        return actual == planned

    async def _examine(self, call: RemoteCall) -> Finding:
        """Send `call` along with its planned call. Raises HaltError if the host finds a contradiction."""
        # Another call has found a contradiction. Calls can overlap, because the files of a tree are copied
        # concurrently.
        if self._halt is not None:
            raise self._halt
        if self._exemption.granted:  # reading a template file may grant the exemption after the step was found
            self._planned_calls.clear()
        approved = self._planned_calls.pop(_call_key(call.name, call.args), None)
        # An async job reports a contradiction in a later status call.
        self._last_planned_call = approved or self._last_planned_call
        if approved:
            await self._announce_planned(call, approved)
        else:
            await self._announce_unplanned(call)
        brief = approved is not None and self._is_expected_unchanged(approved, call.args)
        terms = Terms(
            job=self._recorder.job,
            approved=approved,
            settled=self._settled,
            allow_newer=self._apply_options.allow_newer,
            brief=brief,
            inventories=self._inventories(approved) if approved is not None and approved.changed else None,
        )
        finding = await examine(call.remote, call.name, call.args, terms, **call.options)
        # Ask again in check mode, without the plan. If there is nothing to change, the contradiction is dropped.
        if finding.contradicted and approved is not None and self._may_find_other_lines(approved):
            refuse_ahead()
            remote = self._item.context.remote(self._recorder.probe_request())
            recheck = await examine(remote, call.name, call.args, Terms(), **call.options)
            if not recheck.result.get("changed") and not recheck.result.get("failed"):
                finding = recheck
        if finding.contradicted:
            self._halt = _contradiction(self._describe_contradiction(approved or self._last_planned_call, finding))
            raise self._halt
        return finding

    def _may_find_other_lines(self, planned: Call) -> bool:
        """Whether the call only has to leave its lines as they are, in a file that an earlier command may have edited.

        A command with `changed_when: false` leaves later steps settled, but may write. That must not stop a task which
        still has nothing to change.
        """
        edits_part_of_file = any(resource.id.kind == "part" for resource in planned.resources)
        if planned.changed or self._apply_options.strict or not edits_part_of_file:
            return False
        actions = (step for step in self._earlier_steps() if step.verdict is Verdict.ACTION)
        return any(traits_of(step.action).runs_command for step in actions)

    def _earlier_steps(self) -> Iterator[Step]:
        return takewhile(lambda step: step is not self._planned_step, self._approvals.host(self._item.host).steps)

    def _inventories(self, planned: Call) -> dict[ResourceId, Mapping[str, Any]]:
        """Return what the directories held that the call removes, unless an earlier task may have added to them."""
        is_settled = self._settled and self._planned_step is not None and self._planned_step.settled
        if not is_settled:
            return {}
        inventories: dict[ResourceId, Mapping[str, Any]] = {}
        for resource in planned.resources:
            if inventory := inventory_of(resource, self._apply_options.planned_at):
                inventories[resource.id] = inventory
        # If an earlier step may have edited the files, only their names must match. `first_check` has compared their
        # versions before that step ran.
        if inventories and any(map(may_write_anywhere, self._earlier_steps())):
            return {key: {**inventory, "versions": None} for key, inventory in inventories.items()}
        return inventories

    def _is_expected_unchanged(self, planned: Call, args: ModuleOptions) -> bool:
        """Whether the host may just confirm the plan for this call, instead of listing its resources.

        That requires a settled step that changes nothing. The call must have exactly the planned arguments.
        """
        step, task = self._planned_step, self._item.task
        if step is None or step.verdict is not Verdict.NONE or not step.settled:
            return False
        if task.async_seconds or task.lifecycle or step.lifecycle or self._recorder.is_check_mode:
            return False
        return args == planned.args and not any(each.unknown for each in planned.resources)

    def _describe_contradiction(self, planned: Call | None, finding: Finding) -> list[str]:
        """Return the lines that say how the host differs from `planned`, with a diff where one may be shown."""
        if planned is None:
            return ["the job did nothing, because the host no longer matches the plan"]
        lines = describe_mismatch(planned, finding.resources, settled=self._settled)
        step = self._planned_step
        shows_diffs = self._item.task.diff in (None, True) and not self._item.outcome.private
        has_diff = step and step.settled and len(step.calls) == 1 and (step.diffs or not planned.changed)
        if step and has_diff and shows_diffs and not self._checks.hides_values():
            lines += edited_lines(step.diffs, finding.result.get("diff"), self._item.base.environment.secrets.mask)
        if not self._settled or has_same_state(planned, finding.resources):
            lines += self._checks.causes()
        return lines


def _only_writes_content(planned: Call) -> bool:
    """Whether the call only gives files a known, new content, which shows after a crash that it was made.

    A validator may take any time, and the calls behind it would meanwhile have intents.
    """
    if planned.args.get("validate"):
        return False
    return all(_gets_new_content(resource) for resource in planned.resources if resource.changes)


def _gets_new_content(resource: Resource) -> bool:
    """Whether `resource` is a file whose planned content is known, not empty, and not what it has now."""
    if resource.id.kind != "path":
        return False
    old_digest = (resource.before or {}).get("content")
    new_digest = (resource.after or {}).get("content")
    return new_digest not in (None, _NO_CONTENT, old_digest)


def _call_key(module: str, args: ModuleOptions) -> tuple[str, str]:
    """Return a key that distinguishes the calls of one item: copying a tree makes one call per path."""
    family = "copy" if module == "file" else module  # `ignore_changes` may turn a copy call into a file call
    return family, str(args.get("dest") or args.get("path") or "")


async def _begin_replacement(recorder: ItemRecorder, rules: ItemRules, step: Step) -> RemovalAnswer | None:
    """Begin the planned replacement of `step`. Return the outcome of its removals, or None if it has none."""
    replacement, ledger_view, item = step.replacement, recorder.ledger_view, recorder.item
    if SPREAD_FROM in step.lifecycle:  # the task has `create_before_destroy` only because another task has it
        recorder.rules |= {CREATE_FIRST: True, SPREAD_FROM: step.lifecycle[SPREAD_FROM]}
    if replacement is None or ledger_view is None or recorder.is_check_mode:
        return None
    is_same_address = step.address == item.task.address
    # Check the triggers again. Even a trigger that was certain in the plan does not fire if the watched task failed
    # and the host continued.
    if replacement.watches and not ledger_view.lifecycle.history.has_fired(
        item.host, replacement.watches, exact=is_same_address
    ):
        return None
    removed = None
    if replacement.removes_first and replacement.removals:
        from pyplay.planning.remove.removal_calls import remove_replaced  # noqa: PLC0415  # rarely needed

        # Another host may have recorded a resource at an endpoint. Only its machine gets the recorded arguments.
        machine = replacement.removals[0].machine
        target = item.target if machine == recorder.machine() else machine
        access = DirectAccess(item.context, item.task, item.host, target)
        removed = await remove_replaced(ledger_view.ledger, replacement.removals, access)
        for text in removed.complaints:
            item.templar().notices.append(Diagnostic("action-failed", text, severity=Severity.WARNING))
    if removed is None or removed.status is Status.DONE:
        rules.is_renewed = replacement.forced
        recorder.replacement = replace(replacement, sure=True)
    return removed


def _after_removal(step: Step) -> Step:
    """Return `step`, reduced to what can still be checked after its old resources have been removed.

    The arguments can still be checked. So can the values that change by themselves, such as a package's latest version.
    """
    calls = tuple(call for call in step.calls if any(resource.moving for resource in call.resources))
    return replace(step, verdict=Verdict.CHANGE, calls=calls)
