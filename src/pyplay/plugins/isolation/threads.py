"""Threads that run blocking plugin code, or wait for a plugin's process, outside the worker's event loop."""

import asyncio
import contextvars
import ctypes
import io
import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from queue import SimpleQueue
from typing import Any

from pyplay.plugins.isolation.forking import MAX_PRINTED_BYTES, attempt


class Interrupted(BaseException):
    """Raised in a plugin's thread once its call has been abandoned."""


class ThreadError(Exception):
    """Wraps an exception from a plugin's thread, so that a SystemExit from plugin code cannot stop the event loop."""

    def __init__(self, raised: BaseException) -> None:
        super().__init__(str(raised))
        self.raised = raised


class _Stream:
    """Replaces `sys.stdout` or `sys.stderr`, and captures the output of plugin threads."""

    def __init__(self, stream: Any, local: threading.local) -> None:
        self._stream, self._local = stream, local

    def write(self, text: str) -> int:
        printed = getattr(self._local, "printed", None)
        if printed is None:
            return self._stream.write(text)
        printed.write(text[: max(0, MAX_PRINTED_BYTES - printed.tell())])
        return len(text)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)


class _Thread:
    """A thread that runs one job after another, until it is interrupted."""

    def __init__(self) -> None:
        self.jobs: SimpleQueue[Callable[[], None]] = SimpleQueue()
        self._thread = threading.Thread(target=self._work, daemon=True)
        self._thread.start()

    def interrupt(self) -> None:
        """Raise Interrupted in the current job, and end the thread after it."""
        number = ctypes.c_ulong(self._thread.ident or 0)
        ctypes.pythonapi.PyThreadState_SetAsyncExc(number, ctypes.py_object(Interrupted))
        self.jobs.put(_stop)

    def _work(self) -> None:
        with suppress(Interrupted, RuntimeError):  # RuntimeError means that the event loop is closed
            while True:
                self.jobs.get()()


def _stop() -> None:
    raise Interrupted


class PluginThreads:
    """Runs each call in a thread of its own, reusing idle threads.

    Creating this object redirects the worker's standard output, so that plugins cannot write into the run's output.
    """

    def __init__(self) -> None:
        self._local = threading.local()
        self._idle: list[_Thread] = []  # reused, because starting one costs half as much as a small module
        os.dup2(2, 1)  # covers the programs that plugins start, too
        sys.stdout, sys.stderr = _Stream(sys.stdout, self._local), _Stream(sys.stderr, self._local)

    async def run[T](self, function: Callable[[], T], printed: io.StringIO | None = None) -> T:
        """Call `function` in a thread and return its result. Its output goes to `printed`. Raises ThreadError.

        Cancelling this coroutine interrupts the thread.
        """
        done: asyncio.Future[T] = asyncio.get_running_loop().create_future()
        thread = self._idle.pop() if self._idle else _Thread()
        context = contextvars.copy_context()
        thread.jobs.put(lambda: context.run(self._work, function, printed, done))
        try:
            return await done
        finally:
            if done.cancelled():
                thread.interrupt()
            else:
                self._idle.append(thread)

    def _work(self, function: Callable[[], Any], printed: io.StringIO | None, done: asyncio.Future[Any]) -> None:
        self._local.printed = printed
        done.get_loop().call_soon_threadsafe(_resolve_future, done, *attempt(function))


def _resolve_future(done: asyncio.Future[Any], value: Any, error: BaseException | None) -> None:
    if done.cancelled():
        return
    if error is None:
        done.set_result(value)
    else:
        done.set_exception(ThreadError(error))
