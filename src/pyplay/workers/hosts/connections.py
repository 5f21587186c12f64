"""The connections and Runners of one worker: one per destination, opened once however many tasks want it.

A connection is keyed by its options, a Runner by (connection, become, interpreter). Both stay open between tasks and
are closed when none of their hosts has a play left. Dead ones are reopened silently. Logins are rate limited, and one
that timed out under load is retried once. A refused become is cached rather than retried per task, because another
wrong password may lock the account.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Protocol, TypeVar, cast

from pyplay.connection.become.start import NotStarted
from pyplay.connection.ssh.time_limits import SlowLogin
from pyplay.diagnostics.errors import BecomeError, HostUnreachable, RunnerError
from pyplay.workers.hosts.login_limiter import LoginLimiter

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.connection.base import CommandConnection, Connection, ConnectionOptions
    from pyplay.shipping.client import RunnerClient
    from pyplay.workers.hosts.connection_options import Destination

T = TypeVar("T")


class Transport(Protocol):
    """Opens connections; see `connection.open.Connector`. Equal options share one as long as it lives."""

    async def open(self, options: ConnectionOptions) -> Connection:
        """Return a live connection. Raises HostUnreachable."""
        ...

    async def release(self, options: ConnectionOptions) -> None:
        """Close the connection of `options`, if there is one."""
        ...

    async def close(self) -> None:
        """Close everything."""
        ...


Start = Callable[["Connection", "Destination"], Awaitable["RunnerClient"]]


class Connections:
    """Opens, shares and closes this worker's connections and Runners. `start` starts a Runner."""

    def __init__(self, transport: Transport, start: Start) -> None:
        self._transport, self._start = transport, start
        self._connections: dict[ConnectionOptions, Connection] = {}
        self._users: dict[ConnectionOptions, set[str]] = {}
        self._runners: dict[Destination, asyncio.Task[RunnerClient]] = {}
        self._refused: dict[Destination, BecomeError] = {}
        self._login_limiter = LoginLimiter()
        self._noted: dict[str, int] = {}  # the task that reported each host's discovered interpreter
        self._closing: dict[ConnectionOptions, asyncio.Event] = {}
        self._doubted: set[ConnectionOptions] = set()  # connections on which a Runner stopped responding

    async def connection(self, options: ConnectionOptions, user: str) -> Connection:
        """Return an open connection, on behalf of the host `user`. Raises HostUnreachable."""
        kept = await self._kept(options, user)
        if kept is not None:
            return kept
        return await self._paced(lambda: self._opened(options, user))

    async def runner(self, destination: Destination, user: str) -> RunnerClient:
        """Return a live Runner, on behalf of the host `user`. Raises HostUnreachable, BecomeError, RunnerError."""
        await self._settled(destination.connection)
        self._users.setdefault(destination.connection, set()).add(user)
        refused = self._refused.get(destination)
        if refused is not None:
            raise refused
        starting = self._runners.get(destination)
        if starting is not None and _fell_silent_since(starting):
            self._doubted.add(destination.connection)
        if starting is None or not _usable(starting):
            starting = self._runners[destination] = asyncio.create_task(self._started(destination, user, starting))
        try:
            return await _unbroken(asyncio.shield(starting), destination.connection)
        except BecomeError as error:
            self._refused[destination] = error
            raise

    def should_report_interpreter(self, host: str, task_id: int, known: Callable[[], bool]) -> bool:
        """Whether this task should report the interpreter discovered on `host`.

        That is the first task after connecting, or the first one after the fact is no longer `known`.
        """
        noted = self._noted.get(host)
        if noted == task_id or (noted is not None and known()):
            return False
        self._noted[host] = task_id
        return True

    async def clear(self, own: Destination, departs: Callable[[str], bool]) -> None:
        """Close the other idle Runners and logins on the host of `own` whose users match `departs`.

        Also forget the host's "no such user" become failures, because the user may exist after the coming call.
        """
        here = [key for key in self._runners if _same_host(key.connection, own.connection)]
        logins = {key.connection for key in here if departs(key.connection.user or "")} - {own.connection}
        leaving = [key for key in here if key != own and (departs(_user_of(key)) or key.connection in logins)]
        gone = [key for key in leaving if _idle(self._runners[key])]
        shut = [self._runners.pop(key) for key in gone]
        await asyncio.gather(*(_shut(starting) for starting in shut), return_exceptions=True)
        used = {key.connection for key in self._runners}
        await self._close_those([options for options in logins if options not in used and options.kind != "local"])
        for key, error in list(self._refused.items()):
            if error.no_such_user and _same_host(key.connection, own.connection):
                del self._refused[key]

    async def release(self, hosts: Iterable[str]) -> None:
        """Close the connections that only `hosts` used."""
        gone = set(hosts)
        for host in gone:
            self._noted.pop(host, None)
        for users in self._users.values():
            users.difference_update(gone)
        await self._close_those([options for options, users in self._users.items() if not users])

    async def reset(self, host: str) -> None:
        """Close every connection to `host`, whoever uses it, and its Runners.

        Local hosts share a connection, on which calls may be running, so there the next call just gets a new Runner.
        """
        self._noted.pop(host, None)
        which = {options for options, users in self._users.items() if _goes_to(options, host, users)}
        near = {options for options in which if options.kind == "local"}
        self._forget_refused(near)
        for destination, starting in self._runners.items():
            if destination.connection in near and starting.done() and _usable(starting):
                starting.result().renew()
        for options in which:
            if options.plugin is not None and options in self._connections:
                cast("CommandConnection", self._connections[options]).reset_on_close()
        await self._close_those(list(which - near))

    async def drop(self, options: ConnectionOptions) -> None:
        """Close one connection and the Runners over it."""
        await self._close_those([options])

    async def close(self) -> None:
        """Close everything: Runners first, so that nothing of them remains on the hosts."""
        await self._close_those(list(self._users))
        await self._transport.close()

    async def _close_those(self, which: list[ConnectionOptions]) -> None:
        """Close these connections and their Runners, and forget their become failures.

        If one is already closing, wait instead of closing it again: a new connection may have replaced it by then.
        """
        gone = {options for options in which if options not in self._closing}
        under_way = [self._closing[options] for options in which if options in self._closing]
        done = asyncio.Event()
        for options in gone:
            self._closing[options] = done
        try:
            await self._close_now(gone)
        finally:
            for options in gone:
                del self._closing[options]
            done.set()
        for closing in under_way:
            await closing.wait()

    async def _settled(self, options: ConnectionOptions) -> None:
        """Wait for a closing connection to close, so that it is not confused with its replacement."""
        while (closing := self._closing.get(options)) is not None:
            await closing.wait()

    async def _close_now(self, gone: set[ConnectionOptions]) -> None:
        self._forget_refused(gone)
        runners = [self._runners.pop(key) for key in [key for key in self._runners if key.connection in gone]]
        await asyncio.gather(*(_shut(starting) for starting in runners), return_exceptions=True)
        for options in gone:
            self._connections.pop(options, None)
            self._users.pop(options, None)
        await asyncio.gather(*(self._transport.release(options) for options in gone), return_exceptions=True)

    def _forget_refused(self, connections: set[ConnectionOptions]) -> None:
        for destination in [key for key in self._refused if key.connection in connections]:
            del self._refused[destination]

    async def _started(
        self, destination: Destination, user: str, dead: asyncio.Task[RunnerClient] | None
    ) -> RunnerClient:
        """Start a Runner once the login limiter allows it."""
        if dead is not None:
            await asyncio.gather(_shut(dead), return_exceptions=True)
        await self._drop_doubted(destination.connection)
        return await self._paced(lambda: self._begun(destination, user))

    async def _drop_doubted(self, options: ConnectionOptions) -> None:
        """Close a connection whose Runner stopped responding, unless it has another live Runner.

        Detecting the dead connection could take minutes, and every new channel would wait that long.
        """
        if options not in self._doubted:
            return
        self._doubted.discard(options)
        over_it = [starting for key, starting in self._runners.items() if key.connection == options]
        if not any(starting.done() and _usable(starting) for starting in over_it):
            self._connections.pop(options, None)
            await self._transport.release(options)

    async def _begun(self, destination: Destination, user: str) -> RunnerClient:
        """Start a Runner, reconnecting if the connection has died since the last task."""
        options = destination.connection
        kept = self._connections.get(options)
        connection = await self._opened(options, user)
        try:
            return await self._start(connection, destination)
        except HostUnreachable:
            if connection is not kept:
                raise
        self._connections.pop(options, None)
        await self._transport.release(options)
        return await self._start(await self._opened(options, user), destination)

    async def _kept(self, options: ConnectionOptions, user: str) -> Connection | None:
        """Return the existing live connection, if any, and record that `user` uses it."""
        await self._settled(options)
        self._users.setdefault(options, set()).add(user)
        kept = self._connections.get(options)
        return kept if kept is not None and kept.alive else None

    async def _opened(self, options: ConnectionOptions, user: str) -> Connection:
        """Return the existing connection, or open one."""
        kept = await self._kept(options, user)
        if kept is not None:
            return kept
        connection = self._connections[options] = await _unbroken(self._transport.open(options), options)
        return connection

    async def _paced(self, ready: Callable[[], Awaitable[T]]) -> T:
        """Run `ready` under the login limiter, retrying once if it timed out under load."""
        async with self._login_limiter.turn() as turn:
            try:
                return await ready()
            except (HostUnreachable, RunnerError) as error:
                if _fell_silent(error):
                    turn.note_silence()
                if not (turn.silent and turn.crowded):
                    raise
        async with self._login_limiter.turn() as turn:
            try:
                return await ready()
            except (HostUnreachable, RunnerError) as error:
                if _fell_silent(error) and not turn.crowded:
                    turn.note_silence()
                raise


