"""Run one stage of the graph strategy on all its hosts.

A stage is a part of a play that runs as one graph (see `stages`). Each host has a `HostWalk` that tracks which nodes of
the graph are ready. A ready node becomes a `Job`. The job is sent to a worker as soon as its locks are free and the
concurrency limits in `Slots` allow it.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.footprints import database_of
from pyplay.language.playbook.model import Block, Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.build import Draft, build
from pyplay.scheduler.graph.preview import Preview
from pyplay.scheduler.graph.slots import PER_HOST, HostBarriers, Job, SlotRequest, Slots
from pyplay.scheduler.graph.variables import HERE, PlayVariables
from pyplay.scheduler.graph.walk import Cause, Failure, HostWalk, ReadyNode, Route
from pyplay.scheduler.graph_run.skipped_tasks import report_skipped
from pyplay.scheduler.outcome import author_failure, worker_failure
from pyplay.scheduler.results import Results
from pyplay.tasks.contract.executor import Notice, Progress, WorkerLost
from pyplay.tasks.contract.messages import Activity, ItemResult, JobReport, LoopStart, OutputLines, Round, TaskResult
lazy from pyplay.scheduler.graph.analysis import Analysis, HostGroup
lazy from pyplay.scheduler.strategy.base import BaseStrategy


class _Host(NamedTuple):
    name: str
    number: int
    group: HostGroup
    walk: HostWalk


class _StageResults(Results):
    """Processes results within a stage, where a failed host continues with the independent tasks."""

    def __init__(self, walk: BaseStrategy, rescued: set[Task]) -> None:
        super().__init__(walk.batch)
        self._rescued = rescued

    def is_retried(self, task: Task, host: str) -> bool:
        return task not in self._rescued and super().is_retried(task, host)

    def fail_host(self, task: Task, host: str) -> bool:
        return task in self._rescued or self._batch.iterator.state(host).guarded


class StageRun:
    """Runs the tasks of `analysis` on `hosts`.

    Attributes:
        failed: By host, the name of the first task whose failure was not rescued within the stage.
        lost: By host, the task at which the host became unreachable.
    """

    def __init__(self, walk: BaseStrategy, analysis: Analysis, hosts: Sequence[str]) -> None:
        self._walk, self._batch, self._context = walk, walk.batch, walk.context
        self.failed: dict[str, str] = {}
        self.lost: dict[str, Task] = {}
        self._rescued = analysis.rescued
        walk.context.observer.stage_began(analysis.items, self._rescued, hosts)
        self._results = _StageResults(walk, self._rescued)
        self._output = OrderedOutput(analysis.tasks, len(hosts))
        self._parallelism = walk.context.options.parallelism or walk.forks
        self._slots = Slots(self._parallelism)
        self._locks = Locks(analysis.profiles.variables, analysis.profiles.changing, walk.context.finishes)
        groups = list(analysis.groups())
        self._barriers = HostBarriers(analysis.across_hosts(groups), len(hosts), self._slots)
        self._hosts = _hosts_of(analysis, groups, hosts)
        nodes = self._hosts[0].walk.route.graph.nodes  # hosts differ only in their edges
        self._tasks = {number: node.task for number, node in enumerate(nodes) if node.task is not None}
        self._names: dict[Task, str] = {}  # each task's name, as rendered when the task began
        self._running: dict[tuple[str, int], Job] = {}
        self._units = analysis.items
        self._sent: defaultdict[Task, set[str]] = defaultdict(set)  # the hosts to which each task was sent

    def run(self) -> None:
        """Run tasks until every node has a result on every host."""
        try:
            for host in self._hosts:
                self._queue(host, host.walk.begin())
            self._start()
            while self._running:
                self._receive()
                self._start()
        finally:
            self._output.flush()
            self._show_running({})
        self._results.apply_deferred()

    def _queue(self, host: _Host, nodes: list[ReadyNode]) -> None:
        """Create a job for each of the ready `nodes`, or skip the node if it must not run."""
        while nodes:
            node, cause = nodes.pop()
            task = self._tasks[node]
            if cause is not None:
                self._skip(host, task, cause)
                continue
            files = self._batch.vars_files
            if files and host.name in self._batch.live and (refusal := files.refusal(task, host.name)):
                nodes += self._end(host, node, refusal)
                continue
            try:
                self._barriers.add(task, self._job(host, node))
            except AuthorError as error:  # the task's `throttle` could not be rendered
                result = replace(author_failure(task, host.name, error), private=self._batch.is_no_log(task, host.name))
                nodes += self._end(host, node, result)

    def _job(self, host: _Host, node: int) -> Job:
        task = self._tasks[node]
        claims = [SlotRequest(host.number, PER_HOST), *self._locks.claims(task, host.name, host.group)]
        if task.throttle is not None:
            claims.append(SlotRequest(task, self._walk.limit(task, host.name)))
        rank = 0 if self._parallelism == 1 else -host.walk.route.heights[node]  # start the longest chains first
        return Job(rank, node, host.number, tuple(claims))

    def _skip(self, host: _Host, task: Task, cause: Cause) -> None:
        """Skip `task` on `host`. Only a skip because of a failure is reported."""
        if isinstance(cause, Failure) and host.name in self._batch.live:
            self._announce(task, host.name)
            upstream = self._names[self._tasks[cause.node]]
            self._output.add(task, partial(report_skipped, self._context, task, host.name, upstream))
        self._mark_done(task)

    def _mark_done(self, task: Task) -> None:
        self._output.end(task)
        self._barriers.end(task)

    def _start(self) -> None:
        """Send every job that may start now. Jobs of the same task are sent together."""
        rounds: defaultdict[Task, list[str]] = defaultdict(list)
        for job in self._slots.start():
            host, task = self._hosts[job.host], self._tasks[job.node]
            if host.name in self._batch.live and self._may_start(host.name, task):
                self._running[host.name, task.id] = job
                self._sent[task].add(host.name)
                rounds[task].append(host.name)
            else:  # the host was halted or has become unreachable
                self._slots.release(job)
                self._mark_done(task)
                self._queue(host, host.walk.end(job.node, failed=True))
        context = self._context
        for task, hosts in rounds.items():
            self._announce(task, hosts[0])
            self._output.add(task, partial(context.reporter.task_sent, task.id, hosts))
            plain = Round(task.id, tuple(hosts), context.recorder.position)
            for work in context.observer.rounds(self._batch.iterator, task, [plain]):
                context.pool.dispatch(work)

    def _may_start(self, host: str, task: Task) -> bool:
        """Whether `host` may start `task`. A halted host only runs the `always` sections of blocks that it began."""
        if host not in self._context.failed_hosts.halted:
            return True
        for block in _blocks_of(self._units):
            if task in tasks_of(block.always) and any(host in self._sent[each] for each in tasks_of(block.tasks)):
                return True
        return host not in self.failed  # the whole stage is in an `always` section

    def _announce(self, task: Task, host: str) -> None:
        if task not in self._names:
            name = self._names[task] = self._batch.renderer.name(task, host)
            self._output.add(task, partial(self._walk.announce, task, host, name))

    def _show_running(self, jobs: Mapping[tuple[str, int], Job]) -> None:
        if self._context.beat is not None:
            names = {self._names[self._tasks[job.node]]: None for job in jobs.values()}
            self._context.reporter.tasks_running(list(names), jobs)

    def _receive(self) -> None:
        context = self._context
        if not context.pool.has_answers:
            self._show_running(self._running)
            context.reporter.caught_up()
        for event in context.pool.receive(context.beat):
            if isinstance(event, Notice):
                context.reporter.warn(event.diagnostic)
            elif isinstance(event, (Activity, OutputLines)):
                context.reporter.task_advanced(event)
            elif isinstance(event, LoopStart):
                context.observer.loop_began(event)
            elif isinstance(event, WorkerLost):
                for host, task_id in filter(self._running.__contains__, event.hosts):
                    self._process_answer(worker_failure(self._tasks[self._running[host, task_id].node], host, event))
            elif (event.host, event.task_id) in self._running:
                self._process_answer(event)

    def _process_answer(self, answer: TaskResult | ItemResult | JobReport | Progress) -> None:
        job = self._running[answer.host, answer.task_id]
        if isinstance(answer, TaskResult):
            del self._running[answer.host, answer.task_id]
            self._slots.release(job)
            self._queue(self._hosts[job.host], self._end(self._hosts[job.host], job.node, answer))
        else:
            if isinstance(answer, ItemResult):
                self._context.observer.item_received(self._tasks[job.node], answer)
            self._output.add(self._tasks[job.node], self._report_of(self._tasks[job.node], answer))

    def _report_of(self, task: Task, answer: TaskResult | ItemResult | JobReport | Progress) -> Callable[[], None]:
        reporter = self._context.reporter
        if isinstance(answer, TaskResult):
            return partial(reporter.host_ended, answer, action=answer.action or task.resolved_action)
        if isinstance(answer, ItemResult):
            return partial(reporter.item_ended, answer, action=answer.action or task.resolved_action)
        if isinstance(answer, JobReport):
            return partial(reporter.job_asked, answer)
        return partial(reporter.host_started, answer.host, answer.task_id)

    def _end(self, host: _Host, node: int, result: TaskResult) -> list[ReadyNode]:
        """Process a node's result, and return the nodes that have become ready."""
        task = self._tasks[node]
        self._announce(task, host.name)
        # Count an unreachable host only once, even if several of its tasks were running.
        if result.unreachable and host.name in self.lost:
            self._context.observer.result_received(self._batch.iterator, task, result)
        else:
            result = self._results.take(task, result, shown=True)
        self._output.add(task, self._report_of(task, result))
        failed = (result.failed or result.unreachable) and not result.ignored
        if failed and result.unreachable:
            self.lost.setdefault(host.name, task)
        elif failed and (result.halts or task not in self._rescued):
            self.failed.setdefault(host.name, self._names[task])
        self._mark_done(task)
        return host.walk.end(node, failed=failed)


