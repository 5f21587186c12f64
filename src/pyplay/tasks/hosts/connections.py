"""The open connections and Runners of one worker, shared by all of its tasks.

A *Runner* is the Python program that runs modules on a host. There is one Runner per `Destination` (connection, become
and interpreter), and one connection per set of connection options. Both stay open between tasks, and are reopened
silently if they die.

The *owners* of a connection are the inventory hosts whose tasks have used it. With `delegate_to`, there can be several.
A connection is closed when none of its owners has a play left.

A *spare* connection has been kept through a pause, such as the wait for approval, or from an earlier run of the same
command. It may have dropped without notice, so it is tested before its next use.

Concurrent logins are limited (see `login_limiter`), and a login that timed out under load is retried once. A failed
become is cached instead of being retried for each task, because repeating a wrong password may lock the account.
"""

import asyncio
from collections.abc import Awaitable, Callable, Iterable
from typing import Protocol, cast

from pyplay.base.diagnostics.errors import BecomeError, HostUnreachable, RunnerError
from pyplay.tasks.hosts.login_limiter import LoginLimiter
from pyplay.tasks.hosts.silence import SilenceWatch
from pyplay.transport.connection.base import CommandConnection, Connection, ConnectionOptions
from pyplay.transport.connection.become.start import NotStarted
from pyplay.transport.connection.ssh.time_limits import LOGIN_TIMEOUT, SlowLogin
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.transport.shipping.client import START_TIMEOUT, RunnerClient

_SPARE_SECONDS = 5.0  # for the Runners of a spare connection to answer. After that, a new login is the better bet


class Transport(Protocol):
    """Opens connections (see `connection.open.Connector`). Equal options share a connection while it is alive."""

    async def open(self, options: ConnectionOptions) -> Connection:
        """Return a live connection. Raises HostUnreachable."""
        ...

    async def release(self, options: ConnectionOptions) -> None:
        """Close the connection of `options`, if there is one."""
        ...

    async def close(self) -> None:
        """Close everything."""
        ...


StartRunner = Callable[["Connection", "Destination"], Awaitable["RunnerClient"]]


