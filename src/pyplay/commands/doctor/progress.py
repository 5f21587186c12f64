"""Say on standard error how far a long examination has got."""

from __future__ import annotations

import sys
import time
from typing import TYPE_CHECKING

from pyplay.report.live.rows import Row
from pyplay.report.live.screen import screen_of
from pyplay.run.console import is_watched

if TYPE_CHECKING:
    from pyplay.base.config.settings import Settings

_QUIET_SECONDS = 1


class Progress:
    """One line on a terminal, which appears after a second and is erased at the end."""

    def __init__(self, settings: Settings) -> None:
        self._screen = screen_of(sys.stderr, coloured=False) if is_watched(sys.stderr, settings.progress) else None
        self._start = time.monotonic()

    def show(self, step: str, subject: str) -> None:
        """Show the current `step`, and what it is working on."""
        if self._screen is not None and time.monotonic() - self._start > _QUIET_SECONDS:
            self._screen.draw(lambda: [Row(step, subject)])

    def close(self) -> None:
        """Erase the line."""
        if self._screen is not None:
            self._screen.close()
