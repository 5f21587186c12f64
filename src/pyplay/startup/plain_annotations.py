"""Import libraries without building the generic types in their annotations, which nothing reads at run time.

If a module lacks `from __future__ import annotations`, Python creates an object for every `Optional[Union[...]]` in its
signatures: about 1,500 in asyncssh and 400 in Jinja. While one of these libraries is imported, `typing` is replaced by
a copy in which subscripting does nothing.

Without this optimization, the benchmark playbook W1 (docs/performance.md) takes 10 % longer on one host, and
`--syntax-check` needs 3 % more instructions.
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
    vars(plain).update(names | {name: _IgnoresSubscripts(names[name]) for name in TYPES if name in names})
    sys.modules["typing"] = plain
    try:
        yield plain
    finally:
        sys.modules["typing"] = typing


class _IgnoresSubscripts:
    """A replacement for a generic type such as `List`, for which `List[int]` is just `List`.

    It behaves like the real type when it is used as a base class or in `isinstance`.
    """

    def __init__(self, real: Any) -> None:
        self._real = real

    def __getitem__(self, _: object) -> _IgnoresSubscripts:
        return self

    def __or__(self, _: object) -> _IgnoresSubscripts:
        return self

    __ror__ = __or__

    def __getattr__(self, name: str) -> Any:
        return getattr(self._real, name)

    def __mro_entries__(self, bases: tuple[object, ...]) -> tuple[type, ...]:
        return self._real.__mro_entries__(tuple(getattr(base, "_real", base) for base in bases))

    def __instancecheck__(self, value: object) -> bool:
        return isinstance(value, self._real)
