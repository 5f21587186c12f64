"""Packets that arrive before the first program runs are acknowledged at once. After that the kernel decides."""

from __future__ import annotations

import socket
from typing import TYPE_CHECKING, Any

import pytest
from hosts import drive, embedded, ssh_options

from pyplay.transport.connection.ssh.acks import acknowledge_as_usual, acknowledge_at_once

if TYPE_CHECKING:
    from pathlib import Path

QUICKACK = 12  # as on Linux


class Wire:
    """A socket that records the options set on it."""

    def __init__(self, family: int = socket.AF_INET) -> None:
        self.family, self.number, self.asked = family, 5, 0

    def fileno(self) -> int:
        return self.number

    def setsockopt(self, *what: int) -> None:
        assert what == (socket.IPPROTO_TCP, QUICKACK, 1)
        self.asked += 1


class Connection:
    """A minimal fake connection."""

    def __init__(self, wire: Wire | None) -> None:
        self.wire, self.got = wire, b""

    def get_extra_info(self, name: str) -> Any:
        return {"socket": self.wire}[name]

    def data_received(self, data: bytes) -> None:
        self.got += data


def test_everything_is_acknowledged_until_quick_acks_are_turned_off() -> None:
    wire = Wire()
    connection: Any = Connection(wire)
    acknowledge_at_once(connection, QUICKACK)
    for data in (b"a", b"b"):
        connection.data_received(data)
    assert wire.asked == 2
    wire.number = -1  # the received data closed it
    connection.data_received(b"c")
    wire.number = 5
    for _ in range(2):
        acknowledge_as_usual(connection)
        connection.data_received(b"d")
    assert (connection.got, wire.asked) == (b"abcdd", 2)


@pytest.mark.parametrize("wire", [None, Wire(socket.AF_UNIX)], ids=["tunnel", "proxy command"])
def test_a_socket_that_is_not_tcp_is_left_alone(wire: Wire | None) -> None:
    connection: Any = Connection(wire)
    acknowledge_at_once(connection, QUICKACK)
    connection.data_received(b"a")
    assert connection.got == b"a"
    assert wire is None or wire.asked == 0


def test_a_system_without_the_option_is_left_alone() -> None:
    connection: Any = Connection(Wire())
    acknowledge_at_once(connection, None)
    assert "data_received" not in vars(connection)


@pytest.mark.skipif(not hasattr(socket, "TCP_QUICKACK"), reason="only Linux has the option")
def test_a_login_acknowledges_until_its_first_program_runs(tmp_path: Path) -> None:

    async def go() -> list[bool]:
        async with embedded(tmp_path) as (fleet, connector):
            connection: Any = await connector.open(ssh_options(fleet, fleet.hosts[0]))
            [own] = connection._connections
            found = ["data_received" in vars(own)]
            process = await connection.start(["true"])
            await process.wait()
            return [*found, "data_received" in vars(own)]

    assert drive(go()) == [True, False]
