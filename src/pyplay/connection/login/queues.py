"""Servers that hang up on newcomers while too many are logging in: sshd's MaxStartups.

They close the connection before they greet. Whoever was turned away waits and knocks again, and from then on the logins
of this worker at that server go one at a time. Source: sshd_config(5), MaxStartups.
"""

from __future__ import annotations

import asyncio
import random
from typing import TYPE_CHECKING, TypeVar

from pyplay.diagnostics.errors import HostUnreachable

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Hashable

    from pyplay.connection.login.target import SshTarget

PAUSES = (0.25, 0.5, 1.0, 2.0, 2.0, 2.0)
"""Seconds between knocks; each is shortened by chance, lest all knock together again."""

T = TypeVar("T")


class TurnedAway(ConnectionError):  # noqa: N818  # the fact, as HostUnreachable
    """The server closed the connection before it greeted."""

    def __str__(self) -> str:
        return "the server hung up before it greeted, several times (MaxStartups, or it does not serve this address)"


class LoginQueues:
    """The servers that one worker logs in to, each with the way there: a jump host is a door of its own."""

    def __init__(self) -> None:
        self._queues: dict[Hashable, _LoginQueue] = {}

    async def enter(self, door: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        """Return what `login` returns; if it is turned away, call it again after a pause, in the end raise its error.

        Other logins wait for this one for at most `seconds`.
        """
        for pause in PAUSES:
            try:
                return await self._one(door, login, seconds)
            except HostUnreachable as error:
                if not isinstance(error.__cause__, TurnedAway):
                    raise
            if door not in self._queues or self._queues[door].stalled:
                self._queues[door] = _LoginQueue()
            await asyncio.sleep(pause * random.uniform(0.5, 1))  # noqa: S311  # spreads logins, no secret
        return await self._one(door, login, seconds)

    async def _one(self, door: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        queue = self._queues.get(door)
        return await (login() if queue is None else queue.run(login, seconds))


class _LoginQueue:
    """Runs logins one at a time until one stalls; then all go at once, or each would time out after the other."""

    def __init__(self) -> None:
        self._turn = asyncio.Semaphore()
        self.stalled = False

    async def run(self, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        """Wait for a turn and log in; the queue has stalled if the login takes longer than `seconds`."""
        async with self._turn:
            if not self.stalled:
                timer = asyncio.get_running_loop().call_later(seconds, self._stall)
                try:
                    return await login()
                finally:
                    timer.cancel()
        return await login()

    def _stall(self) -> None:
        self.stalled = True
        self._turn.release()


def door_of(target: SshTarget) -> Hashable:
    """Return what tells a server and the way there from others."""
    return target.address, target.port, target.jumps, target.proxy_command
