"""Handle servers that drop new connections while too many logins are in progress (sshd's MaxStartups).

Such a server closes the connection before sending its banner. The dropped login waits and retries. From then on, this
worker makes only one login at a time to that server, which matters when many hosts share a server or a jump host.

Source: sshd_config(5), MaxStartups.
"""

from __future__ import annotations

import asyncio
import random
from typing import TYPE_CHECKING, TypeVar

from pyplay.base.diagnostics.errors import HostUnreachable

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Hashable

    from pyplay.transport.connection.login.target import SshTarget

RETRY_DELAYS = (0.25, 0.5, 1.0, 2.0, 2.0, 2.0)
"""Seconds between retries, shortened at random so that logins do not retry together."""

T = TypeVar("T")


class DroppedBeforeBanner(ConnectionError):  # noqa: N818  # named like HostUnreachable
    """The server closed the connection before sending its banner."""

    def __str__(self) -> str:
        return (
            "the server closed the connection several times before its greeting (MaxStartups, or it refuses this "
            "address)"
        )


class LoginQueues:
    """One worker's login queues, per server and route. A jump host has its own queue."""

    def __init__(self, pauses: tuple[float, ...] = RETRY_DELAYS) -> None:
        self._pauses = pauses
        self._queues: dict[Hashable, _LoginQueue] = {}

    async def enter(self, server: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        """Call `login` and return its result. If the server drops the connection, retry a few times before giving up.

        `server` is a key from `server_key`. If logins to that server are queued, this login holds up the others for at
        most `seconds`.
        """
        for pause in self._pauses:
            try:
                return await self._login_once(server, login, seconds)
            except HostUnreachable as error:
                if not isinstance(error.__cause__, DroppedBeforeBanner):
                    raise
            if server not in self._queues or self._queues[server].stalled:
                self._queues[server] = _LoginQueue()
            await asyncio.sleep(pause * random.uniform(0.5, 1))  # noqa: S311  # jitter, not cryptography
        return await self._login_once(server, login, seconds)

    async def _login_once(self, server: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        queue = self._queues.get(server)
        return await (login() if queue is None else queue.run(login, seconds))


class _LoginQueue:
    """Runs logins one at a time.

    If one login stalls, all waiting ones are released at once. Otherwise their timeouts would add up.
    """

    def __init__(self) -> None:
        self._position = asyncio.Semaphore()
        self.stalled = False

    async def run(self, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        """Wait for the earlier logins, then log in. Mark the queue as stalled if the login takes over `seconds`."""
        async with self._position:
            if not self.stalled:
                timer = asyncio.get_running_loop().call_later(seconds, self._stall)
                try:
                    return await login()
                finally:
                    timer.cancel()
        return await login()

    def _stall(self) -> None:
        self.stalled = True
        self._position.release()


def server_key(target: SshTarget) -> Hashable:
    """Return the key that identifies a server and the route to it."""
    return target.address, target.port, target.jumps, target.proxy_command
