"""Make Ctrl-C wait for the end of a short step that must not be left half done.

Python raises KeyboardInterrupt wherever the main thread happens to be. If that is between taking results from a queue
and writing them to the ledger, nothing records what the hosts have changed. Such a step runs `with UNINTERRUPTED`.

Blocking the signals would not do, since any other thread would then take them for the main thread.
"""

import signal
import threading
from collections.abc import Generator
from contextlib import contextmanager


class _Uninterrupted(threading.local):
    """A context manager that may be nested. It holds back the interrupts that signal handlers pass to `interrupt`."""

    def __init__(self) -> None:
        self._depth = 0
        self._waiting: KeyboardInterrupt | None = None

    def interrupt(self, error: KeyboardInterrupt) -> None:
        """Raise `error`, now or at the end of the block. A second interrupt does not wait, since the step may hang."""
        if self._depth and self._waiting is None:
            self._waiting = error
        else:
            raise error

    def __enter__(self) -> None:
        self._depth += 1

    def __exit__(self, *_: object) -> None:
        self._depth -= 1
        if not self._depth and self._waiting is not None:
            error, self._waiting = self._waiting, None
            raise error


UNINTERRUPTED = _Uninterrupted()


@contextmanager
def deferrable_ctrl_c() -> Generator[None]:
    """Within the block, Ctrl-C waits for the steps that are `UNINTERRUPTED`. Somebody else's handler stays."""
    is_main_thread = threading.current_thread() is threading.main_thread()
    if not is_main_thread or signal.getsignal(signal.SIGINT) is not signal.default_int_handler:
        yield
        return
    signal.signal(signal.SIGINT, lambda _number, _frame: UNINTERRUPTED.interrupt(KeyboardInterrupt()))
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, signal.default_int_handler)
