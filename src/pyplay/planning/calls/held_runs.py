"""Keep the workers of a run after its end, so that more can be done over their open connections."""

from __future__ import annotations

from contextlib import contextmanager, nullcontext
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.fork_safety import cached_property
from pyplay.language.playbook.keywords import DESTINATION
from pyplay.run.runs import run_plays
from pyplay.scheduler.dispatcher import run_quietly
from pyplay.scheduler.gather import inherited_fields
from pyplay.scheduler.render import Renderer
from pyplay.tasks.contract.messages import HeldRound

if TYPE_CHECKING:
    from collections.abc import Collection, Generator, Iterable, Iterator, Mapping, Sequence

    from pyplay.base.source.shapes import ResultView
    from pyplay.language.playbook.model import Play, Task
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.run.runs import Tracking, Workers
    from pyplay.scheduler.context import RunContext
    from pyplay.scheduler.run import LoadedPlaybook
    from pyplay.tasks.contract.executor import Executor, StoppedTask
    from pyplay.tasks.contract.messages import Round
    from pyplay.tasks.run_mode import RunMode


class _HeldPool:
    """A pool that outlasts the scheduler's run, unless that is interrupted.

    While machines are `held`, it runs tasks in `mode` and closes no connection.
    """

    def __init__(self, pool: Executor) -> None:
        self._pool, self.is_cancelled = pool, False
        self.held: frozenset[str] = frozenset()
        self.mode: RunMode | None = None

    def __getattr__(self, name: str) -> Any:
        return getattr(self._pool, name)

    def dispatch(self, work: Round) -> None:
        if self.mode is not None and not isinstance(work, HeldRound):
            work = HeldRound(work.task_id, work.hosts, work.position, self.mode, self.held)
        self._pool.dispatch(work)

    def release(self, hosts: Iterable[str]) -> None:
        if not self.held:
            self._pool.release(hosts)

    def reset_connection(self, host: str) -> None:
        if not self.held:
            self._pool.reset_connection(host)

    def cancel(self) -> Sequence[StoppedTask]:
        self.is_cancelled = True
        return self._pool.cancel()

    def close(self) -> None:
        if self.is_cancelled:
            self._pool.close()


class HeldRun:
    """The `workers` that were started for `project`. The caller closes them."""

    def __init__(self, project: Project, workers: Workers) -> None:
        self.project, self.workers = project, workers
        self._pool: Any = _HeldPool(workers.pool)
        self._context: RunContext
        self._placeholders: dict[int, Task] = {}  # by play

    @property
    def is_usable(self) -> bool:
        """Whether the workers still take tasks."""
        return not self._pool.is_cancelled

    def hold(self, machines: Collection[str], mode: RunMode) -> None:
        """From now on, reach `machines` through the Runners that are open, and run tasks in `mode`."""
        self._pool.held, self._pool.mode = frozenset(machines), mode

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
        def holding(context: RunContext) -> Generator[RunContext]:
            self._context = replace(context, pool=self._pool)
            with tracking(self._context) as tracked:
                yield tracked

        return run_plays(project, console, playbooks, self.workers, tracking=holding, **options)

    def log_in(self, hosts: Mapping[Play, Iterable[str]], kept: Collection[str], mode: RunMode) -> None:
        """Open the connections of `hosts` as their plays would, by a ping in `mode`. The `kept` are never renewed."""
        self._pool.held = frozenset(kept)
        for play, names in hosts.items():
            list(self.answers(self.round_for(host, play, mode) for host in names))

    def round_for(self, host: str, play: Play | None, mode: RunMode) -> HeldRound:
        """Return the round in which `mode` takes the place of a task of `play` on `host`. None is the first play."""
        task = self._placeholder(play or next(iter(self._context.loader.plays.values())))
        return HeldRound(task.id, (host,), self._context.recorder.position, mode, self._pool.held)

    def answers(self, rounds: Iterable[HeldRound]) -> Iterator[tuple[str, ResultView]]:
        """Run `rounds`, of which each host has one at most, and yield their hosts and results."""
        return run_quietly(self._context, rounds)

    def later_task(self, host: str, play: Play | None) -> Task | None:
        """Return a task of the last play of `host`, if that comes after `play`."""
        last = play and self._last_plays.get(host)
        return self._placeholder(last) if play and last and last.id > play.id else None

    @cached_property
    def _last_plays(self) -> dict[str, Play]:
        context = self._context
        later = {play: Renderer(context.variables, play) for play in list(context.loader.plays.values())[1:]}
        hosts = {play: each.known_hosts(context.inventory, context.options.limit) for play, each in later.items()}
        return {host: play for play, names in hosts.items() for host in names}

    def _placeholder(self, play: Play) -> Task:
        """Return a task that goes where the tasks of `play` go by default."""
        if play.id not in self._placeholders:
            inherited = inherited_fields(play)
            fields = {row.field: inherited[row.field] for row in DESTINATION if row.field in inherited}
            task = self._context.loader.make_task(play, "ansible.builtin.ping", {}, timeout=0, **fields)
            self._pool.define([task])
            self._placeholders[play.id] = task
        return self._placeholders[play.id]
