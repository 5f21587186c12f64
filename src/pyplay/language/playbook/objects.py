"""Read the keywords of a play, role entry, block, task or handler, and report unknown keys with a suggestion.

In this module, `kind` is one of "play", "role", "block", "task" and "handler".
"""

import re
from collections.abc import Collection, Iterable
from functools import partial
from typing import Any

from pyplay.base.diagnostics.deprecated import REMOVED_KEYWORDS
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean, nearest
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.language.playbook import builtin, keywords
from pyplay.language.playbook.fields import describe, read_field
from pyplay.language.playbook.model import LoopControl
from pyplay.language.playbook.workspace import Workspace, is_template
lazy from pyplay.base.source.diagnostic_text import source_line
lazy from pyplay.language.playbook.context import Context

LIFECYCLE_VARIABLE = "pyplay_lifecycle"
_DEPENDS_ON = "pyplay_depends_on"
OWN_VARIABLES = (LIFECYCLE_VARIABLE, _DEPENDS_ON, keywords.PARALLEL_VARIABLE)
_OWN_KEYWORDS = frozenset({"depends_on", "id", "lifecycle", "moved"})  # each is also a variable, `pyplay_NAME`
_NESTED_TYPES = frozenset({keywords.Takes.TASKS, keywords.Takes.ROLES})
_SCALAR_TYPES = frozenset({keywords.Takes.TAGS, keywords.Takes.BOOL, keywords.Takes.INT, keywords.Takes.NUMBER})
_DROPPED = {keywords.Takes.BOOL: False, keywords.Takes.NUMBER: 0, keywords.Takes.TEXTS: ()}  # None for other types
_NEVER_DROPPED = ("become_method", "connection", "throttle")  # ansible-core fails if they have no value
KINDS = ("play", "block", "task", "handler", "role")

GROUP_PREFIX = "group/"


def read_keywords(
    workspace: Workspace, raw: SourceMap, kind: str, context: Context, *, tags_later: bool = False
) -> dict[str, Any]:
    """Return the keywords of the YAML mapping `raw` by name, converted to the form that the model stores.

    A keyword without a value drops what it would inherit, as in ansible-core, and is otherwise ignored. So are keys
    that are not keywords of `kind`. Lists of tasks and roles are returned unparsed. Errors are recorded in `workspace`.

    Templates in tags are rendered with the variables that are available in `context` at parse time. If `tags_later` is
    true, they are left unrendered.
    """
    table = keywords.keywords_of(kind)
    synonyms = keywords.SYNONYMS[kind]
    values: dict[str, Any] = {}
    for key, value in raw.items():
        row = table.get(synonyms.get(key, key))
        if row is not None and key in _OWN_KEYWORDS:
            workspace.own_keywords.append((row.name, raw.key_origins.get(key)))
        if row is None:
            continue
        if not row.is_set(value):
            if value is None and row.inherited and not row.adds and key not in _NEVER_DROPPED:
                values[row.name] = _DROPPED.get(row.takes)
                if context.fields.get(row.field) or key == "check_mode":
                    message = f"'{key}' has no value, so it drops the value of the block, play or command line"
                    hint = "delete the line to inherit, or give the keyword a value"
                    workspace.warn("empty-keyword", message, raw.key_origins.get(key), hint=hint)
            continue
        if row.takes in _NESTED_TYPES:
            values[row.name] = value
            continue
        parsed = read_field(workspace, row, value, raw.key_origins.get(key), defer_errors=kind != keywords.PLAY)
        if parsed is None:
            continue
        if row.takes is keywords.Takes.TAGS and not tags_later and any(map(is_template, parsed)):
            parsed = _render_tags(workspace, parsed, context)
        if row.name == "module_defaults":
            check_defaults(workspace, parsed, context)
        if isinstance(parsed, LoopControl) and parsed.parallel is not None:
            workspace.own_keywords.append(("parallel", parsed.origin))
        values[row.name] = parsed
    if "vars" in values:
        _read_own_variables(workspace, values, kind)
    return values


