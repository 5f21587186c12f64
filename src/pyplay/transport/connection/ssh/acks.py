"""Save 40 ms per login by sending TCP acknowledgements at once, until the server runs its first program.

Until then, sshd leaves Nagle's algorithm on, and so holds back a small packet until the previous one is acknowledged.
After a login, sshd sends two packets in a row: its host keys and the channel confirmation. Our kernel delays the
acknowledgement of the first packet by 40 ms, in case it can be combined with a reply. The second packet is delayed as a
result.

TCP_QUICKACK (see tcp(7)) turns that delay off. The kernel soon resets the option, so it is set again after every
receive. Once the first program runs, sshd sets TCP_NODELAY, and the option is no longer needed.
"""

import socket
from typing import Any

lazy import asyncssh

from pyplay.transport.connection.ssh import internals

_TCP_QUICKACK: int | None = getattr(socket, "TCP_QUICKACK", None)  # Linux only


def acknowledge_at_once(connection: asyncssh.SSHClientConnection, option: int | None = _TCP_QUICKACK) -> None:
    """Acknowledge all data on `connection` immediately. Call right after connecting."""
    sock: Any = connection.get_extra_info("socket")
    receive: Any = getattr(connection, internals.RECEIVE, None)
    if option is None or receive is None or sock is None or sock.family not in (socket.AF_INET, socket.AF_INET6):
        return

    def received(data: bytes, *more: Any) -> None:
        receive(data, *more)
        if sock.fileno() >= 0:
            sock.setsockopt(socket.IPPROTO_TCP, option, 1)

    setattr(connection, internals.RECEIVE, received)


def acknowledge_as_usual(connection: asyncssh.SSHClientConnection) -> None:
    """Restore delayed acknowledgements, which piggyback on the next outgoing data."""
    vars(connection).pop(internals.RECEIVE, None)
