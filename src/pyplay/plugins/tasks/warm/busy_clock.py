"""Measure for how long a process has had work to do, as opposed to sleeping or waiting for an answer."""

from __future__ import annotations

import os
import time
from contextlib import suppress


class BusyClock:
    """The CPU time of this process. On Linux, the time for which it waits for a core of a loaded machine is added."""

    def __init__(self) -> None:
        self._statistics: int | None = None
        with suppress(OSError):
            self._statistics = os.open("/proc/self/schedstat", os.O_RDONLY)

    def seconds(self) -> float:
        """Return the total so far."""
        waited_ns = 0 if self._statistics is None else int(os.pread(self._statistics, 100, 0).split()[1])
        return time.process_time() + waited_ns / 1e9
