"""Containers that raise UndefinedUse when an undefined member is read.

They are passed to filter and test plugins, which do not expect undefined values. The exception carries the undefined
member, which becomes the result of the call, so that `default` can still replace it. Members that the plugin never
reads cause no error. Source: observed in ansible-core 2.21.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, cast

from pyplay.templating.undefined import Undefined

if TYPE_CHECKING:
    from collections.abc import Iterator


def guard(value: Any) -> Any:
    """Return the plain `value` with its dicts and lists replaced by `GuardedDict` and `GuardedList`."""
    if isinstance(value, dict):
        return GuardedDict({key: guard(member) for key, member in cast("dict[Any, Any]", value).items()})
    if isinstance(value, list):
        return GuardedList(guard(member) for member in cast("list[Any]", value))
    if type(value) is tuple:
        return tuple(guard(member) for member in cast("tuple[Any, ...]", value))
    return value


def _require_defined(member: Any) -> Any:
    if type(member) is Undefined:
        member.fail()
    return member


class GuardedList(list[Any]):
    """A list that fails if an undefined member is read."""

    __slots__ = ()

    def __getitem__(self, index: Any) -> Any:
        member = super().__getitem__(index)
        return GuardedList(member) if isinstance(index, slice) else _require_defined(member)

    def __iter__(self) -> Iterator[Any]:
        return map(_require_defined, super().__iter__())

    def __reversed__(self) -> Iterator[Any]:
        return map(_require_defined, super().__reversed__())

    def pop(self, *index: Any) -> Any:
        """Remove and return a member."""
        return _require_defined(super().pop(*index))


class GuardedDict(dict[Any, Any]):
    """A mapping that fails if an undefined member is read."""

    __slots__ = ()

    def __getitem__(self, key: Any) -> Any:
        return _require_defined(super().__getitem__(key))

    def get(self, key: Any, default: Any = None) -> Any:
        """Return the member `key`, or `default`."""
        return self[key] if key in self else default  # noqa: SIM401  # this implements `get`

    def pop(self, *args: Any) -> Any:
        """Remove and return a member."""
        return _require_defined(super().pop(*args))

    def values(self) -> Any:
        """Return the members."""
        return [self[key] for key in self]

    def items(self) -> Any:
        """Return keys and members."""
        return [(key, self[key]) for key in self]
