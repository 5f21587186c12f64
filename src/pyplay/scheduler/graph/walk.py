"""One host's progress through a graph: which nodes are ready, and which are skipped because of a failure.

Every node gets a *cause*, which it passes on to the nodes that depend on it: the reason to skip it, or None.
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import Enum
from typing import NamedTuple

from pyplay.scheduler.graph.algorithms import dependents, heights
from pyplay.scheduler.graph.model import Graph, NodeKind, Reason


class Failure(NamedTuple):
    """The cause for the nodes that depend on the failed `node`."""

    node: int


class Unused(Enum):
    """The cause for the nodes of a `rescue` that is not needed."""

    RESCUE = "rescue"


Cause = Failure | Unused | None


class _Section(NamedTuple):
    """An open section of a block. `pending` is the cause that no `rescue` has dealt with yet."""

    was_entered: bool
    pending: Cause


class Route:
    """A graph with precomputed lookup tables, shared by all hosts that have this graph."""

    def __init__(self, graph: Graph) -> None:
        self.graph, self.dependents, self.heights = graph, dependents(graph.needs), heights(graph.needs)


class ReadyNode(NamedTuple):
    """A task node whose dependencies have all finished. It is skipped if it has a `cause`."""

    node: int
    cause: Cause


class HostWalk:
    """Tracks one host, and returns each task node exactly once when it becomes ready.

    Nodes without a task, such as the start and end of a block, complete automatically.
    """

    def __init__(self, route: Route) -> None:
        self.route = route
        self._missing = [len(needed) for needed in route.graph.needs]
        self._causes: dict[int, Failure | Unused] = {}
        self._sections: dict[int, _Section] = {}  # by their first nodes

    def begin(self) -> list[ReadyNode]:
        """Return the task nodes that are ready at the start."""
        return self._advance([node for node, count in enumerate(self._missing) if not count])

    def end(self, node: int, *, failed: bool) -> list[ReadyNode]:
        """Record that `node` has finished, and return the task nodes that are now ready."""
        return self._advance(list(self._release(node, Failure(node) if failed else None)))

    def _advance(self, pending: list[int]) -> list[ReadyNode]:
        ready: list[ReadyNode] = []
        while pending:
            node = pending.pop()
            cause = self._causes.pop(node, None)
            if self.route.graph.nodes[node].task is None:
                pending += self._release(node, self._propagate(node, cause))
                continue
            ready.append(ReadyNode(node, cause))
            if cause is not None:
                pending += self._release(node, cause)
        return ready

    def _release(self, node: int, cause: Cause) -> Iterator[int]:
        """Pass `cause` on to the dependents of the finished `node`, and yield those that have become ready."""
        for other in self.route.dependents[node]:
            if cause is not None and self.route.graph.needs[other][node].reason is not Reason.ORDER:
                self._causes[other] = _prevailing(cause, self._causes.get(other, cause))
            self._missing[other] -= 1
            if not self._missing[other]:
                yield other

    def _propagate(self, number: int, cause: Cause) -> Cause:
        """Return the cause that a node without a task passes on to its dependents, given its own `cause`."""
        node = self.route.graph.nodes[number]
        if node.previous < 0:
            self._sections[number] = _Section(was_entered=cause is None, pending=cause)
            return cause
        was_entered, pending = self._sections.pop(node.previous)
        if pending is None and isinstance(cause, Failure):
            pending = cause
        rescues = node.kind is NodeKind.RESCUE and was_entered and pending is not None
        self._sections[number] = _Section(was_entered, None if rescues else pending)
        if node.kind is NodeKind.RESCUE:
            return None if rescues else Unused.RESCUE
        return None if node.kind is NodeKind.ALWAYS and was_entered else pending


def _prevailing(one: Failure | Unused, other: Failure | Unused) -> Failure | Unused:
    """Return the cause to report for a node that has two. Of two failures, that is the one written first."""
    return min(one, other) if isinstance(one, Failure) and isinstance(other, Failure) else Unused.RESCUE
