"""Keep the workers of a run after its end, so that more can be done over their open connections."""

from __future__ import annotations

from collections import defaultdict
from contextlib import contextmanager, nullcontext
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.fork_safety import cached_property
from pyplay.run.runs import run_plays
from pyplay.scheduler.dispatcher import run_quietly
from pyplay.scheduler.gather import inherited_fields
from pyplay.scheduler.render import Renderer
from pyplay.tasks.contract.messages import HeldRound

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Generator, Iterable, Iterator, Mapping, Sequence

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

    def ask(
        self, hosts: Mapping[str, str], mode_for: Callable[[Sequence[str]], RunMode]
    ) -> Iterator[tuple[Sequence[str], ResultView]]:
        """Have the workers deal with the machines of `hosts`, which names for each the host that has reached it.

        The machines of one host get a placeholder task in `mode_for` them. Yield them with its result.
        """
        machines: defaultdict[str, list[str]] = defaultdict(list)
        for machine, host in hosts.items():
            machines[host].append(machine)
        position = self._context.recorder.position
        rounds = [
            HeldRound(self._placeholder(host).id, (host,), position, mode_for(names), self._pool.held)
            for host, names in machines.items()
        ]
        for host, result in run_quietly(self._context, rounds):
            yield machines[host], result

    @cached_property
    def _last_plays(self) -> dict[str, Play]:
        context = self._context
        renderers = {play: Renderer(context.variables, play) for play in context.loader.plays.values()}
        hosts = {play: each.known_hosts(context.inventory, context.options.limit) for play, each in renderers.items()}
        return {host: play for play, names in hosts.items() for host in names}

    def _placeholder(self, host: str) -> Task:
        """Return a task that has the keywords of the last play of `host`."""
        loader = self._context.loader
        play = self._last_plays.get(host) or next(iter(loader.plays.values()))
        if play.id not in self._placeholders:
            fields = inherited_fields(play) | {"timeout": 0, "environment": ()}
            self._placeholders[play.id] = loader.make_task(play, "ansible.builtin.ping", {}, **fields)
            self._pool.define([self._placeholders[play.id]])
        return self._placeholders[play.id]
