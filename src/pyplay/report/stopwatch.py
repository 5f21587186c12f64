"""Time measurement and output lines shared by the reporters `profile_tasks` and `profile_roles`."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable

_TIME_FORMAT = "%A %d %B %Y  %H:%M:%S %z"


class Stopwatch:
    """Adds up the time spent under each key. A key may be timed more than once. `clock` returns seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._start_time = self._last = clock()
        self._key: str | None = None
        self.seconds: dict[str, float] = {}

    def lap(self, key: str | None) -> tuple[float, float]:
        """Stop timing the previous key, and start timing `key` unless it is None.

        Return the seconds since the last lap, and the seconds since the start.
        """
        now = self._clock()
        elapsed = now - self._last
        if self._key is not None:
            self.seconds[self._key] = self.seconds.get(self._key, 0.0) + elapsed
        self._key, self._last = key, now
        if key is not None:
            self.seconds.setdefault(key, 0.0)
        return elapsed, now - self._start_time

    def restart(self) -> None:
        """Reset the start time."""
        self._start_time = self._last = self._clock()


def time_line(elapsed: float, total: float, time_format: str = _TIME_FORMAT, width: int = 79) -> str:
    """Return the line with the time of day, and the durations of the last task and of the run."""
    now = time.strftime(time_format)
    text = f"{now} ({_duration(elapsed)})       {_duration(total)}"
    return f"{text} {'*' * max(3, width - len(text) - 1)} "


def _duration(seconds: float) -> str:
    minutes, rest = divmod(seconds, 60)
    hours, minutes = divmod(int(minutes), 60)
    return f"{hours}:{minutes:02}:{rest:06.3f}"


def ranked_line(name: str, seconds: float, width: int = 79) -> str:
    """Return one line of the final list of durations: `Install nginx ------ 1.25s`."""
    duration = f" {seconds:.02f}s"
    return f"{name} {'-' * max(3, width - len(name) - len(duration) - 1)}{duration}"
