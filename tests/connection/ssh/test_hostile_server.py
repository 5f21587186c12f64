"""A server that breaks the SSH protocol itself cannot make the controller hold unlimited data."""

from __future__ import annotations

import asyncio
import socket

import pytest

from pyplay.connection.base import ConnectionOptions
from pyplay.connection.ssh.coalesce import CoalescingTransport
from pyplay.connection.ssh.transport import SshTransport
from pyplay.diagnostics.errors import HostUnreachable


def test_a_packet_of_two_gigabytes_is_refused_at_its_header() -> None:
    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        writer.write(b"SSH-2.0-x\r\n\x7f\xff\xff\xfc" + bytes(60))
        await reader.read()
        writer.close()

    async def log_in() -> None:
        async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
            port, transport = server.sockets[0].getsockname()[1], SshTransport()
            try:
                await transport.connect(ConnectionOptions(host="h", address="127.0.0.1", port=port))
            finally:
                await transport.close()

    with pytest.raises(HostUnreachable, match="packet size exceeded"):
        asyncio.run(log_in())


def test_a_server_that_never_reads_is_dropped() -> None:
    async def is_dropped(ours: socket.socket) -> bool:
        transport, _ = await asyncio.get_running_loop().create_connection(asyncio.Protocol, sock=ours)
        CoalescingTransport(transport, limit=1 << 20).write(bytes(1 << 23))
        await asyncio.sleep(0)
        return transport.is_closing()

    ours, theirs = socket.socketpair()
    with ours, theirs:
        assert asyncio.run(is_dropped(ours))
