"""Combine all writes to a transport from one iteration of the event loop into one system call.

asyncssh sends an empty MSG_IGNORE packet before every packet, to protect CBC ciphers, and calls `send` for each. So one
message costs two system calls and, with TCP_NODELAY, two TCP segments. Combining the writes halves both. If several
tasks send messages in the same iteration, those messages also share one call.
"""

import asyncio
from typing import Any

MAX_UNSENT_BYTES = 1 << 28
"""The maximum number of bytes to buffer for a server. If it stops reading and this fills up, we disconnect."""


class CoalescingTransport:
    """Wraps a transport and buffers its writes. It has the methods that asyncssh calls."""

    def __init__(self, transport: asyncio.Transport, limit: int = MAX_UNSENT_BYTES) -> None:
        self._transport, self._limit = transport, limit
        self._pieces: list[bytes] = []
        self._loop = asyncio.get_running_loop()
        self.pause_reading, self.resume_reading = transport.pause_reading, transport.resume_reading

    def write(self, data: bytes) -> None:
        """Queue `data`, to be sent in the next iteration of the event loop."""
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

    def get_extra_info(self, name: str, default: Any = None) -> Any:
        """Return what the transport knows as `name`, such as its socket."""
        return self._transport.get_extra_info(name, default)

    def _flush(self) -> None:
        if self._pieces:
            data = b"".join(self._pieces)
            self._pieces.clear()
            self._transport.write(data)
            if self._transport.get_write_buffer_size() > self._limit:
                self._transport.abort()
