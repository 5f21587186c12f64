"""One host's progress through a graph: which nodes are ready, and which are skipped because of a failure."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from pyplay.graph.algorithms import dependents, heights
from pyplay.graph.model import Graph, NodeKind, Reason

if TYPE_CHECKING:
    from collections.abc import Iterator

FINE = -1
UNUSED = -2
"""The cause of a node in a `rescue` that is not needed. Any other cause is the number of a node that failed."""


class Route:
    """The data shared by all hosts with the same graph."""

    def __init__(self, graph: Graph) -> None:
        self.graph, self.dependents, self.heights = graph, dependents(graph.needs), heights(graph.needs)


class ReadyNode(NamedTuple):
    """A node with a task, all of whose dependencies have a result. It runs if its `cause` is `FINE`."""

    node: int
    cause: int


class HostWalk:
    """Hands out each task node exactly once. Other nodes complete automatically."""

    def __init__(self, route: Route) -> None:
        self.route = route
        self._missing = [len(needed) for needed in route.graph.needs]
        self._causes: dict[int, int] = {}
        self._sections: dict[int, tuple[bool, int]] = {}  # whether the block was entered, and its open failure

    def begin(self) -> list[ReadyNode]:
        """Return the nodes that wait for no task."""
        return self._pass([node for node, count in enumerate(self._missing) if not count])

    def end(self, node: int, *, failed: bool) -> list[ReadyNode]:
        """Process a node's result, and return the nodes that are now due."""
        return self._pass(list(self._release(node, node if failed else FINE)))

    def _pass(self, pending: list[int]) -> list[ReadyNode]:
        due: list[ReadyNode] = []
        while pending:
            node = pending.pop()
            cause = self._causes.pop(node, FINE)
            if self.route.graph.nodes[node].task is None:
                pending += self._release(node, self._through(node, cause))
                continue
            due.append(ReadyNode(node, cause))
            if cause != FINE:
                pending += self._release(node, cause)
        return due

    def _release(self, node: int, cause: int) -> Iterator[int]:
        for other in self.route.dependents[node]:
            if cause != FINE and self.route.graph.needs[other][node].reason is not Reason.ORDER:
                self._causes[other] = min(cause, self._causes.get(other, cause))
            self._missing[other] -= 1
            if not self._missing[other]:
                yield other

    def _through(self, number: int, cause: int) -> int:
        """Return the cause that a structural node propagates, given its incoming `cause`."""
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
