"""Limits on the data that `from_json` and `from_yaml` parse, which is often a host's output."""

from collections.abc import Collection
from typing import Any, cast

from pyplay.base.blocking import require_thread
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.result_size import MAX_INT_BITS

MAX_DEPTH = 100
"""The maximum nesting depth, the same as for task results. Templates and reporters walk data recursively."""
MAX_JSON_VALUES, MAX_YAML_VALUES = 5_000_000, 1_000_000
"""The most values in a text. While it is parsed, one takes about 70 bytes in JSON and 600 in YAML."""
_MANY_VALUES = 10_000  # more than this take too long for the event loop


def check_json_size(text: str | bytes) -> None:
    """Raise FilterError if the JSON `text` has too many values. A large text is parsed in a thread."""
    _check_size(text, (",", "[", "{"), MAX_JSON_VALUES)


def check_yaml_size(text: str | bytes) -> None:
    """Raise FilterError if the YAML `text` has too many values. A large text is parsed in a thread."""
    _check_size(text, (",", "[", "{", "\n", "\r", "\x85", "\u2028", "\u2029", "- ", "? "), MAX_YAML_VALUES)


def _check_size(text: str | bytes, separators: tuple[str, ...], limit: int) -> None:
    """Estimate the number of values in `text` from its `separators`, and compare that with `limit`."""
    if len(text) <= _MANY_VALUES:
        return
    count = sum(map(text.count, separators) if isinstance(text, str) else (text.count(s.encode()) for s in separators))
    if count > limit:
        raise FilterError(f"the text has more than {limit} values or lines")
    if count > _MANY_VALUES:
        require_thread()


def require_thread_if_large(data: object) -> None:
    """Make the caller run in a thread if `data` has many values, so that other hosts do not wait for it."""
    values = [data]
    for value in values:
        if isinstance(value, (dict, list, tuple)):
            members = cast("Collection[object]", value.values() if isinstance(value, dict) else value)
            if len(values) + len(members) > _MANY_VALUES:
                require_thread()
                return
            values += members  # the list is the queue of a breadth-first walk


def check_bounds(data: object) -> None:
    """Raise FilterError if `data` is nested too deeply, or holds an integer that is too large to print."""
    level = [data]
    for _ in range(MAX_DEPTH + 1):
        next_level: list[object] = []
        for value in level:
            if isinstance(value, dict):
                mapping = cast("dict[Any, Any]", value)
                next_level += [*mapping, *mapping.values()]
            elif isinstance(value, (list, tuple, set)):
                next_level += cast("list[Any]", value)
            elif isinstance(value, int) and value.bit_length() > MAX_INT_BITS:
                raise FilterError(f"the text contains a number of more than {MAX_INT_BITS} bits")
        if not next_level:
            return
        level = next_level
    raise FilterError(f"the text is nested more than {MAX_DEPTH} levels deep")
