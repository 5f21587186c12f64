"""The asyncssh connection to one host, after the login. Each program runs in a session of its own."""

import asyncio
import base64
import hashlib
import socket
import struct
from collections.abc import Awaitable, Callable, Sequence
from typing import Any, cast

import asyncssh
from asyncssh import constants

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import SUBSYSTEM, ConnectionOptions
from pyplay.transport.connection.peer import HostKey
from pyplay.transport.connection.shells import command_line
from pyplay.transport.connection.ssh.acks import acknowledge_as_usual
from pyplay.transport.connection.ssh.failures import text_of
from pyplay.transport.connection.ssh.process import RAW_TERMINAL_MODES, SshProcess

SESSION_TIMEOUT = 30.0
"""Seconds that a server gets to open a session. That is generous, as it only has to start a process."""
MAX_CONNECTIONS = 8  # per host; more than one is needed only if the server limits sessions (MaxSessions)

SLOW_ROUND_TRIP = 0.005
"""The round-trip time, in seconds, above which saving bytes matters more than saving host CPU time.

A new TCP connection sends only about 14 KB before it waits for an acknowledgement (RFC 6928). So a longer first message
costs an extra round trip.
"""

_SHELL_SIZE = 511, 1000  # columns and lines, so that a device seldom wraps or pages
_TCP_INFO_SIZE = 152
# The offset of `tcpi_min_rtt` (microseconds) in linux/tcp.h. The minimum is used because the average would include a
# busy host's delays.
_MIN_RTT_OFFSET = 148


