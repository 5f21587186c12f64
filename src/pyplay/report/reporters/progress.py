"""A live progress line under the text on a terminal: how many hosts are done, how long, the task, pending hosts."""

from __future__ import annotations

import os
import sys
import time
import unicodedata
from contextlib import contextmanager
from typing import TYPE_CHECKING, TextIO

from pyplay.report.events import HostEnd, HostStart, Reporter, RunEnd, RunStart
from pyplay.report.shown import printable

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Sequence

    from pyplay.report.events import PlayStart, Running, TaskStart

BEAT = 1.0
"""Seconds between redraws while idle, to keep the clock running."""

_NAMED = 3  # the number of pending hosts to name
_LEAST = 8  # the minimum useful width of a task name
_DIM, _PLAIN, _ERASE = "\x1b[2m", "\x1b[0m", "\r\x1b[2K"


class LiveLine(Reporter):
    """Keeps the progress line. `write` prints finished text above it; events move it.

    The line is drawn before each wait, not by a thread: the process may fork workers at any time.
    """

    def __init__(
        self,
        stream: TextIO | None = None,
        *,
        coloured: bool = True,
        clock: Callable[[], float] = time.monotonic,
        columns: Callable[[], int] | None = None,
    ) -> None:
        """Make a line on `stream` (default: standard output); `columns` returns the terminal's current width."""
        self._stream = sys.stdout if stream is None else stream
        self._coloured, self._clock = coloured, clock
        self._columns = columns or self._terminal_columns
        self._drawn = ""
        self._active = False
        self._task, self._start = "", 0.0
        self._hosts: dict[str, None] = {}
        self._out: set[str] = set()
        self._running: dict[str, None] = {}
        self._done = 0
        self._several = ""  # the tasks that run concurrently

    def write(self, text: str) -> None:
        """Print `text` (its newline included) above the line, which is drawn again before anything is waited for."""
        self._erase()
        self._stream.write(text)

    @contextmanager
    def hidden(self) -> Generator[None]:
        """Hide the line while something else writes to the terminal, such as a prompt."""
        was_active, self._active = self._active, False
        self._erase()
        self._stream.flush()
        try:
            yield
        finally:
            self._active = was_active

    def close(self) -> None:
        """Remove the line."""
        self._active = False
        self._erase()
        self._stream.flush()

    def run_started(self, event: RunStart) -> None:
        """Begin to show the line."""
        del event
        self._active = True

    def play_started(self, play: PlayStart) -> None:
        """Record the play's hosts."""
        self._hosts = dict.fromkeys(play.hosts)
        self._out.clear()

    def task_started(self, task: TaskStart) -> None:
        """Begin counting for the next task."""
        self._task, self._done, self._start = printable(task.name).replace("\n", " "), 0, self._clock()
        self._running.clear()
        for host in self._out:
            self._hosts.pop(host, None)
        self._out.clear()

    def host_started(self, event: HostStart) -> None:
        """Count the host as pending."""
        self._running[event.host] = None

    def tasks_running(self, event: Running) -> None:
        """Name all tasks that run, in place of the one whose results are shown."""
        names = printable(", ".join(event.names)).replace("\n", " ")
        self._several = names and f"{len(event.names)} running: {names}"

    def host_ended(self, event: HostEnd) -> None:
        """Count the host as done."""
        result = event.result
        self._running.pop(result.host, None)
        self._done += 1
        if (result.failed or result.unreachable) and not result.ignored:
            self._out.add(result.host)

    def caught_up(self) -> None:
        """Draw the line, because the next event may take a while."""
        if not self._active:
            self._stream.flush()
            return
        text = self._text(max(1, self._columns() - 1)) if self._task or self._several else ""
        if text != self._drawn:
            self._erase()
            self._stream.write(f"{_DIM}{text}{_PLAIN}" if self._coloured else text)
            self._drawn = text
        self._stream.flush()

    def run_ended(self, event: RunEnd) -> None:
        """Remove the line."""
        del event
        self.close()

    def _erase(self) -> None:
        """Erase the line, even if it has wrapped because the terminal became narrower."""
        if self._drawn:
            rows = (_width(self._drawn) - 1) // max(1, self._columns())
            self._stream.write(_ERASE + f"\x1b[1A{_ERASE}" * rows)
            self._drawn = ""

    def _text(self, columns: int) -> str:
        """Return the line for a width of `columns`, truncating everything but the counts and the time."""
        waiting = list(self._running)
        total = max(len(self._hosts), self._done + len(waiting))
        counts = f"{self._done}/{total}  {_clock_time(self._clock() - self._start)}"
        room = columns - len(counts) - 2
        if room < _LEAST:
            return counts[:columns]
        names = _cut(_waited_for(waiting), room - _LEAST - 2) if waiting else ""
        name = _cut(self._several or self._task, room - (_width(names) + 2 if names else 0))
        return "  ".join(filter(None, (counts, name, names)))

    @staticmethod
    def _terminal_columns() -> int:
        try:
            return os.get_terminal_size(sys.stdout.fileno()).columns or 80
        except (OSError, ValueError):
            return 80


def _waited_for(hosts: Sequence[str]) -> str:
    more = f" and {len(hosts) - _NAMED} more" if len(hosts) > _NAMED else ""
    return f"waiting for {printable(', '.join(hosts[:_NAMED]))}{more}"


def _clock_time(seconds: float) -> str:
    """Return seconds as `0:07` or `1:02:03`."""
    minutes, rest = divmod(int(seconds), 60)
    hours, minutes = divmod(minutes, 60)
    return f"{hours}:{minutes:02}:{rest:02}" if hours else f"{minutes}:{rest:02}"


def _cut(text: str, columns: int) -> str:
    """Truncate `text` to `columns`, with an ellipsis if needed."""
    if _width(text) <= columns:
        return text
    kept = ""
    for character in text:
        if _width(kept + character) >= columns:
            break
        kept += character
    return f"{kept}…" if columns > 1 else ""


def _width(text: str) -> int:
    """Return how many terminal columns `text` takes."""
    if text.isascii():
        return len(text)
    wide = sum(unicodedata.east_asian_width(c) in "WF" for c in text)
    return len(text) + wide - sum(bool(unicodedata.combining(c)) for c in text)
