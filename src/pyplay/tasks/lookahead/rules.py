"""Static rules for which loop items may be sent ahead, and which tasks need no asyncio task of their own."""

from __future__ import annotations

from operator import attrgetter
from typing import TYPE_CHECKING

from pyplay.playbook.action_table import traits_of
from pyplay.playbook.keywords import TASK_FIELDS
from pyplay.tasks.loops import has_loop
from pyplay.tasks.projections import reads_own_result

if TYPE_CHECKING:
    from pyplay.config.settings import Settings
    from pyplay.playbook.model import Task

_RESTRICTING_KEYWORDS = tuple(row for row in TASK_FIELDS if "items_ahead" not in row.allows)
_restricting_values = attrgetter(*(row.field for row in _RESTRICTING_KEYWORDS))


def may_send_items_ahead(task: Task, settings: Settings) -> bool:
    """Whether the task calls one module once, and none of its keywords forbids sending its items ahead."""
    return bool(traits_of(task.resolved_action).ahead) and _never_waits(task, settings)


def may_run_synchronously(task: Task, settings: Settings) -> bool:
    """Whether `task` needs no host and has no loop, so that only a lookup could make it wait."""
    return traits_of(task.resolved_action).computes and not has_loop(task) and _never_waits(task, settings)


def _never_waits(task: Task, settings: Settings) -> bool:
    """Whether no keyword of `task` makes an item wait for anything but its own call."""
    for row, value in zip(_RESTRICTING_KEYWORDS, _restricting_values(task), strict=True):
        if value is not None and value != () and not row.harmless(value):
            return False
    has_plain_register = task.register is None or isinstance(task.register, str)
    return not settings.task_timeout and has_plain_register and not reads_own_result(task)
