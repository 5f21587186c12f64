"""Keep the live view below the permanent output of a terminal.

rich's own `Live` does not fit. It hides the cursor, which Ctrl-Z or a kill would leave hidden. It also erases by moving
the cursor up, which goes wrong once a resize has wrapped the lines. Here the cursor rests at the *start* of the view,
so erasing everything below it is always right.

No thread redraws the view, because the process may fork at any time.
"""

import fcntl
import os
import signal
import sys
import termios
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cache, cached_property
from typing import TextIO

from pyplay.tasks.contract.terminal import ControllerTerminal
lazy from pyplay.report.live.drawing import Painter
lazy from pyplay.report.live.rows import Row

FRAME_SECONDS = 0.1
"""The view is rendered at most once in this time. In between, the last frame is used again."""

_ERASE_LINE, _ERASE_BELOW, _UP = "\x1b[2K", "\x1b[J", "\x1b[A"
_WRAP_OFF, _WRAP_ON = "\x1b[?7l", "\x1b[?7h"


class Screen:
    """The place of the live view on the terminal `stream`. Call `erase` before anything else is written there."""

    def __init__(self, stream: TextIO, *, coloured: bool, clock: Callable[[], float] = time.monotonic) -> None:
        self._stream, self._coloured, self._clock = stream, coloured, clock
        self._pid = os.getpid()
        self._frame, self._size, self._next_render = "", (0, 0), 0.0
        self._drawn = ""
        self._typed = 0  # the bytes of the lines that were typed ahead when the view was last drawn

    def draw(self, rows: Callable[[], Sequence[Row]]) -> None:
        """Show what `rows` returns, as far as it fits. A background job shows nothing."""
        self._stream.flush()
        if not self._is_in_foreground():
            return
        size = self._terminal_size()
        if size != self._size or self._typed_ahead() > self._typed:
            self.close()
        self._typed = self._typed_ahead()
        if self._clock() >= self._next_render:
            self._frame = self._render(rows(), *size)
            self._size, self._next_render = size, self._clock() + FRAME_SECONDS
        if not self._frame:
            self.erase()
        elif self._frame != self._drawn:
            self._drawn = self._frame  # before and after the write, since Ctrl-Z may come at any point
            self._write(self._frame)
            self._drawn = self._frame

    def erase(self) -> None:
        """Remove the view until the next `draw`."""
        if self._drawn and os.getpid() == self._pid:
            up = _UP if self._typed_ahead() > self._typed else ""  # the echo of Enter has moved the cursor down
            self._write(f"{up}\r{_ERASE_BELOW}{_ERASE_LINE}")
            self._drawn = ""

    def close(self) -> None:
        """Remove the view and forget its last frame."""
        self.erase()
        self._next_render = 0.0
        self._stream.flush()

    def suspend(self, *_: object) -> None:
        """Handle Ctrl-Z: leave a clean screen to the shell, and stop this process."""
        self.erase()
        signal.signal(signal.SIGTSTP, signal.SIG_DFL)
        signal.raise_signal(signal.SIGTSTP)
        signal.signal(signal.SIGTSTP, self.suspend)

    @cached_property
    def _painter(self) -> Painter:
        return Painter(self._stream, coloured=self._coloured)

    def _render(self, rows: Sequence[Row], columns: int, height: int) -> str:
        """Return the text that replaces the view, and moves the cursor back to its start."""
        if not rows:
            return ""
        lines = self._painter.render(rows[: max(1, height // 2)], max(1, columns - 1))
        text = "\r\n".join(_ERASE_LINE + line for line in lines)
        # The terminal may be narrowed before the text arrives. A line that then wrapped would displace the cursor.
        return f"\r{_WRAP_OFF}{text}{_WRAP_ON}{_ERASE_BELOW}\r{_UP * (len(lines) - 1)}"

    def _write(self, text: str) -> None:
        """Write past the stream's buffer, which a signal handler must not enter."""
        data = text.encode(self._stream.encoding, "replace")
        with suppress(OSError):  # the terminal is gone, which the permanent output will notice
            while data:
                data = data[os.write(self._stream.fileno(), data) :]

    def _typed_ahead(self) -> int:
        """Return the size of the whole lines that have been typed and echoed, but not read."""
        with suppress(OSError, termios.error):
            echoed_lines = termios.ECHO | termios.ICANON
            if termios.tcgetattr(self._stream.fileno())[3] & echoed_lines == echoed_lines:
                return int.from_bytes(fcntl.ioctl(self._stream.fileno(), termios.FIONREAD, bytes(4)), sys.byteorder)
        return 0

    def _terminal_size(self) -> tuple[int, int]:
        try:
            size = os.get_terminal_size(self._stream.fileno())
        except OSError:
            return 80, 24
        return size.columns or 80, size.lines or 24

    def _is_in_foreground(self) -> bool:
        try:
            return os.tcgetpgrp(self._stream.fileno()) in (0, os.getpgrp())
        except OSError:  # it is not our controlling terminal, so there are no jobs
            return True


@cache
def screen_of(stream: TextIO, *, coloured: bool) -> Screen:
    """Return the one `Screen` of the terminal `stream`, so that a command's consoles erase each other's views."""
    screen = Screen(stream, coloured=coloured)
    if threading.current_thread() is threading.main_thread() and signal.getsignal(signal.SIGTSTP) == signal.SIG_DFL:
        signal.signal(signal.SIGTSTP, screen.suspend)
    return screen


class QuietTerminal(ControllerTerminal):
    """The controller's terminal. It removes the live view before it prompts or prints."""

    def __init__(self, screen: Screen) -> None:
        super().__init__()
        self._screen = screen

    def show(self, text: str) -> None:
        """Show a line."""
        self._screen.close()
        super().show(text)

    def ask(self, text: str, *, echo: bool) -> str | None:
        """Show `text` and return the line typed."""
        self._screen.close()
        return super().ask(text, echo=echo)

    def pause(self, text: str, *, echo: bool, seconds: float | None) -> str | None:
        """Show `text` and return the line typed within `seconds`."""
        self._screen.close()
        return super().pause(text, echo=echo, seconds=seconds)
