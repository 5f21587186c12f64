"""What the `LoginGuard` tells the user about the logins that it tests, and the question that it asks on a lockout."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from enum import Enum
from typing import NamedTuple

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.shortening import shorten
from pyplay.history.findings import LOGIN, Finding
from pyplay.report.shown import join_names, one_line
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.tasks.login_check import LoginOutcome

_MAX_REASON_LENGTH = 500
_OTHER_WAY = "if this was unintended, log in as another user or at the machine's console"
_IF_GONE = "this is expected if the playbook shut down or removed the host; if not, log in at the host's console"


class Answer(Enum):
    """What the user can choose after a lockout. Each value is the letter to type."""

    UNDO = "u"
    TEST_AGAIN = "t"
    CONTINUE = "g"


class FailedLogin(NamedTuple):
    """The `outcome` of a failed login, the name of the `last_change` to its machine, and `advice` for the user."""

    outcome: LoginOutcome
    last_change: str
    advice: str


class LockoutMessages:
    """Writes the messages about the logins during `operation`, such as "destroy", to `console` and to the status."""

    def __init__(self, project: Project, console: Console, operation: str) -> None:
        self._project = project
        self._console = console
        self._operation = operation

    def printable(self, text: str) -> str:
        """Return `text` as one short line without secrets."""
        return shorten(one_line(self._project.secrets.mask(text)), _MAX_REASON_LENGTH)

    def advice(self, *, can_undo: bool, change_without_undo: str | None, suggests_undo: bool) -> str:
        """Return what to do about a lockout, or "" if there is nothing to advise.

        `change_without_undo` names a change that an undo could not revert. With `suggests_undo`, the advice may
        recommend `--on-lockout undo` for the next run.
        """
        if self._operation == "undo":
            return f"an undo cannot be rolled back; {_OTHER_WAY}"
        if not can_undo:
            return _OTHER_WAY
        if change_without_undo is not None:
            return f"{_OTHER_WAY}; pyplay cannot fully roll back {self.printable(change_without_undo)}"
        if suggests_undo:
            return f"{_OTHER_WAY}; next time, use --on-lockout undo to roll back automatically"
        return ""

    def warn_of_gone(self, failures: Mapping[str, FailedLogin]) -> None:
        """Warn of the machines that no longer respond."""
        for names, failure, notes in self._grouped(failures):
            message = f"{names} no longer responds, and the existing connection was lost: {failure.outcome.reason}"
            self._warn("host-gone", message, notes, _IF_GONE)

    def warn_of_lockouts(self, failures: Mapping[str, FailedLogin], *, after_undo: bool) -> None:
        """Warn of the machines that refuse a new login."""
        for names, failure, notes in self._grouped(failures):
            reason = failure.outcome.reason
            if after_undo:
                message = f"the undo did not fix the login; you are still locked out of {names}: {reason}"
            else:
                lost = "" if failure.outcome.is_connected else ", and the existing connection was lost"
                message = f"the {self._operation} locked you out of {names}{lost}: {reason}"
            self._warn("locked-out", message, notes, failure.advice)

    def _warn(self, code: str, message: str, notes: tuple[str, ...], hint: str) -> None:
        self._console.warn(Diagnostic(code, message, notes=notes, help=hint, severity=Severity.WARNING))

    def _grouped(self, failures: Mapping[str, FailedLogin]) -> Iterator[tuple[str, FailedLogin, tuple[str, ...]]]:
        """Group the machines that failed in the same way. Yield each group's names, its failure, and notes.

        The hosts' logs are ignored for the grouping, and the notes quote only the log of the group's first machine.
        """
        groups: defaultdict[FailedLogin, list[str]] = defaultdict(list)
        for machine, failure in sorted(failures.items()):
            without_log = failure._replace(outcome=failure.outcome._replace(log=()))
            groups[without_log].append(machine)
        for failure, machines in groups.items():
            notes = [f"{machines[0]} logged: {line}" for line in failures[machines[0]].outcome.log]
            notes.append(f"the last change was {failure.last_change}")
            yield join_names(machines), failure, tuple(map(self.printable, notes))

    def note_restored(self, machines: Sequence[str], *, after_undo: bool) -> None:
        """Report that the login works again on `machines`."""
        login = "The original login" if after_undo else "The login"
        self._console.write_note(f"{login} works again on {join_names(machines)}.\n")

    def note_stopped_rollout(self, machines: Sequence[str]) -> None:
        """Report that no further batch starts, because of the lockout from `machines`."""
        self._console.write_note(
            f"No further batch starts, because a rolling play locked you out of {join_names(machines)}. "
            "If that is intended, rerun with --on-lockout warn, and use --limit to select the remaining hosts.\n"
        )

    def note_failure(self, machines: Sequence[str]) -> None:
        """Report that the operation fails, although all its tasks have succeeded."""
        self._console.write_note(
            f"The exit code is 2, because you are locked out of {join_names(machines)}. "
            "If a lockout is intended, pass --on-lockout warn.\n"
        )

    def note_untested(self, reasons: Mapping[str, str]) -> None:
        """Report the machines on which no new login could be tried. `reasons` says why, by machine."""
        groups: defaultdict[str, list[str]] = defaultdict(list)
        for machine, reason in sorted(reasons.items()):
            groups[reason].append(machine)
        for reason, machines in groups.items():
            why = reason or "pyplay has no direct connection to the host"
            self._console.write_note(f"Not tested with a new login: {join_names(machines)} ({why}).\n")

    def update_status(self, machine: str, reason: str) -> None:
        """Record for `pyplay status` why `machine` refuses the login. An empty `reason` means that it works again."""
        if self._console.history is not None:
            address = str(self._project.identities.of(machine))
            self._console.history().add_finding(Finding("", "", machine, address, LOGIN, reason, bool(reason)))

    def record_undo(self, host: str, machine: str, reason: str) -> None:
        """Record in the history that the changes of `host` are undone, because `machine` refuses the login."""
        if self._console.history is not None:
            self._console.history().reverted(host, "Test a new login", "", (), f"locked out of {machine}: {reason}")

    def ask(self, machines: Collection[str], *, offers_undo: bool) -> Answer | None:
        """Ask the user what to do about the lockout from `machines`. Return None if the input ends."""
        names = join_names(sorted(machines))
        answers = {answer.value: answer for answer in Answer if offers_undo or answer is not Answer.UNDO}
        still_open = " The existing connection is still open." if offers_undo else ""
        self._console.write_note(f"You are locked out of {names}.{still_open}\n")
        offer = f"[u]ndo the {self._operation}, " if offers_undo else ""
        question = f"{offer}[t]est the login again, or [g]o ahead and stay locked out? "
        try:
            while (typed := self._console.terminal.ask(question, echo=True)) is not None:
                if answer := answers.get(typed.strip().lower()[:1]):
                    return answer
        except KeyboardInterrupt:
            self._console.write_note(f"\nYou are still locked out of {names}.\n")
            raise
        return None
