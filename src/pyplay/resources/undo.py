"""The `undo` table of a module: how its resources are removed and restored. See `docs/removing.md`."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

PARTS = frozenset({"authorized_key", "cron", "known_host", "mount", "part", "sysctl", "yum_repository"})
"""The kinds that live in the text of a file. Their identity begins with that file and `#`."""

SHAPE = "{remove: {state: absent}}; the other keys are restore, options and same (lists), roll_back, and data: true"


@dataclass(frozen=True, slots=True, kw_only=True)
class UndoRule:
    """How a module's changes are reverted. `{name}` in an option's value is replaced by the resource's own name.

    Attributes:
        remove: The options with which the module removes a resource; true if pyplay does that itself.
        restore: The attributes that it restores if they are given as options; true if pyplay does that itself.
        roll_back: The options that restore a former version, with `{ATTRIBUTE}`. Only `pyplay undo` does that.
        options: Those of the applied options that such a call repeats; None for all.
        same: The attributes that distinguish the resource from a later one of the same name.
        data: Whether it holds data, and is removed only with `--with-data`.
    """

    remove: bool | Mapping[str, Any] = False
    restore: bool | Sequence[str] = False
    roll_back: Mapping[str, Any] = field(default_factory=dict[str, Any])
    options: Sequence[str] | None = None
    same: Sequence[str] = ()
    data: bool = False


def _are_names(value: Any) -> bool:
    return is_list(value) and all(isinstance(name, str) for name in value)


def _are_options(value: Any) -> bool:
    return is_map(value) and all(isinstance(each, str | int | None) for each in value.values())


_SHAPES: dict[str, Callable[[Any], bool]] = {
    **dict.fromkeys(("remove", "roll_back"), _are_options),
    **dict.fromkeys(("restore", "options", "same"), _are_names),
    "data": lambda value: isinstance(value, bool),
}


def is_undo_table(table: Any) -> bool:
    """Whether `table` is a valid `undo` table for a third-party module."""
    return is_map(table) and all(key in _SHAPES and _SHAPES[key](value) for key, value in table.items())
