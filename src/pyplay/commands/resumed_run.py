"""Resume a regular run that has stopped: check it in a dry run, let the user decide what is in doubt, and go on."""

from __future__ import annotations

import os
from collections.abc import Generator, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.source import inputs
from pyplay.base.source.vault import VaultSecrets
from pyplay.commands.later_changes import risks_of_later_runs
from pyplay.commands.loading import load
from pyplay.commands.regular_run import run_loaded, work_in_ledger
from pyplay.resume import checkpoint_files, routes
from pyplay.resume.checkpoint import CheckpointFile, open_file
from pyplay.resume.configuration import Restored, restore
from pyplay.resume.dry_run import DryRun, Findings
from pyplay.resume.fingerprints import environment_digests
from pyplay.resume.model import Checkpoint, Stop
from pyplay.resume.replay import Choices, Replay
from pyplay.resume.stopped_runs import find
from pyplay.resume.tracking import concluding
from pyplay.run.console import Console
from pyplay.run.extra_vars import parse_extra_vars
from pyplay.run.history_recording.command import recorded
from pyplay.run.opening import open_for_planning, open_project, open_quietly
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest
from pyplay.run.runs import run_playbooks
from pyplay.scheduler.context import RunContext
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.state.plan.file.overrides import absolute, request_of

_MAX_LINES = 40


@dataclass(frozen=True, slots=True, kw_only=True)
class ResumeRequest:
    """What `pyplay resume` is asked.

    Attributes:
        run: The id of the stopped run, or its start. None for the last one of the working directory.
        start: The task from which the hosts run again.
        limit: The pattern of the hosts that go on.
        done: The pattern of the hosts on which the task in doubt has finished.
        is_check: Whether only to show what would happen.
        is_confirmed: Whether to go on without asking.
        overrides: Fields of `RunRequest` that replace those of the stopped run. Extra variables are added instead.
    """

    run: str | None
    start: str | None = None
    limit: str | None = None
    done: str | None = None
    is_check: bool = False
    is_confirmed: bool = False
    overrides: Mapping[str, Any]


def resume(request: ResumeRequest, caller: Caller) -> int:
    """Continue the stopped run, and return the exit code. Raises AuthorError."""
    if not request.is_check:
        checkpoint_files.tidy()
    file = open_file(find(request.run))
    # These read their paths before the directory changes.
    run = _request_of(file, request.overrides)
    limit, done = (_pattern(name, text) for name, text in (("--limit", request.limit), ("--done", request.done)))
    try:
        os.chdir(file.directory)
    except OSError as error:
        message = f"cannot enter {file.directory}, where run {file.run_id} was started: {error.strerror}"
        raise AuthorError.of("checkpoint", message) from error
    restored = file.configuration and restore(file.configuration, file.checkpoint(VaultSecrets()).environment)
    caller = replace(caller, live=caller.live or file.options["live"], settings=restored and restored.settings)
    project, console = open_project(run, caller)
    with console.reporting():
        checkpoint = file.checkpoint(project.vault)
        for text in checkpoint.secrets:
            project.secrets.add(text)
        playbooks = load(project)
        choices = Choices(start=request.start, limit=limit, done=done, is_confirmed=request.is_confirmed)
        dry_run = _dry_run(project, file.checkpoint(project.vault), choices)
        risks = [
            *_other_surroundings(request, file, restored, dry_run),
            *risks_of_later_runs(project, _stopped_in(file, dry_run)),
        ]
        risks += dry_run.risks.lines()
        notes = [*dry_run.notes.lines(), *_kept_settings(request, restored)]
        lines = [*risks, *dry_run.edits.lines(), *notes]
        must_ask = bool(risks or (dry_run.edits.lines() and request.start is None)) and not request.is_confirmed
        if request.is_check:
            console.write(project.secrets.mask(_outlook(file, dry_run, lines, must_ask=must_ask)))
            return 0
        _decide(request, file, lines, console, must_ask=must_ask)
    if checkpoint.was_killed:
        checkpoint = _with_later_hosts(checkpoint, dry_run, file.run_id)
    loops = frozenset(dry_run.unclear_loops)
    choices = replace(choices, start=dry_run.start, answers=dry_run.answers, confirmed_loops=loops)

    @contextmanager
    def replaying(context: RunContext) -> Generator[RunContext]:
        replay = Replay(project, playbooks, context, checkpoint, choices)
        file.claim()
        with concluding(replay, console, work_in_ledger(project), checkpoint):
            yield replay.scheduler_context()

    console.remark(f"Resuming run {file.run_id} of {', '.join(project.request.playbooks)}")
    words, hosts = ("resume", file.run_id), _stopped_in(file, dry_run)
    return recorded(
        project, console, "resume", lambda: run_loaded(project, console, playbooks, replaying), words, only=hosts
    )


