"""The deadline that a task's `timeout` sets, for code that makes the task wait for reasons of pyplay's own."""

import asyncio
from collections.abc import Generator
from contextlib import contextmanager, suppress
from contextvars import ContextVar

DEADLINE: ContextVar[asyncio.Timeout | None] = ContextVar("deadline", default=None)
"""The deadline of the running attempt, if it has one."""


@contextmanager
def uncounted(at_most: float | None = None) -> Generator[None]:
    """Stop the clock of the task's `timeout` during the block. With `at_most`, it runs again after those seconds."""
    deadline, clock = DEADLINE.get(), asyncio.get_running_loop().time
    if deadline is None or deadline.expired() or (end := deadline.when()) is None:
        yield
        return
    left = end - clock()
    deadline.reschedule(at_most and end + at_most)
    try:
        yield
    finally:
        with suppress(RuntimeError):  # it has expired
            deadline.reschedule(clock() + left)
