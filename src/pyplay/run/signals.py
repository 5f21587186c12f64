"""Handle the signals that stop a run. After SIGTERM or SIGHUP, report the work done, then exit by the same signal."""

import os
import signal
import sys
import time
from collections.abc import Callable, Generator
from contextlib import contextmanager, suppress
from types import FrameType

from pyplay.tasks.contract.interrupts import UNINTERRUPTED

TERMINATING_SIGNALS = (signal.SIGTERM, signal.SIGHUP)
"""The signals sent by a supervisor or a closing terminal."""

_ONE_REQUEST_SECONDS = 0.5
"""Signals that follow each other within this time are one request. timeout(1) signals the process, then its group."""


class Terminated(KeyboardInterrupt):
    """A terminating signal arrived; the message is its name."""

    def __init__(self, number: int) -> None:
        super().__init__(signal.Signals(number).name)
        self.number = number


@contextmanager
def unwinding_on_signals(before_exit: Callable[[], None]) -> Generator[Callable[[], None]]:
    """Within the block, a terminating signal raises `Terminated`. After the block, the process dies by that signal.

    This lets the run report its results and clean up first; `before_exit` is called last. A later SIGTERM ends the
    process at once. A signal that was being ignored, as under `nohup`, stays ignored.

    Yields a function to call when there is nothing left to stop. A first signal then waits for the end of the block.
    """
    caught: list[tuple[int, float]] = []
    is_stoppable = True
    handled = [number for number in TERMINATING_SIGNALS if signal.getsignal(number) == signal.SIG_DFL]

    def handle_signal(number: int, frame: FrameType | None) -> None:
        del frame
        if not caught:
            caught.append((number, time.monotonic()))
            if is_stoppable:
                UNINTERRUPTED.interrupt(Terminated(number))
        elif number == signal.SIGTERM and time.monotonic() - caught[0][1] > _ONE_REQUEST_SECONDS:
            signal.signal(number, signal.SIG_DFL)
            os.kill(os.getpid(), number)

    def defer() -> None:
        nonlocal is_stoppable
        is_stoppable = False

    for number in handled:
        signal.signal(number, handle_signal)
    try:
        yield defer
    finally:
        defer()
        if caught:
            before_exit()
            with suppress(OSError):
                sys.stdout.flush()
        for number in handled:
            signal.signal(number, signal.SIG_DFL)
        if caught:
            os.kill(os.getpid(), caught[0][0])
