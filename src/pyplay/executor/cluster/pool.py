"""The controller's side of a cluster: place hosts on nodes, and move them when a node is lost.

It is the forked pool, whose workers are relays (see `relay`).
"""

import importlib
import os
import time
from collections import Counter, deque
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError, not_on_cluster
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.executor.cluster.calls import counterparts, dumps
from pyplay.executor.cluster.nodes import Node, find_nodes
from pyplay.executor.cluster.server import Server
from pyplay.executor.cluster.zones import ANY_ZONE, DEFAULT_ZONE
from pyplay.executor.pool import WorkerPool
from pyplay.executor.wire import Unopened
from pyplay.executor.zygote import RunWorker, Zygote
from pyplay.language.templating.secrets import SecretTexts
from pyplay.scheduler.outcome import author_failure
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.executor import Notice, StoppedTask, WorkerLost
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.executor.inputs import WorkerInputs
lazy from pyplay.executor.shared_tasks import SharedTasks
lazy from pyplay.language.playbook.model import Play, Task

_LAST_MESSAGE_SECONDS = 1
_HOSTS_PER_STEP = 25  # a node gets this many hosts before it uses its next process, since each needs a relay
_RELAY = "pyplay.executor.cluster.relay"


def relay_zygote(server: Server, worker_inputs: WorkerInputs, log: int) -> Zygote:
    """Return the zygote that forks the relays. `log` is the descriptor of the variable log. Raises OptionsError."""
    counterparts.update(vault=worker_inputs.vault, settings=worker_inputs.settings)
    try:
        dumps(replace(worker_inputs, view=worker_inputs.view.without_files(), vars_plugins=None))
    except Exception as error:  # variables may hold anything
        raise OptionsError([not_on_cluster(f"a variable that cannot be serialized ({error})")]) from error

    def set_up(fds: Sequence[int]) -> RunWorker:
        return importlib.import_module(_RELAY).set_up(server, worker_inputs, fds)

    zygote = Zygote(partial(importlib.import_module, _RELAY), set_up)
    zygote.send_setup([log])
    return zygote


