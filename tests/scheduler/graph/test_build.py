"""What each step of building adds. `a<b` says that b waits for a."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from graph_plays import GraphPlay

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.scheduler.graph.build import STEPS, Draft, Item, Orphan, build, check
from pyplay.scheduler.graph.model import Edge, Graph, Node, NodeKind, Reason

if TYPE_CHECKING:
    from pathlib import Path

TASKS = """
- {name: a, file: path=/a, register: r, loop: [1]}
- {name: b, file: path=/b, loop: [1, 2], depends_on: a, become: true}
- {name: c, file: path=/c, when: r is changed}
"""
ADDED = {
    "add_nodes": {"a", "b 1", "b 2", "b", "c", "b 1<b 2", "b 2<b"},
    "add_explicit_edges": {"a<b 1"},
    "add_orphans": {"dir", "file", "file<dir"},
    "add_connections": {"connection", "connection as root", "connection<a", "connection<c", "connection as root<b 1"},
    "add_references": {"a<c"},
    "add_root": {"end", "b<end", "c<end", "dir<end"},
    "split_replacements": {
        "a (old)", "b<a (old)", "c<a (old)", "dir<a (old)", "a (old)<end",
        "c (old)", "a<c (old)", "connection<c (old)", "c (old)<c",
    },
    "check": set(),
}  # fmt: skip


@pytest.fixture
def draft(tmp_path: Path) -> Draft:
    analysis = GraphPlay(tmp_path, TASKS).analysis()
    items = [[Item("1", "create_then_remove")], [Item("1", "none"), Item("2", "update")], [Item("", "replace")]]
    orphans = [Orphan("dir", "remove"), Orphan("file", "remove", ("dir", "stays"))]
    return Draft(analysis.items, analysis.dependencies(), dict(zip(analysis.tasks, items, strict=True)), orphans)


def parts(graph: Graph) -> set[str]:
    names = [node.label for node in graph.nodes]
    return {*names, *(f"{names[other]}<{names[node]}" for node, edges in enumerate(graph.needs) for other in edges)}


@pytest.mark.parametrize(("number", "name"), list(enumerate(ADDED)))
def test_each_step_adds_its_part_of_the_graph(draft: Draft, number: int, name: str) -> None:
    for step in STEPS[:number]:
        step(draft)
    before = parts(draft.graph)
    STEPS[number](draft)
    assert (STEPS[number].__name__, parts(draft.graph) - before) == (name, ADDED[name])


def test_a_cycle_or_a_second_root_is_refused(draft: Draft) -> None:
    build(draft).add(Node(NodeKind.TASK, "stray"))
    with pytest.raises(ValueError, match="2 roots"):
        check(draft)
    draft.graph.connect(0, 1, Edge(Reason.DEPENDS_ON))
    with pytest.raises(PlaybookError, match=r"^Cycle: a → b 1 → a"):
        check(draft)
