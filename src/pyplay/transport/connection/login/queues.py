"""Keep the logins of both SSH clients within the limits of a default sshd.

`MaxStartups` drops new connections while ten others have not authenticated. So the workers together open at most eight
at a time to one first hop, which is the host's own sshd, its bastion, or its ProxyCommand.

A stricter or busier server still drops some, before it sends its banner. The dropped login waits and retries. From then
on, this worker makes only one login at a time to that server.

Recent versions of ssh print the same line for such a drop as for an account that the server rejects. If that line is
all that is known about a jump host, the login is retried only once, unless other logins have got through.

`PerSourcePenalties` blocks an address after three failed logins. So if the built-in client fails where the system's ssh
may succeed, that is tried only once for each server, and not for each inventory name or worker.

Source: sshd_config(5) of OpenSSH 10.0.
"""

import asyncio
import random
import re
from collections.abc import Awaitable, Callable, Hashable

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.login.shared_state import SharedState
from pyplay.transport.connection.login.table import NeedsSsh
lazy from pyplay.transport.connection.login.target import SshTarget

RETRY_DELAYS = (0.25, 0.5, 1.0, 2.0, 2.0, 2.0)
"""Seconds between retries, shortened at random so that logins do not retry together."""

MAX_STARTUPS = 8
STARTUP_SECONDS = 3.0
STARTUP_SHARE = 0.3
"""A login counts against `MAX_STARTUPS` for this share of its timeout, and for at least `STARTUP_SECONDS`.

By then, it is probably waiting for a dead host behind the first hop.
"""

# The ssh that connects through a jump host has no socket, and names its peer as UNKNOWN.
_CLOSED_BY_JUMP_HOST = re.compile(
    r"^(?P<before_banner>kex_exchange_identification: .*\n)?"
    r"(?P<line>Connection (?:closed|reset) by (?!UNKNOWN)\S+ port \d+)\r?$",
    re.MULTILINE,
)


class DroppedBeforeBanner(ConnectionError):  # noqa: N818  # named like HostUnreachable
    """The server closed the connection before sending its banner."""

    def __str__(self) -> str:
        return (
            "the server closed the connection several times before its greeting (MaxStartups, or it refuses this "
            "address)"
        )


class ClosedByJumpHost(PermissionError):  # noqa: N818  # named like HostUnreachable
    """A jump host closed the connection, and may have done so to refuse the login."""


def closed_on_route(output: str) -> DroppedBeforeBanner | ClosedByJumpHost | None:
    """Return how a jump host closed the connection, if it did. `output` is from the ssh that logs in there."""
    match = _CLOSED_BY_JUMP_HOST.search(output)
    if match is None:
        return None
    if match["before_banner"]:
        return DroppedBeforeBanner()
    return ClosedByJumpHost(f"{match['line']}; its log may say why, for example that the account has expired")


class LoginQueues:
    """One worker's login queues, one for each first hop. `shared` connects them with those of the other workers."""

    def __init__(self, pauses: tuple[float, ...] = RETRY_DELAYS, shared: SharedState | None = None) -> None:
        self._shared = shared or SharedState()
        self._pauses = pauses
        self._queues: dict[Hashable, _LoginQueue] = {}
        self._passed: set[Hashable] = set()  # the servers that have let a login through

    async def enter[T](self, server: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        """Call `login` and return its result. If the server drops the connection, retry a few times before giving up.

        `server` is a key from `first_hop`. `seconds` is the login's timeout. If logins to that server are queued, this
        login holds up the others for no longer than that.
        """
        may_be_refused = False
        for pause in self._pauses:
            try:
                return await self._login_once(server, login, seconds)
            except HostUnreachable as error:
                if not isinstance(error.__cause__, (DroppedBeforeBanner, ClosedByJumpHost)):
                    raise
                if isinstance(error.__cause__, ClosedByJumpHost) and server not in self._passed:
                    if may_be_refused:
                        raise
                    may_be_refused = True
            if server not in self._queues or self._queues[server].stalled:
                self._queues[server] = _LoginQueue()
            delay = max(self._pauses) if may_be_refused else pause  # gives the other logins time to get through
            await asyncio.sleep(delay * random.uniform(0.5, 1))  # noqa: S311  # jitter, not cryptography
        return await self._login_once(server, login, seconds)

    async def _login_once[T](self, server: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        async def counted_login() -> T:
            async with self._shared.slot(server, MAX_STARTUPS, max(STARTUP_SECONDS, STARTUP_SHARE * seconds)):
                result = await login()
            self._passed.add(server)
            return result

        queue = self._queues.get(server)
        return await (counted_login() if queue is None else queue.run(counted_login, seconds))

    async def unless_ssh_is_needed[T](self, account: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        """Call `login`, which uses the built-in client. Raises NeedsSsh if an earlier one to `account` has raised that.

        The first login to `account` runs alone, for at most `seconds`.
        """
        if self._shared.note(account) is None:
            async with self._shared.slot(account, 1, seconds):
                if self._shared.note(account) is None:
                    return await self._first_login(account, login, seconds)
        if reason := self._shared.note(account):
            raise NeedsSsh(reason)
        return await login()

    async def _first_login[T](self, account: Hashable, login: Callable[[], Awaitable[T]], seconds: float) -> T:
        """Call `login`, and note why the system's ssh is needed. The note is empty if it is not, or that is unknown."""
        # If the server is silent, the others must not time out one after another.
        timer = asyncio.get_running_loop().call_later(seconds, self._shared.write_note, account, "")
        reason = ""
        try:
            return await login()
        except NeedsSsh as need:
            reason = need.reason
            raise
        finally:
            timer.cancel()
            self._shared.write_note(account, reason)


class _LoginQueue:
    """Runs logins one at a time.

    If one login stalls, all waiting ones are released at once. Otherwise their timeouts would add up.
    """

    def __init__(self) -> None:
        self._position = asyncio.Semaphore()
        self.stalled = False

    async def run[T](self, login: Callable[[], Awaitable[T]], seconds: float) -> T:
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


def first_hop(target: SshTarget, *, shares_jumps: bool) -> Hashable:
    """Return the key of the server at which a login to `target` opens its first new connection.

    The built-in client `shares_jumps`: it logs in to a jump host once, and reaches its hosts through that connection.
    """
    if target.proxy_command:
        return target.proxy_template
    if target.jumps and not shares_jumps:
        return target.jumps[0].address, target.jumps[0].port or 22, ()
    return target.address, target.port, target.jumps
