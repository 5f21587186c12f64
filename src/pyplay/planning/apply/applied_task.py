"""One task of an apply on one host: stop it if a changed read leads it away from the plan, and publish its own reads.

`applied_item` checks each of its items against the planned step.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.contract.outcome import without_internal_keys
from pyplay.planning.apply.applied_item import AppliedItem, ApplyOptions
from pyplay.planning.apply.rederiving import Rederivation
from pyplay.planning.apply.rereads import ReadTrail, explanation, registered_versions, source_of
from pyplay.planning.lifecycle.item import ItemRules
from pyplay.planning.model.steps import HostStatus, Step, Verdict
from pyplay.planning.record.attachments import Attachments, notes_of, steps_of
from pyplay.planning.record.recording import TaskRecorder
from pyplay.planning.render.contradictions import halting_result
from pyplay.source.blocking import BlockingLookup, without_blocking
from pyplay.startup.dataclass import replace
from pyplay.tasks.item_run import ItemOutcome
from pyplay.tasks.loops import has_loop
from pyplay.tasks.projections import TASK, project
from pyplay.tasks.task_run import TaskHooks, TaskRun
from pyplay.variables.versions import VERSIONS, Versions

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence

    from pyplay.contract.messages import TaskResult
    from pyplay.planning.apply.rereads import Reread
    from pyplay.planning.apply.unplanned import PlanExemption
    from pyplay.planning.lifecycle.triggers import TaskRunFactory
    from pyplay.planning.model.approvals import Approvals
    from pyplay.planning.record.ledger_view import LedgerView
    from pyplay.source.shapes import Result
    from pyplay.tasks.item_run import ItemRun
    from pyplay.tasks.loops import Loop
    from pyplay.variables.store import Store


class AppliedTask(TaskHooks):
    """A task in an apply. If `exemption` is granted, an open-ended step is added to its result to inform the engine.

    `action_run` runs the actions of lifecycle rules. It is None unless the task has rules or replaces a resource.

    Attributes:
        rereads: By loop position, the results that differ from the plan. The items add them.
    """

    def __init__(
        self,
        run: TaskRun,
        ledger_view: LedgerView | None,
        approvals: Approvals,
        options: ApplyOptions,
        *,
        exemption: PlanExemption,
        action_run: TaskRunFactory | None,
    ) -> None:
        self._run, self._recorder, self._action_run = run, TaskRecorder(run, ledger_view), action_run
        self.approvals, self.options, self.exemption = approvals, options, exemption
        run.base = exemption.watching(run.base)
        self.rereads: dict[int, Reread] = {}
        self._trail: ReadTrail | None = None
        self._check: Rederivation | None = None
        store: Store | None = getattr(run.context.variables, "store", None)  # a trigger's action has none
        if store is not None and VERSIONS in store.used:
            self._trail = ReadTrail(store)
            run.base = self._trail.watching(run.base)
            self._check = Rederivation(
                run.task, run.host, run.base, trail=self._trail, approvals=approvals, names=run.context.names
            )

    @property
    def hides_values(self) -> bool:
        """Whether messages about the task must not show values, which may come from a task with `no_log`."""
        reads = self._trail.reads() if self._trail else ()
        return self._run.task.diff not in (None, True) or any(read.is_hidden for read in reads)

    def causes(self, *, volatile: bool = False) -> list[str]:
        """Return lines that name the changed reads on which the task depends."""
        reads = self._trail.reads(volatile=volatile) if self._trail else ()
        return explanation(
            reads, self._run.host, source_of(self._run.task), volatile=volatile, hidden=self.hides_values
        )

    async def run(self) -> TaskResult:
        """Run the task, and add the versions of its variables to its result."""
        with self._recorder.replay_key():
            return self.skipped() or self._with_versions(self._mark_if_exempt(await self._recorder.run_items(self)))

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        """Apply `item`. Its conditions see the loop item as the fresh values determine it."""
        recorder = self._recorder.recorder_of(item)
        item.overrides = self._check.fresh_variables(recorder.position) if self._check else None
        rules = self._action_run and ItemRules(recorder, self._action_run, replaces=True)
        return AppliedItem(recorder, self, rules).run()

    # -- before it runs ------------------------------------------------------------------------------------------

    def skipped(self) -> TaskResult | None:
        """Return the result of a task that `when` skips, if the plan has skipped it, too."""
        result = self._recorder.skipped()
        try:
            if result is None or (self._check and without_blocking(self._deviation, [{}])):
                return None
        except BlockingLookup:
            return None
        return self._mark_if_exempt(result)

    async def evaluate_loop(self, proceed: Callable[[], Awaitable[Loop | None]]) -> Loop | None:
        """Return the task's loop. If the task differs from the plan, make a contradiction its only outcome instead."""
        loop, run = await proceed(), self._run
        if self._check is None:
            return loop
        items: list[dict[str, Any]] = list(loop.variables()) if loop else [] if has_loop(run.task) else [{}]
        if not (lines := await run.context.evaluator.run(self._deviation, items)):
            return loop
        run.outcomes.clear()
        private, action = run.is_private_without_items(), run.task.resolved_action
        run.outcomes.append(ItemOutcome(halting_result(lines), private=private, action=action, halts=True))
        return None

    def _deviation(self, items: Sequence[Mapping[str, Any]]) -> list[str]:
        found = self._check and self._check.deviation(items, lambda: self.hides_values)
        if (
            not found
            or self.exemption.granted
            or self.approvals.host(self._run.host).status is not HostStatus.PLANNED
            or self.approvals.allows_unplanned(self._run.host, self._run.play.address)
        ):
            return []
        return found.lines + self.causes(volatile=found.by_condition)

    # -- its result ----------------------------------------------------------------------------------------------

    def _with_versions(self, finished: TaskResult) -> TaskResult:
        if versions := {each.key: each for each in self._versions(finished)}:
            by_host = finished.store.get(VERSIONS, {})
            own = {**by_host.get(self._run.host, {}), **versions}
            return replace(finished, store={**finished.store, VERSIONS: {**by_host, self._run.host: own}})
        return finished

    def _versions(self, finished: TaskResult) -> Iterator[Versions]:
        """Yield the versions of the variables that the task registers or sets. Its items handle the facts."""
        if self._check is not None:
            yield from self._check.versions(finished.store.get("set_facts", {}).get(self._run.host, {}))
        if not self.rereads or finished.halts or (finished.looped and "results" not in finished.result):
            return
        stored = without_internal_keys(finished.result)
        whole = registered_versions(finished.register or f"{TASK}.result", stored, self.rereads, looped=finished.looped)
        if finished.register:
            yield whole
        elif finished.register_vars and self._run.templates:
            fresh, planned = (self._projected(each, looped=finished.looped) for each in (whole.fresh, whole.planned))
            for name, value in finished.register_vars.items():
                if (fresh[name], planned[name]) != (value, value):
                    yield Versions("set_facts", name, value, fresh[name], planned[name], whole.reads)

    def _projected(self, result: Result, *, looped: bool) -> dict[str, Any]:
        """Return the variables that the task's `register` mapping derives from `result`."""
        value = {"result": result["results"][-1] if looped else result, "polymorphic_result": result}
        variables = {**self._run.loop_state.overlay, TASK: value | ({"loop_result": result} if looped else {})}
        return project(self._run.base.with_vars(variables), self._run.templates)[0]

    def _mark_if_exempt(self, result: TaskResult) -> TaskResult:
        if not self.exemption.granted:
            return result
        mark = Step(address=self._run.task.address, verdict=Verdict.UNDECIDED, open_ended=True)
        return replace(result, attachments=Attachments((*steps_of(result), mark), notes_of(result)))