def _read_own_variables(workspace: Workspace, values: dict[str, Any], kind: str) -> None:
    """Add the keywords that are written as variables to `values`, and warn about names that just miss one."""
    variables = values["vars"]
    for name in variables:
        if name == _DEPENDS_ON:
            _add_depends_on(workspace, values, kind)
        elif name == LIFECYCLE_VARIABLE:
            add_lifecycle(workspace, values, kind)
        elif name != keywords.PARALLEL_VARIABLE and (hint := _hint_if_mistyped(name, variables[name])):
            origin = variables.key_origins.get(name) if isinstance(variables, SourceMap) else None
            message = f"'{name}' is an ordinary variable, and sets no rules"
            workspace.warn("mistyped-variable", message, origin, hint=hint, length=len(name))


def _hint_if_mistyped(name: str, value: Any) -> str:
    """Return a hint if this variable seems to be meant as one of pyplay's, and otherwise ""."""
    if name == "lifecycle" and isinstance(value, dict) and "prevent_destroy" in value:
        return f"did you mean '{LIFECYCLE_VARIABLE}'?"
    # The prefix spares the names of Ansible playbooks, such as `play_lifecycle`.
    return did_you_mean(name, OWN_VARIABLES) if name.lower().startswith("py") else ""


def add_lifecycle(workspace: Workspace, values: dict[str, Any], kind: str) -> None:
    """Treat the variable `pyplay_lifecycle` as the `lifecycle` keyword.

    This spelling lets a playbook also run under ansible-core, which would reject the keyword.
    """
    rules = values["vars"][LIFECYCLE_VARIABLE]
    if kind == keywords.PLAY:
        message = f"'{LIFECYCLE_VARIABLE}' has no meaning on a play"
        workspace.error("bad-lifecycle", message, origin_of(rules), hint="write it on a task, block or role")
    else:
        values["lifecycle"] = (*values.get("lifecycle", ()), rules)


def _add_depends_on(workspace: Workspace, values: dict[str, Any], kind: str) -> None:
    """Treat the variable `pyplay_depends_on` as the `depends_on` keyword, which ansible-core would reject."""
    raw_names = values["vars"][_DEPENDS_ON]
    origin = origin_of(raw_names) or origin_of(values["vars"])
    if kind in (keywords.PLAY, keywords.HANDLER):
        hint = "write it on a task, block or role"
        workspace.error("bad-value", f"'{_DEPENDS_ON}' has no meaning on a {kind}", origin, hint=hint)
    elif raw_names is not None and (
        parsed := read_field(workspace, keywords.KEYWORDS["depends_on"], raw_names, origin)
    ):
        values["depends_on"] = (*values.get("depends_on", ()), *parsed)


def _render_tags(workspace: Workspace, tags: tuple[Any, ...], context: Context) -> tuple[Any, ...]:
    rendered: list[Any] = []
    for tag in tags:
        with workspace.recording_errors():
            value = workspace.render_name(tag, context)
            parts: list[Any] = value if is_list(value) else [value]
            rendered += [text for part in parts for text in (word.strip() for word in str(part).split(",")) if text]
    return tuple(rendered)


def report_unknown_keyword(
    workspace: Workspace, raw: SourceMap, key: Any, kind: str, *, known: Collection[str] = ()
) -> None:
    """Record an error for `key`, which is not a keyword of `kind`.

    The hint names the closest keyword, or the kinds of object that do accept `key`. If `known` is given, it replaces
    the list of valid keywords.
    """
    origin = raw.key_origins.get(key) or raw.origin
    text = str(key)
    table: Collection[str] = known or keywords.keywords_of(kind)
    row = keywords.KEYWORDS.get(text)
    if not isinstance(key, str):
        message, hint = f"{describe(key)} is not a keyword", "keys must be strings; quote this one if it is intended"
    elif text in OWN_VARIABLES:
        message, hint = f"'{text}' is a variable, not a keyword", "put it under `vars:`"
    elif text in REMOVED_KEYWORDS:
        message, hint = f"'{text}' is a keyword of old Ansible releases, and has been removed", REMOVED_KEYWORDS[text]
    elif row is not None and text not in table:
        places = " and ".join(f"{place}s" for place in KINDS if place in row.on)
        message, hint = f"a {kind} does not take '{text}'", f"it is allowed on {places}"
    else:
        message = f"unknown keyword '{text}' on a {kind}"
        match = nearest(text, _keywords_accepting(table, raw[key]))
        hint = f"did you mean '{match}'?" if match else f"run `pyplay doc -t keyword` to list the keywords of a {kind}"
    workspace.error("unknown-keyword", message, origin, length=len(text), hint=hint)


