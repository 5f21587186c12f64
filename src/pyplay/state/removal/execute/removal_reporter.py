"""Tell the user and the history what has gone wrong with removals, and keep the exit code."""

from collections.abc import Iterable
from functools import cached_property

from pyplay.ledger.errors import StaleError
from pyplay.report.shown import one_line
from pyplay.state.plan.model.removals import Removal, RemovalAnswer, Status
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.execute.history_steps import HistorySteps
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.execute.host_selection import HostSelection

FAILED = 2
"""The exit code for a failed removal. It is the same as for a failed task."""


class RemovalReporter:
    """Prints lines about removals to `console`. `code` is the exit code so far."""

    def __init__(self, project: Project, console: Console, hosts: HostSelection) -> None:
        self._project = project
        self._console = console
        self._hosts = hosts
        self.code = 0

    @cached_property
    def history(self) -> HistorySteps:
        """The history, from which the status of the hosts is made."""
        return HistorySteps(self._console, self._hosts.machines)

    def print_line(self, text: str) -> None:
        """Print a line that may contain untrusted text from a host."""
        self._console.write_note(one_line(self._project.secrets.mask(text)) + "\n")

    def fail(self, code: int = FAILED) -> None:
        """Raise the exit code to `code`, unless it is higher already."""
        self.code = max(self.code, code)

    def report_complaints(self, machine: str, outcomes: Iterable[RemovalAnswer]) -> None:
        """Print the warnings of `machine`, and the failures of its lifecycle actions."""
        for outcome in outcomes:
            if outcome.halts:  # an error among its `complaints` has stopped the host
                self.fail()
            for complaint in outcome.complaints:
                self.print_line(f"On {machine}, {complaint}")

    def report_unrestored(self, removal: Removal, outcome: RemovalAnswer) -> None:
        """Report that an undo could not restore a removed resource."""
        self.fail()
        self.print_line(f"Not restored on {removal.machine}: {describe(removal.entry)}: {outcome.reason}")
        self.history.add_failure(removal, outcome.reason)

    def report_remainder(self, removal: Removal, outcome: RemovalAnswer) -> None:
        """Report what the completed `removal` has left undone, if anything."""
        if removal.returns and outcome.reason and not removal.reason:  # the probe did not show this reason
            self.fail()
            self.print_line(f"Only partly restored on {removal.machine}: {describe(removal.entry)}: {outcome.reason}")
        if note := outcome.remainder_of(removal):
            self.print_line(f"On {removal.machine}, {note}")

    def report_failure(self, removal: Removal, outcome: RemovalAnswer) -> None:
        """Report that `removal` was not made, and set the exit code."""
        if outcome.status is Status.LEFT:
            code = StaleError.exit_code
            problem = "no longer matches the plan"
        else:
            code = FAILED
            problem = "failed"
        self.fail(code)
        self.print_line(f"{removal.machine} {problem} at {describe(removal.entry)}: {outcome.reason}")
        self.history.add_failure(removal, outcome.reason or problem)

    def report_deviation(self, removal: Removal, text: str) -> None:
        """Report that `removal` deviates from the plan, and set the exit code accordingly."""
        self.code = StaleError.exit_code
        self.print_line(text)
        self.history.add_failure(removal, "it no longer matches the plan")
