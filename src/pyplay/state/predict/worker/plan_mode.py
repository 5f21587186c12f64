"""The mode in which workers make a plan. It keeps what a worker's tasks share, and makes each a `PlannedTask`."""

from collections.abc import Callable, Mapping
from functools import cached_property, partial
from typing import Any

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.lifecycle.rules import asks_for_replacement
from pyplay.language.playbook.model import Task
from pyplay.language.templating.read_hook import Call
from pyplay.state.plan.model.steps import CONTROLLER
from pyplay.state.predict.worker.forecast_log import ForecastLog
from pyplay.state.predict.worker.lookups import planned_result
from pyplay.state.predict.worker.outside_calls import OutsideCalls
from pyplay.state.predict.worker.planned_task import PlannedTask, TaskSetup
from pyplay.state.recording.worker.api import WatchedTask, contacts_host
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract.messages import Round
from pyplay.tasks.contract.uncertainty import PlanRound
from pyplay.tasks.lookahead.early_answers import EarlyAnswers
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskRun
lazy from pyplay.state.recording.worker.api import LedgerView


class PlanMode(RunMode):
    """Plans tasks. `forecasts` is the path of the initially empty file through which workers share their predictions.

    `only_shown` means that the plan will not be saved or applied, so the data that only an apply needs is omitted.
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
            setup = TaskSetup(self._forecasts, ledger_view, routes={}, only_shown=False, action_run=plan_action)
        else:
            setup = TaskSetup(self._forecasts, ledger_view, self._routes, self._only_shown, action_run=None)
        run = TaskRun(context, task, host, gate)
        planned = partial(PlannedTask, work=self._rounds[host], setup=setup)
        return WatchedTask(run, planned) if ledger_view and ledger_view.notes_variable_reads else planned(run)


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
