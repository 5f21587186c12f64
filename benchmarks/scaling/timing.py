"""Check that work grows linearly, by the CPU time that inputs of different lengths take."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable

LEAST = 0.001  # seconds; shorter times are mostly clock noise
HANGS = 0.4  # seconds; if a small input takes this long, larger ones would never finish
SLACK = 4  # quadratic work takes 64 times as long, and linear work 8 times


def is_linear(work: Callable[[int], object], small: int) -> bool:
    """Whether `work` takes about eight times as long for eight times the size. Best of three."""
    return any(_grows_linearly(work, small) for _ in range(3))


def _grows_linearly(work: Callable[[int], object], small: int) -> bool:
    if _seconds(work, small // 16) > HANGS / 8:
        return False
    short = _seconds(work, small)
    return short < HANGS and _seconds(work, 8 * small) < 8 * SLACK * max(short, LEAST)


def _seconds(work: Callable[[int], object], size: int) -> float:
    begin = time.process_time()
    work(size)
    return time.process_time() - begin
