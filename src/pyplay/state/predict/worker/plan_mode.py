"""The mode in which workers make a plan. It handles whole tasks and loops, and `planned_item` handles each item.

Each task is probed, and the values that it registers may be `Unknown` until the plan is applied. For a loop, this
module puts the items' results together: if one item's `changed` is unknown and none is true, the loop's is unknown.

The scheduler cannot work with unknowns. So `register` gets the predicted result, and the scheduler a plain one with two
extra keys: whether the task may change nothing after all, and whether it is expected to change something.

In the other direction, the round's `uncertainty` says why the real run may not reach the task. An example is a handler
whose notifying task only may change.
"""

from __future__ import annotations

import asyncio
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import loop_key
from pyplay.language.playbook.lifecycle.rules import asks_for_replacement
from pyplay.language.playbook.model import LoopControl
from pyplay.language.templating.unknowns.present import Present
from pyplay.language.templating.unknowns.value import Unknown, expected_value
from pyplay.language.variables.read_watch import watched
from pyplay.state.plan.model.conditions import any_of
from pyplay.state.plan.model.forecast import GUESSED, NEW_FACTS, REGROUPS, Effect
from pyplay.state.plan.model.steps import CONTROLLER, WHOLE_TASK
from pyplay.state.predict.worker.expectation import Reach
from pyplay.state.predict.worker.forecast_log import ForecastLog, variables_of
from pyplay.state.predict.worker.item_probe import ItemProbe
from pyplay.state.predict.worker.lookups import planned_result
from pyplay.state.predict.worker.outside_calls import OutsideCalls, digest_of
from pyplay.state.predict.worker.planned_conditions import PlannedConditions
from pyplay.state.predict.worker.planned_item import PlannedItem, uncertainty_about
from pyplay.state.predict.worker.predicted_results import PREDICTED_RESULT_KEY
from pyplay.state.predict.worker.present_values import with_loop_variables
from pyplay.state.predict.worker.variable_files import VariableFiles
from pyplay.state.predict.worker.variable_reads import WatchedTask
from pyplay.state.recording.worker.attachments import Attachments, steps_of
from pyplay.state.recording.worker.item_recorder import contacts_host
from pyplay.state.recording.worker.task_recorder import TaskRecorder
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.uncertainty import EXPECTS_CHANGE, MAY_NOT_CHANGE, PlanRound, Uncertainty
from pyplay.tasks.lookahead.early_answers import EarlyAnswers
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskHooks, TaskRun

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence

    from pyplay.base.source.shapes import ResultView
    from pyplay.language.playbook.model import Task
    from pyplay.language.templating.read_hook import Call
    from pyplay.language.templating.scope import Scope
    from pyplay.state.lifecycle.triggers import TaskRunFactory
    from pyplay.state.recording.worker.ledger_view import LedgerView
    from pyplay.tasks.context import TaskContext
    from pyplay.tasks.contract.messages import Round, TaskResult
    from pyplay.tasks.item_outcome import ItemOutcome
    from pyplay.tasks.item_run import ItemRun
    from pyplay.tasks.loops import Loop

_FAILURE_VARIABLES = ("ansible_failed_task", "ansible_failed_result")
_SUMMARY_KEYS = ("changed", "skipped", "warnings", "deprecations")


