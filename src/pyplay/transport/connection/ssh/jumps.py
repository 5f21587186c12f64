"""Connections to jump hosts. Hosts behind the same jump host share a connection to it, up to a limit."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Generator
from contextlib import contextmanager
from dataclasses import field

lazy import asyncssh

from pyplay.base.dataclass import dataclass
lazy from pyplay.transport.connection.base import ConnectionOptions

MAX_HOSTS_PER_JUMP = 200  # sshd needs a file descriptor for each host, and is usually limited to 1024


@dataclass(eq=False, slots=True)
class SharedJump:
    """One connection to a jump host, or its pending login, and the number of hosts that use it."""

    login: asyncio.Task[asyncssh.SSHClientConnection]
    host_count: int = 0

    @property
    def lost(self) -> bool:
        """Whether the login failed or the connection has closed."""
        task = self.login
        return task.done() and (task.cancelled() or task.exception() is not None or task.result().is_closed())


@dataclass(slots=True)
class JumpSlot:
    """One host's share of a jump connection. Releasing it more than once has no effect."""

    connection: asyncssh.SSHClientConnection
    jump: SharedJump
    released: bool = False

    @contextmanager
    def release_on_error(self) -> Generator[None]:
        """Release the slot only if the enclosed code fails."""
        try:
            yield
        except BaseException:
            self.release()
            raise

    def release(self) -> None:
        """Release the slot."""
        if not self.released:
            self.released = True
            self.jump.host_count -= 1


@dataclass(slots=True)
class JumpPool:
    """The jump host connections of one worker, by their options. `login` opens a new one."""

    login: Callable[[ConnectionOptions], Awaitable[asyncssh.SSHClientConnection]]
    capacity: int = MAX_HOSTS_PER_JUMP
    _jumps: dict[ConnectionOptions, list[SharedJump]] = field(
        default_factory=dict["ConnectionOptions", "list[SharedJump]"]
    )

    async def acquire(self, options: ConnectionOptions) -> JumpSlot:
        """Return a slot on a connection to the jump host `options`. Errors from `login` propagate."""
        jumps = self._jumps[options] = [jump for jump in self._jumps.get(options, ()) if not jump.lost]
        jump = next((jump for jump in jumps if jump.host_count < self.capacity), None)
        if jump is None:
            jump = SharedJump(asyncio.ensure_future(self.login(options)))
            jumps.append(jump)
        jump.host_count += 1
        try:
            return JumpSlot(await asyncio.shield(jump.login), jump)
        except BaseException:
            jump.host_count -= 1
            raise

    def close(self) -> None:
        """Close all connections, and cancel pending logins."""
        for jump in (jump for jumps in self._jumps.values() for jump in jumps):
            jump.login.cancel()
            if not jump.lost and jump.login.done():
                jump.login.result().close()
        self._jumps.clear()
