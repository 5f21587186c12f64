"""Parse-time checks of `module_defaults`: as in ansible-core, the modules and groups must exist."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import PlaybookError
from pyplay.playbook import builtin
from pyplay.source.shapes import is_map
from pyplay.source.text import SourceMap, origin_of

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.playbook.context import Context
    from pyplay.playbook.workspace import Workspace

GROUP = "group/"


def check_defaults(space: Workspace, levels: Iterable[Any], context: Context | None) -> None:
    """Record an error for each name in the module_defaults `levels` that is neither a module nor a group.

    A later role may supply the module, so missing names are looked up again at the end.
    """
    for level in levels:
        if is_map(level):
            for key in level:
                _check(space, level, key, context)


def _check(space: Workspace, level: dict[Any, Any], key: Any, context: Context | None, *, at_end: bool = False) -> None:
    name = str(key)
    if "{{" in name or builtin.is_builtin(name):
        return
    role = context.role if context is not None else None
    roles = [each.path for each in (role, *role.parents)] if role is not None else []
    collections = context.fields.get("collections", ()) if context is not None else ()
    try:
        if name.startswith(GROUP):
            space.services.check_group(name.removeprefix(GROUP))
        else:
            space.services.route_module(name, collections, roles)
    except PlaybookError as error:
        if not at_end and error.diagnostics[0].code == "unknown-module":
            space.judge_at_end(partial(_check, space, level, key, context, at_end=True))
            return
        origins = level.key_origins if isinstance(level, SourceMap) else {}
        for fault in error.diagnostics:
            origin = origins.get(key) or origin_of(level)
            space.fault(fault.code, fault.message, origin, length=len(name), hint=fault.help)
