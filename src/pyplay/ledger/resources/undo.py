"""The `undo` table of a module: how its resources are removed and restored. See `docs/internals/resources.md`."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map

SHAPE = (
    "{remove: {state: absent}}; the other keys are restore, options and same (lists), roll_back and unless (mappings), "
    "data and if_unchanged (booleans), and only_with (a kind)"
)


@dataclass(frozen=True, slots=True, kw_only=True)
class UndoRule:
    """How to revert a module's changes. In an option's value, `{name}` is replaced by the resource's name.

    Attributes:
        remove: The options that make the module remove a resource, or True if pyplay removes it with its own code.
        restore: The attributes that the module can restore when they are passed as options, or True if pyplay
            restores them with its own code.
        roll_back: The options that restore an earlier version. `{ATTRIBUTE}` is replaced by the attribute's earlier
            value. Only `pyplay undo` uses them.
        options: The options of the original call that are repeated in the reverting call. None means all.
        same: The attributes that distinguish the resource from a later one with the same name.
        data: Whether the resource holds data, so that it is removed only with `--with-data`.
        if_unchanged: Whether the resource is removed only if the original call would change nothing now.
        unless: The option values for which the rule does not apply, because removal would not be safe.
        only_with: The kind of a resource that this one needs, and that cannot be removed before it. This one is then
            removed together with that resource, whoever has created it, and otherwise only by its exact key.
    """

    remove: bool | Mapping[str, Any] = False
    restore: bool | Sequence[str] = False
    roll_back: Mapping[str, Any] = field(default_factory=dict[str, Any])
    options: Sequence[str] | None = None
    same: Sequence[str] = ()
    data: bool = False
    if_unchanged: bool = False
    unless: Mapping[str, Sequence[Any]] = field(default_factory=dict[str, Any])
    only_with: str = ""


def _are_names(value: Any) -> bool:
    return is_list(value) and all(isinstance(name, str) for name in value)


def _are_options(value: Any) -> bool:
    return is_map(value) and all(isinstance(option, str | int | None) for option in value.values())


_SHAPES: dict[str, Callable[[Any], bool]] = {
    **dict.fromkeys(("remove", "roll_back"), _are_options),
    **dict.fromkeys(("restore", "options", "same"), _are_names),
    **dict.fromkeys(("data", "if_unchanged"), lambda value: isinstance(value, bool)),
    "only_with": lambda value: isinstance(value, str),
    "unless": lambda value: is_map(value) and _are_names(list(value)) and all(map(is_list, value.values())),
}


def is_undo_table(table: object) -> bool:
    """Whether `table` is a valid `undo` table for a third-party module."""
    return is_map(table) and all(key in _SHAPES and _SHAPES[key](value) for key, value in table.items())
