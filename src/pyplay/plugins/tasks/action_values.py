"""Convert the values that a plugin returns, or passes on, to plain data."""

from collections.abc import Iterator
from typing import Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Computed, Trusted
from pyplay.language.templating.unknowns.value import Unknown, find_causing_unknown, unknown_in
from pyplay.language.templating.values import finish


def as_data(value: Any) -> Any:
    """Copy `value` as plain data, since other processes do not have the plugin's classes. Raises UnstorableError."""
    return _to_builtin_types(finish(value))


def _to_builtin_types(value: Any) -> Any:
    if is_map(value):
        return {_to_builtin_types(key): _to_builtin_types(member) for key, member in value.items()}
    if is_list(value):
        return [_to_builtin_types(member) for member in value]
    if isinstance(value, str):
        return value if isinstance(value, (Trusted, Computed)) else str.__str__(value)
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    if isinstance(value, int) and not isinstance(value, bool):
        return int(value)
    return float(value) if isinstance(value, float) else value


def texts_in(value: Any) -> Iterator[str]:
    """Yield all strings in `value`, except mapping keys."""
    if isinstance(value, str):
        yield value
    elif is_map(value) or is_list(value):
        for member in value.values() if is_map(value) else value:
            yield from texts_in(member)


def unknown_of(value: Any) -> Unknown | None:
    """Return the `Unknown` in `value`, or None. If `value` is an error, return the `Unknown` that caused it."""
    return find_causing_unknown(value) if isinstance(value, Exception) else unknown_in(value)
