"""Run one task of an apply on one host, and stop the host if the task would not do what the plan showed.

An apply repeats the tasks that only read, such as `stat`, and they may find something else now. That matters only if it
changes what a later task does. So there are three stages:

1. If a read has changed since the plan, `deviation_check` checks that the task still does what the plan showed.
2. `applied_item` runs each item, and checks it against its planned step.
3. If the task's own result differs from the plan's, the variables that it sets keep the plan's value beside the new
   one, in a `Versions` (see `rereads`). The first stage of later tasks compares the two.

A task that the plan could not predict, such as one in an include with an unknown name, skips these checks. Its
`exemption` says so (see `unplanned`).
"""

from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from typing import Any

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result, Variables
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.variables.store import Store
from pyplay.language.variables.versions import VERSIONS, Versions
from pyplay.state.apply.worker.applied_item import AppliedItem
from pyplay.state.apply.worker.changed_reads import ReadTracker
from pyplay.state.apply.worker.deviation_check import DeviationCheck
from pyplay.state.apply.worker.later_stops import later_stop
from pyplay.state.apply.worker.plan_exemption import PlanExemption
from pyplay.state.apply.worker.rechecks import PlannedCalls
from pyplay.state.apply.worker.rereads import registered_versions
from pyplay.state.apply.worker.task_checks import ApplyOptions, TaskChecks
from pyplay.state.lifecycle.item_rules import ItemRules
from pyplay.state.lifecycle.triggers import TaskRunFactory
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.render.contradictions import halting_result
from pyplay.state.recording.worker.api import Attachments, TaskRecorder, contacts_host
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.contract.outcome import without_internal_keys
from pyplay.tasks.contract.uncertainty import Upcoming
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.loops import Loop, has_loop
from pyplay.tasks.projections import TASK, project
from pyplay.tasks.task_run import TaskHooks, TaskRun
lazy from pyplay.state.apply.observe.task_watch import TaskWatch
lazy from pyplay.state.apply.worker.stopped_hosts import LostReads
lazy from pyplay.state.apply.worker.unlisted_removals import UnlistedRemovals
lazy from pyplay.state.plan.model.approvals import Approvals
lazy from pyplay.state.recording.worker.api import LedgerView


