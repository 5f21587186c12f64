"""One line of progress, for a command that runs no task."""

import sys
import time

from pyplay.report.live.rows import Row
from pyplay.report.live.screen import screen_of
from pyplay.run.console import is_watched

_QUIET_SECONDS = 1


class StepLine:
    """One line on standard error, which appears after a second and is erased at the end."""

    def __init__(self, progress: str) -> None:
        """`progress` is the setting of that name."""
        self._screen = screen_of(sys.stderr, coloured=False) if is_watched(sys.stderr, progress) else None
        self._start = time.monotonic()

    def show(self, step: str, subject: str) -> None:
        """Show the current `step`, and what it is working on."""
        if self._screen is not None and time.monotonic() - self._start > _QUIET_SECONDS:
            self._screen.draw(lambda: [Row(step, subject)])

    def close(self) -> None:
        """Erase the line."""
        if self._screen is not None:
            self._screen.close()
