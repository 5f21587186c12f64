"""Who is told of what is fetched."""

from __future__ import annotations

from threading import Lock
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable


class Watcher:
    """Is told of what is fetched; this one says a line for each archive."""

    def __init__(self, say: Callable[[str], None]) -> None:
        self._say, self._lock = say, Lock()

    def say(self, line: str) -> None:
        """Say a line, whole, whichever thread it is of."""
        with self._lock:
            self._say(line)

    def begin(self, name: str, number: int, count: int) -> None:
        """Take note that the fetching of an archive begins, `number` of `count`."""
        self.say(f"fetching {name} ({number} of {count})")

    def progress(self, name: str, done: int, total: int | None) -> None:
        """Take note of how far it is, in bytes."""

    def end(self, name: str) -> None:
        """Take note that it is over."""
