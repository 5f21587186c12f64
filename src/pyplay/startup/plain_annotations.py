"""Importing libraries without evaluating the generic types in their annotations, which are never read.

Without `from __future__ import annotations` Python makes a type of every `Optional[Union[...]]` of a signature: some
1,500 in asyncssh, 400 in Jinja. While such a library is imported, subscripts are ignored.

Without this trick, W1 on one host takes 10 % longer, and `--syntax-check` needs 3 % more instructions.
"""

from __future__ import annotations

import sys
import typing
from contextlib import contextmanager
from types import ModuleType
from typing import TYPE_CHECKING, Any

from pyplay.startup.switch import OFF

if TYPE_CHECKING:
    from collections.abc import Generator

TYPES = (
    *("Optional", "Union", "Callable", "Awaitable", "Coroutine", "AsyncIterator", "Iterator", "Iterable", "Type"),
    *("Dict", "FrozenSet", "List", "Mapping", "MutableMapping", "Sequence", "Set", "Tuple"),
)
"""The most frequently subscripted names in `typing`."""


@contextmanager
def plain_annotations() -> Generator[ModuleType]:
    """Within the block, imports get a `typing` whose generic types ignore their subscripts."""
    if "plain_annotations" in OFF:
        yield typing
        return
    plain, names = ModuleType("typing"), vars(typing)
    vars(plain).update(names | {name: _Plain(names[name]) for name in TYPES if name in names})
    sys.modules["typing"] = plain
    try:
        yield plain
    finally:
        sys.modules["typing"] = typing


class _Plain:
    """A generic type for annotations; as a base class, and for `isinstance`, it is the real one."""

    def __init__(self, real: Any) -> None:
        self._real = real

    def __getitem__(self, _: object) -> _Plain:
        return self

    def __or__(self, _: object) -> _Plain:
        return self

    __ror__ = __or__

    def __getattr__(self, name: str) -> Any:
        return getattr(self._real, name)

    def __mro_entries__(self, bases: tuple[object, ...]) -> tuple[type, ...]:
        return self._real.__mro_entries__(tuple(getattr(base, "_real", base) for base in bases))

    def __instancecheck__(self, value: object) -> bool:
        return isinstance(value, self._real)