class Connections:
    """Opens, shares and closes this worker's connections and Runners. `start` starts a Runner."""

    def __init__(self, transport: Transport, start: StartRunner, watch: SilenceWatch | None = None) -> None:
        self._watch = watch or SilenceWatch(lambda _: None)
        self._transport, self._start = transport, start
        self._connections: dict[ConnectionOptions, Connection] = {}
        self._owners: dict[ConnectionOptions, set[str]] = {}
        self._runners: dict[Destination, asyncio.Task[RunnerClient]] = {}
        self._early: set[Destination] = set()  # those of `start_early` that no task has asked for yet
        self._become_errors: dict[Destination, BecomeError] = {}
        self._login_limiter = LoginLimiter()
        self._interpreter_tasks: dict[str, int] = {}  # the task that reported each host's discovered interpreter
        self._closing: dict[ConnectionOptions, asyncio.Event] = {}
        self._suspect: set[ConnectionOptions] = set()  # connections on which a Runner stopped responding
        self._spare: set[ConnectionOptions] = set()
        self._tests: dict[ConnectionOptions, asyncio.Task[None]] = {}  # of the spare connections, while they run
        self._earlier_transports: list[Transport] = []
        self._opened_earlier: dict[ConnectionOptions, Transport] = {}  # the connections that those have opened

    async def connection(self, options: ConnectionOptions, owner: str) -> Connection:
        """Return an open connection for a task of the inventory host `owner`. Raises HostUnreachable."""
        existing = await self._existing_connection(options, owner)
        return existing or await self._run_limited(lambda: self._open_connection(options, owner))

    async def runner(self, destination: Destination, owner: str) -> RunnerClient:
        """Return a live Runner for a task of the inventory host `owner`.

        Raises HostUnreachable, BecomeError, RunnerError.
        """
        await self._wait_until_ready(destination.connection)
        self._owners.setdefault(destination.connection, set()).add(owner)
        become_error = self._become_errors.get(destination)
        if become_error is not None:
            raise become_error
        starting = self._runners.get(destination)
        if starting is not None and _has_stopped_responding(starting):
            self._suspect.add(destination.connection)
        # The first task gets the error of an early login, since a second attempt might lock the account.
        has_failed_early = destination in self._early and starting is not None and not _is_started(starting)
        self._early.discard(destination)
        if starting is None or not (has_failed_early or _is_usable(starting)):
            starting = self._runners[destination] = asyncio.create_task(
                self._start_runner(destination, owner, starting)
            )
        try:
            return await _await_opening(asyncio.shield(starting), destination.connection)
        except BecomeError as error:
            self._become_errors[destination] = error
            raise

    def start_early(self, destination: Destination, owner: str) -> None:
        """Begin to start the Runner that a task of `owner` will ask for, unless its connection has been used."""
        if destination.connection not in self._owners:
            self._owners[destination.connection] = {owner}
            self._early.add(destination)
            self._runners[destination] = asyncio.create_task(self._start_runner(destination, owner, None))

    async def log_in(self, destination: Destination, owner: str) -> None:
        """Log in, become the user of `destination` and start its Python, but no Runner. Raises as `runner` does."""
        options, become = destination.connection, destination.become

        async def attempt() -> None:
            connection = await self._open_connection(options, owner)
            with self._watch.waiting(options.host, limit=(become and become.timeout) or START_TIMEOUT):
                await RunnerClient(
                    connection,
                    become,
                    destination.interpreter,
                    host=options.host,
                    address=options.address,
                    candidates=destination.candidates,
                    shell=options.shell_executable,
                ).try_python()

        if options.plugin is None:
            await self._run_limited(attempt)
        else:  # a plugin's connection may not keep a process. Its client knows how to run a command there
            await self.runner(destination, owner)

    def has_kept(self, destination: Destination) -> bool:
        """Whether `destination` has a Runner that nobody here has closed. It may have died."""
        return destination in self._runners

    def is_open(self, destination: Destination) -> bool:
        """Whether `destination` has a Runner that is believed to be alive."""
        starting = self._runners.get(destination)
        return starting is not None and starting.done() and _is_usable(starting)

    def should_report_interpreter(self, host: str, task_id: int, known: Callable[[], bool]) -> bool:
        """Whether this task should report the interpreter discovered on `host` as a fact.

        That is true for the first task after connecting, and again after the facts were cleared. `known` returns
        whether the host still has the fact.
        """
        reporting_task = self._interpreter_tasks.get(host)
        if reporting_task == task_id or (reporting_task is not None and known()):
            return False
        self._interpreter_tasks[host] = task_id
        return True

    async def close_blocking(self, own: Destination, is_blocking_user: Callable[[str], bool]) -> None:
        """Close the idle Runners and logins that would make a module call fail (see `departures`).

        `own` is the call's destination, which stays open. Any other Runner or login on the same host is closed if
        `is_blocking_user` returns true for its user. The host's cached "no such user" become errors are dropped, too,
        because the call may create the user.
        """
        on_host = [key for key in self._runners if _is_same_host(key.connection, own.connection)]
        logins = {key.connection for key in on_host if is_blocking_user(key.connection.user or "")} - {own.connection}
        blocking = [key for key in on_host if key != own and (is_blocking_user(key.user) or key.connection in logins)]
        idle = [key for key in blocking if _is_idle(self._runners[key])]
        removed = [self._runners.pop(key) for key in idle]
        await asyncio.gather(*(_close_runner(starting) for starting in removed), return_exceptions=True)
        used = {key.connection for key in self._runners}
        await self._close_connections(
            [options for options in logins if options not in used and options.kind != "local"]
        )
        for key, error in list(self._become_errors.items()):
            if error.no_such_user and _is_same_host(key.connection, own.connection):
                del self._become_errors[key]

    async def release(self, hosts: Iterable[str]) -> None:
        """Close the connections that only `hosts` used."""
        released = set(hosts)
        for host in released:
            self._interpreter_tasks.pop(host, None)
        for owners in self._owners.values():
            owners.difference_update(released)
        await self._close_connections([options for options, owners in self._owners.items() if not owners])

    async def reset(self, host: str) -> None:
        """Close every connection to `host` and its Runners, even if other hosts use `host` as a delegate.

        The local connection stays open, because all local hosts share it and may have calls running. Its Runners are
        only marked for replacement, so that the next call starts a new Runner.
        """
        self._interpreter_tasks.pop(host, None)
        selected = {options for options, owners in self._owners.items() if _leads_to(options, host, owners)}
        local = {options for options in selected if options.kind == "local"}
        self._forget_become_errors(local)
        for destination, starting in self._runners.items():
            if destination.connection in local and starting.done() and _is_usable(starting):
                starting.result().renew()
        for options in selected:
            if options.plugin is not None and options in self._connections:
                cast("CommandConnection", self._connections[options]).reset_on_close()
        await self._close_connections(list(selected - local))

    async def set_aside(self) -> None:
        """Make the connections spare ones. Close what cannot be tested later, or could get in the way of a task.

        The latter are the Runners of other users than root and the login user: a script could not delete such a user.
        """
        kept = {key for key, starting in self._runners.items() if _may_be_spare(key, starting)}
        removed = [self._runners.pop(key) for key in self._runners.keys() - kept]
        self._spare = {key.connection for key in kept}
        self._forget_become_errors(self._spare)
        for key in kept:
            self._runners[key].result().expect_changes()
        await self._close_connections([options for options in self._owners if options not in self._spare])
        await asyncio.gather(*(_close_runner(starting) for starting in removed), return_exceptions=True)

    def take_over(self, earlier: Connections) -> None:
        """Take the spare connections of an `earlier` run. New logins read the keys and the configuration again."""
        self._connections, self._owners, self._runners = earlier._connections, earlier._owners, earlier._runners
        self._spare = earlier._spare
        self._earlier_transports = [earlier._transport, *earlier._earlier_transports]
        self._opened_earlier = dict.fromkeys(self._connections, earlier._transport) | earlier._opened_earlier

    async def close_spare(self) -> None:
        """Close the spare connections that no task has used since. A local one has no login that could be outdated."""
        await self._close_connections([options for options in self._spare if options.kind != "local"])

    async def drop(self, options: ConnectionOptions) -> None:
        """Close one connection and the Runners over it."""
        await self._close_connections([options])

    async def close(self) -> None:
        """Close everything. Runners are closed first, so that they leave nothing behind on the hosts."""
        await self._close_connections(list(self._owners))
        for transport in (self._transport, *self._earlier_transports):
            await transport.close()

    async def _close_connections(self, selected: list[ConnectionOptions]) -> None:
        """Close the `selected` connections and their Runners, and forget their become errors.

        If a connection is already closing, only wait for it. A second close could hit a new connection with the same
        options.
        """
        to_close = {options for options in selected if options not in self._closing}
        already_closing = [self._closing[options] for options in selected if options in self._closing]
        done = asyncio.Event()
        for options in to_close:
            self._closing[options] = done
        try:
            await self._close_now(to_close)
        finally:
            for options in to_close:
                del self._closing[options]
            done.set()
        for closing in already_closing:
            await closing.wait()

    async def _wait_until_ready(self, options: ConnectionOptions) -> None:
        """Test a spare connection. Wait for a closing one to close, so that it is not confused with its replacement."""
        is_first_use = options in self._spare or options not in self._connections
        if options in self._spare:
            self._spare.remove(options)
            self._tests[options] = asyncio.create_task(self._close_unless_it_answers(options))
        if is_first_use and (others := self._spare_logins_of_other_users(options)):
            await self._close_connections(others)
        if options in self._tests:
            await asyncio.shield(self._tests[options])
        while (closing := self._closing.get(options)) is not None:
            await closing.wait()

    def _spare_logins_of_other_users(self, options: ConnectionOptions) -> list[ConnectionOptions]:
        """Return the spare connections that would keep a call with `options` from deleting their user."""
        return [other for other in self._spare if other.user != options.user and _is_same_host(other, options)]

    async def _close_unless_it_answers(self, options: ConnectionOptions) -> None:
        clients = [starting.result() for key, starting in self._runners.items() if key.connection == options]
        if not all(await asyncio.gather(*(client.answers_within(_SPARE_SECONDS) for client in clients))):
            await self._close_connections([options])
        del self._tests[options]

    async def _close_now(self, to_close: set[ConnectionOptions]) -> None:
        self._spare -= to_close
        self._forget_become_errors(to_close)
        runners = [self._runners.pop(key) for key in [key for key in self._runners if key.connection in to_close]]
        await asyncio.gather(*(_close_runner(starting) for starting in runners), return_exceptions=True)
        for options in to_close:
            self._owners.pop(options, None)
        await asyncio.gather(*map(self._disconnect, to_close), return_exceptions=True)

    def _disconnect(self, options: ConnectionOptions) -> Awaitable[None]:
        self._connections.pop(options, None)
        return self._opened_earlier.pop(options, self._transport).release(options)

    def _forget_become_errors(self, connections: set[ConnectionOptions]) -> None:
        for destination in [key for key in self._become_errors if key.connection in connections]:
            del self._become_errors[destination]

    async def _start_runner(
        self, destination: Destination, owner: str, dead: asyncio.Task[RunnerClient] | None
    ) -> RunnerClient:
        """Start a Runner once the login limiter allows it. `dead` is the previous Runner, which is closed first."""
        if dead is not None:
            await asyncio.gather(_close_runner(dead), return_exceptions=True)
        await self._drop_if_suspect(destination.connection)
        return await self._run_limited(lambda: self._connect_and_start(destination, owner))

    async def _drop_if_suspect(self, options: ConnectionOptions) -> None:
        """Close a connection whose Runner stopped responding, unless another Runner on it is still alive.

        The connection is probably dead. Finding that out could take minutes, and every new channel would wait that
        long.
        """
        if options not in self._suspect:
            return
        self._suspect.discard(options)
        runners = [starting for key, starting in self._runners.items() if key.connection == options]
        if not any(starting.done() and _is_usable(starting) for starting in runners):
            await self._disconnect(options)

    async def _connect_and_start(self, destination: Destination, owner: str) -> RunnerClient:
        """Start a Runner, reconnecting if the connection has died since the last task."""
        options = destination.connection
        existing = self._connections.get(options)
        connection = await self._open_connection(options, owner)
        try:
            return await self._start(connection, destination)
        except HostUnreachable:
            if connection is not existing:
                raise
        await self._disconnect(options)
        return await self._start(await self._open_connection(options, owner), destination)

    async def _existing_connection(self, options: ConnectionOptions, owner: str) -> Connection | None:
        """Return the existing live connection, if any, and record that the host `owner` uses it."""
        await self._wait_until_ready(options)
        self._owners.setdefault(options, set()).add(owner)
        existing = self._connections.get(options)
        return existing if existing is not None and existing.alive else None

    async def _open_connection(self, options: ConnectionOptions, owner: str) -> Connection:
        """Return the existing connection, or open one."""
        existing = await self._existing_connection(options, owner)
        if existing is not None:
            return existing
        if options in self._opened_earlier:
            await self._disconnect(options)
        with self._watch.waiting(options.host, limit=max(options.timeout, LOGIN_TIMEOUT)):
            connection = self._connections[options] = await _await_opening(self._transport.open(options), options)
        return connection

    async def _run_limited[T](self, login: Callable[[], Awaitable[T]]) -> T:
        """Run `login` under the login limiter, retrying once if it timed out under load."""
        async with self._login_limiter.turn() as turn:
            try:
                return await login()
            except (HostUnreachable, RunnerError) as error:
                if _is_timeout_after_contact(error):
                    turn.note_silence()
                if not (turn.silent and turn.crowded):
                    raise
        async with self._login_limiter.turn() as turn:
            try:
                return await login()
            except (HostUnreachable, RunnerError) as error:
                if _is_timeout_after_contact(error) and not turn.crowded:
                    turn.note_silence()
                raise


