"""The controller's side of a cluster: place hosts on nodes, and move them when a node is lost.

It is the forked pool, whose workers are relays (see `relay`).
"""

from __future__ import annotations

import importlib
from collections import Counter, deque
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.contract import outcome
from pyplay.contract.executor import Notice, WorkerLost
from pyplay.contract.messages import TaskResult
from pyplay.contract.values import author_failure
from pyplay.diagnostics.errors import AuthorError, OptionsError, not_on_cluster
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.executor.cluster.calls import dumps
from pyplay.executor.cluster.nodes import find_nodes
from pyplay.executor.cluster.zones import DEFAULT_ZONE
from pyplay.executor.pool import WorkerPool
from pyplay.executor.wire import Release, RunRound
from pyplay.executor.zygote import Zygote
from pyplay.source import inputs
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence

    from pyplay.contract.messages import Round
    from pyplay.executor.cluster.nodes import Node
    from pyplay.executor.cluster.server import Server
    from pyplay.executor.inputs import WorkerInputs
    from pyplay.executor.shared_tasks import SharedTasks
    from pyplay.executor.zygote import RunWorker
    from pyplay.playbook.model import Play, Task
    from pyplay.templating.secrets import SecretTexts

_HOSTS_PER_STEP = 25  # a node gets this many hosts before it uses its next process, since each needs a relay
_RELAY = "pyplay.executor.cluster.relay"


def relay_zygote(server: Server, worker_inputs: WorkerInputs, log: int) -> Zygote:
    """Return the zygote that forks the relays. `log` is the descriptor of the variable log. Raises OptionsError."""
    try:
        pickled = dumps(replace(worker_inputs, view=worker_inputs.view.without_files()))
    except Exception as error:  # variables may hold anything
        raise OptionsError([not_on_cluster(f"a variable that cannot be serialized ({error})")]) from error

    def set_up(fds: Sequence[int]) -> RunWorker:
        return importlib.import_module(_RELAY).set_up(server, worker_inputs, pickled, fds)

    zygote = Zygote(partial(importlib.import_module, _RELAY), set_up)
    zygote.send_setup([log])
    return zygote


class ClusterPool(WorkerPool):
    """Runs tasks on the `nodes` of `server`. Implements `Executor`.

    `zone_of` returns the zone of a host in a play, or None if any node will do. It may raise AuthorError.
    `stays_here` returns whether a task runs in an ordinary worker on the controller, for the hosts of its zone.
    """

    def __init__(
        self,
        shared_tasks: SharedTasks,
        secrets: SecretTexts,
        *,
        server: Server,
        nodes: Sequence[Node],
        zone_of: Callable[[str, Play], str | None],
        stays_here: Callable[[Task], bool],
        **options: Any,
    ) -> None:
        super().__init__(shared_tasks, secrets, **options)
        self._server, self._zone_of, self._stays_here = server, zone_of, stays_here
        self._nodes: Sequence[Node] | None = nodes  # None after a loss, until they are needed again
        self._turns: dict[str | None, deque[Node]] = {}  # by zone; the first node gets the next host
        self._hosts_placed = Counter["Node"]()
        self._indexes: dict[tuple[Node | None, int], int] = {}  # of `_workers`, by node and number of the process
        self._why_no_nodes = ""

    def define(self, tasks: Sequence[Task]) -> None:
        """Register tasks created after `start`. Raises OptionsError if they bring vars plugins."""
        for path in {task.role.path for task in tasks if task.role is not None}:
            if inputs.is_dir(f"{path}/vars_plugins"):
                raise OptionsError([not_on_cluster(f"a vars plugin, as in {path}/vars_plugins,")])
        super().define(tasks)

    def dispatch(self, work: Round) -> None:
        """Start one task on the round's hosts. A host for which no node is left is unreachable."""
        task = self._shared.tasks[work.task_id]
        hosts = work.hosts
        if self._stays_here(task) and (here := {host: None for host in hosts if self._is_near(host, task)}):
            worker = self._workers[self._index_of(None, 0)]
            worker.running.update({(host, task.id): False for host in here})
            self._send(worker, self._encode(RunRound(replace(work, hosts=tuple(here)))))
            hosts = [host for host in hosts if host not in here]
        hosts = tuple(host for host in hosts if host in self._worker_indexes or self._place(host, task))
        super().dispatch(work if len(hosts) == len(work.hosts) else replace(work, hosts=hosts))

    def release(self, hosts: Iterable[str]) -> None:
        """Close the connections of hosts that have no play left."""
        super().release(hosts := tuple(hosts))
        if (None, 0) in self._indexes:
            self._send(self._workers[self._indexes[None, 0]], self._encode(Release(hosts)))

    def _is_near(self, host: str, task: Task) -> bool:
        """Whether `host` is in the controller's zone."""
        with suppress(AuthorError):  # `_place` reports it
            return self._zone_of(host, self._shared.plays[task.play_id]) in (None, DEFAULT_ZONE)
        return False

    def _place(self, host: str, task: Task) -> bool:
        """Give `host` a worker. If that is impossible, answer for `task`, and return False."""
        failure = partial(TaskResult, host=host, task_id=task.id, name=task.name or "")
        try:
            zone = self._zone_of(host, self._shared.plays[task.play_id])
        except AuthorError as error:
            self._pending.append(failure(result=author_failure(error), failed=True))
            return False
        if not (nodes := self._nodes_of(zone)):
            why = self._why_no_nodes or f"the cluster has no worker{f' for the zone {zone!r}' if zone else ''}"
            self._pending.append(
                failure(result=outcome.unreachable(f"the task was not started: {why}"), unreachable=True)
            )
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
            self._definitions.insert(0, self._encode(node))  # a new worker gets these first
            self._worker(len(self._workers))
            del self._definitions[0]
            self._indexes[key] = len(self._workers) - 1
        return self._indexes[key]

    def _nodes_of(self, zone: str | None) -> deque[Node]:
        if self._nodes is None:
            self._turns, self._why_no_nodes = {}, ""
            try:
                self._nodes = find_nodes(self._server, lambda warning: self._pending.append(Notice(warning)))
            except OptionsError as error:
                self._nodes, self._why_no_nodes = (), str(error)
        if zone not in self._turns:
            self._turns[zone] = deque(node for node in self._nodes if zone is None or zone in node.zones)
        return self._turns[zone]

    def _replace_dead_worker(self, worker: Any) -> None:
        """Report the unanswered tasks of a lost worker. Its hosts are placed again when they get their next task."""
        self._forget(worker)
        self._reap(worker)
        self._prompt_requests = deque(entry for entry in self._prompt_requests if entry[0] is not worker)
        lost = next(index for index, each in enumerate(self._workers) if each is worker)
        node = next(node for (node, _), index in self._indexes.items() if index == lost)
        del self._workers[lost]
        self._indexes, self._worker_indexes = _without(self._indexes, lost), _without(self._worker_indexes, lost)
        self._nodes = None
        message = f"lost the worker {node.name if node else 'on the controller'}: {worker.bug or 'it has exited'}"
        self._pending.append(Notice(Diagnostic("worker-lost", message, severity=Severity.WARNING)))
        self._pending.append(WorkerLost(tuple(worker.running), message))


def _without(indexes: dict[Any, int], removed: int) -> dict[Any, int]:
    """Return `indexes` as they are once the item at `removed` has been deleted from their list."""
    return {key: index - (index > removed) for key, index in indexes.items() if index != removed}
