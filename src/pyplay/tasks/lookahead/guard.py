"""Stop a loop item that is evaluated early from reading values that earlier items may still change.

A context variable marks the code that is running *ahead*, that is, before the previous item has finished. A forbidden
read in such code raises `NotAhead`. The item is then discarded. It is evaluated again *in its turn*, which is after the
previous one has finished.
"""

import os
from collections.abc import Container, Coroutine, Generator
from contextlib import contextmanager
from typing import Any

from pyplay.base.blocking import AHEAD, NotAhead, refuse_ahead
from pyplay.language.templating.scope import Scope
from pyplay.language.variables.read_watch import ALL_NAMES, watched
lazy from pyplay.language.templating.templar import Templar

TIMESTAMP_LAG_NS = 50_000_000
"""Nanoseconds by which a file's timestamp may lag behind the clock."""


def file_stamp(path: str, began: int) -> list[object]:
    """Return the path, ctime, size and inode of a local file that an early call uses, to detect later changes.

    `began` is the time at which look-ahead began, in nanoseconds. Raises NotAhead if the file is missing. Also raises
    NotAhead if the file has changed since `began`, because it may change again.
    """
    try:
        stat_result = os.stat(path)  # noqa: PTH116  # a plain string
    except OSError:
        raise NotAhead from None
    if stat_result.st_ctime_ns >= began - TIMESTAMP_LAG_NS:
        raise NotAhead
    return [path, stat_result.st_ctime_ns, stat_result.st_size, stat_result.st_ino]


def is_ahead() -> bool:
    """Whether the current item is being evaluated ahead of its turn."""
    return AHEAD.get()


def set_ahead(*, ahead: bool) -> None:
    """Set whether the current asyncio task is running `ahead`."""
    AHEAD.set(ahead)


@contextmanager
def running_ahead() -> Generator[None]:
    """Mark the enclosed code as running ahead of its turn."""
    before = AHEAD.set(True)
    try:
        yield
    finally:
        AHEAD.reset(before)


def run_without_suspending[T](run: Coroutine[Any, Any, T]) -> T | None:
    """Return the result of the coroutine `run` if it never suspends; otherwise close it and return None."""
    try:
        run.send(None)
    except StopIteration as end:
        return end.value
    run.close()
    return None


def with_guarded_names(base: Templar, names: Container[str]) -> Templar:
    """Return a copy of `base` that raises NotAhead if one of `names` is read early.

    `names` are the variables that unfinished earlier items will set.
    """

    def listen(scope: Scope, name: str, _raw: Any) -> None:
        # `hostvars` does not show the results of a loop before its end.
        if scope is base.scope and (name in names or name == ALL_NAMES):
            refuse_ahead()

    guarded = watched(base, listen)
    guarded.notices = []  # they are dropped if the item is
    return guarded
