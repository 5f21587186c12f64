"""Download progress reporting."""

from collections.abc import Callable
from threading import Lock


class DownloadReporter:
    """Receives download progress. This implementation prints one line per archive."""

    def __init__(self, print_line: Callable[[str], None]) -> None:
        self._print_line, self._lock = print_line, Lock()

    def print_line(self, line: str) -> None:
        """Print a whole line; safe to call from any thread."""
        with self._lock:
            self._print_line(line)

    def begin(self, name: str, number: int, count: int) -> None:
        """Report the start of download `number` of `count`."""
        self.print_line(f"fetching {name} ({number} of {count})")

    def progress(self, name: str, done: int, total: int | None) -> None:
        """Report a download's progress in bytes."""

    def end(self, name: str) -> None:
        """Report the end of a download."""
