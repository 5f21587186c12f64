"""Resume a plain run that has stopped: rehearse it, let the user decide what is in doubt, and go on."""

from __future__ import annotations

import os
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.history.queries import later_changes
from pyplay.planning.file.overrides import absolute, request_of
from pyplay.planning.loading import load
from pyplay.planning.modes import plain_mode
from pyplay.planning.plain_run import run_loaded
from pyplay.resume.checkpoint import find
from pyplay.resume.rehearsal import Rehearsal
from pyplay.resume.replay import Replay
from pyplay.resume.tracking import concluding
from pyplay.run.opening import open_project, open_quietly
from pyplay.run.remembering import remembered
from pyplay.run.runs import run_playbooks
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Generator, Mapping

    from pyplay.engine.context import RunContext
    from pyplay.resume.checkpoint import Checkpoint, CheckpointFile
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.run.request import Caller, RunRequest

_MAX_LINES = 40


@dataclass(frozen=True, slots=True, kw_only=True)
class ResumeRequest:
    """What `pyplay resume` is asked.

    Attributes:
        run: The id of the stopped run, or its start. None for the last one of the working directory.
        start: The task from which the hosts run again.
        is_confirmed: Whether to go on without asking.
        overrides: Fields of `RunRequest` that replace those of the stopped run. Extra variables are added instead.
    """

    run: str | None
    start: str | None
    is_confirmed: bool
    overrides: Mapping[str, Any]


def resume(request: ResumeRequest, caller: Caller) -> int:
    """Continue the stopped run, and return the exit code. Raises AuthorError."""
    file = find(request.run)
    run = _request_of(file, request.overrides)  # before the directory changes
    try:
        os.chdir(file.directory)
    except OSError as error:
        message = f"cannot enter {file.directory}, where run {file.run_id} was started: {error.strerror}"
        raise AuthorError.of("checkpoint", message) from error
    project, console = open_project(run, replace(caller, live=caller.live or file.options["live"]))
    with console.logging_errors():
        checkpoint = file.checkpoint(project.vault)
        for text in checkpoint.secrets:
            project.secrets.add(text)
        playbooks = load(project)
        rehearsal = _rehearse(project, file.checkpoint(project.vault), request.start)
        _decide(request, file, rehearsal, console)

    @contextmanager
    def replaying(context: RunContext) -> Generator[RunContext]:
        replay = Replay(project, playbooks, context, checkpoint, start=rehearsal.start, answers=rehearsal.answers)
        file.claim()
        with concluding(replay, console):
            yield replay.engine_context()

    console.remark(f"Resuming run {file.run_id} of {', '.join(project.request.playbooks)}")
    words = "resume", file.run_id
    return remembered(project, console, "resume", lambda: run_loaded(project, console, playbooks, replaying), words)


def _request_of(file: CheckpointFile, overrides: Mapping[str, Any]) -> RunRequest:
    options, given = file.options, overrides.get("extra_vars", ())
    added = [f"@{absolute(text[1:])}" if text.startswith("@") else text for text in given]
    own = {"extra_vars": (*options["extra_vars"], *added), "step": False, "flush_cache": False}
    return request_of(options, {"verbose": options["verbose"], **overrides, **own})


def _rehearse(earlier: Project, checkpoint: Checkpoint, start: str | None) -> Rehearsal:
    """Return the concluded rehearsal. It reads the project anew, because a run changes what it has read."""
    project, console = open_quietly(replace(earlier.request, planning=True), earlier.caller, earlier=earlier)
    playbooks, rehearsals = load(project), list[Rehearsal]()

    @contextmanager
    def rehearsing(context: RunContext) -> Generator[RunContext]:
        rehearsal = Rehearsal(project, playbooks, context, checkpoint, start)
        rehearsals.append(rehearsal)
        yield rehearsal.engine_context()

    try:
        run_playbooks(project, console, playbooks, mode=plain_mode, needs_addresses=False, tracking=rehearsing)
    except AuthorError:  # past the places, an error may be due to the tasks that the rehearsal has skipped
        if not (rehearsals and rehearsals[0].has_found_places()):
            raise
    if rehearsals[0].was_interrupted:
        raise KeyboardInterrupt
    rehearsals[0].conclude()
    return rehearsals[0]


def _decide(request: ResumeRequest, file: CheckpointFile, rehearsal: Rehearsal, console: Console) -> None:
    """Show what is in doubt, and return if the user has decided to go on. Raises AuthorError otherwise."""
    hosts = [host for host, cursor in rehearsal.cursors.items() if cursor.stop or cursor.is_live]
    later = later_changes(file.run_id, hosts)
    for host, later_run in (later or {}).items():
        rehearsal.risks.add(host, f"was changed by the later run {later_run}")
    edits, risks = rehearsal.edits.lines(), rehearsal.risks.lines()
    if later is None:
        risks.append("the history does not have this run, so it is unknown whether later runs have changed its hosts")
    if file.options["step"]:
        risks.append("the run had --step, but the remaining tasks would run without a question")
    lines = [*risks, *edits]
    if len(lines) > _MAX_LINES:
        lines[_MAX_LINES:] = [f"and {len(lines) - _MAX_LINES} more"]
    if lines:
        console.remark("\n  ".join([f"Before run {file.run_id} goes on:", *lines]))
    if request.is_confirmed or not (risks or (edits and request.start is None)):
        return
    terminal = console.terminal
    answer = terminal.ask("Go on anyway? [y/N] ", echo=True) if terminal.interactive else None
    if (answer or "").strip().lower() not in ("y", "yes"):
        again = "" if request.start else ", or --from TASK to repeat everything from that task on"
        raise AuthorError.of("resume-decision", "nothing was run", help=f"use --yes to go on anyway{again}")
