"""Log in again where ansible-core would, because a project has turned off shared SSH connections.

sshd fixes the user's groups, shell, limits and environment for a whole connection. Without sharing, each task has a
connection of its own, and sees what earlier tasks did to those. pyplay keeps the connection until they have changed,
and looks after each call that may have changed the host.
"""

import asyncio
from collections import Counter, defaultdict
from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager

from pyplay.base.blocking import refuse_ahead
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import DEFAULT_SHELL, Connection, ConnectionOptions
from pyplay.transport.connection.become.start import NotStarted, start_program
lazy from pyplay.base.source.shapes import Result
lazy from pyplay.tasks.hosts.connections import Connections

_MARKER = "PYPLAY-LOGIN"
_READ_AT_LOGIN = (
    'id "$USER"; getent passwd "$USER"; cat ~/.pam_environment /etc/environment /etc/default/locale /etc/locale.conf '
    "/etc/login.defs /etc/pam.d/* /etc/security/*.conf /etc/security/limits.d/*"
)
_PRINT_CHECKSUM = f'echo; echo {_MARKER} "$( ({_READ_AT_LOGIN}) 2>/dev/null | cksum)"'


class _Login:
    def __init__(self) -> None:
        self.checking = asyncio.Lock()
        self.open_calls = 0
        self.changes: int | None = None  # of the host, when the checksum was taken
        self.checksum = ""


class FreshLogins:
    """Replaces those of a worker's `connections` that a new login would differ from."""

    def __init__(self, connections: Connections) -> None:
        self._connections = connections
        self._logins: defaultdict[ConnectionOptions, _Login] = defaultdict(_Login)
        self._changes: Counter[tuple[str, int | None]] = Counter()

    @asynccontextmanager
    async def for_call(self, options: ConnectionOptions, owner: str) -> AsyncGenerator[Result]:
        """Close the connection if it is outdated and idle, and keep it during the block. Raises HostUnreachable.

        The call counts as a change of the host, for all its users, unless it clears `changed` in what this yields.
        """
        login = self._logins[options]
        changes = self._changes[options.address, options.port]
        if changes != login.changes:
            refuse_ahead()
        async with login.checking:
            if changes != login.changes and not login.open_calls:
                checksum = await _checksum(await self._connections.connection(options, owner))
                if login.changes is not None and checksum != login.checksum:
                    await self._connections.drop(options)
                login.changes, login.checksum = changes, checksum
        login.open_calls += 1
        effect: Result = {"changed": True}
        try:
            yield effect
        finally:
            self._changes[options.address, options.port] += bool(effect["changed"])
            login.open_calls -= 1


async def _checksum(connection: Connection) -> str:
    """Return a checksum of what a login reads, or "" if the host gives none."""
    try:
        started = await start_program(connection, None, [DEFAULT_SHELL, "-c", _PRINT_CHECKSUM], marker=_MARKER)
    except NotStarted, HostUnreachable:
        return ""
    started.process.close()
    return started.line
