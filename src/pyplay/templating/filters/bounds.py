"""Limits on the data that `from_json` and `from_yaml` parse, which is often a host's output."""

from __future__ import annotations

from typing import Any, cast

from pyplay.templating.filters.errors import FilterError

LEVELS = 100
"""How deep data may be nested, as for results: templates and reporters walk it by recursion."""
BITS = 14_000
"""How long a number may be: Python refuses to write one of more than 4,300 digits."""


def check_bounds(data: object) -> None:
    """Raise FilterError if `data` is nested too deeply, or holds a number that cannot be written."""
    level = [data]
    for _ in range(LEVELS + 1):
        deeper: list[object] = []
        for value in level:
            if isinstance(value, dict):
                mapping = cast("dict[Any, Any]", value)
                deeper += [*mapping, *mapping.values()]
            elif isinstance(value, (list, tuple, set)):
                deeper += cast("list[Any]", value)
            elif isinstance(value, int) and value.bit_length() > BITS:
                raise FilterError(f"the text contains a number of more than {BITS} bits")
        if not deeper:
            return
        level = deeper
    raise FilterError(f"the text is nested more than {LEVELS} levels deep")
