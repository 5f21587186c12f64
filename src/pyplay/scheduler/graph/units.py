"""Helpers for walking lists of tasks and blocks.

A *unit* is what the graph orders as a whole: a task, or a block with `rescue` or `always`. Such a block must stay
together, because it is not known until its end whether a failure was rescued. Other blocks only pass keywords to their
tasks, and are flattened.
"""

from collections.abc import Callable, Iterable, Iterator

from pyplay.base.dataclass import replace
from pyplay.language.playbook.model import Block, Task, TaskKind
from pyplay.language.playbook.walk import marks_end_of_role

type Unit = Task | Block


def units_of(items: Iterable[Unit]) -> Iterator[Unit]:
    """Yield the top-level units of `items`."""
    for item in items:
        if isinstance(item, Block) and not item.guarded:
            yield from units_of(item.tasks)
        elif not marks_end_of_role(item):
            yield item


def members_of(items: Iterable[Unit]) -> Iterator[Unit]:
    """Yield all blocks and tasks, at any depth, in the order in which they are written."""
    for item in items:
        if not marks_end_of_role(item):
            yield item
        if isinstance(item, Block):
            yield from members_of((*item.tasks, *item.rescue, *item.always))


def is_include(task: Task) -> bool:
    """Whether `task` is a dynamic include."""
    return task.kind in (TaskKind.INCLUDE_ROLE, TaskKind.INCLUDE_TASKS)


def rewrite_tasks(items: Iterable[Unit], rewrite: Callable[[Task], Iterable[Unit]]) -> list[Unit]:
    """Return a copy of the units of `items`, with each task replaced by the result of `rewrite`."""
    units: list[Unit] = []
    for unit in units_of(items):
        if isinstance(unit, Block):
            tasks, rescue, always = (
                rewrite_tasks(section, rewrite) for section in (unit.tasks, unit.rescue, unit.always)
            )
            units.append(replace(unit, tasks=tasks, rescue=rescue, always=always))
        else:
            units += rewrite(unit)
    return units


def label_of(unit: Unit) -> str:
    """Return the display name of `unit`."""
    if isinstance(unit, Block):
        return str(unit.name or "block")
    return "flush_handlers" if unit.implicit else str(unit.label)
