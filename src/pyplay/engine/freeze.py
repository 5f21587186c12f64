"""Hashable keys of values that are not hashable."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.templating.atoms import Placeholder

if TYPE_CHECKING:
    from collections.abc import Hashable


def frozen(value: Any) -> Hashable:
    """Return a key that is equal for equal values, whatever they hold."""
    if isinstance(value, dict):
        pairs = dict[Any, Any](value)  # pyright: ignore[reportUnknownArgumentType]  # keys and values are of any type
        return "dict", tuple((key, frozen(part)) for key, part in pairs.items())
    if isinstance(value, (list, tuple)):
        parts = list[Any](value)  # pyright: ignore[reportUnknownArgumentType]  # items are of any type
        return "list", tuple(frozen(part) for part in parts)
    if isinstance(value, Placeholder):
        return "stand-in", id(value)
    if isinstance(value, int):  # a host could choose numbers whose hashes collide; those of texts are salted
        return type(value).__name__, hex(value)
    try:
        hash(value)
    except TypeError:
        return repr(value)
    return type(value).__name__, value
