"""Keep a server that sends a flood of small packets from holding up the other hosts of its worker.

asyncssh handles all packets of one read before it returns to the event loop. That can be 7,000 packets, which take a
fifth of a second. SSH's flow control does not help, because it counts only the bytes of channel data.
"""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, Any

from pyplay.transport.connection.ssh import internals

if TYPE_CHECKING:
    import asyncssh

SMALL_PACKET_BYTES = 1024
BURST_PACKETS = 256
BURST_SECONDS = 0.02
"""The shortest time for one burst of small packets. A worker cannot handle results that fast anyway."""


def pace_small_packets(connection: asyncssh.SSHClientConnection, transport: Any) -> None:
    """Make `connection` pause after each burst of small packets. Call right after connecting.

    `transport` is the socket's transport, or the channel through a jump host.
    """
    if all(
        hasattr(connection, name) for name in (internals.READ_HEADER, internals.READ_BUFFERED, internals.PACKET_LENGTH)
    ):
        setattr(connection, internals.READ_HEADER, _Pacer(connection, transport).read_header)


class _Pacer:
    """Counts the small packets of one connection, and pauses its reading between bursts."""

    def __init__(self, connection: asyncssh.SSHClientConnection, transport: Any) -> None:
        self._connection, self._transport = connection, transport
        self._read_header = getattr(connection, internals.READ_HEADER)
        self._loop = asyncio.get_running_loop()
        self._count, self._burst_start = 0, self._loop.time()
        self._paused = False

    def read_header(self) -> bool:
        """Read the next packet's header, and return whether asyncssh should go on with its buffer."""
        if self._count >= BURST_PACKETS:
            if not self._paused:
                self._paused = True
                self._transport.pause_reading()
                self._loop.call_at(self._burst_start + BURST_SECONDS, self._resume)
            return False
        if not self._read_header():
            return False
        self._count += getattr(self._connection, internals.PACKET_LENGTH) < SMALL_PACKET_BYTES
        return True

    def _resume(self) -> None:
        self._count, self._burst_start, self._paused = 0, self._loop.time(), False
        if self._connection.is_closed():
            return
        getattr(self._connection, internals.READ_BUFFERED)()
        if not self._paused:
            self._transport.resume_reading()
