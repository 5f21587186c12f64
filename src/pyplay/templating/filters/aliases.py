"""Limit the expansion of YAML aliases: a few lines can expand beyond available memory, or refer to themselves.

Copying, comparing or writing such data visits each member once per alias that leads to it.
"""

from __future__ import annotations

from typing import cast

from pyplay.templating.filters.errors import FilterError

MAX_MEMBERS = 1_000_000
"""The maximum number of members that a text with aliases may expand to, unless the text itself is longer."""


def check_aliases(data: object, text: str | bytes) -> None:
    """Raise FilterError if `data`, read from `text`, has too many members, or contains itself."""
    if ("*" if isinstance(text, str) else b"*") not in text:  # pyright: ignore[reportOperatorIssue]  # of one kind
        return
    limit = max(MAX_MEMBERS, len(text))
    sizes: dict[int, int] = {}
    under_way: set[int] = set()
    stack: list[tuple[object, bool]] = [(data, False)]
    while stack:
        value, seen = stack.pop()
        members = _members(value)
        key = id(value)
        if members is None or key in sizes:
            continue
        if not seen:
            if key in under_way:
                raise FilterError("the text contains a recursive alias")
            under_way.add(key)
            stack.append((value, True))
            stack += [(member, False) for member in members]
            continue
        under_way.discard(key)
        sizes[key] = 1 + sum(sizes.get(id(member), 1) for member in members)
        if sizes[key] > limit:
            raise FilterError(f"the text's aliases expand to more than {limit} items")


def _members(value: object) -> list[object] | None:
    if isinstance(value, dict):
        return list(cast("dict[object, object]", value).values())
    return list(cast("list[object]", value)) if isinstance(value, list | tuple) else None
