"""Protect `from_yaml` against YAML aliases that expand to huge or recursive data (the "billion laughs" attack).

Parsing such text is cheap. But copying, comparing or printing the result visits each item once for every alias that
leads to it.
"""

from __future__ import annotations

from typing import Any, cast

import yaml

from pyplay.language.templating.filters.errors import FilterError

MAX_MEMBERS = 1_000_000
"""The number of items that aliases may expand to. A text longer than this may expand to one item per character."""
_MEMBERS_PER_CHARACTER = 100  # a second limit, because a host may send many short texts
_CHARACTERS_PER_ITEM = 32  # a long string or number counts as several items


_SafeLoader: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


class BoundedLoader(_SafeLoader):
    """A safe loader that raises FilterError if merge keys (`<<`) copy too many items. They do so during parsing."""

    def __init__(self, text: str | bytes) -> None:
        _SafeLoader.__init__(self, text)
        self._limit, self._items = _limit_for(text), 0

    def flatten_mapping(self, node: yaml.MappingNode) -> None:
        """Resolve the merge keys of `node`. PyYAML also calls this for each mapping that it merges into another."""
        _SafeLoader.flatten_mapping(self, node)
        self._items += len(node.value)
        if self._items > self._limit:
            raise _too_many(self._limit)


def _limit_for(text: str | bytes) -> int:
    return max(min(MAX_MEMBERS, _MEMBERS_PER_CHARACTER * len(text)), len(text))


def _too_many(limit: int) -> FilterError:
    return FilterError(f"the text's aliases expand to more than {limit} items")


def check_aliases(data: object, text: str | bytes) -> None:
    """Raise FilterError if `data`, which was parsed from `text`, expands to too many items or contains itself."""
    # Without a `*`, the text has no aliases. Pyright cannot see that both operands have the same type.
    if ("*" if isinstance(text, str) else b"*") not in text:  # pyright: ignore[reportOperatorIssue]
        return
    limit = _limit_for(text)
    sizes: dict[int, int] = {}
    in_progress: set[int] = set()
    stack: list[tuple[object, bool]] = [(data, False)]
    while stack:
        value, members_done = stack.pop()
        members = _members(value)
        key = id(value)
        if members is None or key in sizes:
            continue
        if not members_done:
            if key in in_progress:
                raise FilterError("the text contains a recursive alias")
            in_progress.add(key)
            stack.append((value, True))
            stack += [(member, False) for member in members]
            continue
        in_progress.discard(key)
        sizes[key] = 1 + sum(sizes.get(id(member)) or _size_of_scalar(member) for member in members)
        if sizes[key] > limit:
            raise _too_many(limit)


def _members(value: object) -> list[object] | None:
    if isinstance(value, dict):
        mapping = cast("dict[object, object]", value)
        return [*mapping.values(), *(key for key in mapping if _size_of_scalar(key) > 1)]
    return list(cast("list[object]", value)) if isinstance(value, list | tuple | set) else None


def _size_of_scalar(value: object) -> int:
    length = len(value) if isinstance(value, str | bytes) else value.bit_length() // 3 if isinstance(value, int) else 0
    return 1 + length // _CHARACTERS_PER_ITEM
