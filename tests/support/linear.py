"""Check that work grows linearly, by the lines of code that inputs of different lengths run."""

from __future__ import annotations

import sys
from functools import partial
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable


def lines_run(work: Callable[[], object]) -> int:
    """Return how many lines of Python `work` runs. Unlike time, this shows even a small quadratic part."""
    count, former = 0, sys.gettrace()

    def trace(*_: Any) -> Any:
        nonlocal count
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
