"""Filter a play's tasks by --tags and --skip-tags, and restructure it for force_handlers."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.playbook.model import Block, Task, TaskKind
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Sequence


def select(blocks: Iterable[Block], wanted: Callable[[Task], bool]) -> list[Block]:
    """Return copies of `blocks` with the tasks that are `wanted`; the compiler's flush points always stay.

    A block left without tasks is left out, with its rescue and always; the block that ends a role stays, since hosts
    that pass it have completed the role. The compiler's end marker inside it is skipped.
    """
    return [block for item in blocks if (block := _selected_block(item, wanted)) is not None]


def _selected_block(block: Block, wanted: Callable[[Task], bool]) -> Block | None:
    tasks = _selected(block.tasks, wanted)
    rescue, always = _selected(block.rescue, wanted), _selected(block.always, wanted)
    if not (tasks or rescue or always or block.ends_role):
        return None
    return replace(block, tasks=tasks, rescue=rescue, always=always)


def _selected(items: Iterable[Task | Block], wanted: Callable[[Task], bool]) -> list[Task | Block]:
    selected: list[Task | Block] = []
    for item in items:
        if isinstance(item, Block):
            block = _selected_block(item, wanted)
            if block is not None:
                selected.append(block)
        elif is_flush(item) or (not item.implicit and wanted(item)):
            selected.append(item)
    return selected


def walk(items: Iterable[Task | Block]) -> Iterator[Task]:
    """Yield every task in the order written: tasks, then rescue, then always of each block."""
    for item in items:
        if isinstance(item, Block):
            yield from walk(item.tasks)
            yield from walk(item.rescue)
            yield from walk(item.always)
        else:
            yield item


def is_flush(task: Task) -> bool:
    """Whether `task` is a flush point that the compiler put in."""
    return task.implicit and task.kind is TaskKind.META and task.args.get("_raw_params") == "flush_handlers"


def force_handlers(blocks: Sequence[Block]) -> list[Block]:
    """Restructure `blocks` so that pending handlers run at the end of each section, even after a failure.

    The tasks before each implicit flush point are wrapped in a block whose `always` is the flush.
    """
    guarded: list[Block] = []
    section: list[Task | Block] = []
    for block in blocks:
        if block.tasks and all(isinstance(task, Task) and is_flush(task) for task in block.tasks):
            guarded.append(Block(tasks=section, always=[block]))
            section = []
        else:
            section.append(block)
    return [*guarded, Block(tasks=section)] if section else guarded
