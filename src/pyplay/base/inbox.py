"""A queue that finalizers and signal handlers may fill, and whose reader can rely on its timeout.

The standard library has none. `queue.Queue` deadlocks if `put` interrupts one of its own methods. On Python 3.11,
`queue.SimpleQueue.get` waits for ever if its timeout ends before it has begun to wait, as happens on a busy machine.
"""

from __future__ import annotations

import threading
import time
from collections import deque
from contextlib import suppress
from queue import Empty
from typing import Generic, TypeVar

T = TypeVar("T")


class Inbox(Generic[T]):
    """A queue with any number of writers, and one reader."""

    def __init__(self) -> None:
        self._items = deque[T]()
        self._wakeup = threading.Lock()  # released after each `put`

    def put(self, item: T) -> None:
        """Add `item`. This never blocks."""
        self._items.append(item)
        with suppress(RuntimeError):  # it is released already
            self._wakeup.release()

    def get(self, timeout: float | None = None) -> T:
        """Remove and return the oldest item. Raises Empty after `timeout` seconds, which may be negative."""
        deadline = None if timeout is None else time.monotonic() + timeout
        while not self._items:
            if not self._wakeup.acquire(timeout=-1 if deadline is None else max(0, deadline - time.monotonic())):
                raise Empty
        return self._items.popleft()

    def empty(self) -> bool:
        """Return whether `get` would wait."""
        return not self._items