class AppliedTask(TaskHooks):
    """A task in an apply. `action_run` runs the tasks of an `action_trigger`; None turns lifecycle rules off.

    `upcoming` lists the host's later tasks in a rolling play. It is set when a read has just changed. Those tasks are
    then checked before this one runs, so that a host which must stop does so before it is drained (`later_stops`).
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
        removals: UnlistedRemovals | None,
        planned_calls: PlannedCalls | None,
        lost_reads: LostReads,
        watch: TaskWatch,
        upcoming: Upcoming | None,
    ) -> None:
        self._run = run
        self._upcoming = upcoming
        self._ledger_view = ledger_view
        self._recorder = TaskRecorder(run, ledger_view)
        self._action_run = action_run
        store: Store | None = getattr(run.context.variables, "store", None)  # a trigger's action has none
        # Until a variable has `Versions`, no read has changed, so there is nothing to track.
        tracker = ReadTracker(store) if store is not None and VERSIONS in store.used else None
        # Both the exemption and the tracker depend on which variables the task's templates read.
        run.base = lost_reads.watching(exemption.watching(run.base))
        if tracker:
            run.base = tracker.watching(run.base)
        # Each item whose result differs from the plan's adds it to `rereads`.
        self._checks = TaskChecks(
            run,
            approvals,
            options,
            exemption,
            tracker,
            rereads={},
            removals=removals,
            planned_calls=planned_calls,
            lost_reads=lost_reads,
            watch=watch,
        )
        self._deviations = DeviationCheck(run, tracker, approvals) if tracker else None

    async def run(self) -> TaskResult:
        """Run the task, and add the `Versions` of its variables to its result."""
        # Lookups return what they returned in the plan.
        with self._recorder.replay_key(), self._watching_sources():
            if skipped := self.skipped():
                return skipped
            result = await self._recorder.run_items(self)  # calls `evaluate_loop` and `run_item`
            result = self._with_versions(self._mark_if_exempt(self._halt_if_objected(result)))
            return self._checks.watch.added_to(result, self._ledger_view)

    def _watching_sources(self) -> AbstractContextManager[None]:
        """Return a context that notices if the task reads a rewritten file, or a lookup with a new result."""
        options = self._checks.options
        return self._checks.exemption.watching_sources(
            strict=options.strict, writes_on_controller=bool(options.task_log), may_lack_files=options.may_lack_files
        )

    # -- 1. before it runs ---------------------------------------------------------------------------------------

    def skipped(self) -> TaskResult | None:
        """Return the result of a task that `when` skips, if the plan has skipped it, too.

        This is a shortcut. If it returns None, the task takes the full path through `evaluate_loop`, which reports any
        difference from the plan.
        """
        if self._upcoming:  # only `evaluate_loop` checks the later tasks
            return None
        with self._watching_sources():
            result = self._recorder.skipped()
        if result is None or self._checks.objections(is_verified=False):
            return None
        try:
            # `[{}]` is a single item without loop variables.
            deviates = self._deviations is not None and without_blocking(self._deviation_lines, [{}])
        except BlockingLookup:  # only `evaluate_loop` can wait for a lookup
            return None
        return None if deviates else self._mark_if_exempt(result)

    async def evaluate_loop(self, proceed: Callable[[], Awaitable[Loop | None]]) -> Loop | None:
        """Return the task's loop. If this task or an upcoming one deviates from the plan, stop the host instead."""
        run = self._run
        loop = await proceed()
        self._checks.watch.is_parallel = loop is not None and min(loop.parallel, len(loop.items)) > 1
        if self._deviations is None:
            return loop
        items: list[Variables] = list(loop.variables()) if loop else []
        if not loop and not has_loop(run.task):
            items = [{}]  # the task itself is its only item
        lines = await run.context.evaluator.run(self._deviation_lines, items)
        if not lines and self._upcoming:
            lines = await run.context.evaluator.run(later_stop, self._checks, self._upcoming)
        if not lines:
            return loop
        private = run.is_private_without_items()
        action = run.task.resolved_action
        run.outcomes[:] = [ItemOutcome(halting_result(lines), private=private, action=action, halts=True)]
        return None

    def _deviation_lines(self, items: Sequence[Variables]) -> list[str]:
        """Return how the task deviates and why, or [] if it matches the plan or is allowed to deviate."""
        checks = self._checks
        deviation = self._deviations.find(items, checks.hides_values) if self._deviations else None
        if not deviation:
            return []
        is_play_planned = checks.approvals.covers_play(self._run.host, self._run.play.address)
        if not is_play_planned or checks.may_differ():
            return []
        return deviation.lines + checks.causes(volatile=deviation.by_condition)

    # -- 2. its items --------------------------------------------------------------------------------------------

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        """Apply `item`. If it comes from a volatile value, its `when` sees the new value instead of the plan's."""
        recorder = self._recorder.recorder_of(item)
        item.overrides = self._deviations.fresh_variables(recorder.position) if self._deviations else None
        rules = ItemRules(recorder, self._action_run, replaces=True) if self._action_run else None
        return AppliedItem(recorder, self._checks, rules).run()

    # -- 3. its result -------------------------------------------------------------------------------------------

    def _halt_if_objected(self, result: TaskResult) -> TaskResult:
        """Return `result`, or one that stops the host if the task has read a value that it must not rely on.

        For example, its `when` reads a variable of a host that the apply stopped before setting it. The task may then
        have been skipped wrongly. A `debug` is exempt, since it only prints.
        """
        lines = self._checks.objections(is_verified=self._has_step_for(result))
        if result.halts or not lines or traits_of(self._run.task.resolved_action).name == "debug":
            return result
        return TaskResult(
            host=result.host,
            task_id=result.task_id,
            result=halting_result(lines),
            failed=True,
            halts=True,
            private=result.private,
            name=result.name,
            action=result.action,
            attachments=result.attachments,
        )

    def _has_step_for(self, result: TaskResult) -> bool:
        """Whether the task was compared with one planned step: it contacts its host, ran, and has no loop.

        Only that comparison shows whether a lookup's new result has made a difference to the task.
        """
        return contacts_host(self._run.task) and not (result.skipped or result.looped)

    def _mark_if_exempt(self, result: TaskResult) -> TaskResult:
        """If the task was not checked, add a step that says so. Tasks that use its variables are then exempt, too."""
        checks = self._checks
        # A lookup gave the task another result than in the plan, and no step has shown that this is harmless.
        if checks.exemption.new_result and not self._has_step_for(result):
            checks.may_differ()  # called for its side effect: it grants the exemption, except under `--strict`
        if not checks.exemption.granted:
            return result
        mark = Step(address=self._run.task.address, verdict=Verdict.UNDECIDED, open_ended=True)
        attachments: Attachments = result.attachments or Attachments()
        return replace(result, attachments=attachments._replace(steps=(*attachments.steps, mark)))

    def _with_versions(self, finished: TaskResult) -> TaskResult:
        """Add `Versions` for what the task sets or registers to `finished`. Its items have added those for facts."""
        host = self._run.host
        variables: list[Versions] = []
        if self._deviations:
            set_facts = finished.store.get("set_facts", {}).get(host, {})
            variables += self._deviations.versions(set_facts)
        variables += self._registered_versions(finished)
        versions = {variable.key: variable for variable in variables}
        if not versions:
            return finished
        by_host = dict(finished.store.get(VERSIONS, {}))
        by_host[host] = {**by_host.get(host, {}), **versions}
        return replace(finished, store={**finished.store, VERSIONS: by_host})

    def _registered_versions(self, finished: TaskResult) -> Iterator[Versions]:
        """If the result differs from the plan's, yield `Versions` for the variables that `register` makes of it."""
        rereads = self._checks.rereads
        looped = finished.looped
        if not rereads or finished.halts or (looped and "results" not in finished.result):
            return
        stored = without_internal_keys(finished.result)
        whole_result = registered_versions(finished.register or f"{TASK}.result", stored, rereads, looped=looped)
        if finished.register:
            yield whole_result
        elif finished.register_vars and self._run.templates:  # `register` is a mapping from names to expressions
            fresh = self._projected(whole_result.fresh, looped=looped)
            planned = self._projected(whole_result.planned, looped=looped)
            for name, value in finished.register_vars.items():
                if (fresh[name], planned[name]) != (value, value):
                    yield Versions(
                        "set_facts",
                        name,
                        stored=value,
                        fresh=fresh[name],
                        planned=planned[name],
                        reads=whole_result.reads,
                    )

    def _projected(self, result: Result, *, looped: bool) -> dict[str, Any]:
        """Return the variables that the task's `register` mapping derives from `result`."""
        # The mapping's expressions read the result from the variable `_task`, as in `rc: _task.result.rc`.
        task_variable = {"result": result["results"][-1] if looped else result, "polymorphic_result": result}
        if looped:
            task_variable["loop_result"] = result
        run = self._run
        templar = run.base.with_vars({**run.loop_state.overlay, TASK: task_variable, **run.last_item_vars})
        values, _errors = project(templar, run.templates)
        return values
