"""Fewer, larger writes: what is written to a transport in one turn of the loop leaves in one system call.

asyncssh puts an empty MSG_IGNORE packet before every packet it sends (a measure against attacks on CBC ciphers), each
with a `send` of its own: two system calls and, with TCP_NODELAY, two segments per frame. Collected, a frame is one of
each, and the calls of several tasks that start in the same turn share them.
"""

from __future__ import annotations

import asyncio
from typing import Any

UNSENT = 1 << 28
"""The most bytes that may wait for a server. One that sends requests and never reads the answers is dropped."""


class CoalescingTransport:
    """Wraps a transport, buffering writes and delegating everything else."""

    def __init__(self, transport: asyncio.Transport, limit: int = UNSENT) -> None:
        self._transport, self._limit = transport, limit
        self._pieces: list[bytes] = []
        self._loop = asyncio.get_running_loop()

    def write(self, data: bytes) -> None:
        """Queue `data` for the end of this turn."""
        if not self._pieces:
            self._loop.call_soon(self._flush)
        self._pieces.append(data)

    def close(self) -> None:
        """Flush, then close."""
        self._flush()
        self._transport.close()

    def abort(self) -> None:
        """Close at once."""
        self._pieces.clear()
        self._transport.abort()

    def _flush(self) -> None:
        if self._pieces:
            data = b"".join(self._pieces)
            self._pieces.clear()
            self._transport.write(data)
            if self._transport.get_write_buffer_size() > self._limit:
                self._transport.abort()

    def __getattr__(self, name: str) -> Any:
        """Return the transport's own attribute."""
        return getattr(self._transport, name)
