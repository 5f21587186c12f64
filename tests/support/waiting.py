"""Waiting in tests: poll a condition, or let simulated time pass."""

from __future__ import annotations

import asyncio
import selectors
import time
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable, Coroutine
    from pathlib import Path


PATIENCE = 60
"""The seconds after which every wait gives up. What a test expects to be killed must live much longer than this."""


def wait_until(condition: Callable[[], object], seconds: float = PATIENCE) -> bool:
    """Whether `condition()` becomes true within `seconds`. Coroutines use `hosts.until`."""
    end, pause = time.monotonic() + seconds, 0.01
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(pause)
        pause = min(pause * 1.2, 0.5)
    return True


def shell_wait(*paths: Path | str) -> str:
    """Return a shell command that waits until one of `paths` exists, or for at least `PATIENCE` seconds."""
    exists = " || ".join(f"test -e {path}" for path in paths)
    return f"for _ in $(seq {PATIENCE * 50}); do {exists} && break; sleep 0.02; done"


def wait_for_age(path: Path, nanoseconds: int) -> None:
    """Wait until the last change of `path` is that old. Unlike its other times, a file's ctime cannot be set."""
    assert wait_until(lambda: time.time_ns() - path.stat().st_ctime_ns > nanoseconds)


class SkippingLoop(asyncio.SelectorEventLoop):
    """An event loop with real sockets, whose clock a test can put forward."""

    skipped = 0.0

    def time(self) -> float:
        return super().time() + self.skipped


async def skip(seconds: float) -> None:
    """Let that time pass at once, in `hosts.drive`. A test sets a long deadline, and skips it when all is ready."""
    asyncio.get_running_loop().skipped += seconds
    await asyncio.sleep(0.001)


class _SkippingSelector(selectors.DefaultSelector):
    """Adds up timeouts instead of waiting for them."""

    now = 0.0

    def select(self, timeout: float | None = None) -> Any:
        assert timeout is not None, "every task waits, and no timer is set"
        self.now += timeout
        return super().select(0)


class SimulatedLoop(asyncio.SelectorEventLoop):
    """An event loop whose clock jumps to the next timer."""

    def __init__(self) -> None:
        self._clock = _SkippingSelector()
        super().__init__(self._clock)

    def time(self) -> float:
        return self._clock.now


def simulate(coroutine: Coroutine[Any, Any, Any]) -> float:
    """Run a coroutine that does no I/O, on a clock that jumps to the next timer. Return the simulated seconds."""
    with asyncio.Runner(loop_factory=SimulatedLoop) as runner:
        runner.run(coroutine)
        return runner.get_loop().time()
