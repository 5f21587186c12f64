"""Convert graphs to the JSON document of `pyplay graph`. The other output formats are made from this document."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any, NamedTuple

from pyplay.scheduler.graph.algorithms import essential_edges
lazy from pyplay.base.diagnostics.model import Origin
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.scheduler.graph.audit import Finding
lazy from pyplay.scheduler.graph.model import Graph


class Picture(NamedTuple):
    """The graph of one play on some hosts."""

    title: str
    hosts: list[str]
    graph: Graph
    findings: Sequence[Finding] = ()
    unopened: Sequence[Task] = ()  # the dynamic includes whose tasks the audit could not examine


def document_of(
    pictures: Iterable[Picture], safe: Callable[[str], str], directory: str, *, reduced: bool = True
) -> dict[str, Any]:
    """Return the document for `pictures`.

    Every string passes through `safe`, which makes it safe to print. File locations inside `directory` are made
    relative. If `reduced` is true, an edge is left out when its nodes are also connected indirectly.
    """

    def place(origin: Origin | None) -> str:
        return "" if origin is None else safe(origin.shown.removeprefix(directory + "/"))

    graphs = [_describe(picture, safe, place, reduced=reduced) for picture in pictures]
    return {"format_version": 1, "format": 1, "graphs": graphs}


def _describe(
    picture: Picture, safe: Callable[[str], str], place: Callable[[Origin | None], str], *, reduced: bool
) -> dict[str, Any]:
    needs = picture.graph.needs
    pairs = essential_edges(needs) if reduced else ((n, other) for n, edges in enumerate(needs) for other in edges)
    edges = [(node, other, needs[node][other]) for node, other in sorted(pairs)]
    return {
        "play": safe(picture.title),
        "hosts": [safe(host) for host in picture.hosts],
        "nodes": [
            {
                "id": number, "kind": str(node.kind), "name": safe(node.label), "place": place(node.origin),
                "address": safe(node.task.address) if node.task else "", "change": str(node.change),
            }
            for number, node in enumerate(picture.graph.nodes)
        ],
        "edges": [
            {"from": other, "to": node, "reason": str(reason), "detail": safe(detail), "place": place(origin)}
            for node, other, (reason, origin, detail) in edges
        ],
        "findings": [
            {"tasks": [{"name": safe(task.label), "place": place(task.origin)} for task in pair], "shared": safe(what)}
            for pair, what in (((finding.first, finding.second), finding.shared) for finding in picture.findings)
        ],
        "unopened": [{"name": safe(task.label), "place": place(task.origin)} for task in picture.unopened],
    }  # fmt: skip
