"""Refuse YAML that would need too much memory, before that memory is used."""

from collections.abc import Collection
from typing import Any

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import limits
from pyplay.base.source.shapes import is_list, is_map

_VALUES_PER_COPY = 3  # unlike an alias, a merged key takes memory at once
_CHARACTERS_PER_VALUE = 64  # a long string counts as several values


def check_value_count(text: str, path: str) -> None:
    """Raise PlaybookError if `text` has more than `max_yaml_values` keys and values.

    They are counted by the punctuation around them, because parsing that many takes a minute.
    """
    limit = limits.current.max_yaml_values
    if len(text) <= limit:
        return
    json_keys = text.count('":')
    keys = json_keys + sum(text.count(f":{space}") - text.count(f'":{space}') for space in " \n")
    items = text.count("- ") + max(text.count(",") - json_keys, 0)
    if 2 * keys + items > limit:
        raise limits.exceeded("max_yaml_values", f"{path} has more than {{limit}} keys and values", Origin(path))


class AliasMeter:
    """Adds up what the aliases of one text stand for.

    An alias costs nothing to parse. But copying or printing the result visits a value once for each alias that leads
    to it.
    """

    def __init__(self) -> None:
        self._total = 0
        self._measured: dict[int, tuple[int, int, object]] = {}  # holds each container, so that its id is not reused

    def add(self, value: Any, depth: int, origin: Origin) -> None:
        """Count an alias of `value` at `origin`, which is inside `depth` containers. Raises PlaybookError."""
        size, height = self._measure(value)
        if depth + height > limits.current.max_nesting:
            raise limits.too_deep(origin)
        self._count(size, origin)

    def add_merge(self, keys: int, origin: Origin) -> None:
        """Count the `keys` that the merge key (`<<`) at `origin` copies. Raises PlaybookError."""
        self._count(keys * _VALUES_PER_COPY, origin)

    def _count(self, size: int, origin: Origin) -> None:
        self._total += size
        if self._total > limits.current.max_alias_values:
            message = f"the aliases in {origin.path} expand to more than {{limit}} values"
            raise limits.exceeded("max_alias_values", message, origin)

    def _measure(self, value: Any) -> tuple[int, int]:
        """Return the number of values in `value`, and the number of its levels."""
        if isinstance(value, str | bytes):
            return 1 + len(value) // _CHARACTERS_PER_VALUE, 0
        if not (is_map(value) or is_list(value)):
            return 1, 0
        if id(value) not in self._measured:
            members: Collection[Any] = (*value, *value.values()) if is_map(value) else value
            size, height = 1 + len(members), 0
            for member in members:
                if isinstance(member, str):  # the usual members, measured without a call
                    size += len(member) // _CHARACTERS_PER_VALUE
                elif not isinstance(member, int):
                    member_size, member_height = self._measure(member)
                    size, height = size + member_size - 1, max(height, member_height)
            self._measured[id(value)] = size, height + 1, value
        return self._measured[id(value)][:2]
