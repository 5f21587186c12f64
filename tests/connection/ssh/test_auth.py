"""A login by key sends as few requests as possible, and still tries every other method."""

from __future__ import annotations

import shutil
import subprocess
from typing import TYPE_CHECKING, Any

import asyncssh
import pytest
from asyncssh import auth
from embedded_hosts import EmbeddedHost
from hosts import drive, embedded, ssh_options
from profiled import calls_of
from waiting import wait_until

from pyplay.connection.ssh.tickets import has_gssapi
from pyplay.diagnostics.errors import HostUnreachable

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


@pytest.fixture
def open_door(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make servers accept the method `none`, even after another method was refused."""

    async def welcome(self: Any, _packet: Any) -> None:
        await self._conn.send_userauth_success()

    # Patched: the server of asyncssh has no public way to accept `none` after a refusal.
    null: Any = getattr(auth, "_server_auth_handlers")[b"none"]  # noqa: B009  # a name of asyncssh's own
    monkeypatch.setattr(null, "supported", classmethod(lambda _cls, _conn: True))
    monkeypatch.setattr(null, "_start", welcome)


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


def test_a_key_is_one_signed_request(tmp_path: Path, requests: Requests) -> None:
    log_in(tmp_path)
    assert requests == [SIGNED]


@pytest.mark.usefixtures("open_door")
def test_none_is_tried_if_the_key_is_rejected(tmp_path: Path, requests: Requests) -> None:
    log_in(tmp_path, keys=False)
    assert requests == [SIGNED, NONE]


def test_a_refusal_is_reported_as_usual(tmp_path: Path, requests: Requests) -> None:
    log_in(tmp_path, keys=False, refused=r"login as demo was refused \(tried: \S+\)")
    assert requests == [SIGNED, NONE]


@pytest.mark.parametrize(
    "changes",
    [
        pytest.param({"password": "demo-pass"}, id="there is a password too"),
        pytest.param({"ssh_extra_args": "-o PreferredAuthentications=publickey"}, id="the order is told"),
    ],
)
def test_methods_are_queried_first_if_others_may_apply(
    tmp_path: Path, requests: Requests, changes: dict[str, Any]
) -> None:
    log_in(tmp_path, **changes)
    assert requests == [NONE, SIGNED]


@pytest.mark.parametrize(("library", "asked"), [(False, [SIGNED]), (True, [NONE, SIGNED])])
def test_kerberos_is_another_method_if_its_library_is_installed(
    tmp_path: Path, requests: Requests, monkeypatch: pytest.MonkeyPatch, *, library: bool, asked: Requests
) -> None:
    if library:
        (tmp_path / "gssapi.py").touch()
        monkeypatch.syspath_prepend(tmp_path)
    elif has_gssapi():
        pytest.skip("python-gssapi is installed")
    has_gssapi.cache_clear()
    try:
        log_in(tmp_path, ssh_extra_args="-o GSSAPIAuthentication=yes")
    finally:
        has_gssapi.cache_clear()
    assert requests == asked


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
    assert requests == [ASKED, SIGNED]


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
