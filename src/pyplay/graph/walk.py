"""One host's progress through a graph: which nodes are ready, and which are skipped because of a failure.

Every node gets a *cause*, which it passes on to the nodes that depend on it. The cause is one of:

- `FINE`: the node should run.
- `UNUSED`: the node is in a `rescue` that is not needed.
- The number of a failed node, which prevents this node from running.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from pyplay.graph.algorithms import dependents, heights
from pyplay.graph.model import Graph, NodeKind, Reason

if TYPE_CHECKING:
    from collections.abc import Iterator

FINE = -1
UNUSED = -2


class Route:
    """A graph with precomputed lookup tables, shared by all hosts that have this graph."""

    def __init__(self, graph: Graph) -> None:
        self.graph, self.dependents, self.heights = graph, dependents(graph.needs), heights(graph.needs)


class ReadyNode(NamedTuple):
    """A task node whose dependencies have all finished. It runs if `cause` is `FINE`, and is skipped otherwise."""

    node: int
    cause: int


class HostWalk:
    """Tracks one host, and returns each task node exactly once when it becomes ready.

    Nodes without a task, such as the start and end of a block, complete automatically.
    """

    def __init__(self, route: Route) -> None:
        self.route = route
        self._missing = [len(needed) for needed in route.graph.needs]
        self._causes: dict[int, int] = {}
        # The state of each open section of a block, keyed by the section's first node. It is a pair: whether the block
        # was entered, and the failure that has not been rescued yet (or `FINE`).
        self._sections: dict[int, tuple[bool, int]] = {}

    def begin(self) -> list[ReadyNode]:
        """Return the task nodes that are ready at the start."""
        return self._advance([node for node, count in enumerate(self._missing) if not count])

    def end(self, node: int, *, failed: bool) -> list[ReadyNode]:
        """Record that `node` has finished, and return the task nodes that are now ready."""
        return self._advance(list(self._release(node, node if failed else FINE)))

    def _advance(self, pending: list[int]) -> list[ReadyNode]:
        ready: list[ReadyNode] = []
        while pending:
            node = pending.pop()
            cause = self._causes.pop(node, FINE)
            if self.route.graph.nodes[node].task is None:
                pending += self._release(node, self._propagate(node, cause))
                continue
            ready.append(ReadyNode(node, cause))
            if cause != FINE:
                pending += self._release(node, cause)
        return ready

    def _release(self, node: int, cause: int) -> Iterator[int]:
        """Pass `cause` on to the dependents of the finished `node`, and yield those that have become ready."""
        for other in self.route.dependents[node]:
            if cause != FINE and self.route.graph.needs[other][node].reason is not Reason.ORDER:
                self._causes[other] = min(cause, self._causes.get(other, cause))
            self._missing[other] -= 1
            if not self._missing[other]:
                yield other

    def _propagate(self, number: int, cause: int) -> int:
        """Return the cause that a node without a task passes on to its dependents, given its own `cause`."""
        node = self.route.graph.nodes[number]
        if node.previous < 0:
            self._sections[number] = cause == FINE, cause
            return cause
        entered, failure = self._sections.pop(node.previous)
        if failure == FINE and cause != UNUSED:
            failure = cause
        rescues = node.kind is NodeKind.RESCUE and entered and failure != FINE
        self._sections[number] = entered, FINE if rescues else failure
        if node.kind is NodeKind.RESCUE:
            return FINE if rescues else UNUSED
        return FINE if node.kind is NodeKind.ALWAYS and entered else failure
