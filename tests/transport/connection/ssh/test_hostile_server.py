"""A server that breaks the SSH protocol itself cannot make the controller hold unlimited data, or starve other hosts."""

from __future__ import annotations

import asyncio
import socket

import asyncssh
import pytest

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.ssh.coalesce import CoalescingTransport
from pyplay.transport.connection.ssh.transport import SshTransport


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


class _OpenServer(asyncssh.SSHServer):
    def begin_auth(self, username: str) -> bool:
        return False


def test_a_flood_of_small_packets_leaves_the_event_loop_free_and_loses_nothing() -> None:
    packets = 1024

    def flood(process: asyncssh.SSHServerProcess[bytes]) -> None:
        for _ in range(packets):
            process.stdout.write(b"x")
        process.exit(0)

    async def piece_sizes() -> list[int]:
        key = asyncssh.generate_private_key("ssh-ed25519")
        server = await asyncssh.listen(
            "127.0.0.1", 0, server_factory=_OpenServer, server_host_keys=[key], process_factory=flood, encoding=None
        )
        transport = SshTransport()
        arguments = "-F /dev/null -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null"
        options = ConnectionOptions(host="h", address="127.0.0.1", port=server.get_port(), ssh_common_args=arguments)
        sizes: list[int] = []
        async with server:
            connection = await transport.connect(options)
            process = await connection.start(["flood"])
            while piece := await process.read(packets):
                sizes.append(len(piece))
            await connection.close()
            await transport.close()
        return sizes

    sizes = asyncio.run(piece_sizes())
    assert sum(sizes) == packets
    assert max(sizes) <= packets // 2
