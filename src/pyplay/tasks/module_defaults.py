"""Select the module_defaults that apply to a task's module, under any of its names.

Defaults can be set on the play, on blocks and on the task. An inner entry for a module or group completely replaces an
outer entry for the same module or group. The module's own entry overrides group entries.
Source: observed with ansible-core 2.21.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, cast

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.prefixes import OVERRIDE_PREFIX
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.builtin import is_builtin

if TYPE_CHECKING:
    from collections.abc import Container

    from pyplay.language.playbook.model import Task
    from pyplay.language.templating.templar import Templar
    from pyplay.transport.shipping.search import ModuleSearch

GROUP = "group/"


def defaults_of(
    task: Task, templar: Templar, action: str, names: ModuleSearch, overridden: Container[str] = ()
) -> dict[str, Any]:
    """Return the rendered defaults that `task` has for the module `action`.

    The options in `overridden` are left out without being rendered.
    """
    if not task.module_defaults:
        return {}
    full_name = _full_name(action, task, names)
    groups: dict[str, Any] = {}
    module_entry: Any = None
    for level in task.module_defaults:
        entries = _require_mapping(
            templar.resolve(level) if isinstance(level, str) else level, "modules to options", level, task
        )
        for key, raw in entries.items():
            entry_name = str(key)
            if entry_name.startswith(GROUP):
                if _is_member(full_name, entry_name.removeprefix(GROUP), names):
                    groups[entry_name] = raw
            elif _full_name(entry_name, task, names) == full_name:
                module_entry = raw
    defaults: dict[str, Any] = {}
    for raw in (*groups.values(), module_entry):
        needed: Any = raw
        if isinstance(raw, Mapping):
            needed = {name: value for name, value in cast("Mapping[str, Any]", raw).items() if name not in overridden}
        defaults.update(_require_mapping(templar.resolve(needed) or {}, "options to values", raw, task))
    return defaults


def _require_mapping(value: Any, what: str, raw: Any, task: Task) -> Mapping[str, Any]:
    """Return `value`, the rendered form of `raw`. Raises PlaybookError if it is not a mapping."""
    if isinstance(value, Mapping):
        return value  # pyright: ignore[reportUnknownVariableType]  # names and options
    message = f"module_defaults needs a mapping of {what}, not {value!r}"
    raise PlaybookError.of("bad-value", message, origin_of(raw) or task.origin)


def _full_name(name: str, task: Task, names: ModuleSearch) -> str:
    if name == task.action and (is_builtin(task.resolved_action) or task.resolved_action.startswith(OVERRIDE_PREFIX)):
        return task.resolved_action
    try:
        return names.canonical(name, roles=task.role_paths, collections=task.collections).name
    except PlaybookError:  # reported at parse time; irrelevant to the running task
        return name


def _is_member(action: str, group: str, names: ModuleSearch) -> bool:
    try:
        return names.in_group(action, group)
    except PlaybookError:  # an unknown group was already reported at parse time
        return False