class SshConnection:
    """Starts programs on one host over SSH; a second connection is made if the server allows no more sessions."""

    def __init__(
        self,
        options: ConnectionOptions,
        first: asyncssh.SSHClientConnection,
        login: Callable[[], Awaitable[asyncssh.SSHClientConnection]],
        *,
        checks_keys: bool,
        patience: float,
    ) -> None:
        self._options = options
        self.host_key = _host_key(first, is_checked=checks_keys)
        self.patience = patience
        self._connections = [first]
        self._login = login
        self._login_lock = asyncio.Lock()
        self._failure: HostUnreachable | None = None  # from the last failed additional login
        self._closed = False

    @property
    def offered_keys(self) -> set[str]:
        """The SHA-256 fingerprints of the keys with which the login may have been made."""
        pairs: Sequence[asyncssh.SSHKeyPair] = self._connections[0].get_extra_info("offered_keys")
        digests = (hashlib.sha256(pair.key_public_data).digest() for pair in pairs)
        return {"SHA256:" + base64.b64encode(digest).decode().rstrip("=") for digest in digests}

    @property
    def alive(self) -> bool:
        """Whether at least one of the SSH connections is still open."""
        return not self._closed and any(not connection.is_closed() for connection in self._connections)

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> SshProcess:
        """Start `argv` on the host, quoted for its login shell."""
        request: dict[str, Any]
        if not argv:
            request = {"request_pty": "force", "term_type": "vt100", "term_size": _SHELL_SIZE}
        elif argv[0] == SUBSYSTEM:
            request = {"subsystem": argv[1]}
        else:
            request = {"command": command_line(argv, self._options.shell_type)}
        tried = 0
        while True:
            while tried < len(self._connections):
                process = await self._session(self._connections[tried], request, pty=pty and "command" in request)
                if process is not None:
                    return process
                if "command" not in request:  # a device has one session, so another login would not help
                    raise self._lost(None, f"the server refuses to start {request.get('subsystem', 'a shell')}")
                tried += 1
            await self._add_connection(tried)

    async def _add_connection(self, tried: int) -> None:
        """Open another connection, after the first `tried` ones refused a session. Raises HostUnreachable.

        If another task has just opened one, this does nothing. If that task's login failed, its error is raised here.
        """
        earlier_failure = self._failure
        async with self._login_lock:
            if tried == MAX_CONNECTIONS:
                raise self._lost(
                    None, "the server refuses to open a session (MaxSessions, or the user's process limit?)"
                )
            if tried < len(self._connections):
                return
            if self._failure is not None and self._failure is not earlier_failure:
                raise self._failure
            try:
                self._connections.append(await self.log_in_again())
            except HostUnreachable as error:
                self._failure = error
                raise

    async def log_in_again(self) -> asyncssh.SSHClientConnection:
        """Return another connection to the same server, which the caller closes. Raises HostUnreachable."""
        connection = await self._login()
        if _host_key(connection, is_checked=self.host_key.is_checked) != self.host_key:
            connection.close()
            raise self._lost(None, "the server showed another host key for a second connection")
        return connection

    @property
    def has_high_latency(self) -> bool:
        """Whether the round-trip time is long or unknown."""
        return is_far(self._connections[0])

    async def close(self) -> None:
        """Close the connections; remote programs see end-of-file."""
        self._closed = True
        for connection in self._connections:
            connection.close()
        await asyncio.gather(*(_wait_closed(connection) for connection in self._connections))

    async def _session(
        self, connection: asyncssh.SSHClientConnection, request: dict[str, Any], *, pty: bool
    ) -> SshProcess | None:
        """Start what `request` names in a new session. Return None if this connection accepts no more sessions."""
        if not self.alive:
            raise self._lost(None)
        if connection.is_closed():
            return None
        pty_options: dict[str, Any] = (
            {"request_pty": "force", "term_type": "dumb", "term_modes": RAW_TERMINAL_MODES} if pty else {}
        )
        open_session: Any = getattr(connection, "create_session")  # noqa: B009  # its type is only partly known
        try:
            async with asyncio.timeout(SESSION_TIMEOUT):
                _, process = await open_session(
                    lambda: SshProcess(self._lost, has_terminal=pty), encoding=None, **request, **pty_options
                )
        except TimeoutError as error:
            connection.abort()
            raise self._lost(None, f"no answer for {SESSION_TIMEOUT:g} s while starting a program") from error
        except asyncssh.ChannelOpenError as error:
            if connection.is_closed():
                raise self._lost(error) from error
            if pty and error.code == constants.OPEN_REQUEST_PTY_FAILED:  # PermitTTY no; most commands need none
                return await self._session(connection, request, pty=False)
            return None
        except (OSError, asyncssh.Error) as error:
            raise self._lost(error) from error
        acknowledge_as_usual(connection)
        return cast("SshProcess", process)

    def _lost(self, error: Exception | None, reason: str = "the connection was closed") -> HostUnreachable:
        if error is not None:
            reason = f"the connection was lost: {text_of(error)}"
        return HostUnreachable(self._options.host, self._options.address, reason)


def _host_key(connection: asyncssh.SSHClientConnection, *, is_checked: bool) -> HostKey:
    key = cast("asyncssh.SSHKey", connection.get_server_host_key())  # only a GSS key exchange has none
    text = f"{key.get_algorithm()} {base64.b64encode(key.public_data).decode()}"
    return HostKey(key.get_fingerprint("sha256"), is_checked, text)


async def _wait_closed(connection: asyncssh.SSHClientConnection) -> None:
    """Wait a little for a connection to close; a dead peer never answers."""
    try:
        async with asyncio.timeout(1):
            await connection.wait_closed()
    except TimeoutError:
        connection.abort()


def is_far(connection: asyncssh.SSHClientConnection) -> bool:
    """Whether the kernel has measured a slow round trip. True if unknown, as outside Linux or behind a jump host."""
    sock = connection.get_extra_info("socket")
    if sock is None or connection.get_extra_info("remote_peername") is not None:
        return True
    try:
        tcp_info = sock.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _TCP_INFO_SIZE)
    except OSError, AttributeError:
        return True
    return (
        len(tcp_info) < _TCP_INFO_SIZE or struct.unpack_from("I", tcp_info, _MIN_RTT_OFFSET)[0] >= SLOW_ROUND_TRIP * 1e6
    )
