"""The variable `ansible_failed_task`, which tells a `rescue` what has failed.

Its value is data. If it held templates, reading it would repeat the error that the `rescue` is to handle.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted
from pyplay.language.playbook.keywords import TASK_FIELDS
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.syntax import is_template
from pyplay.scheduler.render import without_effects

if TYPE_CHECKING:
    from pyplay.language.playbook.model import Task
    from pyplay.scheduler.render import Renderer
    from pyplay.tasks.contract.messages import TaskResult


def describe(task: Task, result: TaskResult, renderer: Renderer) -> dict[str, Any]:
    """Return the keywords of `task`. A template that fails, or that needs a lookup or the loop item, stays as text."""

    def as_data(raw: Any) -> Any:
        if is_map(raw):
            members = {key: as_data(member) for key, member in raw.items()}
            return {key: member for key, member in members.items() if member is not OMIT}
        if is_list(raw):
            return [member for member in map(as_data, raw) if member is not OMIT]
        if type(raw) is Trusted and is_template(raw):
            return without_effects(renderer.value, raw, result.host, task, default=str(raw))
        return raw

    keywords = {row.name: _tuple_to_list(getattr(task, row.field)) for row in TASK_FIELDS if row.described}
    return as_data({**keywords, "args": task.args, "vars": task.vars}) | {
        "loop_with": task.loop_with,
        "name": str(result.name or task.name or ""),
        "action": str(task.action),
        "resolved_action": result.action or task.resolved_action,
        "role": task.role.name if task.role else None,
        "path": f"{task.origin.path}:{task.origin.line}",
    }


def _tuple_to_list(value: Any) -> Any:
    """Convert a tuple to a list, as playbooks expect; return other values unchanged."""
    return list[Any](value) if isinstance(value, tuple) else value  # pyright: ignore[reportUnknownArgumentType]  # any
