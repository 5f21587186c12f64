"""Keep the workers of a run after its end, so that more can be done over their open connections.

An ordinary run closes its workers after the last play. But an apply still has to test a new login (`login_guard`), and
to read its resources once more (`state.recording.controller.refresh`). If the apply has broken the login, the open
connections are the only way left to undo that.
"""

from collections.abc import Collection, Generator, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from functools import cached_property
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ResultView
from pyplay.language.playbook.keywords import DESTINATION
from pyplay.language.playbook.model import Play, Task
from pyplay.run.runs import Tracking, Workers, run_plays
from pyplay.scheduler.dispatcher import run_quietly
from pyplay.scheduler.gather import inherited_fields
from pyplay.scheduler.render import Renderer
from pyplay.tasks.contract.executor import Executor, StoppedTask
from pyplay.tasks.contract.messages import HeldRound, Round
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.tasks.run_mode import RunMode


class _LastingPool:
    """A pool of workers that ignores the scheduler's `close`, unless the run was interrupted.

    Attributes:
        kept_open: The machines that are reached only through their open Runners. If any, no connection is closed.
        mode: If it is set, all rounds run in this mode instead of the one that the workers were started with.
    """

    def __init__(self, pool: Executor) -> None:
        self._pool = pool
        self.is_cancelled = False
        self.kept_open: frozenset[str] = frozenset()
        self.mode: RunMode | None = None

    def __getattr__(self, name: str) -> Any:
        return getattr(self._pool, name)

    def dispatch(self, work: Round) -> None:
        if self.mode is not None and not isinstance(work, HeldRound):
            work = HeldRound(work.task_id, work.hosts, work.position, self.mode, self.kept_open)
        self._pool.dispatch(work)

    def release(self, hosts: Iterable[str]) -> None:
        if not self.kept_open:
            self._pool.release(hosts)

    def reset_connection(self, host: str) -> None:
        if not self.kept_open:
            self._pool.reset_connection(host)

    def cancel(self) -> Sequence[StoppedTask]:
        self.is_cancelled = True
        return self._pool.cancel()

    def close(self) -> None:
        if self.is_cancelled:
            self._pool.close()


class WorkerSession:
    """A run whose `workers` stay after its plays, and can take further rounds. The caller calls `close`."""

    def __init__(self, project: Project, workers: Workers) -> None:
        self.project = project
        self.workers = workers
        self._is_closed = False
        self._pool: Any = _LastingPool(workers.pool)
        self._context: RunContext  # set by `run`
        self._placeholders: dict[int, Task] = {}  # by play

    @property
    def is_usable(self) -> bool:
        """Whether the workers still take tasks."""
        return not self._pool.is_cancelled

    def close(self) -> None:
        """End the workers, unless that has been done."""
        if not self._is_closed:
            self._is_closed = True
            self.workers.close()

    def set_aside(self) -> None:
        """Prepare the connections for a pause of any length, unless they are the only way to some machines."""
        if not self._pool.kept_open:
            self.workers.pool.set_aside()

    def keep_open(self, machines: Collection[str], mode: RunMode) -> None:
        """From now on, reach `machines` through the Runners that are open, and run tasks in `mode`."""
        self._pool.kept_open = frozenset(machines)
        self._pool.mode = mode

    def run(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        tracking: Tracking = nullcontext,
        **options: Any,
    ) -> int:
        """Run `playbooks` as `run_plays` does."""

        @contextmanager
        def with_lasting_pool(context: RunContext) -> Generator[RunContext]:
            self._context = replace(context, pool=self._pool)
            with tracking(self._context) as tracked:
                yield tracked

        return run_plays(project, console, playbooks, self.workers, tracking=with_lasting_pool, **options)

    def log_in(self, hosts: Mapping[Play, Iterable[str]], kept: Collection[str], mode: RunMode) -> None:
        """Open the connections of `hosts` as their plays would, by a ping in `mode`. The `kept` are never renewed."""
        self._pool.kept_open = frozenset(kept)
        for play, names in hosts.items():
            list(self.answers(self.round_for(host, play, mode) for host in names))

    def round_for(self, host: str, play: Play | None, mode: RunMode) -> HeldRound:
        """Return a round that runs `mode` on `host`, and connects as `play` does. None stands for the first play."""
        task = self._placeholder(play or next(iter(self._context.loader.plays.values())))
        return HeldRound(task.id, (host,), self._context.recorder.position, mode, self._pool.kept_open)

    def answers(self, rounds: Iterable[HeldRound], throttle: int = 0) -> Iterator[tuple[str, ResultView]]:
        """Run `rounds`, of which each host has one at most, and yield their hosts and results."""
        return run_quietly(self._context, rounds, throttle)

    def later_task(self, host: str, play: Play | None) -> Task | None:
        """Return a task of the last play of `host`, if that comes after `play`."""
        if play is None:
            return None
        last = self._last_plays.get(host)
        if last is None or last.id <= play.id:
            return None
        return self._placeholder(last)

    @cached_property
    def _last_plays(self) -> dict[str, Play]:
        """The last play of each host. The first play is left out, since it comes after no other."""
        context = self._context
        last_plays: dict[str, Play] = {}
        for play in list(context.loader.plays.values())[1:]:
            hosts = Renderer(context.variables, play).known_hosts(context.inventory, context.options.limit)
            last_plays.update(dict.fromkeys(hosts, play))
        return last_plays

    def _placeholder(self, play: Play) -> Task:
        """Return a dummy task with the destination that the tasks of `play` have by default."""
        if play.id not in self._placeholders:
            inherited = inherited_fields(play)
            fields = {row.field: inherited[row.field] for row in DESTINATION if row.field in inherited}
            task = self._context.loader.make_task(play, "ansible.builtin.ping", {}, timeout=0, **fields)
            self._pool.define([task])
            self._placeholders[play.id] = task
        return self._placeholders[play.id]
