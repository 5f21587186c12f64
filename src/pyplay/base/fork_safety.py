"""Fork a process that has threads, without leaving the child a lock that nobody will release.

Only the forking thread exists in the child. A lock that another thread held at that moment stays locked for ever, and
what it guarded stays half done. So `fork` first takes every `ForkSafeLock` and waits for the imports of other threads.
"""

import _imp  # the lock that `os.fork` takes too; the standard library has no public name for it
import os
import sys
import time
import warnings
from contextlib import ExitStack
from threading import RLock, get_ident
from types import FrameType
from weakref import WeakSet

__all__ = ["ForkSafeLock", "fork"]

_RETRY_SECONDS, _MAX_WAIT_SECONDS = 0.002, 60

# With PYTHONWARNINGS=error, the warning about threads would fail a fork that has succeeded.
warnings.filterwarnings("ignore", category=DeprecationWarning, module=__name__)


class ForkSafeLock:
    """A re-entrant lock for state that a forked child may use."""

    def __init__(self) -> None:
        self.renew()
        with _registry_lock:
            _registry.add(self)

    def renew(self) -> None:
        """Start again, unlocked."""
        lock = RLock()
        self.acquire, self.release = lock.acquire, lock.release

    def __enter__(self) -> None:
        self.acquire()

    def __exit__(self, *_: object) -> None:
        self.release()


_registry: WeakSet[ForkSafeLock] = WeakSet()
_registry_lock = RLock()


def fork(patience: float = _MAX_WAIT_SECONDS) -> int:
    """Return `os.fork()`, called while no other thread holds a `ForkSafeLock` or imports a module.

    A lock that is still held after `patience` seconds is renewed in the child.
    """
    deadline = time.monotonic() + patience
    while True:
        with ExitStack() as held:
            _imp.acquire_lock()  # from here on, no thread can begin an import
            held.callback(_imp.release_lock)
            held.enter_context(_registry_lock)
            taken: list[ForkSafeLock] = []
            for lock in _registry:
                if lock.acquire(blocking=False):  # its holder may be waiting for one that we have
                    held.callback(lock.release)
                else:
                    taken.append(lock)
            if not (taken or _another_thread_imports()) or time.monotonic() >= deadline:
                if (pid := os.fork()) == 0:
                    for lock in taken:
                        lock.renew()
                return pid
        time.sleep(_RETRY_SECONDS)


def _another_thread_imports() -> bool:
    # a documented function, despite its underscore
    top_frames = sys._current_frames()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
    return any(_is_within_import(frame) for thread, frame in top_frames.items() if thread != get_ident())


def _is_within_import(frame: FrameType | None) -> bool:
    while frame is not None and not frame.f_code.co_filename.startswith("<frozen importlib"):
        frame = frame.f_back
    return frame is not None
