"""Take an apply or a destroy back on the machines that it has locked pyplay out of, over the open connections."""

from collections.abc import Generator, Sequence
from contextlib import closing, contextmanager
from copy import copy

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.state import timed_name
from pyplay.ledger.errors import LedgerError
from pyplay.report.shown import join_names
from pyplay.run.console import Console
from pyplay.run.history_recording.command import CommandRecording
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.state.lockout.login_guard import UNDO, LoginGuard
from pyplay.state.recording.api import open_ledger, uses_ledger
lazy from pyplay.commands.reverting import carry_out_undo
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.removal.api import open_lockout_undo


@contextmanager
def guarding_logins(
    project: Project,
    console: Console,
    operation: str,
    playbooks: Sequence[LoadedPlaybook] = (),
    *,
    auto_approve: bool,
    is_locked: bool = True,
) -> Generator[LoginGuard]:
    """Yield the guard of `operation`. After the block, undo that where the guard asks for it. Raises AuthorError.

    `playbooks` have the handlers. `is_locked` says that the caller still holds the ledger's locks then.
    """
    with LoginGuard(project, console, operation, auto_approve=auto_approve) as guard:
        guard.can_undo = operation == "destroy" or uses_ledger(project)
        if guard.choice == UNDO and not guard.can_undo:
            hint = "use --on-lockout warn, or change the setting `ledger`"
            raise OptionsError.of("plan-option", "--on-lockout undo needs the ledger, which is off", help=hint)
        try:
            yield guard
        except AuthorError as error:
            guard.can_undo &= not isinstance(error, LedgerError)
            guard.check()
            _take_back(project, console, guard, playbooks, is_locked=is_locked)
            raise
        _take_back(project, console, guard, playbooks, is_locked=is_locked)


def _take_back(
    project: Project, console: Console, guard: LoginGuard, playbooks: Sequence[LoadedPlaybook], *, is_locked: bool
) -> None:
    """Undo the run of `project` on the machines that are locked out. That is a run of its own."""
    if not guard.locked_out:
        return
    guard.begin_undo(regular_mode())
    name, project = project.run_id, _for_undo(project)
    console.write_note(f"Undoing run {name} on {join_names(sorted(guard.undoing))}, over the existing connection.\n")
    with CommandRecording() as history, closing(open_ledger(project)) as ledger:
        history.watch(project, console, "undo", ("undo", name))
        opened = open_lockout_undo(
            project, console, ledger, name, guard=guard, playbooks=playbooks, is_locked=is_locked
        )
        with opened as undoing:
            history.ended(carry_out_undo(undoing))


def _for_undo(project: Project) -> Project:
    """Return `project` with a new run id, and without the options that choose tasks or let data go."""
    undoing = copy(project)
    undoing.run_id = timed_name()
    undoing.request = replace(project.request, with_data=False)
    undoing.options = replace(project.options, tags=("all",), skip_tags=(), targets=(), start_at_task=None, step=False)
    return undoing
