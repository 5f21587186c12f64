"""A run without a plan. The ledger may record it, or protect resources from it."""

from __future__ import annotations

from contextlib import nullcontext
from functools import partial
from typing import TYPE_CHECKING

from pyplay.commands.loading import load
from pyplay.resume.tracking import tracked
from pyplay.run.history_recording.command import CommandRecording
from pyplay.run.opening import open_project
from pyplay.state.lifecycle.modes import guard_mode, regular_mode

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.run.console import Console
    from pyplay.run.pending_work.store import LedgerBackend
    from pyplay.run.project import Project
    from pyplay.run.request import Caller, RunRequest
    from pyplay.run.runs import Observing, Tracking
    from pyplay.scheduler.run import LoadedPlaybook
    from pyplay.tasks.run_mode import RunMode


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
        from pyplay.commands.recorded_run import run_recorded  # noqa: PLC0415  # rarely needed

        return run_recorded(project, console, playbooks, zygote, tracking=tracking)
    from pyplay.run.runs import run_playbooks  # noqa: PLC0415  # slow to import: it loads asyncio

    mode = mode_of(project)
    if mode is regular_mode:
        return run_playbooks(project, console, playbooks, zygote, mode=mode, needs_addresses=False, tracking=tracking)
    from pyplay.commands.unrecorded import warning_of_unrecorded  # noqa: PLC0415  # only beside a ledger

    observing = partial(warning_of_unrecorded, project)
    return run_playbooks(project, console, playbooks, zygote, mode=mode, observing=observing, tracking=tracking)


def mode_of(project: Project) -> Callable[[], RunMode]:
    """Return the mode of a run that records nothing. Beside a ledger, it protects resources."""
    return partial(guard_mode, tuple(project.request.playbooks)) if project.has_ledger() else regular_mode


def observing_of(project: Project) -> Observing:
    """Return what tells the ledger, if there is one, of the secrets of a command that has no playbook."""
    if not project.has_ledger():
        return nullcontext
    from pyplay.state.recording.controller.used_secrets import noting_secrets  # noqa: PLC0415  # only beside a ledger

    return partial(noting_secrets, project, None)


def work_in_ledger(project: Project) -> LedgerBackend | None:
    """Return the work that applies have left pending, if there is a ledger."""
    if not project.has_ledger():
        return None
    from pyplay.commands.unrecorded import OptionalLedgerWork  # noqa: PLC0415  # only beside a ledger

    return OptionalLedgerWork(project)
