"""The process in which ansible-core executes one task, as pyplay sees it.

A message is a line of JSON. pyplay first sends the task's outline, which the server reads, and the request only once
the process has announced itself. So a task that was not announced has not begun. The process puts a letter before each
of its messages:

| letter | content |
|---|---|
| `P` | its process id |
| `T` | the number of a template, which pyplay answers with its value |
| `D` | a text for the user |
| `S` | texts that are secret |
| `C` | the socket of a persistent connection |
| `R` | the result |
"""

import asyncio
import json
import math
import os
import signal
import socket
import sys
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any

from pyplay.base.diagnostics.errors import RunnerError
lazy from pyplay.base.source.shapes import JsonObject

type Hear = Callable[[str, Any], Awaitable[JsonObject | None]]
"""Takes the letter and the content of a message, and returns its answer if it has one."""

_MAX_LINE = 1 << 31
_EXIT_SECONDS = 2


class CoreCall:
    """The process for one task of `host`. Implements `Stoppable`."""

    alive = False  # it cannot ping its host, so `SilenceWatch` can only tell how long the task has taken

    def __init__(self, host: str, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.host, self._reader, self._writer = host, reader, writer
        self._pid, self._is_detached, self._ended = 0, False, asyncio.Event()

    @classmethod
    async def start(cls, link: socket.socket, host: str, outline: JsonObject) -> CoreCall:
        """Have the server at `link` fork a process. Raises OSError or EOFError if it does not."""
        ours, theirs = socket.socketpair()
        with theirs:  # macOS can lose a descriptor on its way if the sender closes it
            call = cls(host, *await asyncio.open_unix_connection(sock=ours, limit=_MAX_LINE))
            try:
                call._send(outline)
                socket.send_fds(link, [b"."], [theirs.fileno()])
                if sys.platform != "darwin":
                    theirs.close()  # now the death of the server shows at once, and not only by its silence
                call._pid = int((await call._reader.readuntil())[1:])
            except BaseException:
                call._writer.close()
                raise
        return call

    async def execute(self, request: JsonObject, hear: Hear) -> bytes:
        """Return the result of `request` as JSON. Raises RunnerError. Cancelling stops the process."""
        talk = asyncio.create_task(self._talk(request, hear))
        try:
            return await asyncio.shield(talk)
        except BaseException:
            if not self._is_detached:
                talk.cancel()
            await asyncio.gather(talk, return_exceptions=True)
            raise
        finally:
            self._writer.close()
            self._ended.set()

    def silence(self) -> float:
        """Return 0, since no ping is under way."""
        return 0

    def patience_left(self) -> float:
        """Return infinity: the connection's own time limits apply."""
        return math.inf

    def interrupt(self) -> asyncio.Event:
        """Return an event that is set once the cancelled task has stopped the process."""
        return self._ended

    def detach(self) -> None:
        """Let the task run to its end, even if it is cancelled."""
        self._is_detached = True

    def _send(self, message: JsonObject) -> None:
        self._writer.write(json.dumps(message).encode() + b"\n")

    async def _talk(self, request: JsonObject, hear: Hear) -> bytes:
        self._send(request)
        try:
            while (message := await self._reader.readuntil())[:1] != b"R":
                if (answer := await hear(chr(message[0]), json.loads(message[1:]))) is not None:
                    self._send(answer)
        except EOFError, ConnectionError:
            await self._stop()
            raise RunnerError("the process in which ansible-core executed the task has died") from None
        except BaseException:
            await self._stop()
            raise
        return message[1:]

    async def _stop(self) -> None:
        """End the process and its group, which has the programs that it has started."""
        for kill in (os.kill, os.killpg):  # in its first moments, it leads no group
            with suppress(ProcessLookupError, PermissionError):
                kill(self._pid, signal.SIGTERM)
        try:
            await asyncio.wait_for(self._reader.read(), _EXIT_SECONDS)
        except TimeoutError:
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(self._pid, signal.SIGKILL)
        except ConnectionError:
            pass
