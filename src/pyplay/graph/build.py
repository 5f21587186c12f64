"""Build the graph of one host by applying each of `STEPS` to an empty graph."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, NamedTuple

from pyplay.graph.algorithms import cycles
from pyplay.graph.model import Dependency, Edge, Graph, Node, NodeKind, Reason
from pyplay.graph.units import Unit, is_include, label_of, units_of
from pyplay.graph.validation import roots, validate
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.model import Block, Task, TaskKind
from pyplay.resources.model import Change
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence


class Item(NamedTuple):
    """The planned change of a task, or of its loop item `key`."""

    key: str
    change: str


class Orphan(NamedTuple):
    """A resource that no task asks for any more. `needs` names the resources that it depends on."""

    name: str
    change: str
    needs: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Draft:
    """A graph that is being built, and what it is built from.

    Attributes:
        entries: For each task, the node that waits for what it needs.
        exits: For each task, the node that its dependents wait for.
        blocks: For each task, the first nodes of the blocks around it, outermost first.
        ends: For the first node of each block, its last.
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
    """Add a node for each task. A loop with several planned items gets one for each, and a meta-node."""
    _add_units(draft, draft.items, ())


def add_explicit_edges(draft: Draft) -> None:
    """Add the edges of `depends_on`."""
    _connect(draft, (each for each in draft.dependencies if each.reason is Reason.DEPENDS_ON))


def add_orphans(draft: Draft) -> None:
    """Add the orphans, which have no task. Their edges are reversed: each is removed before its dependencies."""
    if not draft.orphans:
        return
    graph = draft.graph
    numbers = {each.name: graph.add(Node(NodeKind.DESTROY, each.name, change=each.change)) for each in draft.orphans}
    for orphan in draft.orphans:
        for name in numbers.keys() & orphan.needs:
            graph.connect(numbers[name], numbers[orphan.name], Edge(Reason.RESOURCE, detail=name))
    while loops := [cycle for cycle in cycles(graph.needs) if graph.nodes[cycle[0]].kind is NodeKind.DESTROY]:
        for cycle in loops:  # such as a user and its home: a playbook cannot fix that
            del graph.needs[cycle[-1]][cycle[0]]


def add_connections(draft: Draft) -> None:
    """Add a node for each connection to a machine; the tasks that use it depend on that node."""
    graph, numbers = draft.graph, dict[str, int]()
    for task, node in draft.entries.items():
        if (traits := traits_of(task.resolved_action)).talks and not traits.statement:
            label = f"connection to {task.delegate_to}" if task.delegate_to else "connection"
            label += f" as {task.become_user or 'root'}" if task.become else ""
            if label not in numbers:
                numbers[label] = graph.add(Node(NodeKind.CONNECTION, label))
            graph.connect(node, numbers[label], Edge(Reason.CONNECTION, task.origin))


def add_references(draft: Draft) -> None:
    """Add the implicit edges, from variables, handlers, resources and barriers."""
    _connect(draft, (each for each in draft.dependencies if each.reason is not Reason.DEPENDS_ON))


def add_root(draft: Draft) -> None:
    """Add the one node that nothing waits for."""
    last = roots(draft.graph)
    draft.graph.needs[draft.graph.add(Node(NodeKind.ROOT, "end"))].update(dict.fromkeys(last, Edge(Reason.ROOT)))


def split_replacements(draft: Draft) -> None:
    """Split each replacement into two nodes. The removal comes first, or last with `create_before_destroy`."""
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
    """Raise PlaybookError unless the graph can be walked."""
    validate(draft.graph)


STEPS: tuple[Callable[[Draft], None], ...] = (
    add_nodes, add_explicit_edges, add_orphans, add_connections, add_references, add_root, split_replacements, check,
)  # fmt: skip


def build(draft: Draft) -> Graph:
    """Return the finished graph. Raises PlaybookError for cycles."""
    for step in STEPS:
        step(draft)
    return draft.graph


def _add_units(draft: Draft, items: Iterable[Unit], around: tuple[int, ...]) -> list[tuple[int, int]]:
    """Add the units of one section, and return the first and the last node of each."""
    return [
        _add_block(draft, unit, around) if isinstance(unit, Block) else _add_task(draft, unit, around)
        for unit in units_of(items)
    ]


def _add_task(draft: Draft, task: Task, around: tuple[int, ...]) -> tuple[int, int]:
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
    draft.entries[task], draft.exits[task], draft.blocks[task] = first, last, around
    return first, last


def _kind_of(task: Task) -> NodeKind:
    if task.kind is TaskKind.HANDLER:
        return NodeKind.HANDLER
    expands = task.loop is not None or is_include(task)
    return NodeKind.EXPANDING if expands else NodeKind.TASK


def _add_block(draft: Draft, block: Block, around: tuple[int, ...]) -> tuple[int, int]:
    graph, label, edge = draft.graph, label_of(block), Edge(Reason.BLOCK, block.origin)
    first, previous, waited = len(graph.nodes), -1, list[int]()
    sections = {NodeKind.BLOCK: block.tasks, NodeKind.RESCUE: block.rescue, NodeKind.ALWAYS: block.always}
    for kind in (NodeKind.BLOCK, *filter(sections.get, (NodeKind.RESCUE, NodeKind.ALWAYS)), NodeKind.END):
        name = label if kind is NodeKind.BLOCK else f"{kind} of {label}"
        previous = graph.add(Node(kind, name, block.origin, previous=previous))
        graph.needs[previous].update(dict.fromkeys(waited, edge))
        waited = [previous]
        for entry, last in _add_units(draft, sections.get(kind, ()), (*around, first)):
            graph.connect(entry, previous, edge)
            waited.append(last)
    draft.ends[first] = previous
    return first, previous


def _connect(draft: Draft, dependencies: Iterable[Dependency]) -> None:
    """Add edges. An edge that crosses a block's boundary ends at the block's first node, or starts at its last."""
    for task, needs, reason, origin, detail in dependencies:
        own, other = draft.blocks[task], draft.blocks[needs]
        common = sum(map(int.__eq__, own, other))
        node = own[common] if len(own) > common else draft.entries[task]
        needed = draft.ends[other[common]] if len(other) > common else draft.exits[needs]
        if not common or _section(draft.graph, node) < needed:  # a later section waits anyway, and for failures too
            draft.graph.connect(node, needed, Edge(reason, origin, detail))


def _section(graph: Graph, node: int) -> int:
    """Return the node that opens the section containing `node`, which is the target of its first edge."""
    return next(iter(graph.needs[node]))
