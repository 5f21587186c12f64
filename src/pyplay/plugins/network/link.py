"""The way to one device, for plugins that block: limits on time and size, and a channel of pyplay's SSH client."""

import asyncio
from collections.abc import Callable, Coroutine, Sequence
from contextlib import suppress
from itertools import count
from queue import Empty, SimpleQueue
from typing import Any, NoReturn

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable
lazy from pyplay.tasks.hosts.connections import Connections
lazy from pyplay.transport.connection.base import Connection, ConnectionOptions, Process

MAX_ANSWER = 32 << 20
"""The bytes that a device may send in answer to one request."""
UNANSWERED = "the device has closed the session before it had answered; the command may have run"
_MAX_SHOWN = 200  # bytes of a device's last line; a longer one is not cut, because half a secret would not be masked
_PAGERS = (b"--more", b"-- more", b"(more", b"<--- more", b"(end)")
_REFUSALS = ("refuses to start", "subsystem request failed")
_REFUSAL_SECONDS = 5
_numbers = count()


class SessionLost(BaseException):
    """The session cannot be used any more. It is a BaseException, because plugins ignore many of their own errors."""


class Link:
    """Create it on the event loop. Methods that are not `async` are for plugin threads, and raise SessionLost.

    Attributes:
        failure: Why the session has ended, or "".
        was_closed: Whether the device has ended it.
        is_established: Whether the login is complete, so that requests reach the device.
    """

    def __init__(self, connections: Connections, login: ConnectionOptions) -> None:
        self._connections, self._loop = connections, asyncio.get_running_loop()
        # Many devices allow one channel for each login, so no other session or task may share this one.
        self._owner = f"session {next(_numbers)}"
        self._login = replace(login, kind="ssh", engine_options=(("owner", self._owner),))
        self._process: Process | None = None
        self._tasks: set[asyncio.Task[Any]] = set()
        self._arrived: SimpleQueue[bytes] = SimpleQueue()
        self._seconds = self._deadline = 0.0
        self._size, self._tail, self._has_terminal = 0, b"", False
        self.failure, self.was_closed, self.is_established = "", False, False

    def allow(self, seconds: float) -> None:
        """Begin a request, which may take `seconds`. 0 means no limit."""
        self._seconds, self._size = seconds, 0
        self._deadline = self._loop.time() + (seconds or 1e9)

    def check(self, size: int = 0) -> float:
        """Count `size` more bytes of the answer, and return the seconds that are left."""
        self._count(size)
        if (left := self._deadline - self._loop.time()) <= 0 or self.failure:
            self.fail(f"command timeout triggered, timeout value is {self._seconds:g} secs. {self._timeout_advice()}")
        return left

    def _count(self, size: int) -> None:
        self._size += size
        if self._size > MAX_ANSWER and not self.failure:
            self.failure = f"the device has sent more than {MAX_ANSWER >> 20} MiB for one request; ask it for less"

    def _timeout_advice(self) -> str:
        line = self._tail.strip().rpartition(b"\n")[2].strip()
        if not line or len(line) > _MAX_SHOWN or not self._has_terminal:
            return "If the device needs longer, raise ansible_command_timeout"
        if any(pager in line.lower() for pager in _PAGERS):
            advice = "That is a pager: turn it off on the device, and check ansible_network_os"
        elif line.lower().endswith(b"password:"):
            advice = "For `enable`, set ansible_become_password; for a command, give `prompt` and `answer`"
        elif line.endswith((b"#", b">", b"$")):
            advice = "If that is its prompt, check ansible_network_os; otherwise raise ansible_command_timeout"
        else:
            advice = "Answer a question with `prompt` and `answer`, or raise ansible_command_timeout"
        return f"The device's last line was {line.decode('utf-8', 'replace')!r}. {advice}"

    def fail(self, reason: str) -> NoReturn:
        """End the session. The first reason stays."""
        self.failure = self.failure or reason
        raise SessionLost(self.failure)

    def open(self, *programs: Sequence[str], pty: bool = False) -> None:
        """Log in, and start the first of `programs` that the device does not refuse. That has its own time limits."""

        async def start(connection: Connection) -> None:
            self._arrived = SimpleQueue()
            self._process = await self._start_first(connection, programs, pty=pty)
            self._tasks.add(asyncio.create_task(self._receive(self._process)))

        self._has_terminal = pty
        self.with_connection(start)
        self.allow(self._seconds)

    async def _start_first(self, connection: Connection, programs: Sequence[Sequence[str]], *, pty: bool) -> Process:
        for argv in programs[:-1]:
            try:
                process = await connection.start(argv, pty=pty)
                with suppress(TimeoutError):  # the device may wait for the client to speak first
                    async with asyncio.timeout(_REFUSAL_SECONDS):
                        if not (greeting := await process.read(1 << 20)):
                            continue  # the system's ssh has no other way to report a refusal
                    self._arrived.put(greeting)
            except HostUnreachable as error:
                if not any(words in error.reason for words in _REFUSALS):  # another login could lock the account
                    raise
            else:
                return process
        return await connection.start(programs[-1], pty=pty)

    def with_connection[T](self, work: Callable[[Connection], Coroutine[Any, Any, T]]) -> T:
        """Return the result of `work`, which runs on the event loop and gets the SSH connection."""

        async def run() -> T:
            return await work(await self._connections.connection(self._login, self._owner))

        try:
            return self._on_loop(run)
        except HostUnreachable as error:
            self.fail(f"ssh connection failed: {error}")

    def _on_loop[T](self, work: Callable[[], Coroutine[Any, Any, T]]) -> T:
        async def run() -> T:
            if self.failure:
                raise asyncio.CancelledError
            self._tasks.add(task := asyncio.create_task(work()))
            task.add_done_callback(self._tasks.discard)
            return await task

        self.check()
        return asyncio.run_coroutine_threadsafe(run(), self._loop).result()

    async def _receive(self, process: Process) -> None:
        arrived = self._arrived
        with suppress(HostUnreachable):
            while not self.failure and (data := await process.read(1 << 20)):
                self._count(len(data))
                self._tail = (self._tail + data)[-2 * _MAX_SHOWN :]
                arrived.put(data)
        self.was_closed |= process is self._process and not self.failure
        arrived.put(b"")

    def write(self, data: bytes) -> None:
        """Send `data`."""
        self.check()
        if self._process is None or self.was_closed:
            self.fail("the device has closed the session")
        self._loop.call_soon_threadsafe(self._process.write, data)

    def read(self) -> bytes:
        """Wait for the device's output, and return all that has arrived."""
        while not (data := self.poll(self.check())):
            if self.was_closed and self._arrived.empty():
                self.fail(UNANSWERED)
        return data

    def poll(self, seconds: float) -> bytes:
        """Return the output that has arrived, waiting up to `seconds` for the first."""
        pieces: list[bytes] = []
        with suppress(Empty):
            pieces.append(self._arrived.get(timeout=0 if self.was_closed else max(0, seconds)))
            while True:
                pieces.append(self._arrived.get(timeout=0))
        return b"".join(pieces)

    def close(self) -> None:
        """Log out. `open` may be called again."""
        self._on_loop(self._disconnect)

    async def end(self) -> None:
        """Log out for good, and wake the thread that waits."""
        self.failure = self.failure or "the session was closed"
        self._arrived.put(b"")
        for task in self._tasks:
            task.cancel()
        await self._disconnect()

    async def _disconnect(self) -> None:
        self._process, self.was_closed = None, False
        await self._connections.drop(self._login)
