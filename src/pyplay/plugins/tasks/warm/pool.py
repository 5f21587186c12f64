"""Decide which of a worker's warm processes takes a call, and how many there are.

A worker stands for one core. While a plugin computes, a second process would only have to warm its caches again, so
the calls of other hosts queue. But a plugin that waits, for its host or for a web service, must not make them wait too.
So the pool looks at the CPU time that is used while calls queue, and grows until the core is busy.
"""

import asyncio
import io
import math
import os
from collections import deque
from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager
from functools import partial
from typing import Any

from pyplay.base.portable import BusyClock
from pyplay.plugins.tasks.warm.client import ForkServer, ProcessHandle, Work
from pyplay.plugins.tasks.warm.replica import Replica
from pyplay.tasks.deadline import uncounted
lazy from pyplay.plugins.isolation.threads import PluginThreads
lazy from pyplay.plugins.loading.class_plugins import PluginFile
lazy from pyplay.plugins.tasks.action_host import TaskHost

_SPARE_PROCESSES = 4  # of a plugin, while another one is in use
_REVIEW_SECONDS = 0.2
_BUSY_SHARE = 0.4  # of the time
_MAX_GROWTH = 4  # the factor by which a pool grows in one review
_STALL_SECONDS = 2  # if no call ends in this time, one may be in an endless loop
_IMPORT_SECONDS = 5  # an import that takes longer may hang, so the task's timeout applies again
_IDLE_SECONDS = 60  # after this time without a call, the processes end
_FILES_PER_PROCESS = 12  # it takes up to six descriptors; half of the limit is left for connections


class Pools:
    """The processes of all action plugins of `worker`."""

    def __init__(self, worker: Replica, threads: PluginThreads) -> None:
        self._worker, self._threads, self._pools = worker, threads, dict["PluginFile", "Pool"]()

    async def run(self, file: PluginFile, work: Work, host: TaskHost, printed: io.StringIO) -> dict[str, Any]:
        """Make one call of the plugin `file`, and return its result. Raises ThreadError."""
        for other in self._pools.keys() - {file}:
            self._pools[other].close_idle(keep=_SPARE_PROCESSES)
        if file not in self._pools:
            self._pools[file] = Pool(file, self._worker, self._threads)
        async with self._pools[file].process() as process:
            return await self._threads.run(partial(process.call, work, host, printed))


class Pool:
    """The processes of the plugin `file`. Use it on the worker's event loop."""

    def __init__(self, file: PluginFile, worker: Replica, threads: PluginThreads) -> None:
        self._worker, self._loop, self._clock = worker, asyncio.get_running_loop(), BusyClock()
        self._threads = threads
        self._server = self._loop.create_task(threads.run(partial(ForkServer, file, worker)))
        self._max_size = max(os.sysconf("SC_OPEN_MAX") // _FILES_PER_PROCESS, 4)
        self._size, self._running = 1, 0
        self._idle: list[ProcessHandle] = []
        self._queue: deque[asyncio.Future[None]] = deque()
        self._plugin_cpu = self._last_start = 0.0
        self._reviews: asyncio.Task[None] | None = None
        self._expiry: asyncio.TimerHandle | None = None

    @asynccontextmanager
    async def process(self) -> AsyncGenerator[ProcessHandle]:
        """Yield a process for one call. Cancelling the block kills the process."""
        with uncounted(at_most=_IMPORT_SECONDS):
            server = await asyncio.shield(self._server)
        turn = self._loop.create_future()
        self._queue.append(turn)
        self._admit()
        try:
            with uncounted():
                await turn
            process = self._idle.pop() if self._idle else ProcessHandle(server, self._worker, self._add_cpu)
            is_cancelled = False
            try:
                if not process.is_running():
                    with uncounted():
                        await self._threads.run(process.start)
                yield process
            except asyncio.CancelledError:
                is_cancelled = True
                process.kill()
                raise
            finally:
                if process.is_reusable and not is_cancelled:
                    self._idle.append(process)
        finally:
            self._running -= not turn.cancelled()
            self._admit()

    def _admit(self) -> None:
        """Start as many of the queued calls as the size allows."""
        while self._queue and self._running < self._size:
            if not (turn := self._queue.popleft()).cancelled():
                turn.set_result(None)
                self._running += 1
                self._last_start = self._loop.time()
        if self._queue and (self._reviews is None or self._reviews.done()):
            self._reviews = self._loop.create_task(self._review())
        if self._expiry is not None:
            self._expiry.cancel()
        self._expiry = self._loop.call_later(_IDLE_SECONDS, self.close_idle)

    async def _review(self) -> None:
        while self._queue:
            began, cpu = self._loop.time(), self._cpu()
            await asyncio.sleep(_REVIEW_SECONDS)
            now = self._loop.time()
            share = (self._cpu() - cpu) / (now - began)
            factor = _BUSY_SHARE / max(share, _BUSY_SHARE / _MAX_GROWTH)
            if now - self._last_start > _STALL_SECONDS:
                factor = max(factor, 2)
            wanted = min(math.ceil(self._size * factor), self._running + len(self._queue), self._max_size)
            self._size = max(self._size, wanted)
            self._admit()

    def _cpu(self) -> float:
        return self._clock.seconds() + self._plugin_cpu

    def _add_cpu(self, seconds: float) -> None:
        self._plugin_cpu += seconds

    def close_idle(self, keep: int = 0) -> None:
        """End the idle processes, except for the `keep` that were used last."""
        while len(self._idle) > keep:
            self._idle.pop(0).close()