class ClusterPool(WorkerPool):
    """Runs tasks on the `nodes` of `server`. Implements `Executor`.

    `zone_of` returns the zone of a host in a play, or None for `localhost`. It may raise AuthorError.
    `delegate_zones` are, by host, the zones of its delegates. A node that also serves them is preferred.
    `stays_here` returns whether a host of the default zone needs an ordinary worker on the controller.
    """

    def __init__(
        self,
        shared_tasks: SharedTasks,
        secrets: SecretTexts,
        *,
        server: Server,
        nodes: Sequence[Node],
        zone_of: Callable[[str, Play], str | None],
        delegate_zones: Mapping[str, frozenset[str]],
        stays_here: Callable[[str], bool],
        **options: Any,
    ) -> None:
        super().__init__(shared_tasks, secrets, **options)
        self._server, self._zone_of, self._stays_here = server, zone_of, stays_here
        self._nodes, self._delegate_zones, self._run = nodes, delegate_zones, os.urandom(6).hex()
        self._stale_at = time.monotonic() + server.timeout  # when `_nodes` must be found again, if they are needed
        self._turns: dict[Any, deque[Node]] = {}  # by zone and delegate zones; the first node gets the next host
        self._hosts_placed = Counter["Node"]()
        self._indexes: dict[tuple[Node | None, int], int] = {}  # of `_workers`, by node and number of the process
        self._first_rounds: dict[int, list[Round]] = {}  # by the id of a worker that has not answered yet
        self._unopened: dict[int, list[Round]] = {}  # the same, once it is certain that none of them has arrived
        self._failed_to_open = Counter["Node | None"]()
        self._sessions, self._why_no_nodes = 0, ""
        self._has_given_up = False  # on a worker's answer to `cancel`

    def dispatch(self, work: Round) -> None:
        """Start one task on the round's hosts. A host for which no node is left is unreachable."""
        task = self._shared.tasks[work.task_id]
        hosts = tuple(host for host in work.hosts if host in self._worker_indexes or self._place(host, task))
        super().dispatch(work if len(hosts) == len(work.hosts) else replace(work, hosts=hosts))
        for index in {self._worker_indexes[host] for host in hosts} if self._first_rounds else ():
            self._first_rounds.get(id(self._workers[index]), []).append(work)

    def cancel(self) -> Sequence[StoppedTask]:
        """Cancel the running tasks. If a worker has not answered by the end, `close` does not wait for it again."""
        stopped = super().cancel()
        self._has_given_up = any(worker.stopped is None for worker in self._workers)
        return stopped

    def _drain(self, deadline: float) -> None:
        # A session that hears no more from its relay ends by itself.
        super()._drain(time.monotonic() + _LAST_MESSAGE_SECONDS if self._has_given_up else deadline)

    def _place(self, host: str, task: Task) -> bool:
        """Give `host` a worker. If that is impossible, answer for `task`, and return False."""
        try:
            zone = self._zone_of(host, self._shared.plays[task.play_id])
        except AuthorError as error:
            self._pending.append(author_failure(task, host, error))
            return False
        is_here = zone in (None, DEFAULT_ZONE) and self._stays_here(host)
        nodes = None if is_here else self._nodes_of(zone, self._delegate_zones.get(host, frozenset()))
        if is_here or (zone is None and not nodes):
            self._worker_indexes[host] = self._index_of(None, 0)
            return True
        if not nodes:
            why = self._why_no_nodes or f"the cluster has no worker for the zone '{zone}'"
            self._pending.append(_not_started(host, task, why))
            return False
        node = nodes[0]
        nodes.rotate(-1)
        process = self._hosts_placed[node] // _HOSTS_PER_STEP % node.processes
        self._hosts_placed[node] += 1
        self._worker_indexes[host] = self._index_of(node, process)
        return True

    def _index_of(self, node: Node | None, process: int) -> int:
        """Return the index of a worker, which is started if need be. Without a `node`, it runs on the controller."""
        key = node, process
        if key not in self._indexes:
            self._sessions += 1
            self._definitions.insert(0, self._encode((node, f"{self._run}-{self._sessions}")))  # it gets these first
            self._first_rounds[id(self._worker(len(self._workers)))] = []
            del self._definitions[0]
            self._indexes[key] = len(self._workers) - 1
        return self._indexes[key]

    def _nodes_of(self, zone: str | None, delegate_zones: frozenset[str]) -> deque[Node]:
        """Return the nodes for a host. If its zone has none, wait for one, once for all hosts of the zone."""
        key = zone, delegate_zones
        is_missing = key not in self._turns and zone and not any(zone in node.zones for node in self._nodes)
        if is_missing or time.monotonic() > self._stale_at:
            self._find_nodes(zone)
        if key not in self._turns:
            wanted = {zone, *delegate_zones} - {None, ANY_ZONE} or {DEFAULT_ZONE}
            fitting = [node for node in self._nodes if wanted.issubset(node.zones)]
            fitting = fitting or [node for node in self._nodes if zone in node.zones]
            most = max((len(node.zones) for node in fitting), default=0) if ANY_ZONE in delegate_zones else 0
            self._turns[key] = deque(node for node in fitting if len(node.zones) >= most)
        return self._turns[key]

    def _find_nodes(self, zone: str | None) -> None:
        def warn(warning: Diagnostic) -> None:
            self._pending.append(Notice(warning))

        zones, seconds = ([zone], self._server.timeout) if zone else ([], 0)
        try:
            self._nodes, self._why_no_nodes = find_nodes(self._server, warn, zones, seconds, self._run), ""
        except OptionsError as error:
            self._nodes, self._why_no_nodes = (), str(error)
        served = {zone for node in self._nodes for zone in node.zones}
        self._turns = {key: nodes for key, nodes in self._turns.items() if not nodes and key[0] not in served}
        self._stale_at = time.monotonic() + self._server.timeout

    def _handle_message(self, worker: Any, message: Any) -> None:
        if isinstance(message, Unopened):
            self._unopened[id(worker)] = self._first_rounds[id(worker)]
            return
        if isinstance(message, TaskResult):
            self._first_rounds.pop(id(worker), None)
        super()._handle_message(worker, message)

    def _replace_dead_worker(self, worker: Any) -> None:
        """Report the unanswered tasks of a lost worker. Its hosts are placed again when they get their next task.

        If its session has never opened, its tasks go to another, unless that node has failed in this way before.
        """
        self._forget(worker)
        self._reap(worker)
        self._prompt_requests = deque(entry for entry in self._prompt_requests if entry[0] is not worker)
        lost = next(index for index, each in enumerate(self._workers) if each is worker)
        node = next(node for (node, _), index in self._indexes.items() if index == lost)
        del self._workers[lost]
        self._indexes, self._worker_indexes = _without(self._indexes, lost), _without(self._worker_indexes, lost)
        self._stale_at = 0
        self._first_rounds.pop(id(worker), None)
        message = f"lost the worker {node.name if node else 'on the controller'}: {worker.bug or 'it has exited'}"
        self._pending.append(Notice(Diagnostic("worker-lost", message, severity=Severity.WARNING)))
        if (rounds := self._unopened.pop(id(worker), None)) is None:
            self._pending.append(WorkerLost(tuple(worker.running), message))
            return
        self._failed_to_open[node] += 1
        for work in rounds:
            hosts = tuple(host for host in work.hosts if (host, work.task_id) in worker.running)
            if node and self._failed_to_open[node] <= node.processes:
                self.dispatch(replace(work, hosts=hosts))
            else:
                self._pending += [_not_started(host, self._shared.tasks[work.task_id], message) for host in hosts]


def _not_started(host: str, task: Task, why: str) -> TaskResult:
    result = outcome.unreachable(f"the task was not started: {why}")
    return TaskResult(host=host, task_id=task.id, name=task.name or "", result=result, unreachable=True)


def _without(indexes: dict[Any, int], removed: int) -> dict[Any, int]:
    """Return `indexes` as they are once the item at `removed` has been deleted from their list."""
    return {key: index - (index > removed) for key, index in indexes.items() if index != removed}
