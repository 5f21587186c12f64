"""The live view of `install` and `mirror`: one row for each download."""

import sys
import time
from collections.abc import Callable

from pyplay.cli.options import running_program
from pyplay.galaxy.network.watcher import DownloadReporter
from pyplay.report.live.rows import Row, format_duration, format_transfer
from pyplay.run.console import is_watched
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.report.live.screen import Screen, screen_of


class DownloadView(DownloadReporter):
    """Shows the running downloads on `screen`, below the lines that `print_line` prints. `brief` gives one line."""

    def __init__(self, print_line: Callable[[str], None], screen: Screen, *, brief: bool = False) -> None:
        super().__init__(print_line)
        self._screen, self._brief, self._start = screen, brief, time.monotonic()
        self._running: dict[str, tuple[int, int | None]] = {}
        self._number = self._count = self._received = 0

    def print_line(self, line: str) -> None:
        """Print `line` above the view."""
        with self._lock:
            self._screen.erase()
            self._print_line(line)

    def begin(self, name: str, number: int, count: int) -> None:
        """Record the start of a download."""
        with self._lock:
            self._number, self._count = max(self._number, number), count
        self.progress(name, 0, None)

    def progress(self, name: str, done: int, total: int | None) -> None:
        """Record a download's progress in bytes."""
        with self._lock:
            self._running[name] = (done, total)
            self._screen.draw(self._rows)

    def end(self, name: str) -> None:
        """Record the end of a download."""
        with self._lock:
            self._received += self._running.pop(name, (0, None))[0]
            self._screen.close()

    def _rows(self) -> list[Row]:
        received = format_transfer(self._received + sum(done for done, _ in self._running.values()), None)
        headline = f"fetching {self._number} of {self._count}: {received}"
        if self._brief:
            return [Row(headline)]
        elapsed = format_duration(time.monotonic() - self._start)
        return [
            Row(f"{headline}  {elapsed}"),
            *(
                Row(f"  {format_transfer(done, total)}", name, bar=(done, total) if total else None)
                for name, (done, total) in self._running.items()
            ),
        ]


def make_download_reporter(print_line: Callable[[str], None], settings: Settings) -> DownloadReporter:
    """Return the download reporter: the live view on a terminal, otherwise one line per download."""
    if not is_watched(sys.stderr, settings.progress):
        return DownloadReporter(print_line)
    screen = screen_of(sys.stderr, coloured=settings.force_color or not settings.nocolor)
    return DownloadView(print_line, screen, brief=running_program().is_ansible)
