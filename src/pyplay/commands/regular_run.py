"""A run without a plan. The ledger may record it, or protect resources from it."""

from collections.abc import Callable, Sequence
from contextlib import nullcontext
from functools import partial

from pyplay.commands.loading import load
from pyplay.resume.tracking import tracked
from pyplay.run.console import Console
from pyplay.run.history_recording.command import CommandRecording
from pyplay.run.opening import open_project
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest
from pyplay.state.lifecycle.modes import guard_mode, regular_mode
lazy from pyplay.commands.recorded_run import run_recorded
lazy from pyplay.commands.unrecorded import OptionalLedgerWork, warning_of_unrecorded
lazy from pyplay.run.pending_work.store import LedgerBackend
lazy from pyplay.run.runs import Observing, Tracking, run_playbooks
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.recording.api import noting_secrets
lazy from pyplay.tasks.run_mode import RunMode


def run(request: RunRequest, caller: Caller) -> int:
    """Run the playbooks of `request`, and return the exit code. Raises AuthorError."""
    with CommandRecording() as history:
        history.expect(request, "run")
        project, console = open_project(request, caller)
        history.watch(project, console, "run")
        with console.reporting():
            return history.ended(_run(project, console))


def _run(project: Project, console: Console) -> int:
    playbooks = load(project)
    return run_loaded(
        project, console, playbooks, partial(tracked, project, console, playbooks, work_in_ledger(project))
    )


def run_loaded(project: Project, console: Console, playbooks: Sequence[LoadedPlaybook], tracking: Tracking) -> int:
    """Run the loaded `playbooks`, and return the exit code. `run_playbooks` explains `tracking`."""
    zygote = project.caller.zygote
    if project.settings.ledger == "always" and not project.request.check:
        return run_recorded(project, console, playbooks, zygote, tracking=tracking)
    mode = mode_of(project)
    if mode is regular_mode:
        return run_playbooks(project, console, playbooks, zygote, mode=mode, needs_addresses=False, tracking=tracking)
    observing = partial(warning_of_unrecorded, project)
    return run_playbooks(project, console, playbooks, zygote, mode=mode, observing=observing, tracking=tracking)


def mode_of(project: Project) -> Callable[[], RunMode]:
    """Return the mode of a run that records nothing. Beside a ledger, it protects resources."""
    return partial(guard_mode, tuple(project.request.playbooks)) if project.has_ledger() else regular_mode


def observing_of(project: Project) -> Observing:
    """Return what tells the ledger, if there is one, of the secrets of a command that has no playbook."""
    if not project.has_ledger():
        return nullcontext
    return partial(noting_secrets, project, None)


def work_in_ledger(project: Project) -> LedgerBackend | None:
    """Return the work that applies have left pending, if there is a ledger."""
    if not project.has_ledger():
        return None
    return OptionalLedgerWork(project)
