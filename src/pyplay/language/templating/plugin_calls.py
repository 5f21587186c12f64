"""Call a third party's filter or test as ansible-core does: once for each use, and with its process to itself."""

import os
import threading
from collections.abc import Callable
from typing import Any

from pyplay.base.blocking import before_side_effect

_MAIN_THREAD_PATIENCE = 5.0  # seconds; the call that it waits for may itself be waiting for the event loop


class _OneAtATime:
    """Keeps the calls of different threads apart. A plugin may seed `random`, or change the working directory."""

    def __init__(self) -> None:
        self._renew()
        os.register_at_fork(after_in_child=self._renew)

    def _renew(self) -> None:
        self._lock = threading.RLock()

    def call(self, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        """Return the result of `function`. `templating.watch` does not count the wait for the lock as computing."""
        before_side_effect()
        lock, is_main = self._lock, threading.current_thread() is threading.main_thread()
        has_lock = lock.acquire(timeout=_MAIN_THREAD_PATIENCE if is_main else -1)
        try:
            return function(*args, **kwargs)
        finally:
            if has_lock:
                lock.release()


call_plugin = _OneAtATime().call
