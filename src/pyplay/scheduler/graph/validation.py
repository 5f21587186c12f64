"""Check that a graph has no cycle and exactly one root."""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from pyplay.base.diagnostics.cycles import format_cycle
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.scheduler.graph.algorithms import cycles
from pyplay.scheduler.graph.model import Graph, Reason


def check_cycles(graph: Graph) -> None:
    """Raise PlaybookError with the cycles of `graph`, the shortest first."""
    if errors := [_cycle_diagnostic(graph, [*cycle, cycle[0]]) for cycle in cycles(graph.needs)]:
        raise PlaybookError(errors)


def validate(graph: Graph) -> None:
    """Raise PlaybookError if the graph has a cycle.

    Raise ValueError if it does not have exactly one root, which would be a bug in pyplay.
    """
    check_cycles(graph)
    if (count := len(roots(graph))) != 1:
        raise ValueError(f"the graph has {count} roots")


def roots(graph: Graph) -> list[int]:
    """Return the nodes that nothing waits for."""
    needed = {other for edges in graph.needs for other in edges}
    return [node for node in range(len(graph.nodes)) if node not in needed]


def _cycle_diagnostic(graph: Graph, path: Sequence[int]) -> Diagnostic:
    edges = [graph.needs[node][other] for node, other in pairwise(path)]
    has_implicit_edge = any(edge.reason in (Reason.BARRIER, Reason.BLOCK) for edge in edges)
    return Diagnostic(
        "cycle",
        f"Cycle: {format_cycle([graph.nodes[node].label for node in path])}",
        edges[0].origin,
        help="move the dependency above the task that needs it"
        if has_implicit_edge
        else "remove one of these dependencies",
        notes=tuple(_edge_notes(graph, path)),
    )


def _edge_notes(graph: Graph, path: Sequence[int]) -> Iterator[str]:
    for node, other in pairwise(path):
        edge = graph.needs[node][other]
        why = edge.detail if edge.reason is Reason.BARRIER else f"{edge.reason} {edge.detail}".strip()
        yield f"'{graph.nodes[node].label}' waits for '{graph.nodes[other].label}' ({why}) at {edge.origin}"
