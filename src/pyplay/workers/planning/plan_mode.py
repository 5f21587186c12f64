"""The mode in which workers plan: tasks are probed, and what they register may be unknown."""

from __future__ import annotations

import asyncio
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.plan.forecast import REGROUPS
from pyplay.plan.model import CONTROLLER, WHOLE_TASK, Verdict
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.lifecycle.rules import asks_for_replacement
from pyplay.playbook.model import LoopControl
from pyplay.startup.dataclass import replace
from pyplay.templating.unknowns.value import Unknown
from pyplay.workers.contract import outcome
from pyplay.workers.contract.doubts import MAY_NOT_CHANGE, Doubt, PlanRound
from pyplay.workers.planning.conditions import any_of, weigh
from pyplay.workers.planning.foreseen import FORESEEN
from pyplay.workers.planning.journal import Journal, variables_of
from pyplay.workers.planning.lookups import PlannedLookups
from pyplay.workers.planning.planned_item import PlannedItem, doubt_behind
from pyplay.workers.planning.recording import RecordedTask, talks
from pyplay.workers.task.keywords import FalseCondition
from pyplay.workers.task.task_run import OPEN, RunMode, TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.playbook.model import Task
    from pyplay.workers.contract.messages import Round, TaskResult
    from pyplay.workers.planning.ledger.witness import StackObserver
    from pyplay.workers.task.context import TaskContext
    from pyplay.workers.task.item_run import ItemOutcome, ItemRun
    from pyplay.workers.task.loops import Loop

_OF_FAILURE = ("ansible_failed_task", "ansible_failed_result")
_SUMMARY = ("changed", "skipped", "warnings", "deprecations")


class PlanMode(RunMode):
    """Plans tasks. `journal` is the path of the empty file through which workers share their forecasts.

    A plan that is `only_shown` leaves out what only its apply would need.
    """

    def __init__(self, journal: str, *, only_shown: bool = False) -> None:
        self._path, self._only_shown = journal, only_shown
        self._routes: dict[str, object] = {}
        self._rounds: dict[str, PlanRound] = {}

    @cached_property
    def _journal(self) -> Journal:
        return Journal(self._path)

    def lookups(self, lookups: Mapping[str, Callable[..., Any]]) -> Mapping[str, Callable[..., Any]]:
        """Return lookups that know of unknowns."""
        return PlannedLookups(lookups, lambda: self._journal.forecast(CONTROLLER))

    def begin(self, work: Round) -> None:
        """Store the round's information about its hosts, and read the other workers' predictions."""
        self._journal.refresh()
        if isinstance(work, PlanRound):
            self._rounds.update(dict.fromkeys(work.hosts, work))

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = OPEN) -> TaskRun:
        """Return the run that plans `task` on `host`."""
        item = partial(PlannedItem, routes=self._routes, only_shown=self._only_shown)
        if _is_ruled(task, host, context.witness):
            from pyplay.workers.planning.lifecycle.planned import RuledPlannedItem  # noqa: PLC0415  # few tasks have rules

            item, gate = partial(RuledPlannedItem, mode=self), OPEN  # rules look at the items before
        return _PlannedTask(context, task, host, gate, item, journal=self._journal, work=self._rounds[host])


def _is_ruled(task: Task, host: str, witness: StackObserver | None) -> bool:
    """Whether `task` has rules, or may have to replace something."""
    if witness is None or not talks(task):
        return bool(task.lifecycle)
    elsewhere = task.delegate_to or not traits_of(task.resolved_action).name
    return bool(asks_for_replacement(task) or elsewhere or any(map(witness.lifecycle.tainted, (host, CONTROLLER))))


