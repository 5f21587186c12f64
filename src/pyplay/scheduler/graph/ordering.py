"""Reorder tasks so that each runs after its dependencies, even if those come later in the playbook.

Reordering moves whole *units*: single tasks, and blocks with `rescue` or `always`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.language.playbook.model import Block
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.algorithms import sort
from pyplay.scheduler.graph.model import Dependency, Edge, Graph, Node, NodeKind
from pyplay.scheduler.graph.units import Unit, label_of, units_of
from pyplay.scheduler.graph.validation import check_cycles

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence


def reorder(items: Iterable[Unit], needs: Sequence[Dependency], soft_needs: Sequence[Dependency]) -> list[Unit]:
    """Return the tasks and blocks of `items` in an order that satisfies all `needs`.

    `soft_needs` are satisfied too, unless they contradict `needs`. Raises PlaybookError for cycles.
    """
    units = list(units_of(items))
    graph, inner_needs = _unit_graph(units, needs)
    soft_graph, inner_soft_needs = _unit_graph(units, soft_needs)
    check_cycles(graph)
    return [_reorder_block(units[n], inner_needs[n], inner_soft_needs[n]) for n in sort(graph.needs, soft_graph.needs)]


def _unit_graph(units: Sequence[Unit], dependencies: Iterable[Dependency]) -> tuple[Graph, list[list[Dependency]]]:
    """Return the graph of dependencies between `units`, and for each unit the dependencies inside it."""
    graph = Graph([Node(NodeKind.TASK, label_of(unit)) for unit in units], [{} for _ in units])
    numbers = {task: number for number, unit in enumerate(units) for task in tasks_of([unit])}
    inner: list[list[Dependency]] = [[] for _ in units]
    for dep in dependencies:
        if dep.task in numbers and dep.needs in numbers:
            node, needed = numbers[dep.task], numbers[dep.needs]
            if node == needed and isinstance(units[node], Block):
                inner[node].append(dep)
            else:
                graph.connect(node, needed, Edge(dep.reason, dep.origin, dep.detail))
    return graph, inner


def _reorder_block(unit: Unit, needs: Sequence[Dependency], soft_needs: Sequence[Dependency]) -> Unit:
    if not isinstance(unit, Block):
        return unit
    tasks, rescue, always = (reorder(section, needs, soft_needs) for section in (unit.tasks, unit.rescue, unit.always))
    return replace(unit, tasks=tasks, rescue=rescue, always=always)
