"""What must not be read ahead of its turn: whatever tries to gets `NotAhead`, and runs again when its turn comes."""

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
"""Nanoseconds by which the time of a file may lag behind the clock."""

_ITEM, _TASK = 1, 2  # what is evaluated ahead of its turn
_AHEAD: ContextVar[int] = ContextVar("ahead", default=0)


class NotAhead(BaseException):
    """The item cannot be evaluated before its turn. Not an Exception: no template may swallow it."""


def refuse_ahead() -> None:
    """Raise NotAhead if what runs now is an item that is evaluated before its turn."""
    if _AHEAD.get():
        raise NotAhead


def refuse_outside(what: str) -> None:
    """Raise NotAhead if `what` is to be looked at that will have changed when what is evaluated now has its turn.

    The disk (`marks.DISK`) may be changed by other tasks, the clock goes on from item to item.
    """
    ahead = _AHEAD.get()
    if ahead == _TASK or (ahead and what == CLOCK):
        raise NotAhead


def stamp(path: str, began: int) -> list[object]:
    """Return how a local file looks, of which a call is made that is sent ahead.

    Raises NotAhead if it is not there, or has changed since `began` (nanoseconds), and so may change again.
    """
    try:
        status = os.stat(path)  # noqa: PTH116  # a plain string
    except OSError:
        raise NotAhead from None
    if status.st_ctime_ns >= began - LAG:
        raise NotAhead
    return [path, status.st_ctime_ns, status.st_size, status.st_ino]


def is_ahead() -> bool:
    """Whether what runs now is evaluated before its turn."""
    return bool(_AHEAD.get())


def count_ahead(*, ahead: bool, item: bool = False) -> None:
    """Count what this asyncio task does from now on as ahead of its turn, as an `item` or as a task, or no longer."""
    _AHEAD.set((_ITEM if item else _TASK) if ahead else 0)


@contextmanager
def counted_ahead() -> Generator[None]:
    """Count what is done inside as ahead of its turn."""
    before = _AHEAD.set(_TASK)
    try:
        yield
    finally:
        _AHEAD.reset(before)


def at_once(run: Coroutine[Any, Any, T]) -> T | None:
    """Return what `run` comes to without waiting; None, and it is ended, if it waits for something."""
    try:
        run.send(None)
    except StopIteration as end:
        return end.value
    run.close()
    return None


def watching(base: Templar, names: Container[str]) -> Templar:
    """Return `base` for what is evaluated ahead: reading one of `names`, what those before it register, is refused."""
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
        """Return all names: who asks for all reads those, too."""
        refuse_ahead()
        return self._base.names()

    def is_injected(self, name: str, /) -> bool:
        """Whether `name` is a fact that stands among the variables."""
        return self._base.is_injected(name)

    def is_fact(self, name: str, /) -> bool:
        """Whether the value of `name` is a fact."""
        return self._base.is_fact(name)

    def __getattr__(self, name: str) -> Any:
        """Return what the scope itself has beside variables."""
        return getattr(self._base, name)