def _keywords_accepting(table: Collection[str], value: Any) -> Collection[str]:
    """Return the keywords in `table` that could take `value`, to narrow down the suggestions for a typo."""
    holds_mappings = is_list(value) and any(map(is_map, value))
    # A keyword that takes tasks or roles is a candidate only if the value is empty or is a list of mappings.
    may_be_nested = holds_mappings or value is None
    candidates: list[str] = []
    for name in table:
        row = keywords.KEYWORDS.get(name)
        if may_be_nested or row is None or row.takes not in _NESTED_TYPES:
            candidates.append(name)
    if holds_mappings:
        return [
            name
            for name in candidates
            if name in keywords.KEYWORDS and keywords.KEYWORDS[name].takes not in _SCALAR_TYPES
        ]
    return candidates


def check_keys(workspace: Workspace, raw: SourceMap, kind: str) -> None:
    """Record an error for each key of `raw` that is not a keyword of `kind`."""
    table, synonyms = keywords.keywords_of(kind), keywords.SYNONYMS[kind]
    for key in raw:
        if key not in table and key not in synonyms and not ("loop" in table and keywords.is_loop(key)):
            report_unknown_keyword(workspace, raw, key, kind)


def _item_hint(item: Any) -> str:
    """Suggest a fix for a task that was parsed as a string, usually because a colon or a space is missing."""
    match = re.fullmatch(r"([A-Za-z_][\w.]*)(?::(\S.*)| +(\S.*))", item) if isinstance(item, str) else None
    return f"write: - {match[1]}: {match[2] or match[3]}" if match else "write the module name followed by a colon"


def _list_hint(value: Any) -> str:
    """Suggest a fix for a mapping that should be a list: add the leading dash, or the space after it."""
    origin = origin_of(value)
    line = (source_line(origin) or "").strip() if origin and is_map(value) and len(value) == 1 else ""
    return f"write: - {line.removeprefix('-')}" if line else "start each item with '- '"


def as_items(
    workspace: Workspace, value: Any, what: str, origin: Origin | None
) -> list[tuple[SourceMap, Origin | None]]:
    """Return the mappings in the list `value`, each with its origin. Record an error for anything else.

    `what` names the list in error messages.
    """
    if value is None:
        return []
    if not is_list(value):
        workspace.error(
            "not-a-list", f"'{what}' takes a list, not {describe(value)}", origin_of(value) or origin,
            hint=_list_hint(value),
        )  # fmt: skip
        return []
    mappings: list[tuple[SourceMap, Origin | None]] = []
    items: list[Any] = value
    for item in items:
        if isinstance(item, SourceMap):
            mappings.append((item, item.origin))
        elif is_map(item):
            plain: dict[Any, Any] = item
            mappings.append((SourceMap(plain, origin_of(value)), origin_of(value)))
        elif item is None:
            workspace.warn(
                "empty-item", f"an item of '{what}' is empty", origin_of(value) or origin, hint="remove its '-'"
            )
        else:
            hint = _item_hint(item) if what != "plays" else "a playbook is a list of plays"
            workspace.error(
                "not-a-mapping", f"an item of '{what}' must be a mapping, not {describe(item)}",
                origin_of(item) or origin_of(value) or origin, hint=hint,
                length=len(item) if isinstance(item, str) and "\n" not in item else 0,
            )  # fmt: skip
    return mappings


def check_defaults(workspace: Workspace, levels: Iterable[Any], context: Context) -> None:
    """Record an error for each name in `module_defaults` that is neither a module nor a group of modules.

    ansible-core demands that, too. `levels` holds the mappings in the keyword's value. A role that is parsed later may
    supply a module, so an unknown name is looked up again when loading ends.
    """
    for level in levels:
        if is_map(level):
            for key in level:
                _check_defaults_key(workspace, level, key, context)


def _check_defaults_key(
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
            workspace.defer_check(partial(_check_defaults_key, workspace, level, key, context, at_end=True))
            return
        origins = level.key_origins if isinstance(level, SourceMap) else {}
        for diagnostic in error.diagnostics:
            origin = origins.get(key) or origin_of(level)
            workspace.error(diagnostic.code, diagnostic.message, origin, length=len(name), hint=diagnostic.help)
