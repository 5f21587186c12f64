"""ProxyCommand: a program whose standard streams connect to the host."""

import asyncio
import os
import re
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Generator
from contextlib import ExitStack, contextmanager, suppress
from typing import IO

from pyplay.transport.connection.login.queues import closed_on_route
from pyplay.transport.connection.login.texts import DENIED

EXIT_SECONDS = 1.0
_MAX_ERROR_BYTES = 1 << 10


def missing_program(command: str) -> str | None:
    """Return the name of the program that the shell line `command` starts, if that is not installed.

    Returns None if it is installed, or if the line is too complex to tell.
    """
    word = re.match(r"\s*([\w./][\w./+-]*)(?:\s|$)", command)
    return word[1] if word and shutil.which(word[1]) is None else None


@contextmanager
def error_file(command: str | None) -> Generator[IO[bytes] | None]:
    """Yield a file for the standard error of the proxy `command`, or None without a command or a temporary file."""
    with ExitStack() as stack:
        file = None
        if command:
            with suppress(OSError):
                file = stack.enter_context(tempfile.TemporaryFile())
        yield file


def closed_error(errors: IO[bytes] | None) -> OSError | None:
    """Return why the proxy that has written `errors` has closed the connection, or None if it has not said."""
    if errors is None:
        return None
    start = max(0, os.fstat(errors.fileno()).st_size - _MAX_ERROR_BYTES)
    output = os.pread(errors.fileno(), _MAX_ERROR_BYTES, start).decode("utf-8", "replace")
    if closed := closed_on_route(output):
        return closed
    lines = [line.strip() for line in output.splitlines() if line.strip()]
    kind = PermissionError if DENIED in output else ConnectionError
    return kind(f"the ProxyCommand has failed: {'; '.join(lines[-2:])}") if lines else None


class ProxyCommands:
    """The proxy programs of one worker."""

    def __init__(self) -> None:
        self._running: list[subprocess.Popen[bytes]] = []

    def start(self, command: str, errors: IO[bytes] | None) -> socket.socket:
        """Start a shell line and return the socket that is its input and output. `errors` gets its standard error."""
        self._running = [child for child in self._running if child.poll() is None]
        our_end, child_end = socket.socketpair()
        with child_end:
            child = subprocess.Popen(
                ["/bin/sh", "-c", f"exec {command}"],
                stdin=child_end.fileno(),
                stdout=child_end.fileno(),
                stderr=errors or subprocess.DEVNULL,
                start_new_session=True,
            )
        self._running.append(child)
        our_end.setblocking(False)  # noqa: FBT003  # the library's signature
        return our_end

    async def close(self) -> None:
        """Wait briefly for the programs, whose sockets are already closed, and kill any that remain."""
        with suppress(TimeoutError):
            async with asyncio.timeout(EXIT_SECONDS):
                while any(child.poll() is None for child in self._running):  # noqa: ASYNC110  # no event to wait for
                    await asyncio.sleep(0.02)
        for child in self._running:
            if child.poll() is None:
                child.kill()
                child.wait()
        self._running.clear()
