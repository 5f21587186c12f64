"""Limits on the data that `from_json` and `from_yaml` parse, which is often a host's output."""

from __future__ import annotations

from typing import Any, cast

from pyplay.templating.filters.errors import FilterError

MAX_DEPTH = 100
"""The maximum nesting depth, the same as for task results. Templates and reporters walk data recursively."""
MAX_INT_BITS = 14_000
"""The maximum size of an integer. Python refuses to convert one of more than 4,300 digits to text."""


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
