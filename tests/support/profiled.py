"""Watch calls with Python's profiler, which leaves the watched code as it is."""

from __future__ import annotations

import sys
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping
    from types import FrameType


@contextmanager
def calls_of(
    function: Callable[..., Any], read: Callable[[Mapping[str, Any]], Any] | None = None
) -> Iterator[list[Any]]:
    """Yield a list that gets an entry for each call of `function` in this thread.

    The entry is the first argument, or what `read` returns for the arguments by name.
    """
    code, calls, started = function.__code__, list[Any](), set[Any]()

    def record(frame: FrameType, event: str, _: object) -> None:
        if event == "call" and frame.f_code is code and frame not in started:
            started.add(frame)  # a coroutine that resumes is reported as a call, too
            calls.append(read(frame.f_locals) if read else frame.f_locals[code.co_varnames[0]])

    with _profiling(record):
        yield calls


@contextmanager
def after_call(builtin: Callable[..., Any], action: Callable[[], object]) -> Iterator[None]:
    """Run `action` whenever the C function `builtin` has returned, as a process that wins every race would."""
    with _profiling(lambda _, event, called: event == "c_return" and called is builtin and action()):
        yield


@contextmanager
def _profiling(profiler: Callable[[FrameType, str, Any], object]) -> Iterator[None]:
    previous = sys.getprofile()
    sys.setprofile(profiler)
    try:
        yield
    finally:
        sys.setprofile(previous)
