"""Keep an idle Runner from exiting, and notice one that has stopped responding."""

import asyncio
from collections.abc import Callable

_PROBE_SECONDS = 2.0  # between the pings of `probe`


class Heartbeat:
    """Calls `ping` every `interval` seconds, unless there is traffic in both directions anyway.

    After `patience` seconds of silence, it calls `give_up` with their number, and stops.
    """

    def __init__(
        self, interval: float, patience: float, ping: Callable[[], None], give_up: Callable[[float], None]
    ) -> None:
        self._interval, self._patience, self._ping, self._give_up = interval, patience, ping, give_up
        self._loop = asyncio.get_running_loop()
        self._last_sent = self._last_probe = self._loop.time()
        self._is_probing = False  # nothing has arrived since the last ping of `probe`
        self._silent_beats = 0  # counted, not timed, so that a pause of this process is not held against the host
        self._timer = self._loop.call_later(interval, self._beat)

    def note_sent(self) -> None:
        """Note that something has been sent to the Runner."""
        self._last_sent = self._loop.time()

    def note_received(self) -> None:
        """Note that something has arrived from the Runner."""
        self._silent_beats, self._is_probing = 0, False

    def stop(self) -> None:
        """Send no more heartbeats."""
        self._timer.cancel()

    def patience_left(self) -> float:
        """Return after how many more seconds of silence the Runner is given up."""
        return self._patience - self._silent_beats * self._interval + self._timer.when() - self._loop.time()

    def probe(self) -> None:
        """Send an extra ping, if the last one has been answered and is not too recent."""
        now = self._loop.time()
        if not self._is_probing and now - self._last_probe >= _PROBE_SECONDS:
            self._is_probing, self._last_probe = True, now
            self._ping()

    def silence(self) -> float:
        """Return for how many seconds the last `probe` has been unanswered."""
        return self._loop.time() - self._last_probe if self._is_probing else 0

    def _beat(self) -> None:
        silence = self._silent_beats * self._interval
        if silence >= self._patience:
            self._give_up(silence)
            return
        if self._silent_beats or self._loop.time() - self._last_sent >= self._interval * 0.9:
            self._ping()
        self._silent_beats += 1
        self._timer = self._loop.call_later(self._interval, self._beat)
