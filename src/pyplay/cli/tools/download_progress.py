"""Download progress on a terminal: one live line below the permanent output."""

from __future__ import annotations

import sys
import time
from typing import TYPE_CHECKING

from pyplay.content.network.watcher import DownloadReporter

if TYPE_CHECKING:
    from collections.abc import Callable

_REDRAW_SECONDS = 0.2


class TerminalDownloadReporter(DownloadReporter):
    """Shows download progress in one line that is redrawn in place. `write` sends raw text to the terminal."""

    def __init__(
        self,
        print_line: Callable[[str], None],
        write: Callable[[str], None],
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        super().__init__(print_line)
        self._write, self._clock = write, clock
        self._running: dict[str, tuple[int, int | None]] = {}
        self._number, self._count, self._received, self._last_drawn = 0, 0, 0, 0.0

    def print_line(self, line: str) -> None:
        """Erase the progress line and print `line`."""
        with self._lock:
            self._write("\r\x1b[K")
            self._print_line(line)

    def begin(self, name: str, number: int, count: int) -> None:
        """Record the start of a download."""
        with self._lock:
            self._running[name] = (0, None)
            self._number, self._count = max(self._number, number), count
            self._draw()

    def progress(self, name: str, done: int, total: int | None) -> None:
        """Record a download's progress in bytes."""
        with self._lock:
            self._running[name] = (done, total)
            if self._clock() - self._last_drawn >= _REDRAW_SECONDS:
                self._draw()

    def end(self, name: str) -> None:
        """Record the end of a download."""
        with self._lock:
            self._received += self._running.pop(name, (0, None))[0]
            self._write("\r\x1b[K")

    def _draw(self) -> None:
        self._last_drawn = self._clock()
        done = sum(received for received, _ in self._running.values())
        totals = [total for _, total in self._running.values()]
        of_total = f" of {_format_size(sum(total or 0 for total in totals))}" if all(totals) and totals else ""
        before = f", {_format_size(self._received)} before" if self._received else ""
        self._write(f"\r\x1b[Kfetching {self._number} of {self._count}: {_format_size(done)}{of_total}{before}")


def _format_size(count: int) -> str:
    return f"{count / (1 << 20):.1f} MB"


def make_download_reporter(print_line: Callable[[str], None]) -> DownloadReporter:
    """Return the download reporter: a live line on a terminal, otherwise one line per download."""
    if not sys.stderr.isatty():
        return DownloadReporter(print_line)

    def write(text: str) -> None:
        sys.stderr.write(text)
        sys.stderr.flush()

    return TerminalDownloadReporter(print_line, write)
