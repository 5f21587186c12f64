"""The engine's entry point: run the plays one after another, report the recap and return the exit code."""

from __future__ import annotations

from itertools import count
from typing import TYPE_CHECKING, TypeAlias

from pyplay.diagnostics.errors import AuthorError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.diagnostics.suggest import nearest
from pyplay.engine.interactive.stepper import QuitRun
from pyplay.engine.play_run import PlayRun, StartAt
from pyplay.engine.render import Renderer

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.engine.context import RunContext
    from pyplay.playbook.model import Play

LoadedPlaybook: TypeAlias = "tuple[str, Sequence[Play]]"
"""A playbook's name on the command line, and its plays. An ad-hoc command has no name."""

INTERRUPTED = 99
"""The exit code of a run that the user interrupted."""


class PlaybookRun:
    """Runs the plays of one command."""

    def __init__(self, context: RunContext) -> None:
        self._context = context

    def run(self, playbooks: Sequence[LoadedPlaybook]) -> int:
        """Run the plays of `playbooks` through `context.pool`, which is always closed afterwards.

        As in ansible-core, if a playbook ends with failed hosts, the remaining playbooks do not run.
        Returns the exit code: 0, 2 (failed hosts), 4 (unreachable hosts) or 99 (interrupted; the recap is shown).
        Raises AuthorError for errors that end the whole run, such as an unknown handler or an invalid include.
        """
        context = self._context
        context.reporter.run_started([name for name, _ in playbooks if name])
        interrupted = False
        try:
            self._run_playbooks(playbooks)
        except (KeyboardInterrupt, QuitRun) as error:
            interrupted = True
            context.pool.cancel()
            message = f"the run was interrupted by {error}" if str(error) else "the run was interrupted"
            context.reporter.warn(Diagnostic("interrupted", message, severity=Severity.WARNING))
        finally:
            context.pool.close()
        context.reporter.run_ended(context.stats.frozen(), context.stats.custom)
        return INTERRUPTED if interrupted else context.failed_hosts.exit_code

    def _run_playbooks(self, playbooks: Sequence[LoadedPlaybook]) -> None:
        start_at = StartAt(self._context.options.start_at_task)
        all_plays = [play for _, plays in playbooks for play in plays]
        last_use = self._last_use(all_plays)
        numbers = count()
        for position, (playbook, plays) in enumerate(playbooks):
            if position:
                self._context.reporter.playbook_changed(self._context.stats.frozen(), self._context.stats.custom)
            ended = not all(self._run_play(play, start_at, next(numbers), last_use) for play in plays)
            if playbook:
                self._context.playbook_ended(playbook, self._context.failed_hosts.hosts)
            if ended or self._context.failed_hosts.exit_code:
                break
        if start_at.pattern is not None:
            tasks = self._context.loader.tasks.values()
            self._context.reporter.warn(
                _no_start_task_warning(start_at.pattern, [task.name or task.action for task in tasks])
            )

    def _run_play(self, play: Play, start_at: StartAt, number: int, last_use: Mapping[str, int]) -> bool:
        """Run one play, and return whether the run continues. Disconnect from the hosts that no later play uses."""
        outcome = PlayRun(self._context, play, start_at).run()
        self._context.reporter.play_ended(outcome)
        if not outcome.goes_on:
            return False
        done = [host for host, last in last_use.items() if last == number]
        if done and number < max(last_use.values()):
            self._context.pool.release(done)
        return True

    def _last_use(self, plays: Sequence[Play]) -> dict[str, int]:
        """Map each host to the number of its last play. The result is empty if a pattern cannot be evaluated yet."""
        if len(plays) == 1:
            return {}  # the end of the run releases all hosts anyway
        last_play: dict[str, int] = {}
        for number, play in enumerate(plays):
            run = PlayRun(self._context, play)
            try:
                hosts = run.hosts(Renderer(self._context.variables, play), warn_of_unknown=False)
            except AuthorError:
                return {}  # the pattern cannot be evaluated yet, so close nothing early
            last_play.update(dict.fromkeys(hosts, number))
        return last_play


def _no_start_task_warning(name: str, task_names: Sequence[str]) -> Diagnostic:
    """Return the warning that the --start-at-task pattern `name` matched none of `task_names`, so nothing ran."""
    match = nearest(name, sorted(set(task_names)))
    hint = "run --list-tasks to see the names; tasks from include_tasks and include_role are not known in advance"
    return Diagnostic(
        "no-start-task",
        f"--start-at-task '{name}' matches no task, so nothing was run",
        severity=Severity.WARNING,
        help=f"did you mean '{match}'?" if match else hint,
    )
