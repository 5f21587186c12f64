"""Read the keywords of one object, validating each against the table and explaining unknown ones."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.suggest import nearest
from pyplay.playbook import keywords
from pyplay.playbook.defaults import check_defaults
from pyplay.playbook.fields import describe, read_field
from pyplay.playbook.workspace import is_template
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import SourceMap, origin_of
from pyplay.startup.late_modules import late_modules

with late_modules("pyplay.diagnostics.render"):
    from pyplay.diagnostics import render

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.context import Context
    from pyplay.playbook.workspace import Workspace

LIFECYCLE_VARIABLE = "pyplay_lifecycle"
_DEPENDS_ON = "pyplay_depends_on"
STRUCTURE = frozenset({keywords.Takes.TASKS, keywords.Takes.ROLES})
_TEXTS = frozenset({keywords.Takes.TAGS, keywords.Takes.BOOL, keywords.Takes.INT, keywords.Takes.NUMBER})
KINDS = ("play", "block", "task", "handler", "role")


def read_keywords(
    space: Workspace, raw: SourceMap, kind: str, context: Context | None = None, *, tags_later: bool = False
) -> dict[str, Any]:
    """Return the keywords of the object `raw` by name, as the model holds them.

    Keys without a value, and keys unknown to `kind`, are ignored. Task and role lists stay raw. Errors are recorded.
    Templated tags are rendered with the static variables of `context`, unless `tags_later` is set.
    """
    table = keywords.keywords_of(kind)
    synonyms = keywords.SYNONYMS[kind]
    values: dict[str, Any] = {}
    for key, value in raw.items():
        row = table.get(synonyms.get(key, key))
        if row is None or value is None:
            continue
        if row.takes in STRUCTURE:
            values[row.name] = value
            continue
        parsed = read_field(space, row, value, raw.key_origins.get(key), late=kind != keywords.PLAY)
        if parsed is None:
            continue
        if row.takes is keywords.Takes.TAGS and not tags_later and any(map(is_template, parsed)):
            parsed = _render_tags(space, parsed, context)
        if row.name == "module_defaults":
            check_defaults(space, parsed, context)
        values[row.name] = parsed
    if _DEPENDS_ON in values.get("vars", ()):
        _add_depends_on(space, values, kind)
    if LIFECYCLE_VARIABLE in values.get("vars", ()):
        add_lifecycle(space, values, kind)
    return values


def add_lifecycle(space: Workspace, values: dict[str, Any], kind: str) -> None:
    """Add the `lifecycle` written under `vars`, where ansible-core accepts it."""
    rules = values["vars"][LIFECYCLE_VARIABLE]
    if kind == keywords.PLAY:
        message = f"'{LIFECYCLE_VARIABLE}' has no meaning on a play"
        space.fault("bad-lifecycle", message, origin_of(rules), hint="write it on a task, block or role")
    else:
        values["lifecycle"] = (*values.get("lifecycle", ()), rules)


def _add_depends_on(space: Workspace, values: dict[str, Any], kind: str) -> None:
    """Add the `depends_on` written under `vars`, where ansible-core accepts it."""
    written = values["vars"][_DEPENDS_ON]
    origin = origin_of(written) or origin_of(values["vars"])
    if kind in (keywords.PLAY, keywords.HANDLER):
        hint = "write it on a task, block or role"
        space.fault("bad-value", f"'{_DEPENDS_ON}' has no meaning on a {kind}", origin, hint=hint)
    elif written is not None and (parsed := read_field(space, keywords.KEYWORDS["depends_on"], written, origin)):
        values["depends_on"] = (*values.get("depends_on", ()), *parsed)


def _render_tags(space: Workspace, tags: tuple[Any, ...], context: Context | None) -> tuple[Any, ...]:
    variables: Mapping[str, Any] = context.static_variables(space.extra_vars) if context else space.extra_vars
    rendered: list[Any] = []
    for tag in tags:
        with space.noting():
            value = space.render_name(tag, variables)
            parts: list[Any] = value if is_list(value) else [value]
            rendered += [text for part in parts for text in (word.strip() for word in str(part).split(",")) if text]
    return tuple(rendered)


def unknown_keyword(space: Workspace, raw: SourceMap, key: Any, kind: str, *, known: Collection[str] = ()) -> None:
    """Record that `key` is invalid on a `kind`, with the closest keyword or the objects that do accept it."""
    origin = raw.key_origins.get(key) or raw.origin
    text = str(key)
    table: Collection[str] = known or keywords.keywords_of(kind)
    row = keywords.KEYWORDS.get(text)
    if not isinstance(key, str):
        message, hint = f"{describe(key)} is not a keyword", "keys must be strings; quote this one if it is intended"
    elif row is not None and text not in table:
        places = " and ".join(f"{place}s" for place in KINDS if place in row.on)
        message, hint = f"a {kind} does not take '{text}'", f"it is allowed on {places}"
    else:
        message = f"unknown keyword '{text}' on a {kind}"
        match = nearest(text, _fitting(table, raw[key]))
        hint = f"did you mean '{match}'?" if match else f"run `pyplay doc -t keyword` to list the keywords of a {kind}"
    space.fault("unknown-keyword", message, origin, length=len(text), hint=hint)


def _fitting(table: Collection[str], value: Any) -> Collection[str]:
    """Return the keywords that accept a value of this type. A list of mappings implies tasks or roles."""
    holds_mappings = is_list(value) and any(map(is_map, value))
    fitting = [
        name
        for name in table
        if (row := keywords.KEYWORDS.get(name)) is None or (row.takes in STRUCTURE) <= (holds_mappings or value is None)
    ]
    if holds_mappings:
        return [name for name in fitting if name in keywords.KEYWORDS and keywords.KEYWORDS[name].takes not in _TEXTS]
    return fitting


def check_keys(space: Workspace, raw: SourceMap, kind: str) -> None:
    """Record an error for each key of `raw` that is invalid on a `kind`."""
    table, synonyms = keywords.keywords_of(kind), keywords.SYNONYMS[kind]
    for key in raw:
        if key not in table and key not in synonyms:
            unknown_keyword(space, raw, key, kind)


def _item_hint(item: Any) -> str:
    """Suggest a fix for a task that parsed as a string: add the colon after the module name."""
    match = re.fullmatch(r"([A-Za-z_][\w.]*)(?::(\S.*)| +(\S.*))", item) if isinstance(item, str) else None
    return f"write: - {match[1]}: {match[2] or match[3]}" if match else "write the module name followed by a colon"


def _list_hint(value: Any) -> str:
    """Suggest a fix for a mapping that should be a list: add the leading dash, or the space after it."""
    origin = origin_of(value)
    line = (render.source_line(origin) or "").strip() if origin and is_map(value) and len(value) == 1 else ""
    return f"write: - {line.removeprefix('-')}" if line else "start each item with '- '"


def as_items(space: Workspace, value: Any, what: str, origin: Origin | None) -> list[tuple[SourceMap, Origin | None]]:
    """Return the mappings in the list `value` with their origins, recording an error for any other type."""
    if value is None:
        return []
    if not is_list(value):
        space.fault(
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
            space.warn("empty-item", f"an item of '{what}' is empty", origin_of(value) or origin, hint="remove its '-'")
        else:
            hint = _item_hint(item) if what != "plays" else "a playbook is a list of plays"
            space.fault(
                "not-a-mapping", f"an item of '{what}' must be a mapping, not {describe(item)}",
                origin_of(item) or origin_of(value) or origin, hint=hint,
                length=len(item) if isinstance(item, str) and "\n" not in item else 0,
            )  # fmt: skip
    return mappings
