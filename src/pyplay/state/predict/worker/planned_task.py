"""Plan one task on one host: evaluate its loop, give each item to `planned_item`, and combine their results.

A result may be `Unknown` until the plan is applied. If one item's `changed` is unknown and none is true, the loop's is
unknown, too.

The scheduler cannot work with unknowns. So `register` gets the predicted result, and the scheduler a plain one with two
extra keys: whether the task may change nothing after all, and whether it is expected to change something.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import ResultView
from pyplay.language.playbook.addresses import loop_key
from pyplay.language.playbook.model import LoopControl
from pyplay.language.templating.unknowns.present import Present
from pyplay.language.templating.unknowns.value import Unknown, expected_value
from pyplay.state.lifecycle.triggers import TaskRunFactory
from pyplay.state.plan.model.conditions import any_of
from pyplay.state.plan.model.steps import WHOLE_TASK
from pyplay.state.predict.worker.expectation import Reach
from pyplay.state.predict.worker.forecast_log import ForecastLog
from pyplay.state.predict.worker.item_probe import ItemProbe
from pyplay.state.predict.worker.outside_calls import digest_of
from pyplay.state.predict.worker.planned_conditions import PlannedConditions
from pyplay.state.predict.worker.planned_item import PlannedItem
from pyplay.state.predict.worker.planned_variables import PlannedVariables
from pyplay.state.predict.worker.predicted_results import PREDICTED_RESULT_KEY
from pyplay.state.predict.worker.present_values import with_loop_variables
from pyplay.state.predict.worker.withholding import Withholding
from pyplay.state.recording.worker.api import Attachments, TaskRecorder, contacts_host, steps_of
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.contract.uncertainty import EXPECTS_CHANGE, MAY_NOT_CHANGE, PlanRound, Uncertainty
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.loops import Loop
from pyplay.tasks.task_run import TaskHooks, TaskRun
lazy from pyplay.state.recording.worker.api import LedgerView

_SUMMARY_KEYS = ("changed", "skipped", "warnings", "deprecations")


class TaskSetup(NamedTuple):
    """What `PlanMode` provides for planning one task.

    Attributes:
        routes: By host, the last connection and become options that worked.
        only_shown: Whether the data that only an apply needs is omitted.
        action_run: Plans the tasks of an `action_trigger`. None switches all lifecycle handling off.
    """

    forecasts: ForecastLog
    ledger_view: LedgerView | None
    routes: dict[str, object]
    only_shown: bool
    action_run: TaskRunFactory | None


class PlannedTask(TaskHooks):
    """Plans the task of `run`.

    `work` is the scheduler's request. Its `uncertainty` says why the real run may not reach the task, as with a handler
    whose notifying task may or may not change something.
    """

    is_live = False  # items are not reported one by one, since their steps are part of the task's result

    def __init__(self, run: TaskRun, work: PlanRound, setup: TaskSetup) -> None:
        self._run = run
        self._round = work
        self._setup = setup
        self._recorder = TaskRecorder(run, setup.ledger_view)
        self._variables = PlannedVariables(run, work, setup.forecasts)
        self._withholding = Withholding(run.task, run.host, setup.forecasts)
        run.base = self._withholding.watch(run.base)
        self.conditions = self._conditions = PlannedConditions(work.uncertainty)
        self._items: dict[int, PlannedItem] = {}  # by loop position; look-ahead may start one a second time
        self._item_order = _ItemOrder(run)
        self._is_loop_unknown = False  # if the loop cannot be evaluated, one item stands for all

    def skipped(self) -> TaskResult | None:
        """Return the task's result if it can be told at once that `when` skips it."""
        self._withholding.cover_lookups()
        if skipped := self._recorder.skipped():
            self._withholding.pass_on(skipped, self._run.base)
        return skipped

    async def run(self) -> TaskResult:
        """Plan the task, and return its result with its steps attached."""
        with self._recorder.replay_key():  # stores what lookups return, so that the apply gets the same
            if skipped := self.skipped():
                return skipped
            finished = await self._recorder.run_items(self)  # calls the hooks of the next section
            self._withholding.pass_on(finished, self._run.base)
            return self._with_ledger_data(self._for_scheduler(finished))

    # -- the loop ------------------------------------------------------------------------------------------------

    async def evaluate_loop(self, proceed: Callable[[], Awaitable[Loop | None]]) -> Loop | None:
        """Return the task's loop. If its items are unknown, plan one undecided step for the whole task instead."""
        try:
            return await proceed()
        except AuthorError as error:
            self._conditions.uncertainty = self._uncertainty_about(error)
            if self._conditions.uncertainty is None:
                raise
        self._is_loop_unknown = True
        self._run.outcomes.append(await self._run.run_item({}))
        return None

    def stand_ins(self, error: AuthorError) -> Mapping[str, Any]:
        """Return unknown loop variables, so that `when: item.name is defined` does not skip the task."""
        if (uncertainty := self._uncertainty_about(error)) is None:
            return {}
        control = self._run.task.loop_control or LoopControl()
        names = [str(self._run.base.resolve(name)) for name in (control.loop_var, control.index_var) if name]
        unknown = Unknown(uncertainty.reason, uncertainty.decided_by, defined=True)
        return dict.fromkeys((*names, "ansible_loop"), unknown)

    def _uncertainty_about(self, error: AuthorError) -> Uncertainty | None:
        """Return why the real run may not hit `error`, or None if it is certain to."""
        return self._conditions.uncertainty or self._variables.uncertainty_about(error)

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        """Plan `item`."""
        self._withholding.cover_lookups()  # an earlier item may have planned the tasks of an `action_trigger`
        setup = self._setup
        recorder = self._recorder.recorder_of(item)
        recorder.only_shown = setup.only_shown
        if self._is_loop_unknown:
            recorder.position = WHOLE_TASK
        planned = PlannedItem(
            ItemProbe(
                recorder, setup.forecasts, self._item_order.wait_for_earlier_items, setup.routes, self._withholding
            ),
            self._conditions.uncertainty,
            self._reach_of_next_item(),
            self._variables,
            has_rescue=self._round.has_rescue,
            action_run=setup.action_run,
        )
        self._items[recorder.position] = planned
        return planned.run()

    def _reach_of_next_item(self) -> Reach:
        """Return whether the apply is certain, and whether it is expected, to get as far as the next item."""
        is_certain = self._conditions.uncertainty is None
        if self._conditions.may_break:  # `break_when` may have ended the loop
            return Reach(is_certain, expected=None)
        if self._round.uncertainty is None:
            return Reach(is_certain, expected=True)
        return Reach(is_certain, self._round.uncertainty.expected)

    def item_ended(self) -> None:
        """Tell the later items if this one may change what they read, and let the next one continue."""
        task = self._run.task
        if task.loop is not None and any(step.may_outdate_reads for step in steps_of(self._run.outcomes[-1])):
            self._setup.forecasts.add_work(task.label)
        self._item_order.wake_next_item()

    # -- the result ----------------------------------------------------------------------------------------------

    def _for_scheduler(self, finished: TaskResult) -> TaskResult:
        """Return the task's result as it is sent to the scheduler."""
        if any(PREDICTED_RESULT_KEY in ended.result for ended in self._run.outcomes):
            return self._with_prediction(finished)
        task = self._run.task
        result = finished.result
        if task.register or finished.failed or finished.unreachable or not contacts_host(task):
            return finished
        # Nothing reads this result, and a plan shows steps instead. So send the controller only its summary.
        return replace(finished, result={key: result[key] for key in _SUMMARY_KEYS if key in result})

    def _with_prediction(self, finished: TaskResult) -> TaskResult:
        """Split a partly unknown result: `register` gets the prediction, and the scheduler one without unknowns."""
        result = finished.result
        if PREDICTED_RESULT_KEY in result:
            predicted = result[PREDICTED_RESULT_KEY]
        else:
            predicted = self._predicted_loop_result(result)
        register_vars = {finished.register: predicted} if finished.register else finished.register_vars
        if self._variables.unknown_after_failure:  # such as ansible_failed_task, which stays set after the rescue
            register_vars = self._variables.unknown_after_failure | (register_vars or {})

        # Two extra keys tell the scheduler whether the task's handlers are certain to run, and if they are expected.
        plain = {**outcome.without_internal_keys(result), MAY_NOT_CHANGE: predicted["changed"] is not True}
        expected_result = expected_value(predicted)  # if the host stays as it is now
        changed = expected_value(expected_result["changed"])
        plain[EXPECTS_CHANGE] = None if isinstance(changed, Unknown) else bool(changed)
        return replace(finished, register=None, register_vars=register_vars, result=plain)

    def _predicted_loop_result(self, result: ResultView) -> Any:
        """Return the loop result that later tasks see if the result of an item is unknown."""
        items: list[Any] = []
        for ended, (_, item_vars) in zip(self._run.outcomes, self._recorder.positions.values(), strict=True):
            if PREDICTED_RESULT_KEY in ended.result:
                listed = {name: value for name, value in item_vars.items() if name in ended.result}  # not a null item
                items.append(with_loop_variables(ended.result[PREDICTED_RESULT_KEY], listed))
            else:
                items.append(outcome.without_internal_keys(ended.result))
        states = {key: _state_of_loop(items, key) for key in ("changed", "failed")}
        unknown = next(item for item in items if isinstance(item, Unknown))
        if self._conditions.may_break:  # not even the number of results is known
            return unknown.derived(defined=True)
        if any(step.is_uncertain for each in self._run.outcomes for step in steps_of(each)):
            states["skipped"] = unknown.derived()  # unknown too, for the same reason
        return {**outcome.without_internal_keys(result), **states, "results": items}

    def _with_ledger_data(self, finished: TaskResult) -> TaskResult:
        """Attach what the controller needs to compare the task with the last apply, and to find orphans."""
        if self._setup.ledger_view is None:
            return finished
        attachments = (finished.attachments or Attachments())._replace(
            signatures=tuple(item.signature for item in self._items.values() if item.signature),
            skipped_items=tuple(self._skipped_items()),
            outside_results=self._setup.forecasts.outside_calls.take_results(),
        )
        return replace(finished, attachments=attachments) if any(attachments) else finished

    def _skipped_items(self) -> Iterator[str]:
        """Yield the key of each loop item that `when` skips. An item without a key is identified by a digest."""
        for ended, (_, item_vars) in zip(self._run.outcomes, self._recorder.positions.values(), strict=False):
            if item_vars and "false_condition" in ended.result:
                value = item_vars[item_vars["ansible_loop_var"]]
                # `[]` is the key of an item that has none of its own.
                key = "[]" if isinstance(value, Unknown) else loop_key(value)
                yield digest_of(("item", value)) if key == "[]" else key


class _ItemOrder:
    """Lets a loop item that look-ahead has started early wait until the earlier items of `run` are planned."""

    def __init__(self, run: TaskRun) -> None:
        self._run = run
        self._waiting: dict[int, asyncio.Event] = {}  # by loop position

    async def wait_for_earlier_items(self, position: int) -> None:
        if position > len(self._run.outcomes):
            await self._waiting.setdefault(position, asyncio.Event()).wait()

    def wake_next_item(self) -> None:
        if event := self._waiting.pop(len(self._run.outcomes), None):
            event.set()


def _state_of_loop(items: Sequence[Any], key: str) -> bool | Unknown:
    """Return whether any of the results `items` has `key` set, such as `changed`."""
    state = any_of([item[key] for item in items])
    if not isinstance(state, Unknown):
        return state
    # It stays unknown, but gets as its present value what the items are expected to do.
    expected = any_of([expected_value(item)[key] for item in items])
    return state.derived(defined=state.defined, present=Present(expected))
