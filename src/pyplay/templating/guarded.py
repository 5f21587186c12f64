"""Lists and dicts that raise UndefinedUse when an undefined item is read.

They are passed to filter and test plugins, which do not expect undefined values. The exception carries the undefined
item. That item becomes the result of the call, so `default` can still replace it. Items that the plugin never reads
cause no error.
Source: observed in ansible-core 2.21.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, cast

from pyplay.templating.undefined import Undefined

if TYPE_CHECKING:
    from collections.abc import Iterator


def guard(value: Any) -> Any:
    """Return the plain `value` with its dicts and lists replaced by `GuardedDict` and `GuardedList`."""
    if isinstance(value, dict):
        return GuardedDict({key: guard(item) for key, item in cast("dict[Any, Any]", value).items()})
    if isinstance(value, list):
        return GuardedList(guard(item) for item in cast("list[Any]", value))
    if type(value) is tuple:
        return tuple(guard(item) for item in cast("tuple[Any, ...]", value))
    return value


def _require_defined(item: Any) -> Any:
    if type(item) is Undefined:
        item.fail()
    return item


class GuardedList(list[Any]):
    """A list that fails if an undefined item is read."""

    __slots__ = ()

    def __getitem__(self, index: Any) -> Any:
        item = super().__getitem__(index)
        return GuardedList(item) if isinstance(index, slice) else _require_defined(item)

    def __iter__(self) -> Iterator[Any]:
        return map(_require_defined, super().__iter__())

    def __reversed__(self) -> Iterator[Any]:
        return map(_require_defined, super().__reversed__())

    def pop(self, *index: Any) -> Any:
        """Remove and return an item."""
        return _require_defined(super().pop(*index))


class GuardedDict(dict[Any, Any]):
    """A mapping that fails if an undefined value is read."""

    __slots__ = ()

    def __getitem__(self, key: Any) -> Any:
        return _require_defined(super().__getitem__(key))

    def get(self, key: Any, default: Any = None) -> Any:
        """Return the value of `key`, or `default`."""
        return self[key] if key in self else default  # noqa: SIM401  # this implements `get`

    def pop(self, *args: Any) -> Any:
        """Remove a key and return its value."""
        return _require_defined(super().pop(*args))

    def values(self) -> Any:
        """Return the values."""
        return [self[key] for key in self]

    def items(self) -> Any:
        """Return the keys and values."""
        return [(key, self[key]) for key in self]
