"""The `by_id` table of a declaration, for resources that a cloud knows by an id. See `docs/internals/resources.md`.

The table names a `read` module, such as `ec2_instance_info`, which returns a description of each resource. Most other
values of the table are dotted paths into a description, a result or a call's arguments: `vpc.id`, or `name|tags.Name`
for the first of two that is set.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map, is_scope_name
from pyplay.ledger.resources.entries import is_name

SHAPE = (
    "{scope: NAME, read: MODULE, read_args: {OPTION: '{ids}'}, found: PATH, id: PATH}; the other keys are name, "
    "result, removed, count, purge and ignore (strings), connection, selectors, untracked and inert (lists), and "
    "select, fixed, fields, needs and place (mappings)"
)


@dataclass(frozen=True, slots=True, kw_only=True)
class ById:
    """How to find, read and select the resources of one module by their ids. The manual explains each field."""

    scope: str
    read: str
    read_args: ModuleOptions
    found: str
    id: str
    name: str = "name"
    result: str = ""
    removed: str = ""
    count: str = ""
    purge: str = ""
    ignore: str = ""
    connection: Sequence[str] = ()
    selectors: Sequence[str] = ()
    untracked: Sequence[str] = ()
    inert: Sequence[str] = ()
    select: Mapping[str, Any] = field(default_factory=dict[str, Any])
    fixed: Mapping[str, str] = field(default_factory=dict[str, str])
    fields: Mapping[str, str] = field(default_factory=dict[str, str])
    needs: Mapping[str, str] = field(default_factory=dict[str, str])
    place: Mapping[str, str] = field(default_factory=dict[str, str])

    def name_in(self, args: ModuleOptions) -> str:
        """Return the name that a call gives its resource, or ""."""
        return ",".join(texts_at(args, self.name))

    def search_terms(self, args: ModuleOptions) -> list[list[str]]:
        """Return the values by which the module would search. Calls that agree on them mean the same resource."""
        return [texts_at(args, option) for option in (self.name, *self.fixed)]

    def can_become(self, description: Any, args: ModuleOptions) -> bool:
        """Whether the described resource has the values that `args` ask for and that no update can change."""
        for option, path in self.fixed.items():
            wanted = texts_at(args, option)
            if wanted and not set(texts_at(description, path)).issubset(wanted):
                return False
        return True

    def read_arguments(self, args: ModuleOptions, ids: Sequence[str]) -> dict[str, Any]:
        """Return the arguments with which the `read` module describes `ids`."""
        return self.connecting(args) | _filled(self.read_args, ids)

    def connecting(self, args: ModuleOptions) -> dict[str, Any]:
        """Return those of `args` that say which account and region a module calls."""
        return {name: args[name] for name in self.connection if name in args}

    def selecting(self, args: ModuleOptions, ids: Sequence[str]) -> dict[str, Any]:
        """Return `args`, changed so that the module acts on `ids` instead of searching."""
        if not ids:
            return dict(args)
        return {**args, **_filled(self.select, ids)}

    def is_predictable(self, args: ModuleOptions) -> bool:
        """Whether the fields show everything that a call with `args` can change."""
        shown = "|".join((self.name, self.purge, *self.fields, *self.connection, *self.inert)).split("|")
        return all(name in shown or value is None for name, value in args.items())

    def wanted(self, args: ModuleOptions) -> dict[str, Any]:
        """Return the attributes that `args` ask for."""
        attributes: dict[str, Any] = {}
        for option, path in self.fields.items():
            value = value_at(args, option)
            if value is not None:
                attributes[_attribute_name(option)] = self._shown(value, is_flag="=" in path)
        return attributes

    def actual(self, description: Any, args: ModuleOptions) -> dict[str, Any]:
        """Return the values that the described resource has for the attributes that `args` ask for."""
        attributes: dict[str, Any] = {}
        keeps_others = read_boolean(args.get(self.purge)) is False
        for option, source in self.fields.items():
            if (wanted := value_at(args, option)) is None:
                continue
            path, is_flag, true_value = source.partition("=")  # `PATH=VALUE` is a boolean
            value = value_at(description, path)
            if is_map(wanted):
                mapping: Mapping[str, Any] = value if is_map(value) else {}
                value = {key: item for key, item in mapping.items() if key in wanted or not keeps_others}
            if is_flag:
                attributes[_attribute_name(option)] = value == true_value
            else:
                attributes[_attribute_name(option)] = self._shown(value)
        return attributes

    def _shown(self, value: Any, *, is_flag: bool = False) -> Any:
        """Return `value` as an attribute. A mapping becomes a list of `KEY=VALUE`."""
        if is_map(value):
            keys = (key for key in value if not (self.ignore and re.match(self.ignore, str(key))))
            return sorted(f"{key}={value[key]}" for key in keys)
        if is_flag:
            return read_boolean(value)
        return None if value is None else str.__str__(str(value))


def value_at(data: Any, path: str) -> Any:
    """Return the value at `path`, or None. A path through a list leads to a list."""
    for alternative in path.split("|"):
        value = data
        for key in alternative.split("."):
            value = _child(value, key)
        if value is not None:
            return value
    return None


def _child(value: Any, key: str) -> Any:
    """Return `value[key]`, or None. For a list of mappings, return that of each, as one flat list."""
    if not is_list(value):
        return value.get(key) if is_map(value) else None
    children: list[Any] = []
    for item in value:
        if is_map(item):
            child = item.get(key)
            children += child if is_list(child) else [child]
    return children


def texts_at(data: object, path: str) -> list[str]:
    """Return the non-empty values at `path` as strings."""
    value = value_at(data, path)
    values = value if is_list(value) else [value]
    return [str.__str__(str(item)) for item in values if item]


def _attribute_name(option: str) -> str:
    return re.split(r"[|.]", option)[0]


def _filled(value: Any, ids: Sequence[str]) -> Any:
    """Return `value` with `ids` in place of `{ids}`, and the first of them in place of `{id}`."""
    if is_map(value):
        return {str(key): _filled(item, ids) for key, item in value.items()}
    if value == "{ids}":
        return list(ids)
    if value == "{id}":
        return ids[0]
    return value


def _is_text(value: Any) -> bool:
    return isinstance(value, str) and bool(value)


def _is_pattern(value: Any) -> bool:
    try:
        return _is_text(value) and bool(re.compile(value))
    except re.error:
        return False


def _are_paths(value: Any) -> bool:
    return is_map(value) and all(
        _is_text(key) and is_name(_attribute_name(key)) and _is_text(path) for key, path in value.items()
    )


_REQUIRED = {"scope", "read", "read_args", "found", "id"}
_SHAPES: dict[str, Callable[[Any], bool]] = {
    "scope": lambda value: _is_text(value) and is_scope_name(value),
    "ignore": _is_pattern,
    **dict.fromkeys(("read", "found", "id", "name", "result", "removed", "count", "purge"), _is_text),
    **dict.fromkeys(
        ("connection", "selectors", "untracked", "inert"), lambda value: is_list(value) and all(map(_is_text, value))
    ),
    **dict.fromkeys(("read_args", "select"), is_map),
    **dict.fromkeys(("fixed", "fields", "needs"), _are_paths),
    "place": lambda value: is_map(value) and all(map(_is_text, (*value, *value.values()))),
}


def is_by_id_table(table: object) -> bool:
    """Whether `table` is a valid `by_id` table."""
    return (
        is_map(table)
        and table.keys() >= _REQUIRED
        and all(key in _SHAPES and _SHAPES[key](value) for key, value in table.items())
    )
