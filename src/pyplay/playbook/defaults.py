"""Check `module_defaults` while parsing. As in ansible-core, the modules and groups that it names must exist."""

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

GROUP_PREFIX = "group/"


def check_defaults(workspace: Workspace, levels: Iterable[Any], context: Context) -> None:
    """Record an error for each name in `module_defaults` that is neither a module nor a group of modules.

    `levels` holds the mappings in the keyword's value. A role that is parsed later may supply a module, so an unknown
    name is looked up again when loading ends.
    """
    for level in levels:
        if is_map(level):
            for key in level:
                _check_name(workspace, level, key, context)


def _check_name(
    workspace: Workspace, level: dict[Any, Any], key: Any, context: Context, *, at_end: bool = False
) -> None:
    name = str(key)
    if "{{" in name or builtin.is_builtin(name):
        return
    role = context.role
    roles = [member.path for member in (role, *role.parents)] if role is not None else []
    collections = context.fields.get("collections", ())
    try:
        if name.startswith(GROUP_PREFIX):
            workspace.services.check_group(name.removeprefix(GROUP_PREFIX))
        else:
            workspace.services.route_module(name, collections, roles)
    except PlaybookError as error:
        if not at_end and error.diagnostics[0].code == "unknown-module":
            workspace.defer_check(partial(_check_name, workspace, level, key, context, at_end=True))
            return
        origins = level.key_origins if isinstance(level, SourceMap) else {}
        for diagnostic in error.diagnostics:
            origin = origins.get(key) or origin_of(level)
            workspace.error(diagnostic.code, diagnostic.message, origin, length=len(name), hint=diagnostic.help)
