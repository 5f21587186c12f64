"""Decide whether a connection has high latency, from the round-trip time that the kernel has measured."""

from __future__ import annotations

import socket
import struct
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import asyncssh

SLOW_ROUND_TRIP = 0.005
"""The round-trip time, in seconds, above which saving bytes matters more than saving host CPU time.

A new TCP connection sends only about 14 KB before it waits for an acknowledgement (RFC 6928). So a longer first message
costs an extra round trip.
"""

_TCP_INFO_SIZE = 152
# The offset of `tcpi_min_rtt` (microseconds) in linux/tcp.h. The minimum is used because the average would include a
# busy host's delays.
_MIN_RTT_OFFSET = 148


def is_far(connection: asyncssh.SSHClientConnection) -> bool:
    """Whether the round trip is slow. True if it is unknown, as it is outside Linux or behind a jump host."""
    sock = connection.get_extra_info("socket")
    if sock is None or connection.get_extra_info("remote_peername") is not None:
        return True
    try:
        tcp_info = sock.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _TCP_INFO_SIZE)
    except (OSError, AttributeError):
        return True
    return (
        len(tcp_info) < _TCP_INFO_SIZE or struct.unpack_from("I", tcp_info, _MIN_RTT_OFFSET)[0] >= SLOW_ROUND_TRIP * 1e6
    )
