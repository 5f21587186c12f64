"""ProxyCommand: a program whose standard streams connect to the host."""

from __future__ import annotations

import asyncio
import re
import shutil
import socket
import subprocess
from contextlib import suppress

EXIT_SECONDS = 1.0


def missing_program(command: str) -> str | None:
    """Return the name of the program that the shell line `command` starts, if that is not installed.

    Returns None if it is installed, or if the line is too complex to tell.
    """
    word = re.match(r"\s*([\w./][\w./+-]*)(?:\s|$)", command)
    return word[1] if word and shutil.which(word[1]) is None else None


class ProxyCommands:
    """The proxy programs of one worker."""

    def __init__(self) -> None:
        self._running: list[subprocess.Popen[bytes]] = []

    def start(self, command: str) -> socket.socket:
        """Start a shell line and return the socket that is its input and output. Its standard error is dropped."""
        self._running = [child for child in self._running if child.poll() is None]
        our_end, child_end = socket.socketpair()
        with child_end:
            child = subprocess.Popen(
                ["/bin/sh", "-c", f"exec {command}"],
                stdin=child_end.fileno(),
                stdout=child_end.fileno(),
                stderr=subprocess.DEVNULL,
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
