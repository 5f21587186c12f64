"""Fit a session's batches and repeats to its line.

Only a whole answer shows that the other side lives. So batches must be small enough to arrive every few seconds on a
narrow line, and large enough to fill a wide one. A repeat takes room on the same line, so repeats get rarer.
"""

from __future__ import annotations

from pyplay.executor.cluster.responses import BATCH_BYTES

_MIN_BYTES, _FIRST_BYTES = 1 << 12, 1 << 13
_MAX_GROWTH = 8
_MAX_INTERVALS = 4  # between repeats


class BatchSize:
    """The `limit` of the batches in one direction, in bytes. For `interval`, see `Server`."""

    def __init__(self, interval: float) -> None:
        self.limit, self._interval = _FIRST_BYTES, interval

    def adapt(self, size: int, seconds: float, round_trip: float) -> None:
        """Learn that a full batch of `size` bytes took `seconds`, where an empty one takes `round_trip`.

        The limit grows below a quarter of an interval, since four batches share the line, and shrinks above a whole
        one. The gap keeps jitter from wearing it down.
        """
        if seconds > round_trip + self._interval:
            self.limit = max(_MIN_BYTES, min(self.limit, int(size * self._interval / seconds / 2)))
        else:
            growth = min(_MAX_GROWTH, (round_trip + self._interval / 4) / max(seconds, 1e-6))
            self.limit = min(BATCH_BYTES, max(self.limit, int(size * growth)))


def next_repeat(silence: float, expected: float, interval: float, timeout: float) -> float:
    """Return after how many seconds of silence to repeat the tasks that were last sent after `silence` seconds.

    `expected` is how long an answer has lately taken. The waits double, but an outage of `timeout` must lose nothing,
    so from then on there is a repeat in every interval.
    """
    wait = min(interval + max(silence, 2 * expected), _MAX_INTERVALS * interval)
    return min(silence + wait, max(timeout, silence + interval))
