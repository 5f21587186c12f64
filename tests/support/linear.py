"""Check that work grows linearly, by the CPU time or the lines of code that inputs of different lengths take."""

from __future__ import annotations

import sys
import time
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable

LEAST = 0.001  # seconds; shorter times are mostly clock noise
HANGS = 0.4  # seconds; if a small input takes this long, larger ones would never finish
SLACK = 4  # quadratic work takes 64 times as long, and linear work 8 times


def is_linear(work: Callable[[int], object], small: int) -> bool:
    """Whether `work` takes about eight times as long for eight times the size. Retries, since machines are busy."""
    return any(_grows_linearly(work, small) for _ in range(3))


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


def _grows_linearly(work: Callable[[int], object], small: int) -> bool:
    if _seconds(work, small // 16) > HANGS / 8:
        return False
    short = _seconds(work, small)
    return short < HANGS and _seconds(work, 8 * small) < 8 * SLACK * max(short, LEAST)


def _seconds(work: Callable[[int], object], size: int) -> float:
    begin = time.process_time()
    work(size)
    return time.process_time() - begin