def _pattern(option: str, text: str | None) -> str | None:
    """Return a host pattern as it reads from any directory. Raises OptionsError if it is empty."""
    if text is not None and not text.strip(", "):
        raise OptionsError.of("resume-hosts", f"{option} is empty", help="specify hosts, or `all`")
    return text and ",".join(f"@{absolute(part[1:])}" if part.startswith("@") else part for part in text.split(","))


def _request_of(file: CheckpointFile, overrides: Mapping[str, Any]) -> RunRequest:
    options, given = file.options, overrides.get("extra_vars", ())
    added = [f"@{absolute(text[1:])}" if text.startswith("@") else text for text in given]
    own = {"extra_vars": (*options["extra_vars"], *added), "step": False, "flush_cache": False}
    return request_of(options, {"verbose": options["verbose"], **overrides, **own})


def _dry_run(earlier: Project, checkpoint: Checkpoint, choices: Choices) -> DryRun:
    """Return the concluded dry run. It reads the project anew, because a run changes what it has read."""
    request = replace(earlier.request, planning=True, executor="local")
    has_selection = earlier.options.tags != ("all",) or earlier.options.skip_tags  # callbacks may add tags
    opened = open_for_planning if has_selection else open_quietly
    project, console = opened(request, replace(earlier.caller, reporters=(), on_start=None), earlier=earlier)
    playbooks, dry_runs, variables_read = load(project), list[DryRun](), set(inputs.variables_read)

    @contextmanager
    def tracking(context: RunContext) -> Generator[RunContext]:
        dry_run = DryRun(project, playbooks, context, checkpoint, choices)
        dry_runs.append(dry_run)
        yield dry_run.scheduler_context()

    try:
        run_playbooks(project, console, playbooks, mode=regular_mode, needs_addresses=False, tracking=tracking)
    except AuthorError:  # past the places, an error may be due to the tasks that the dry run has skipped
        if not (dry_runs and dry_runs[0].has_found_places()):
            raise
    if dry_runs[0].was_interrupted:
        raise KeyboardInterrupt
    dry_runs[0].conclude()
    inputs.variables_read.intersection_update(variables_read)  # the real run may stop before it reads the others
    return dry_runs[0]