class PlanMode(RunMode):
    """Plans tasks. `forecasts` is the path of the initially empty file through which workers share their predictions.

    `only_shown` means that the plan will not be saved or applied, so the data that only an apply needs is left out.
    `earlier_results` are for the plan of a revision: see `outside_calls`.
    """

    def __init__(
        self,
        forecasts: str,
        ledger_view: LedgerView | None = None,
        *,
        only_shown: bool = False,
        earlier_results: Mapping[str, str] | None = None,
    ) -> None:
        self._path = forecasts
        self._earlier_results = earlier_results
        self.ledger_view = ledger_view
        self._only_shown = only_shown
        self.early_answers = self._early_answers = EarlyAnswers()
        self._routes: dict[str, object] = {}  # by host: the last connection and become options that worked
        self._rounds: dict[str, PlanRound] = {}  # by host: its latest round

    @cached_property
    def _forecasts(self) -> ForecastLog:
        return ForecastLog(self._path, OutsideCalls(self._earlier_results))

    def read(self, call: Call, compute: Callable[[], Any]) -> Any:
        """Return the result of a lookup, filter or test. Raises UnknownUseError if only the apply can know it."""
        self._early_answers.note_read(call)
        return planned_result(call, compute, self._forecasts)

    def begin(self, work: Round) -> None:
        """Remember the scheduler's uncertainties about the hosts in `work`, and read the other workers' predictions."""
        self._forecasts.refresh()
        if self.ledger_view is not None:
            self.ledger_view.reads.begin(work.hosts)
        if isinstance(work, PlanRound):
            self._rounds.update(dict.fromkeys(work.hosts, work))

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the run that plans `task` on `host`."""
        if self.ledger_view and self.ledger_view.holding:
            task = self.ledger_view.holding.task_for(context, task, host, contacts_host=contacts_host(task))
        return self._planned(self.ledger_view, context, task, host, gate)

    def _planned(
        self, ledger_view: LedgerView | None, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE
    ) -> RunnableTask:
        if _needs_lifecycle(task, host, ledger_view):
            # Do without look-ahead, whose gate starts items early. Lifecycle rules depend on the earlier items.
            gate = NO_GATE
            plan_action = partial(self._planned, None)  # the tasks of an `action_trigger` get no ledger
            setup = _ItemSetup(self._forecasts, routes={}, only_shown=False, action_run=plan_action)
        else:
            setup = _ItemSetup(self._forecasts, self._routes, self._only_shown, action_run=None)
        run = TaskRun(context, task, host, gate)
        planned = partial(_PlannedTask, ledger_view=ledger_view, work=self._rounds[host], setup=setup)
        return WatchedTask(run, planned) if ledger_view and ledger_view.notes_variable_reads else planned(run)


class _ItemSetup(NamedTuple):
    """How the items of one task are planned.

    Attributes:
        routes: By host, the last connection and become options that have worked.
        only_shown: Whether the data that only an apply needs is left out.
        action_run: Plans the tasks of an `action_trigger`. None switches all lifecycle handling off.
    """

    forecasts: ForecastLog
    routes: dict[str, object]
    only_shown: bool
    action_run: TaskRunFactory | None


def _needs_lifecycle(task: Task, host: str, ledger_view: LedgerView | None) -> bool:
    """Whether `task` needs lifecycle handling.

    It does if it has lifecycle rules, or if it may have to replace a resource that is tainted or named by `--replace`.
    """
    if ledger_view is None or not contacts_host(task):
        return bool(task.lifecycle)
    # A delegated task or a third-party module may manage resources elsewhere, whose taints are not looked up here.
    may_change_other_scope = task.delegate_to or traits_of(task.resolved_action).is_third_party
    return bool(
        asks_for_replacement(task)
        or ledger_view.to_replace
        or may_change_other_scope
        or any(map(ledger_view.lifecycle.tainted, (host, CONTROLLER)))
    )


class _PlannedTask(TaskHooks):
    """One task on one host. `work` says whether the real run is certain to reach it."""

    is_live = False  # items are not reported one by one, since their steps are part of the task's result

    def __init__(self, run: TaskRun, ledger_view: LedgerView | None, work: PlanRound, setup: _ItemSetup) -> None:
        # Whether the task is reached if the host stays as it is now. None if that is unknown.
        self._is_expected = work.uncertainty is None or work.uncertainty.expected
        self._run = run
        self._setup = setup
        self._has_ledger = ledger_view is not None
        self._recorder = TaskRecorder(run, ledger_view)
        self._has_rescue = work.has_rescue  # a `rescue` section would handle its failure
        self.conditions = self._conditions = PlannedConditions(work.uncertainty)
        self._items_known = True  # false if the loop cannot be evaluated; one item then stands for all
        self._items: dict[int, PlannedItem] = {}  # by loop position; look-ahead may start one a second time
        # By loop position, the events on which items wait until the earlier items are planned.
        self._positions: dict[int, asyncio.Event] = {}
        # The variables that are unknown because of a failure that may happen: in a `rescue`, or in a retried block.
        self._failure_vars: dict[str, Any] = {}
        # If a failure would begin a block again, the variables that the block has set so far. Otherwise None.
        self._set_by_retried_block = work.set_in_attempt
        # A `rescue` section is planned although nothing has failed, so its variables have no values yet.
        if work.uncertainty is not None and work.uncertainty.contingent:
            self._failure_vars = dict.fromkeys(_FAILURE_VARIABLES, Unknown(work.uncertainty.reason))
            run.base = run.base.with_vars(self._failure_vars)
        # After an undecided `add_host` or `group_by`, or a refresh of the inventory, the groups are unknown.
        if cause := setup.forecasts.forecast(CONTROLLER).task_with_mark(REGROUPS):
            unknown = Unknown(f"the inventory groups that '{cause}' may change", defined=True)
            run.base = run.base.with_vars({"groups": unknown, "group_names": unknown})
        self._guessed_after = ""  # a task that has not run, if it may change a variable that this one has read
        self._variables = setup.forecasts.forecast(variables_of(run.host))  # marks the guessed variables
        files = VariableFiles(setup.forecasts)
        writer = files.writer(run.play)
        self._variable_files = files if writer else None
        if writer and not self._variables.task_with_mark(NEW_FACTS):  # the file may get new variables, too
            setup.forecasts.add(variables_of(run.host), Effect(task=writer, marks=(NEW_FACTS,)))
        if writer or self._variables.marks:
            run.base = watched(run.base, self._note_read)

    def _note_read(self, scope: Scope, name: str, _raw: object) -> None:
        command = self._variable_files.command_naming(scope, name) if self._variable_files else ""
        self._guessed_after = self._guessed_after or command or self._variables.task_with_mark(GUESSED + name)

    def skipped(self) -> TaskResult | None:
        return self._recorder.skipped()

    async def run(self) -> TaskResult:
        with self._recorder.replay_key():  # stores what lookups return, so that the apply gets the same
            if skipped := self.skipped():
                return skipped
            finished = await self._recorder.run_items(self)
            return self._with_ledger_data(self._for_controller(finished))

    def _with_ledger_data(self, finished: TaskResult) -> TaskResult:
        if not self._has_ledger:
            return finished
        attachments = (finished.attachments or Attachments())._replace(
            signatures=tuple(item.signature for item in self._items.values() if item.signature),
            skipped_items=tuple(self._skipped_items()),
            outside_results=self._setup.forecasts.outside_calls.take_results(),
        )
        return replace(finished, attachments=attachments) if any(attachments) else finished

    def _skipped_items(self) -> Iterator[str]:
        for ended, (_, item_vars) in zip(self._run.outcomes, self._recorder.positions.values(), strict=False):
            if item_vars and "false_condition" in ended.result:
                value = item_vars[item_vars["ansible_loop_var"]]
                key = "[]" if isinstance(value, Unknown) else loop_key(value)
                yield digest_of(("item", value)) if key == "[]" else key

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        setup = self._setup
        recorder = self._recorder.recorder_of(item)
        recorder.only_shown = setup.only_shown
        if not self._items_known:
            recorder.position = WHOLE_TASK
        probe = ItemProbe(recorder, setup.forecasts, self._wait_for_earlier_items, setup.routes)
        uncertainty = self._conditions.uncertainty
        is_expected = None if self._conditions.may_break else self._is_expected  # `break_when` may have ended the loop
        reach = Reach(is_certain=uncertainty is None, expected=is_expected)
        planned = PlannedItem(
            probe,
            uncertainty,
            reach,
            lambda: self._guessed_after,
            has_rescue=self._has_rescue,
            action_run=setup.action_run,
            retry=None if self._set_by_retried_block is None else self._retry_block,
        )
        self._items[recorder.position] = planned
        return planned.run()

    def _retry_block(self, reason: str) -> None:
        """Make the variables unknown that a later attempt of the block may set to other values."""
        self._failure_vars |= dict.fromkeys(self._set_by_retried_block or (), Unknown(reason, defined=True))

    def item_ended(self) -> None:
        """Tell later items if this one does some work. Wake the next item, if it has been started ahead of its turn."""
        next_position = len(self._run.outcomes)
        if self._run.task.loop is not None and any(step.may_outdate_reads for step in steps_of(self._run.outcomes[-1])):
            self._setup.forecasts.add_work(self._run.task.label)
        if turn := self._positions.pop(next_position, None):
            turn.set()

    async def _wait_for_earlier_items(self, position: int) -> None:
        """Wait until the items before `position` are planned."""
        if position > len(self._run.outcomes):
            await self._positions.setdefault(position, asyncio.Event()).wait()

    async def evaluate_loop(self, proceed: Callable[[], Awaitable[Loop | None]]) -> Loop | None:
        """Return the task's loop. If its items are unknown, plan one undecided step for the whole task instead."""
        try:
            return await proceed()
        except AuthorError as error:
            self._conditions.uncertainty = self._uncertainty_after(error)
            if self._conditions.uncertainty is None:
                raise
        self._items_known = False
        self._run.outcomes.append(await self._run.run_item({}))
        return None

    def stand_ins(self, error: AuthorError) -> Mapping[str, Any]:
        """Return unknown loop variables, so that `when: item.name is defined` does not skip the task."""
        if (uncertainty := self._uncertainty_after(error)) is None:
            return {}
        control = self._run.task.loop_control or LoopControl()
        names = [str(self._run.base.resolve(name)) for name in (control.loop_var, control.index_var) if name]
        unknown = Unknown(uncertainty.reason, uncertainty.decided_by, defined=True)
        return dict.fromkeys((*names, "ansible_loop"), unknown)

    def _uncertainty_after(self, error: AuthorError) -> Uncertainty | None:
        """Return why the real run may not hit `error`, or None if it is certain to."""
        return self._conditions.uncertainty or uncertainty_about(
            error, self._setup.forecasts.forecast(variables_of(self._run.host)), self._guessed_after
        )

    def _for_controller(self, finished: TaskResult) -> TaskResult:
        """Return the task's result as it is sent to the scheduler."""
        if any(PREDICTED_RESULT_KEY in ended.result for ended in self._run.outcomes):
            return self._with_prediction(finished)
        task = self._run.task
        result = finished.result
        if task.register or finished.failed or finished.unreachable or not contacts_host(task):
            return finished
        # A plan shows steps instead of results.
        return replace(finished, result={key: result[key] for key in _SUMMARY_KEYS if key in result})

    def _with_prediction(self, finished: TaskResult) -> TaskResult:
        """Split a partly unknown result: `register` gets the prediction, and the scheduler one without unknowns."""
        result = finished.result
        if PREDICTED_RESULT_KEY in result:
            predicted = result[PREDICTED_RESULT_KEY]
        else:
            predicted = self._predicted_loop_result(result)
        register_vars = {finished.register: predicted} if finished.register else finished.register_vars
        if self._failure_vars:  # such as ansible_failed_task, which stays set after the rescue
            register_vars = self._failure_vars | (register_vars or {})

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


def _state_of_loop(items: Sequence[Any], key: str) -> bool | Unknown:
    """Return whether any of the results `items` has `key` set, such as `changed`."""
    state = any_of([item[key] for item in items])
    if not isinstance(state, Unknown):
        return state
    # It stays unknown, but gets as its present value what the items are expected to do.
    expected = any_of([expected_value(item)[key] for item in items])
    return state.derived(defined=state.defined, present=Present(expected))
