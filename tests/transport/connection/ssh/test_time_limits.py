"""How long logins may take."""

from __future__ import annotations

import socket
from typing import TYPE_CHECKING, Any

import asyncssh
import pytest
from embedded_hosts import EmbeddedHost
from hosts import drive, embedded, ssh_options, ssh_transport
from waiting import skip

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.open import Connector
from pyplay.transport.connection.ssh.time_limits import SlowLogin

if TYPE_CHECKING:
    from pathlib import Path


class SlowServer(asyncssh.SSHServer):
    """Takes 12 s to accept a key, like a server that queries a directory."""

    delay = 12

    def public_key_auth_supported(self) -> bool:
        return True

    async def validate_public_key(self, *_: Any) -> bool:
        await skip(self.delay)
        self.delay = 0  # a key is checked twice
        return True


class SlowHost(EmbeddedHost):
    server_factory = SlowServer


def test_authentication_may_take_longer_than_the_connect_timeout(tmp_path: Path) -> None:
    async def go() -> None:
        async with embedded(tmp_path, host_class=SlowHost) as (fleet, connector):
            assert (await connector.open(ssh_options(fleet, fleet.hosts[0], timeout=8))).alive

    drive(go())


def test_authentication_has_a_time_limit(tmp_path: Path) -> None:

    async def go() -> None:
        async with embedded(tmp_path, host_class=SlowHost) as (fleet, _), ssh_transport(login_timeout=10) as transport:
            with pytest.raises(HostUnreachable, match=r"port \d+: the login did not finish within 10 s") as caught:
                await transport.connect(ssh_options(fleet, fleet.hosts[0], timeout=8))
            assert isinstance(caught.value.__cause__, SlowLogin)

    drive(go())


def test_a_silent_server_is_distinguished_from_a_missing_one() -> None:
    """A silent server may only be busy, so it is worth another try when the load is lower."""

    async def go() -> None:
        with socket.create_server(("127.0.0.1", 0)) as server:  # accepts connections, and never reads them
            port = server.getsockname()[1]
            options = ConnectionOptions(host="h", address="127.0.0.1", port=port, ssh_args="-F none", timeout=0.1)
            connector = Connector()
            with pytest.raises(HostUnreachable, match=rf"no answer from port {port} within 0.1 s") as caught:
                await connector.open(options)
            assert isinstance(caught.value.__cause__, SlowLogin)
        with pytest.raises(HostUnreachable, match="Conn") as caught:
            await connector.open(options)
        assert not isinstance(caught.value.__cause__, SlowLogin)
        await connector.close()

    drive(go())
