"""Guard against early reads. A forbidden read raises `NotAhead`, and the task or item runs again in its turn."""

from __future__ import annotations

import os
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, TypeVar

from pyplay.templating.marks import CLOCK

if TYPE_CHECKING:
    from collections.abc import Container, Coroutine, Generator, Iterable

    from pyplay.templating.scope import Scope
    from pyplay.templating.templar import Templar

T = TypeVar("T")
LAG = 50_000_000
"""Nanoseconds by which a file's timestamp may lag behind the clock."""

_ITEM, _TASK = 1, 2  # what is evaluated ahead of its turn
_AHEAD: ContextVar[int] = ContextVar("ahead", default=0)


class NotAhead(BaseException):
    """The item cannot be evaluated before its turn. Not an Exception: no template may swallow it."""


def refuse_ahead() -> None:
    """Raise NotAhead if the current task or item is being evaluated ahead of its turn."""
    if _AHEAD.get():
        raise NotAhead


def refuse_outside(what: str) -> None:
    """Raise NotAhead if the external state `what` may change before the current task or item has its turn.

    Other tasks may change the disk (`marks.DISK`), and the clock advances between items.
    """
    ahead = _AHEAD.get()
    if ahead == _TASK or (ahead and what == CLOCK):
        raise NotAhead


def stamp(path: str, began: int) -> list[object]:
    """Return the stamp of a local file used by a call that is sent ahead.

    Raises NotAhead if the file is missing, or has changed since `began` (nanoseconds) and so may change again.
    """
    try:
        status = os.stat(path)  # noqa: PTH116  # a plain string
    except OSError:
        raise NotAhead from None
    if status.st_ctime_ns >= began - LAG:
        raise NotAhead
    return [path, status.st_ctime_ns, status.st_size, status.st_ino]


def is_ahead() -> bool:
    """Whether the current task or item is being evaluated ahead of its turn."""
    return bool(_AHEAD.get())


def count_ahead(*, ahead: bool, item: bool = False) -> None:
    """Mark whether the current asyncio task is `ahead` of its turn.

    `item` says if it runs a loop item or a whole task.
    """
    _AHEAD.set((_ITEM if item else _TASK) if ahead else 0)


@contextmanager
def counted_ahead() -> Generator[None]:
    """Mark the enclosed code as running ahead of its turn."""
    before = _AHEAD.set(_TASK)
    try:
        yield
    finally:
        _AHEAD.reset(before)


def at_once(run: Coroutine[Any, Any, T]) -> T | None:
    """Return the result of the coroutine `run` if it never suspends; otherwise close it and return None."""
    try:
        run.send(None)
    except StopIteration as end:
        return end.value
    run.close()
    return None


def watching(base: Templar, names: Container[str]) -> Templar:
    """Return a copy of `base` that refuses early reads of `names`, which earlier tasks or items register."""
    return type(base)(
        base.environment,
        _WatchedScope(base.scope, names),
        search_path=base.search_path,
        basedir=base.basedir,
        subdir=base.subdir,
    )


class _WatchedScope:
    """A scope in which some names must not be read ahead."""

    __slots__ = ("_base", "_names")

    def __init__(self, base: Scope, names: Container[str]) -> None:
        self._base, self._names = base, names

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        if name in self._names:
            refuse_ahead()
        return self._base.get(name)

    def names(self) -> Iterable[str]:
        """Return all names. This counts as reading the guarded ones."""
        refuse_ahead()
        return self._base.names()

    def is_injected(self, name: str, /) -> bool:
        """Whether `name` is a fact injected as a variable."""
        return self._base.is_injected(name)

    def is_fact(self, name: str, /) -> bool:
        """Whether the value of `name` is a fact."""
        return self._base.is_fact(name)

    def __getattr__(self, name: str) -> Any:
        """Delegate other attributes to the wrapped scope."""
        return getattr(self._base, name)
