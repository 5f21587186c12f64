"""The scheduler's entry point: run the plays one after another, report the recap and return the exit code."""

from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager, suppress
from itertools import count

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import nearest
from pyplay.language.playbook.model import Play
from pyplay.scheduler.interactive.stepper import QuitRun
from pyplay.scheduler.play_run import PlayRun, StartAt
from pyplay.scheduler.render import Renderer
from pyplay.tasks.contract.events import is_output_closed
from pyplay.tasks.contract.executor import StoppedTask
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.scheduler.context import RunContext

type LoadedPlaybook = tuple[str, Sequence[Play]]
"""A playbook's name on the command line, and its plays. An ad-hoc command has no name."""


class PlaybookRun:
    """Runs the plays of one command."""

    def __init__(self, context: RunContext, *, closes_pool: bool = True) -> None:
        self._context, self._closes_pool = context, closes_pool

    def run(self, playbooks: Sequence[LoadedPlaybook]) -> int:
        """Run the plays of `playbooks` through `context.pool`, and with `closes_pool` close it whatever happens.

        As in ansible-core, if a playbook ends with failed hosts, the remaining playbooks do not run.
        Returns the exit code: 0, 2 (failed hosts), 4 (unreachable hosts) or 99 (interrupted; the recap is shown).
        Raises AuthorError for errors that end the whole run, such as an unknown handler or an invalid include.
        """
        context = self._context
        context.reporter.run_started([name for name, _ in playbooks if name])
        interrupted = False
        stopped: Sequence[StoppedTask] = ()
        try:
            self._run_playbooks(playbooks)
        except (KeyboardInterrupt, QuitRun) as error:
            interrupted = True
            stopped = context.pool.cancel()
            context.observer.interrupted(stopped)
            with _despite_closed_output():
                context.reporter.warn(_interrupt_warning(str(error), stopped))
            self._count_interrupted(playbooks, stopped)
        finally:
            if self._closes_pool:
                context.pool.close()
        with _despite_closed_output():
            context.reporter.run_ended(context.stats.frozen(), context.stats.custom, stopped)
        return INTERRUPTED if interrupted else context.failed_hosts.exit_code

    def _count_interrupted(self, playbooks: Sequence[LoadedPlaybook], stopped: Sequence[StoppedTask]) -> None:
        """Add the changes of the `stopped` tasks to the recap, and the hosts that have no result yet."""
        stats = self._context.stats
        for task in stopped:
            stats.interrupted(task.host, changed=task.changed)
        for play in (play for _, plays in playbooks for play in plays):
            with suppress(AuthorError):  # the pattern cannot be evaluated yet
                for host in self._hosts_of(play):
                    stats.interrupted(host)

    def _hosts_of(self, play: Play) -> Sequence[str]:
        return PlayRun(self._context, play).hosts(Renderer(self._context.variables, play), warn_of_unknown=False)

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
            if not self._context.may_leave(done):
                return False
            self._context.pool.release(done)
        return True

    def _last_use(self, plays: Sequence[Play]) -> dict[str, int]:
        """Map each host to the number of its last play. The result is empty if a pattern cannot be evaluated yet."""
        if len(plays) == 1:
            return {}  # the end of the run releases all hosts anyway
        last_play: dict[str, int] = {}
        for number, play in enumerate(plays):
            try:
                hosts = self._hosts_of(play)
            except AuthorError:
                return {}  # the pattern cannot be evaluated yet, so close nothing early
            last_play.update(dict.fromkeys(hosts, number))
        return last_play


@contextmanager
def _despite_closed_output() -> Generator[None]:
    """The run's outcome stands, whether or not anybody can still read about it."""
    try:
        yield
    except OSError as error:
        if not is_output_closed(error):
            raise


def _interrupt_warning(cause: str, stopped: Sequence[StoppedTask]) -> Diagnostic:
    """Return the warning about an interrupt. It names the busy hosts, since not every output has a recap."""
    message = f"the run was interrupted by {cause}" if cause else "the run was interrupted"
    busy = sorted({task.host for task in stopped if task.state in ("still running", "may still be running")})
    hint = f"a command may still be running on {', '.join(busy)}; let it end before the next run" if busy else ""
    return Diagnostic("interrupted", message, severity=Severity.WARNING, help=hint)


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