def _blocks_of(items: Iterable[Task | Block]) -> Iterator[Block]:
    """Yield the blocks among `items`, at any depth."""
    for item in items:
        if isinstance(item, Block):
            yield item
            yield from _blocks_of((*item.tasks, *item.rescue, *item.always))


def _hosts_of(analysis: Analysis, groups: Iterable[HostGroup], names: Sequence[str]) -> list[_Host]:
    """Return a `_Host` for each of `names`. Hosts whose tasks have the same dependencies share one graph."""
    routes: dict[object, Route] = {}
    shared: dict[str | None, tuple[HostGroup, Route]] = {}
    for group in groups:
        dependencies = analysis.dependencies(group)
        edges = tuple(dependency[:3] for dependency in dependencies)
        route = routes.get(edges) or routes.setdefault(edges, Route(build(Draft(analysis.items, dependencies))))
        shared.update(dict.fromkeys(group.hosts, (group, route)))
    return [_Host(name, number, shared[name][0], HostWalk(shared[name][1])) for number, name in enumerate(names)]


class Locks:
    """Computes the locks for the tasks of one stage, which is a part of a play that runs as one graph (see `stages`).

    The graph's edges only order the tasks of one host. A lock is keyed by machine and resource, so it also covers
    different hosts that share a machine, for example through `delegate_to`.

    `changing` holds the names of the variables that the stage's tasks set. `finishes` is as in `database_of`.
    """

    def __init__(self, variables: PlayVariables, changing: set[str], finishes: Callable[[Task], bool]) -> None:
        self._variables, self._changing, self._finishes = variables, changing, finishes
        self._databases: dict[Task, str] = {}

    def claims(self, task: Task, host: str, group: HostGroup) -> list[SlotRequest]:
        """Return the locks that `task` holds while it runs for `host`."""
        if task not in self._databases:
            self._databases[task] = database_of(task, self._finishes)
        keys = {use.key for use in group.uses[task] if use.writes and not use.assumed}
        if self._databases[task]:
            keys.add((self._databases[task],))
        return (
            [SlotRequest((machine, key), 1) for machine in self._machines(task, host) for key in keys] if keys else []
        )

    def _machines(self, task: Task, host: str) -> set[str | None]:
        """Return the machines on which `task` may run for `host`, taking `delegate_to` into account."""
        names = Preview(self._variables, host, self._changing).texts(task.delegate_to, task) if task.delegate_to else ()
        return {self._machine(name, task) for name in names or (host,)}

    def _machine(self, name: str, task: Task) -> str | None:
        is_controller = name in LOCALHOST_NAMES or task.connection == "local"
        return HERE if is_controller else self._variables.machines.get(name, name)


class OrderedOutput:
    """Reports the first unfinished task as it runs, and buffers the output of later tasks."""

    def __init__(self, tasks: Sequence[Task], host_count: int) -> None:
        self._queue = deque(tasks)
        self._hosts_left = dict.fromkeys(tasks, host_count)
        self._buffered: dict[Task, list[Callable[[], None]]] = {}

    def add(self, task: Task, report: Callable[[], None]) -> None:
        """Call `report` now if `task` is the first unfinished task; otherwise buffer it until then."""
        if task is self._queue[0]:
            report()
        else:
            self._buffered.setdefault(task, []).append(report)

    def end(self, task: Task) -> None:
        """Record that one more host is done with `task`."""
        self._hosts_left[task] -= 1
        while self._queue and not self._hosts_left[self._queue[0]]:
            self._advance()

    def flush(self) -> None:
        """Report all buffered output, after an interruption."""
        while self._queue:
            self._advance()

    def _advance(self) -> None:
        self._queue.popleft()
        for report in self._buffered.pop(self._queue[0], ()) if self._queue else ():
            report()