def _fell_silent(error: Exception) -> bool:
    """Whether the host was reached but then timed out, which suggests that it or this machine is overloaded."""
    cause = error.__cause__
    return isinstance(cause, SlowLogin) or (isinstance(cause, NotStarted) and cause.status is None)


async def _unbroken(opening: Awaitable[T], options: ConnectionOptions) -> T:
    """Await `opening`. If another task cancels it, treat that as a failed connection."""
    try:
        return await opening
    except asyncio.CancelledError:
        task = asyncio.current_task()
        if task is not None and task.cancelling():
            raise
        reason = "the connection was closed while it was being opened"
        raise HostUnreachable(options.host, options.address, reason) from None


def _fell_silent_since(starting: asyncio.Task[RunnerClient]) -> bool:
    """Whether a Runner started and later stopped responding."""
    return _is_started(starting) and starting.result().silent


def _is_started(starting: asyncio.Task[RunnerClient]) -> bool:
    return starting.done() and not starting.cancelled() and starting.exception() is None


def _usable(starting: asyncio.Task[RunnerClient]) -> bool:
    """Whether a Runner is being started, or runs."""
    if not starting.done():
        return True
    return _is_started(starting) and starting.result().alive


def _idle(starting: asyncio.Task[RunnerClient]) -> bool:
    """Whether a Runner has started and is idle."""
    return starting.done() and not starting.cancelled() and starting.exception() is None and starting.result().idle


def _user_of(destination: Destination) -> str:
    """Return the user that a Runner runs as, according to its options."""
    return destination.connection.user or "" if destination.become is None else destination.become.user


def _same_host(one: ConnectionOptions, other: ConnectionOptions) -> bool:
    return (one.kind, one.address, one.port) == (other.kind, other.address, other.port)


async def _shut(starting: asyncio.Task[RunnerClient]) -> None:
    """Close a Runner, or stop starting it."""
    if not starting.done():
        starting.cancel()
        await asyncio.gather(starting, return_exceptions=True)
    if not starting.cancelled() and starting.exception() is None:
        await starting.result().close()


def _goes_to(options: ConnectionOptions, host: str, users: set[str]) -> bool:
    """Whether a connection leads to `host`. All local hosts share the local connections."""
    return options.host == host or (options.kind == "local" and host in users)