def _is_timeout_after_contact(error: Exception) -> bool:
    """Whether the host was reached but then timed out, which suggests that it or this machine is overloaded."""
    cause = error.__cause__
    return isinstance(cause, SlowLogin) or (isinstance(cause, NotStarted) and cause.status is None)


async def _await_opening[T](opening: Awaitable[T], options: ConnectionOptions) -> T:
    """Await `opening`. If another task cancels it, treat that as a failed connection."""
    try:
        return await opening
    except asyncio.CancelledError:
        task = asyncio.current_task()
        if task is not None and task.cancelling():
            raise
        reason = "the connection was closed while it was being opened"
        raise HostUnreachable(options.host, options.address, reason) from None


def _has_stopped_responding(starting: asyncio.Task[RunnerClient]) -> bool:
    """Whether a Runner started and later stopped responding."""
    return _is_started(starting) and starting.result().silent


def _is_started(starting: asyncio.Task[RunnerClient]) -> bool:
    return starting.done() and not starting.cancelled() and starting.exception() is None


def _is_usable(starting: asyncio.Task[RunnerClient]) -> bool:
    """Whether a Runner is starting or running."""
    return not starting.done() or (_is_started(starting) and starting.result().alive)


def _is_idle(starting: asyncio.Task[RunnerClient]) -> bool:
    """Whether a Runner is idle, or has failed to start."""
    return starting.result().idle if _is_started(starting) else starting.done()


def _may_be_spare(destination: Destination, starting: asyncio.Task[RunnerClient]) -> bool:
    """Whether a Runner may be kept through a pause."""
    if not (_is_started(starting) and starting.result().alive and starting.result().idle):
        return False
    if destination.connection.plugin is not None or destination.start.has_own_login:
        return False
    return destination.become is None or destination.become.user == "root"


def _is_same_host(one: ConnectionOptions, other: ConnectionOptions) -> bool:
    return (one.kind, one.address, one.port) == (other.kind, other.address, other.port)


async def _close_runner(starting: asyncio.Task[RunnerClient]) -> None:
    """Close a Runner, or stop starting it."""
    if not starting.done():
        starting.cancel()
        await asyncio.gather(starting, return_exceptions=True)
    if not starting.cancelled() and starting.exception() is None:
        await starting.result().close()


def _leads_to(options: ConnectionOptions, host: str, owners: set[str]) -> bool:
    """Whether a connection leads to `host`. All local hosts share the local connections."""
    return options.host == host or (options.kind == "local" and host in owners)