class _PlannedTask(RecordedTask):
    def __init__(
        self,
        context: TaskContext,
        task: Task,
        host: str,
        gate: TaskGate,
        item: Callable[..., PlannedItem],
        *,
        journal: Journal,
        work: PlanRound,
    ) -> None:
        super().__init__(context, task, host, gate, partial(item, journal=journal, guarded=work.guarded))
        self._journal, self._doubt = journal, work.doubt
        self._items_known = True
        self._length_known = True
        self._turns: dict[int, asyncio.Event] = {}  # of the items that wait for those before them
        self._of_failure: dict[str, Any] = {}
        if work.doubt is not None and work.doubt.contingent:
            self._of_failure = dict.fromkeys(_OF_FAILURE, Unknown(work.doubt.reason))
            self._base = self._base.with_vars(self._of_failure)
        if cause := journal.forecast(CONTROLLER).marked(REGROUPS):
            unknown = Unknown(f"the groups after '{cause}'", defined=True)
            self._base = self._base.with_vars({"groups": unknown, "group_names": unknown})

    def _item_class(self, item_vars: Mapping[str, Any]) -> Callable[..., ItemRun]:
        make = partial(super()._item_class(item_vars), doubt=self._doubt, turn=self._turn)
        return make if self._items_known else partial(make, position=WHOLE_TASK)

    async def _turn(self, position: int) -> None:
        """Wait until the items before `position` are planned."""
        if position > len(self._outcomes):
            await self._turns.setdefault(position, asyncio.Event()).wait()

    async def _loop(self) -> Loop | None:
        try:
            return await super()._loop()
        except AuthorError as error:
            self._doubt = self._doubt or doubt_behind(error, self._journal.forecast(variables_of(self._host)))
            if self._doubt is None:
                raise
        self._items_known = False
        self._outcomes.append(await self.item({}).run())
        return None

    async def _skip_without_items(self, error: AuthorError) -> dict[str, Any] | None:
        """If the items are unknown, so are the loop's variables: `item.name is defined` skips nothing."""
        item_vars: dict[str, Any] = {}
        if doubt := self._doubt or doubt_behind(error, self._journal.forecast(variables_of(self._host))):
            control = self._task.loop_control or LoopControl()
            names = [str(self._base.resolve(name)) for name in (control.loop_var, control.index_var) if name]
            item_vars = dict.fromkeys((*names, "ansible_loop"), Unknown(doubt.reason, doubt.decided_by, defined=True))
        verdict = await self._weigh(self._task.when, item_vars)
        return outcome.skipped(verdict.condition) if isinstance(verdict, FalseCondition) else None

    async def _should_break(self, ended: ItemOutcome, item_vars: Mapping[str, Any]) -> bool:
        control = self._task.loop_control
        if control is not None and isinstance(await self._weigh(control.break_when, item_vars), Unknown):
            self._length_known = False
            return False
        return await super()._should_break(ended, item_vars)

    async def _weigh(self, conditions: Any, item_vars: Mapping[str, Any]) -> FalseCondition | Unknown | None:
        """Evaluate conditions; if they are unknown, the remaining items become uncertain."""
        try:
            verdict = await self._context.evaluator.run(weigh, self._item_templar(item_vars), conditions, "when")
        except AuthorError:
            return None
        if isinstance(verdict, Unknown):
            self._doubt = self._doubt or Doubt(verdict.reason, verdict.decided_by)
        return verdict

    async def _pause(self) -> None:
        """Do not wait between items."""

    def _emit(self, ended: ItemOutcome, label: Any, *, retry: bool = False) -> None:
        """Give the next item its turn. Items are not reported: the steps come with the task's result."""
        del ended, label, retry
        if turn := self._turns.pop(len(self._outcomes), None):
            turn.set()

    async def _with_projections(self, finished: TaskResult, result: dict[str, Any]) -> TaskResult:
        unknown = next((ended.result[FORESEEN] for ended in self._outcomes if FORESEEN in ended.result), None)
        if unknown is None:
            return await super()._with_projections(finished, result)
        return replace(finished, projected=dict.fromkeys(self._templates, unknown.derived(defined=True)))

    async def _finish(self, result: dict[str, Any], label: Any, **fields: Any) -> TaskResult:
        if not any(FORESEEN in ended.result for ended in self._outcomes):
            return await super()._finish(self._needed(result), label, **fields)
        finished = await super()._finish(result, label, **fields)
        foreseen = result[FORESEEN] if FORESEEN in result else self._foreseen_loop(result)
        projected = {finished.register: foreseen} if finished.register else finished.projected
        if self._of_failure:  # they outlast the rescue
            projected = self._of_failure | (projected or {})
        plain = {**outcome.public(result), MAY_NOT_CHANGE: foreseen["changed"] is not True}
        return replace(finished, register=None, projected=projected, result=plain)

    def _needed(self, result: dict[str, Any]) -> dict[str, Any]:
        """Return what the controller reads of `result`. A plan shows steps, so the rest need not be sent."""
        if self._task.register or result.get("failed") or result.get("unreachable") or not talks(self._task):
            return result
        return {key: result[key] for key in _SUMMARY if key in result}

    def _foreseen_loop(self, result: Mapping[str, Any]) -> Any:
        """Return what later tasks see of a loop that has an item with an unknown result."""
        items = [
            _with_item(ended.result[FORESEEN], item_vars) if FORESEEN in ended.result else outcome.public(ended.result)
            for ended, (_, item_vars) in zip(self._outcomes, self._positions.values(), strict=True)
        ]
        states = {key: any_of([item[key] for item in items]) for key in ("changed", "failed")}
        unknown = next(item for item in items if isinstance(item, Unknown))
        if not self._length_known:
            return unknown.derived(defined=True)
        if any(
            step.verdict in (Verdict.UNDECIDED, Verdict.CONTINGENT) for each in self._outcomes for step in each.steps
        ):
            states["skipped"] = unknown.derived()
        return {**outcome.public(result), **states, "results": items}


def _with_item(foreseen: Unknown, item_vars: Mapping[str, Any]) -> Unknown:
    members = foreseen.members or dict.fromkeys(("changed", "failed", "skipped", "skip_reason"), foreseen.derived())
    return foreseen.derived(members={**members, **item_vars})