def _other_surroundings(
    request: ResumeRequest, file: CheckpointFile, restored: Restored | None, dry_run: DryRun
) -> Iterator[str]:
    """Yield how the run would go on in other surroundings than it had."""
    project, checkpoint = dry_run.project, dry_run.checkpoint
    if restored is None:
        sources = ", ".join(project.options.inventory_sources) or "none"
        yield (
            "the checkpoint is from an earlier version of pyplay, which did not save settings, environment variables, "
            f"host addresses or loop positions; the run would continue with the current values (inventory: {sources}; "
            f"configuration file: {project.settings.config_file or 'none'})"
        )
    steps = (step for host, steps in checkpoint.steps.items() if not dry_run.is_held(host) for step in steps)
    if checkpoint.was_killed or any(step.unchanged_since for step in steps):
        yield (
            "the run was killed: its commands may still be running, "
            "and changes to its variables, completed loops and host addresses cannot be detected"
        )
    for name in restored.lost if restored else ():
        if not (request.overrides.get(name) or file.options.get(name)):
            yield f"the setting {name} was not saved because it contained a password, and its value has changed"
    if file.options["step"]:
        yield "the run used --step, but the remaining tasks would run without prompting"
    for name, digest in environment_digests(checkpoint.environment).items():
        if digest != checkpoint.environment[name]:
            yield f"the environment variable {name!r}, which the run used, has changed"
    added = project.request.extra_vars[len(file.options["extra_vars"]) :]
    variables = parse_extra_vars(added, project.vault, lambda _: None, merging=False)
    chosen, moved = routes.chosen_parts(request.overrides, variables), Findings()
    for host in dry_run.contacted_hosts():
        old, new = checkpoint.routes.get(host), dry_run.routes.get(host)
        if old and new and (changes := routes.changes(old, new, chosen)):
            moved.add(host, f"has different connection settings: {changes}")
    yield from moved.lines()


def _stopped_in(file: CheckpointFile, dry_run: DryRun) -> dict[str, str]:
    """Return for each host that goes on the id of the run in which it has stopped."""
    cursors = dry_run.cursors.items()
    return {
        host: cursor.stop.run if cursor.stop else file.run_id for host, cursor in cursors if dry_run.takes_part(host)
    }


def _with_later_hosts(checkpoint: Checkpoint, dry_run: DryRun, run_id: str) -> Checkpoint:
    """Return a killed run's `checkpoint` with the hosts of the plays that it had not begun, so `--limit` keeps them."""
    hosts = [host for _, hosts in dry_run.plays for host in hosts if host not in checkpoint.steps]
    stops = dict.fromkeys(hosts, Stop(description="stopped before its first task", run=run_id))
    return replace(
        checkpoint, steps={**checkpoint.steps, **dict.fromkeys(hosts, ())}, stops={**checkpoint.stops, **stops}
    )


def _kept_settings(request: ResumeRequest, restored: Restored | None) -> list[str]:
    names = [name for name in restored.overruled if name not in request.overrides] if restored else []
    return [f"these settings keep their values from the original run: {', '.join(names)}"] if names else []


def _outlook(file: CheckpointFile, dry_run: DryRun, lines: Sequence[str], *, must_ask: bool) -> str:
    """Return the text of `--check`."""
    places, checkpoint = Findings(), dry_run.checkpoint
    for host, place in sorted(dry_run.outlook.items()):
        pending = checkpoint.stops[host].pending if host in checkpoint.stops else ()
        handlers = ", ".join(checkpoint.handler_labels.get(key, key) for key in pending)
        places.add(host, place + (f"; pending handlers: {handlers}" if handlers else ""))
    parts = [[f"Run {file.run_id} of {', '.join(file.options['playbooks'])}:", *places.lines(most=None)]]
    parts += [["Resume would ask for confirmation:" if must_ask else "Before resuming:", *lines]] if lines else []
    return "".join("\n  ".join(part) + "\n" for part in parts)


def _decide(
    request: ResumeRequest, file: CheckpointFile, lines: list[str], console: Console, *, must_ask: bool
) -> None:
    """Show the `lines`, and return if the user has decided to go on. Raises AuthorError otherwise."""
    if len(lines) > _MAX_LINES:
        lines[_MAX_LINES:] = [f"and {len(lines) - _MAX_LINES} more, which `pyplay resume --check` shows"]
    if lines:
        console.remark("\n  ".join([f"Before resuming run {file.run_id}:", *lines]))
    if not must_ask:
        return
    terminal = console.terminal
    answer = terminal.ask("Continue anyway? [y/N] ", echo=True) if terminal.interactive else None
    if (answer or "").strip().lower() not in ("y", "yes"):
        again = "" if request.start else ", or --from TASK to repeat everything from that task on"
        raise AuthorError.of("resume-decision", "nothing was run", help=f"use --auto-approve to continue anyway{again}")
