"""The threads in which a worker renders what is too slow for its event loop.

Python cannot kill a thread, but it can raise an exception in one. That is how a rendering is stopped when it exceeds
`template_timeout`, or when its task is cancelled or times out.
"""

import asyncio
import contextvars
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any
lazy import ctypes

from pyplay.language.templating.watch import Rendering, rendering_at, too_slow

WAITING_THREADS = 32
"""The threads for renderings that read files, run programs or use the network."""
COMPUTING_THREADS = 4
"""The threads for renderings that are known to compute for long. Each makes the event loop wait longer for the GIL."""
_POLL_SECONDS = 0.1


class _Stopped(BaseException):
    """Raised in a thread to end its rendering. It is a BaseException so that templates and plugins let it through."""


class _Job:
    """One call of a function in a thread of `executor`. `outcome` is what the caller waits for."""

    def __init__(self, executor: ThreadPoolExecutor, function: Callable[..., Any], args: tuple[Any, ...]) -> None:
        self.thread = 0  # the thread's id, while the function runs
        self.seconds = 0.0  # spent computing
        # The context says whether the task runs ahead of its turn, and which task a plan's reads belong to.
        self.running: Future[Any] = executor.submit(contextvars.copy_context().run, self._run, function, args)
        self.outcome: asyncio.Future[Any] = asyncio.wrap_future(self.running)
        self.error: Exception | None = None  # why `outcome` was cancelled, unless its task was

    def _run(self, function: Callable[..., Any], args: tuple[Any, ...]) -> Any:
        self.thread = threading.get_ident()
        try:
            return function(*args)
        finally:
            self.thread = 0

    def computation(self) -> Rendering | None:
        """Return the job's rendering if it is computing right now, and None if it is waiting or doing other work."""
        # All frames include this one. In a variable, they would form a cycle that keeps all their values alive.
        rendering = rendering_at(sys._current_frames().get(self.thread))  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]  # documented
        return rendering if rendering is not None and rendering.is_computing else None

    def stop(self) -> None:
        """Raise an exception in the job's thread, if it is computing."""
        if self.computation() is not None:
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self.thread), ctypes.py_object(_Stopped))


class RenderThreads:
    """Runs functions in threads. A template in one of them fails after computing for `limit` seconds (0: never)."""

    def __init__(self, limit: float) -> None:
        self._limit = limit
        self._waiting = ThreadPoolExecutor(WAITING_THREADS, thread_name_prefix="render")
        self._computing = ThreadPoolExecutor(COMPUTING_THREADS, thread_name_prefix="compute")
        self._jobs: list[_Job] = []
        self._timer: asyncio.TimerHandle | None = None

    async def run[T](self, function: Callable[..., T], args: tuple[Any, ...], *, computes: bool) -> T:
        """Return `function(*args)`, run in a thread. Raises TemplateError at the time limit.

        When this is cancelled, the thread is stopped as soon as it is only computing.
        """
        job = _Job(self._computing if computes else self._waiting, function, args)
        self._jobs.append(job)
        if self._timer is None:
            self._timer = asyncio.get_running_loop().call_later(_POLL_SECONDS, self._poll)
        try:
            return await job.outcome
        except asyncio.CancelledError:
            task = asyncio.current_task()
            if job.error is None or (task is not None and task.cancelling()):
                raise
            raise job.error from None

    def _poll(self) -> None:
        """Add up how long each job has been computing, and stop the jobs that nobody waits for any more."""
        self._jobs = [job for job in self._jobs if not job.running.done()]
        self._timer = asyncio.get_running_loop().call_later(_POLL_SECONDS, self._poll) if self._jobs else None
        computing = {job: rendering for job in self._jobs if job.thread and (rendering := job.computation())}
        for job, rendering in computing.items():
            job.seconds += _POLL_SECONDS / len(computing)  # the threads share one core
            if 0 < self._limit <= job.seconds and not job.outcome.done():
                job.error = too_slow(self._limit, rendering.origin)
                job.outcome.cancel()
            if job.outcome.done():
                job.stop()
