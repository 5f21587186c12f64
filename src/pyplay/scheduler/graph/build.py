"""Build the graph of one host from its tasks and their dependencies.

`build` applies each function in `STEPS` to a `Draft`, which starts with an empty graph.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import field
from typing import NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Block, Task, TaskKind
from pyplay.ledger.resources.model import Change
from pyplay.scheduler.graph.algorithms import dependents, sort
from pyplay.scheduler.graph.model import Dependency, Edge, Graph, Node, NodeKind, Reason
from pyplay.scheduler.graph.units import Unit, is_include, label_of, units_of
from pyplay.scheduler.graph.validation import roots, validate


class Item(NamedTuple):
    """A change that a plan predicts for a task. If the task has a loop, `key` identifies the loop item."""

    key: str
    change: str


class Orphan(NamedTuple):
    """A resource that an earlier apply created and that no task manages any more.

    `needs` names the resources that it depends on.
    """

    name: str
    change: str
    needs: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Draft:
    """A graph under construction, together with its inputs.

    Attributes:
        items: The tasks and blocks.
        planned: The changes that a plan predicts for each task, if the graph shows a plan.
        entries: For each task, its first node. The task's dependencies attach here.
        exits: For each task, its last node. Tasks that depend on it attach here.
        blocks: For each task, the first node of each enclosing block, outermost first.
        ends: Maps the first node of each block to its last node.
    """

    items: Sequence[Unit]
    dependencies: Sequence[Dependency] = ()
    planned: Mapping[Task, Sequence[Item]] = field(default_factory=dict["Task", "Sequence[Item]"])
    orphans: Sequence[Orphan] = ()
    graph: Graph = field(default_factory=Graph)
    entries: dict[Task, int] = field(default_factory=dict["Task", int])
    exits: dict[Task, int] = field(default_factory=dict["Task", int])
    blocks: dict[Task, tuple[int, ...]] = field(default_factory=dict["Task", tuple[int, ...]])
    ends: dict[int, int] = field(default_factory=dict[int, int])


def add_nodes(draft: Draft) -> None:
    """Add a node for each task.

    If a plan has several items for a loop, each item gets a node, and one more node marks the end of the loop.
    """
    _add_units(draft, draft.items, ())


def add_explicit_edges(draft: Draft) -> None:
    """Add the edges of `depends_on`."""
    _connect(draft, (dep for dep in draft.dependencies if dep.reason is Reason.DEPENDS_ON))


def add_orphans(draft: Draft) -> None:
    """Add a node for each orphan. The edges are reversed, so that an orphan is removed before its dependencies."""
    if not draft.orphans:
        return
    graph = draft.graph
    numbers = {
        orphan.name: graph.add(Node(NodeKind.DESTROY, orphan.name, change=orphan.change)) for orphan in draft.orphans
    }
    # Break cycles (a user and its home, for example), since the playbook's author cannot fix them. The orphans are in
    # the order of their removal, so an edge that is part of a cycle is dropped if it contradicts that order.
    named = ((orphan, name) for orphan in draft.orphans for name in numbers.keys() & orphan.needs)
    edges = [(numbers[name], numbers[orphan.name], name) for orphan, name in named]
    needs = [set[int]() for _ in graph.nodes]
    for node, user, _ in edges:
        needs[node].add(user)
    acyclic = {*sort(needs), *sort(dependents(needs))}
    for node, user, name in edges:
        if user < node or node in acyclic or user in acyclic:
            graph.connect(node, user, Edge(Reason.RESOURCE, detail=name))


def add_connections(draft: Draft) -> None:
    """Add a node for each connection to a machine; the tasks that use it depend on that node."""
    graph, numbers = draft.graph, dict[str, int]()
    for task, node in draft.entries.items():
        if (traits := traits_of(task.resolved_action)).contacts_host and not traits.statement:
            label = f"connection to {task.delegate_to}" if task.delegate_to else "connection"
            label += f" as {task.become_user or 'root'}" if task.become else ""
            if label not in numbers:
                numbers[label] = graph.add(Node(NodeKind.CONNECTION, label))
            graph.connect(node, numbers[label], Edge(Reason.CONNECTION, task.origin))


def add_references(draft: Draft) -> None:
    """Add the implicit edges, from variables, handlers, resources and barriers."""
    _connect(draft, (dep for dep in draft.dependencies if dep.reason is not Reason.DEPENDS_ON))


def add_root(draft: Draft) -> None:
    """Add the final node. It waits for all nodes that have no other dependents."""
    last = roots(draft.graph)
    draft.graph.needs[draft.graph.add(Node(NodeKind.ROOT, "end"))].update(dict.fromkeys(last, Edge(Reason.ROOT)))


def split_replacements(draft: Draft) -> None:
    """Split each node that replaces a resource into a removal and a creation.

    Normally the removal comes first. If `create_before_destroy` is set, the removal comes after all other nodes.
    """
    graph, root = draft.graph, len(draft.graph.nodes) - 1
    last = list(graph.needs[root])
    for number, node in enumerate(graph.nodes[:root]):
        if node.change not in (Change.REPLACE, Change.CREATE_THEN_REMOVE):
            continue
        graph.nodes[number] = node._replace(change=Change.CREATE)
        old = graph.add(node._replace(kind=NodeKind.DESTROY, label=f"{node.label} (old)", change=Change.REMOVE))
        edge = Edge(Reason.REPLACEMENT, node.origin)
        if node.change == Change.REPLACE:
            graph.needs[old].update(graph.needs[number])
            graph.connect(number, old, edge)
        else:
            graph.needs[old].update(dict.fromkeys(last, edge))
            graph.connect(root, old, Edge(Reason.ROOT))


def check(draft: Draft) -> None:
    """Raise PlaybookError if the graph has a cycle."""
    validate(draft.graph)


STEPS: tuple[Callable[[Draft], None], ...] = (
    add_nodes, add_explicit_edges, add_orphans, add_connections, add_references, add_root, split_replacements, check,
)  # fmt: skip


def build(draft: Draft) -> Graph:
    """Return the finished graph. Raises PlaybookError for cycles."""
    for step in STEPS:
        step(draft)
    return draft.graph


def _add_units(draft: Draft, items: Iterable[Unit], enclosing: tuple[int, ...]) -> list[tuple[int, int]]:
    """Add the tasks and blocks of one section, and return the first and the last node of each."""
    return [
        _add_block(draft, unit, enclosing) if isinstance(unit, Block) else _add_task(draft, unit, enclosing)
        for unit in units_of(items)
    ]


def _add_task(draft: Draft, task: Task, enclosing: tuple[int, ...]) -> tuple[int, int]:
    graph, items, label = draft.graph, draft.planned.get(task, ()), label_of(task)
    first = len(graph.nodes)
    if len(items) > 1:
        for item in items:
            graph.add(Node(NodeKind.ITEM, f"{label} {item.key}", task.origin, task, item.change))
        last = graph.add(Node(NodeKind.GROUP, label, task.origin, task))
        for node in range(first, last):
            graph.connect(node + 1, node, Edge(Reason.ITEM, task.origin))
    else:
        last = graph.add(Node(_kind_of(task), label, task.origin, task, items[0].change if items else ""))
    draft.entries[task], draft.exits[task], draft.blocks[task] = first, last, enclosing
    return first, last


def _kind_of(task: Task) -> NodeKind:
    if task.kind is TaskKind.HANDLER:
        return NodeKind.HANDLER
    expands = task.loop is not None or is_include(task)
    return NodeKind.EXPANDING if expands else NodeKind.TASK


def _add_block(draft: Draft, block: Block, enclosing: tuple[int, ...]) -> tuple[int, int]:
    """Add a block with one node before each section and one at its end. Return its first and last node."""
    graph, label, edge = draft.graph, label_of(block), Edge(Reason.BLOCK, block.origin)
    first, previous, predecessors = len(graph.nodes), -1, list[int]()
    sections = {NodeKind.BLOCK: block.tasks, NodeKind.RESCUE: block.rescue, NodeKind.ALWAYS: block.always}
    for kind in (NodeKind.BLOCK, *filter(sections.get, (NodeKind.RESCUE, NodeKind.ALWAYS)), NodeKind.END):
        name = label if kind is NodeKind.BLOCK else f"{kind} of {label}"
        previous = graph.add(Node(kind, name, block.origin, previous=previous))
        graph.needs[previous].update(dict.fromkeys(predecessors, edge))
        predecessors = [previous]
        for entry, last in _add_units(draft, sections.get(kind, ()), (*enclosing, first)):
            graph.connect(entry, previous, edge)
            predecessors.append(last)
    draft.ends[first] = previous
    return first, previous


def _connect(draft: Draft, dependencies: Iterable[Dependency]) -> None:
    """Add an edge for each dependency.

    An edge never crosses the boundary of a block. If an outside task needs a task in the block, it waits for the
    block's last node. If a task in the block needs an outside task, the block's first node waits for that task.
    """
    for task, needs, reason, origin, detail in dependencies:
        own, other = draft.blocks[task], draft.blocks[needs]
        common = sum(map(int.__eq__, own, other, strict=False))
        node = own[common] if len(own) > common else draft.entries[task]
        needed = draft.ends[other[common]] if len(other) > common else draft.exits[needs]
        # Skip edges between sections of one block: a later section already waits for the earlier one, even if that
        # fails.
        if not common or _section(draft.graph, node) < needed:
            draft.graph.connect(node, needed, Edge(reason, origin, detail))


def _section(graph: Graph, node: int) -> int:
    """Return the node that opens the section (block, rescue or always) that contains `node`.

    `_add_block` makes that node the first dependency of every node in the section.
    """
    return next(iter(graph.needs[node]))
