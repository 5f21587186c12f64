"""The requests of a login by key, and how a refusal is reported."""

from __future__ import annotations

import shutil
import subprocess
from typing import TYPE_CHECKING, Any

import asyncssh
import pytest
from embedded_hosts import EmbeddedHost
from hosts import drive, embedded, ssh_options
from profiled import calls_of
from waiting import wait_until

from pyplay.base.diagnostics.errors import HostUnreachable

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from pathlib import Path

SIGNED, ASKED, NONE = ("publickey", True), ("publickey", False), ("none", False)

Requests = list[tuple[str, bool]]


@pytest.fixture
def requests() -> Iterator[Requests]:
    """Yield the login requests that clients send: the method, and whether the request is signed."""

    def read(arguments: Mapping[str, Any]) -> tuple[str, bool]:
        return arguments["method"].decode().removesuffix("-hostbound-v00@openssh.com"), arguments["key"] is not None

    with calls_of(asyncssh.SSHClientConnection.send_userauth_request, read) as calls:
        yield calls


def log_in(
    tmp_path: Path,
    *,
    refused: str = "",
    keys: bool = True,
    host_class: type[EmbeddedHost] = EmbeddedHost,
    **changes: Any,
) -> None:
    """Log in to a host that accepts the key or not. `refused` is the expected error message."""

    async def go() -> None:
        async with embedded(tmp_path, host_class=host_class, keys=keys) as (fleet, connector):
            options = ssh_options(fleet, fleet.hosts[0], **changes)
            if refused:
                with pytest.raises(HostUnreachable, match=refused):
                    await connector.open(options)
            else:
                await connector.open(options)

    drive(go())


def test_a_refusal_is_reported_as_usual(tmp_path: Path, requests: Requests) -> None:
    log_in(tmp_path, keys=False, refused=r"login as demo was refused \(tried: \S+\)")
    assert requests == [NONE]  # the server lists no method that takes a key


@pytest.mark.parametrize(
    "changes",
    [
        pytest.param({}, id="only a key"),
        pytest.param({"password": "demo-pass"}, id="there is a password too"),
        pytest.param({"ssh_extra_args": "-o PreferredAuthentications=publickey"}, id="the order is told"),
        pytest.param({"ssh_extra_args": "-o GSSAPIAuthentication=yes"}, id="Kerberos is allowed"),
    ],
)
def test_a_key_is_the_first_method_tried(tmp_path: Path, requests: Requests, changes: dict[str, Any]) -> None:
    log_in(tmp_path, **changes)
    assert requests == [NONE, ASKED, SIGNED]


@pytest.fixture
def agent(tmp_path: Path) -> Iterator[str]:
    """Yield the socket of an ssh-agent without keys."""
    path = str(tmp_path / "agent")
    process = subprocess.Popen(["ssh-agent", "-D", "-a", path], stdout=subprocess.DEVNULL)
    assert wait_until((tmp_path / "agent").exists)
    yield path
    process.terminate()
    process.wait()


def add_key(agent: str, path: Path) -> None:
    subprocess.run(["ssh-add", str(path)], env={"SSH_AUTH_SOCK": agent}, check=True, capture_output=True)


@pytest.mark.skipif(shutil.which("ssh-agent") is None, reason="needs ssh-agent")
def test_an_agent_key_is_offered_before_it_signs(tmp_path: Path, requests: Requests, agent: str) -> None:
    """The agent may prompt for each signature, so none is made for a server that rejects the key."""

    async def go() -> None:
        async with embedded(tmp_path) as (fleet, connector):
            add_key(agent, fleet.key_file)
            words = f"-F none -o UserKnownHostsFile={fleet.known_hosts} -o IdentityAgent={agent}"
            options = ssh_options(fleet, fleet.hosts[0], private_key_file=None, ssh_common_args=words)
            await connector.open(options)

    drive(go())
    assert requests == [NONE, ASKED, SIGNED]


def test_one_failure_that_ends_the_login_is_a_refusal(tmp_path: Path) -> None:
    """`MaxAuthTries 1`: the server disconnects at the key, before it can list other methods."""

    class Server(asyncssh.SSHServer):
        def connection_made(self, conn: asyncssh.SSHServerConnection) -> None:
            self.connection = conn

        def public_key_auth_supported(self) -> bool:
            return True

        def validate_public_key(self, *_: Any) -> bool:
            self.connection.disconnect(2, "Too many authentication failures")
            return False

    class Host(EmbeddedHost):
        server_factory = Server

    log_in(tmp_path, host_class=Host, refused=r"login as demo was refused \(tried: \S+\)")
