"""Read the log that the system's ssh writes during one login (`ssh -E`).

The log is a named pipe. An ordinary pipe would not work, because ssh closes all inherited file descriptors.
"""

import asyncio
import os
import re
from collections.abc import Callable
from contextlib import suppress
lazy from pathlib import Path

MAX_LINES = 64
DRAIN_SECONDS = 0.5  # limits the wait for the log's end, since a ProxyCommand may keep the pipe open
AUTHENTICATED = "Authenticated to "
_HOST_KEY = re.compile(r"Server host (?:key|certificate): \S+ ([^\s,]+)")


class SshLog(asyncio.Protocol):
    """Reads the log while ssh runs. `lines` holds its latest lines. `authenticated` is set once the login succeeds.

    The fingerprint of the server's host key is added to `fingerprints`. A server can add false lines to the log, but it
    cannot remove the true one. So a fingerprint counts only if it is the only one.
    """

    def __init__(self, path: Path, fingerprints: set[str], trace: Callable[..., None] | None = None) -> None:
        self._fingerprints, self._trace = fingerprints, trace
        self.path = path
        self.lines: list[str] = []
        self.authenticated = asyncio.Event()
        self._partial_record = b""
        self._transport: asyncio.ReadTransport | None = None
        self._ended = asyncio.Event()
        self._write_fd = -1  # Keeping the pipe open for writing prevents an end-of-file before ssh has opened it.

    async def open(self) -> None:
        """Create the named pipe and start reading it."""
        os.mkfifo(self.path, 0o600)
        read_fd = os.open(self.path, os.O_RDONLY | os.O_NONBLOCK)
        self._write_fd = os.open(self.path, os.O_WRONLY)
        loop = asyncio.get_running_loop()
        self._transport, _ = await loop.connect_read_pipe(lambda: self, os.fdopen(read_fd, "rb", 0))

    def data_received(self, data: bytes) -> None:
        """Collect complete lines."""
        # ssh ends its records with CR LF; a debug record may hold a command of several lines.
        *records, self._partial_record = (self._partial_record + data).split(b"\r\n")
        decoded = [line.decode("utf-8", "replace").rstrip("\r") for line in records]
        for record in decoded:
            if self._trace:
                self._trace(record, logged_in=self.authenticated.is_set())
            if len(self._fingerprints) < 2:
                self._fingerprints.update(_HOST_KEY.findall(record))
            if record.startswith(AUTHENTICATED):
                self.authenticated.set()
        new_lines = [line for record in decoded if not record.startswith("debug") for line in record.split("\n")]
        self.lines = [*self.lines, *new_lines][-MAX_LINES:]

    def connection_lost(self, exc: Exception | None) -> None:  # noqa: ARG002  # an end like any other
        """Record the end of the log."""
        self._ended.set()

    def after_login(self) -> list[str]:
        """Return the lines that came since the login."""
        login_indexes = [index for index, line in enumerate(self.lines) if line.startswith(AUTHENTICATED)]
        return self.lines[login_indexes[-1] + 1 :] if login_indexes else list(self.lines)

    async def drain(self) -> None:
        """Read the remaining lines. Call when ssh has ended."""
        if self._write_fd >= 0:
            os.close(self._write_fd)
            self._write_fd = -1
        with suppress(TimeoutError):
            await asyncio.wait_for(self._ended.wait(), DRAIN_SECONDS)

    async def close(self) -> None:
        """Read the remaining lines and close. Call when ssh has ended."""
        await self.drain()
        if self._transport is not None:
            self._transport.close()
            self._transport = None
            self.path.unlink(missing_ok=True)
