"""Check that work grows linearly, by the lines of code that inputs of different lengths run."""

from __future__ import annotations

import sys
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.base import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable

# A dataclass compiles its methods after some calls. So their lines depend on the tests that ran earlier in the process.
_UNCOUNTED_FILES = frozenset({dataclass.__file__, "<string>"})


def lines_run(work: Callable[[], object]) -> int:
    """Return how many lines of Python `work` runs. Unlike time, this shows even a small quadratic part."""
    count, former = 0, sys.gettrace()

    def trace(frame: Any, *_: Any) -> Any:
        nonlocal count
        if frame.f_code.co_filename in _UNCOUNTED_FILES:
            return None
        count += 1
        return trace

    sys.settrace(trace)
    try:
        work()
    finally:
        sys.settrace(former)
    return count


def is_straight(first: int, second: int, third: int) -> bool:
    """Whether the third of three evenly spaced measurements adds hardly more than the second did."""
    return third - second <= (second - first) * 1.02


def runs_linearly(work: Callable[[int], object], step: int) -> bool:
    """Whether the lines that `work` runs grow evenly over one, two and three times `step`."""
    work(1)  # imports and caches
    return is_straight(*(lines_run(partial(work, step * times)) for times in (1, 2, 3)))
