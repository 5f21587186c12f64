"""Adapt the variables of a planned task to what the plan does not know.

A plan does not run the earlier tasks, so it cannot be sure of every variable:

- Some are unknown, such as `groups` after an undecided `add_host`, or `ansible_failed_task` in a `rescue` section.
- Some are guessed: they have a value, but it is wrong if a task that the plan has not run writes something. An error
  that follows from a guess leaves the task undecided, instead of failing it.
"""

from typing import Any

from pyplay.base.diagnostics.errors import AuthorError, UndefinedError
from pyplay.language.templating.scope import Scope
from pyplay.language.templating.unknowns.value import Unknown, find_causing_unknown
from pyplay.language.variables.read_watch import watched
from pyplay.state.plan.model.forecast import ADDS_HOSTS, GUESSED, NEW_FACTS, OPEN_ENDED, REGROUPS, Effect, Forecast
from pyplay.state.plan.model.steps import CONTROLLER
from pyplay.state.predict.worker.forecast_log import ForecastLog, variables_of
from pyplay.state.predict.worker.variable_files import VariableFiles
from pyplay.tasks.contract.uncertainty import PlanRound, Uncertainty
lazy from pyplay.tasks.task_run import TaskRun

_FAILURE_VARIABLES = ("ansible_failed_task", "ansible_failed_result")


class PlannedVariables:
    """The variables of the task of `run`. The constructor adds the unknown ones to `run.base`, and watches its reads.

    Attributes:
        guessed_after: If the task has read a guessed variable, the earlier task that may make it wrong. Otherwise "".
        unknown_after_failure: The variables that are unknown because a task may fail, for this task and later ones.
    """

    def __init__(self, run: TaskRun, work: PlanRound, forecasts: ForecastLog) -> None:
        self._host = run.host
        self._round = work
        self._forecasts = forecasts
        self.guessed_after = ""
        self.unknown_after_failure: dict[str, Any] = {}
        self._add_unknowns(run)
        self._watch_for_guesses(run)

    def _add_unknowns(self, run: TaskRun) -> None:
        # A `rescue` section is planned although nothing has failed, so its variables have no values yet.
        uncertainty = self._round.uncertainty
        if uncertainty is not None and uncertainty.contingent:
            self.unknown_after_failure = dict.fromkeys(_FAILURE_VARIABLES, Unknown(uncertainty.reason))
            run.base = run.base.with_vars(self.unknown_after_failure)
        # After an undecided `add_host` or `group_by`, or a refresh of the inventory, the groups are unknown.
        if cause := self._forecasts.forecast(CONTROLLER).task_with_mark(REGROUPS):
            unknown = Unknown(f"the inventory groups that '{cause}' may change", defined=True)
            run.base = run.base.with_vars({"groups": unknown, "group_names": unknown})
        if cause := self._forecasts.forecast(CONTROLLER).task_with_mark(f"{ADDS_HOSTS}{run.task.play_id}"):
            unknown = Unknown(f"the hosts that '{cause}' may add", defined=True)
            run.base = run.base.with_vars({"ansible_play_hosts": unknown, "ansible_play_hosts_all": unknown})

    def _watch_for_guesses(self, run: TaskRun) -> None:
        """Set `guessed_after` as soon as the task reads a guessed variable, or one from a file that may change."""
        forecast = self.forecast()
        files = VariableFiles(self._forecasts)
        file_writer = files.writer(run.play)
        if file_writer and not forecast.task_with_mark(NEW_FACTS):  # the file may get new variables, too
            self._forecasts.add(variables_of(self._host), Effect(task=file_writer, marks=(NEW_FACTS,)))

        def note_read(scope: Scope, name: str, _raw: object) -> None:
            command = files.command_naming(scope, name) if file_writer else ""
            self.guessed_after = self.guessed_after or command or forecast.task_with_mark(GUESSED + name)

        if file_writer or forecast.marks:
            run.base = watched(run.base, note_read)

    def forecast(self) -> Forecast:
        """Return what earlier tasks may do to the host's variables, as opposed to its machine."""
        return self._forecasts.forecast(variables_of(self._host))

    @property
    def is_in_retried_block(self) -> bool:
        """Whether a failure of the task would start its block again."""
        return self._round.set_in_attempt is not None

    def note_retry(self, reason: str) -> None:
        """Make the variables unknown that the block has set so far, since its next attempt may set other values."""
        self.unknown_after_failure |= dict.fromkeys(self._round.set_in_attempt or (), Unknown(reason, defined=True))

    def uncertainty_about(self, error: AuthorError) -> Uncertainty | None:
        """Return why the real run may not hit `error`, or None if it is certain to.

        For example, an undefined variable may yet be set by a task that the plan could not run.
        """
        unknown = find_causing_unknown(error)
        if unknown is not None:
            return Uncertainty(unknown.reason, unknown.decided_by)
        if self.guessed_after:
            return Uncertainty(f"the effect of '{self.guessed_after}'; currently: {error}")
        if isinstance(error, UndefinedError) and (cause := self.forecast().task_with_mark(OPEN_ENDED, NEW_FACTS)):
            return Uncertainty(f"the variables that '{cause}' sets; currently: {error}")
        return None
