"""The steps of logins, with real servers: each line names its host, and none holds a password or a command."""

from __future__ import annotations

import asyncio
import shutil
from typing import TYPE_CHECKING

import pytest
from hosts import drive, embedded, ssh_options

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.login_trace import LoginTrace
from pyplay.transport.connection.open import Connector

if TYPE_CHECKING:
    from pathlib import Path

    from pyplay.transport.connection.base import ConnectionOptions

OPENSSH = pytest.param("openssh", marks=pytest.mark.skipif(not shutil.which("ssh"), reason="needs ssh"))


@pytest.mark.parametrize("protocol", [False, True])
@pytest.mark.parametrize("kind", ["ssh", OPENSSH])
def test_logins_at_once(tmp_path: Path, kind: str, *, protocol: bool) -> None:
    lines: list[str] = []

    async def run(connector: Connector, options: ConnectionOptions) -> None:
        process = await (await connector.open(options)).start(["sh", "-c", ": private\necho private"])
        assert await process.read(100) == b"private\n"
        await process.wait()

    async def go() -> None:
        async with embedded(tmp_path, 2, keys=False) as (fleet, _):
            connector = Connector(trace=LoginTrace(lambda note: lines.append(note.message), protocol=protocol))
            logins = [ssh_options(fleet, host, kind=kind, password="demo-pass") for host in fleet.hosts]
            try:
                await asyncio.gather(*(run(connector, options) for options in logins))
            finally:
                await connector.close()

    drive(go())
    for host in ("<e1>", "<e2>"):
        own = [line for line in lines if line.startswith(host)]
        assert sum("Authenticated to" in line or line.endswith(" succeeded") for line in own) == 1
        assert any("channel 0" in line for line in own) is protocol
    assert not [line for line in lines if "demo-pass" in line or ": private" in line or "echo private" in line]


def test_a_missing_proxy_program_is_named(tmp_path: Path) -> None:
    async def go() -> None:
        async with embedded(tmp_path) as (fleet, connector):
            options = ssh_options(fleet, fleet.hosts[0], ssh_extra_args="-o 'ProxyCommand=no-such-proxy %h'")
            with pytest.raises(HostUnreachable, match="program `no-such-proxy` was not found on the controller"):
                await connector.open(options)

    drive(go())
