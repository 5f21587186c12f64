"""The controller's terminal, for `pause` and other prompts."""

import os
import select
import sys
import termios
import time
from collections.abc import Callable, Generator
from contextlib import contextmanager
from typing import Protocol

_INTERRUPT, _ABORT, _CONTINUE = "\x03", "a", "c"
_END_OF_INPUT = "\x04"
_END_OF_LINE_KEYS = frozenset(("\r", "\n", _END_OF_INPUT))
_ERASE_KEYS = frozenset(("\x7f", "\b"))


class Aborted(Exception):  # noqa: N818  # a user request, not an error
    """The user aborted the task."""


class Terminal(Protocol):
    """Shows messages and prompts to the user."""

    @property
    def interactive(self) -> bool:
        """Whether a user can answer prompts."""
        ...

    def show(self, text: str) -> None:
        """Show a line."""
        ...

    def ask(self, text: str, *, echo: bool) -> str | None:
        """Show `text` and return the line typed, or None at end of input. Raises KeyboardInterrupt for Ctrl+C."""
        ...

    def pause(self, text: str, *, echo: bool, seconds: float | None) -> str | None:
        """Show `text` and return the line typed, or None if that took longer than `seconds`. Raises Aborted."""
        ...


def _end_the_run() -> bool:
    raise KeyboardInterrupt


class ControllerTerminal:
    """The controller's real terminal. Reads standard input, and writes to standard output.

    If `use_stderr` is set, it writes to standard error instead, which keeps machine-readable output clean.
    """

    def __init__(self, *, use_stderr: bool = False) -> None:
        self._use_stderr = use_stderr

    def _write(self, text: str) -> None:
        if self._use_stderr:
            sys.stdout.flush()  # earlier output must appear first
        stream = sys.stderr if self._use_stderr else sys.stdout
        stream.write(text)
        stream.flush()

    @property
    def interactive(self) -> bool:
        """Whether standard input is a terminal and this process is in its foreground."""
        try:
            return os.isatty(0) and os.tcgetpgrp(0) == os.getpgrp()
        except OSError:
            return False

    def show(self, text: str) -> None:
        """Write a line."""
        self._write(text + "\n")

    def ask(self, text: str, *, echo: bool) -> str | None:
        """Show `text` and return the line typed. If `text` ends with a space, the user types on the same line.

        If standard input is not a terminal, return its next line, or None at its end. Raises KeyboardInterrupt for
        Ctrl+C.
        """
        if self.interactive:
            return self._read_line(text, echo=echo)
        self._write(_format_prompt(text))
        line = sys.stdin.readline()
        return line.rstrip("\r\n") if line else None

    def pause(self, text: str, *, echo: bool, seconds: float | None) -> str | None:
        """Show `text` and return the line typed. Return None after `seconds`, or if there is no terminal.

        Ctrl+C followed by C continues at once. Ctrl+C followed by A raises Aborted.
        """
        if self.interactive:
            deadline = None if seconds is None else time.monotonic() + seconds
            return self._read_line(
                text, echo=echo, deadline=deadline, interrupted=lambda: self._confirm_continue(deadline)
            )
        self._write(_format_prompt(text))
        return None

    def _confirm_continue(self, deadline: float | None) -> bool:
        """After Ctrl+C, return whether the user chose to continue. Keys other than C and A are ignored."""
        self.show("C: continue the play; A: abort it")
        choice = (_read_key(deadline) or _CONTINUE).lower()
        if choice == _ABORT:
            raise Aborted
        return choice == _CONTINUE

    def _read_line(
        self, text: str, *, echo: bool, deadline: float | None = None, interrupted: Callable[[], bool] = _end_the_run
    ) -> str | None:
        """Read a line from the terminal. Return None if the input ends or the monotonic `deadline` passes.

        On Ctrl+C, `interrupted` is called. If it returns True, the text typed so far is returned.
        """
        typed = ""
        with _unbuffered():
            self._write(_format_prompt(text))  # prompt only after echo is off, or fast typing would be visible
            while (key := _read_key(deadline)) is not None and key not in _END_OF_LINE_KEYS:
                if key == _INTERRUPT:
                    if interrupted():
                        return typed
                    continue
                if key not in _ERASE_KEYS:
                    typed += key
                    self._write(key if echo else "")
                elif typed:
                    typed = typed[:-1]
                    self._write("\b \b" if echo else "")
        self.show("")
        return None if key is None or (key == _END_OF_INPUT and not typed) else typed


def _format_prompt(text: str) -> str:
    return text if text.endswith(" ") else text + "\n"


def _read_key(deadline: float | None) -> str | None:
    """Return the next character typed. Return None if the input ends or the monotonic `deadline` passes."""
    timeout = None if deadline is None else max(0.0, deadline - time.monotonic())
    ready, _, _ = select.select([0], [], [], timeout)
    if not ready:
        return None
    first = os.read(0, 1)
    while first:
        try:
            return first.decode()
        except UnicodeDecodeError:
            more = os.read(0, 1)
            if not more:
                return None
            first += more
    return None


@contextmanager
def _unbuffered() -> Generator[None]:
    """Put the terminal in a mode without echo or line buffering, in which Ctrl+C is an ordinary key."""
    before = termios.tcgetattr(0)
    raw = termios.tcgetattr(0)
    raw[3] &= ~(termios.ICANON | termios.ECHO | termios.ISIG)
    termios.tcsetattr(0, termios.TCSADRAIN, raw)
    try:
        yield
    finally:
        termios.tcsetattr(0, termios.TCSADRAIN, before)
