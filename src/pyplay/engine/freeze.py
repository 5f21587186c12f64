"""Build dictionary keys from values that are not hashable, such as the arguments of an include."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.templating.atoms import Placeholder

if TYPE_CHECKING:
    from collections.abc import Hashable


def hashable_key(value: Any) -> Hashable:
    """Return a hashable key for `value`. Equal values get equal keys, even if they contain lists or dicts."""
    if isinstance(value, dict):
        pairs = dict[Any, Any](value)  # pyright: ignore[reportUnknownArgumentType]  # keys and values are of any type
        return "dict", tuple((key, hashable_key(part)) for key, part in pairs.items())
    if isinstance(value, (list, tuple)):
        parts = list[Any](value)  # pyright: ignore[reportUnknownArgumentType]  # items are of any type
        return "list", tuple(hashable_key(part) for part in parts)
    if isinstance(value, Placeholder):
        return "stand-in", id(value)
    # Convert integers to text, because only the hash of text is randomized. Otherwise, a hostile host could send many
    # integers whose hashes collide.
    if isinstance(value, int):
        return type(value).__name__, hex(value)
    try:
        hash(value)
    except TypeError:
        return repr(value)
    return type(value).__name__, value
