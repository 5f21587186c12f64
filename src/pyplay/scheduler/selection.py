"""Filter a play's tasks by --tags and --skip-tags, and restructure it for force_handlers."""

from collections.abc import Callable, Iterable, Sequence

from pyplay.base.dataclass import replace
from pyplay.language.playbook.model import Block, Task, TaskKind


def select(blocks: Iterable[Block], is_selected: Callable[[Task], bool]) -> list[Block]:
    """Return copies of `blocks` that contain only the selected tasks and the implicit handler flushes.

    A block is dropped if all its sections become empty. The block that ends a role is always kept, because passing it
    is what marks the role as complete on a host. The implicit marker task inside that block is removed.
    """
    return [block for item in blocks if (block := _select_block(item, is_selected)) is not None]


def _select_block(block: Block, is_selected: Callable[[Task], bool]) -> Block | None:
    tasks = _select_items(block.tasks, is_selected)
    rescue, always = _select_items(block.rescue, is_selected), _select_items(block.always, is_selected)
    if not (tasks or rescue or always or block.ends_role):
        return None
    return replace(block, tasks=tasks, rescue=rescue, always=always)


def _select_items(items: Iterable[Task | Block], is_selected: Callable[[Task], bool]) -> list[Task | Block]:
    selected: list[Task | Block] = []
    for item in items:
        if isinstance(item, Block):
            block = _select_block(item, is_selected)
            if block is not None:
                selected.append(block)
        elif is_flush(item) or (not item.implicit and is_selected(item)):
            selected.append(item)
    return selected


def is_flush(task: Task) -> bool:
    """Whether `task` is one of the implicit handler flushes that `compile_play` inserts between a play's sections."""
    return task.implicit and flushes_handlers(task)


def flushes_handlers(task: Task) -> bool:
    """Whether `task` is a `meta: flush_handlers`, whether implicit or not."""
    return task.kind is TaskKind.META and task.args.get("_raw_params") == "flush_handlers"


def refreshes_inventory(task: Task) -> bool:
    """Whether `task` is a `meta: refresh_inventory`."""
    return task.kind is TaskKind.META and task.args.get("_raw_params") == "refresh_inventory"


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
