"""The connections, Runners and built modules that the tasks of one worker share.

A *Runner* is the small Python program that stays on a host while it is connected, and runs modules there. Everything is
imported and created on first use, because some runs never contact a host.
"""

from collections.abc import AsyncGenerator, Awaitable, Callable, Collection
from contextlib import asynccontextmanager
from functools import cached_property
from typing import Any, Protocol, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.tasks.hosts.open_calls import OpenCalls
from pyplay.tasks.hosts.silence import SilenceWatch
from pyplay.tasks.hosts.visits import Visits
from pyplay.transport.connection.kinds import LOGIN_KINDS
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.ledger.resources.declarations import Declarations
lazy from pyplay.tasks.actions.base import Prompter
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.tasks.hosts.connections import Connections, Transport
lazy from pyplay.tasks.hosts.fresh_logins import FreshLogins
lazy from pyplay.tasks.hosts.host_keys import host_key_asker
lazy from pyplay.tasks.hosts.passphrases import passphrase_asker
lazy from pyplay.transport.connection.base import CommandConnection, Connection
lazy from pyplay.transport.connection.login_trace import LoginTrace
lazy from pyplay.transport.connection.open import Connector
lazy from pyplay.transport.shipping.build import ModuleBuilder
lazy from pyplay.transport.shipping.client import START_TIMEOUT, RunnerClient
lazy from pyplay.transport.shipping.fact_rules import FactRule
lazy from pyplay.transport.shipping.search import ModuleSearch
lazy from pyplay.transport.shipping.session import LIMITS
lazy from pyplay.transport.shipping.single_calls import SingleCallClient


class Sessions(Protocol):
    """The sessions with network devices, or with ansible-core.

    From the moment of a call on, no task gets a session that it ends.
    """

    def release(self, hosts: Collection[str]) -> Awaitable[object]:
        """End the sessions that only `hosts` used."""
        ...

    def reset(self, host: str | None = None) -> Awaitable[object]:
        """End the sessions with `host`, or all."""
        ...


class HostAccess:
    """Connections, Runners and built modules of one worker. `warn` receives diagnostics about connections.

    `transport` takes the arguments of `Connector`, and returns what opens connections in its place.
    `before_call` is called just before anything starts on a host, and may raise HostUnreachable to prevent that.
    `run_key` is that of `WorkerSetup`.
    """

    def __init__(
        self,
        search: ModuleSearch,
        settings: Settings,
        prompter: Prompter,
        warn: Callable[[Diagnostic], None],
        verbosity: int,
        *,
        transport: Callable[..., Transport] | None = None,
    ) -> None:
        self._verbosity, self._transport = verbosity, transport
        self._search, self._settings, self._prompter, self.warn = search, settings, prompter, warn
        self.job_facts: dict[str, FactRule] = {}
        self._watch = SilenceWatch(warn)
        self.calls = OpenCalls(self._watch)
        self.before_call: Callable[[], None] = lambda: None
        self.run_key = ""
        self.sessions: Sessions | None = None
        self.cores: Sessions | None = None
        self.visits = Visits()
        self._connections: Connections | None = None
        self._separate: Connections | None = None
        self._separate_users = 0

    @cached_property
    def builder(self) -> ModuleBuilder:
        """The module builder."""
        return ModuleBuilder(self._search)

    @cached_property
    def declarations(self) -> Declarations:
        """The declarations of which resources third-party modules manage. Raises PlaybookError if they are invalid."""
        return Declarations.load(self._search.playbook_directories)

    @property
    def connections(self) -> Connections:
        """The connections and Runners."""
        if self._connections is None:
            self._connections = self._create_connections()
        return self._connections

    @cached_property
    def fresh_logins(self) -> FreshLogins:
        """The connections of tasks that expect a login of their own."""
        return FreshLogins(self.connections)

    @asynccontextmanager
    async def separate_connections(self, owner: str) -> AsyncGenerator[Connections]:
        """Yield connections for `owner` that share nothing with those of the tasks, not even a jump host."""
        connections = self._separate = self._separate or self._create_connections()
        self._separate_users += 1
        try:
            yield connections
        finally:
            await connections.release([owner])
            self._separate_users -= 1
            if not self._separate_users:
                self._separate = None
                await connections.close()

    def take_over(self, earlier: HostAccess) -> None:
        """Use the connections that an `earlier` run has set aside."""
        if earlier._connections is not None:
            self.connections.take_over(earlier._connections)

    def _create_connections(self) -> Connections:
        trace = None
        if self._verbosity >= 3:
            trace = LoginTrace(self.warn, protocol=self._verbosity >= 4)
        connector = (self._transport or Connector)(
            ask_host_key=self._unwatched(host_key_asker(self._prompter)),
            ask_passphrase=self._unwatched(passphrase_asker(self._prompter)),
            report=self.warn,
            trace=trace,
        )
        return Connections(connector, self._start_runner, self._watch)

    async def _start_runner(self, connection: Connection, destination: Destination) -> RunnerClient:
        limit = (destination.become and destination.become.timeout) or START_TIMEOUT
        with self._watch.waiting(destination.connection.host, limit=limit):
            return await start_runner(connection, destination, share=self._settings.share_process)

    def _unwatched(self, ask: Callable[..., Awaitable[Any]] | None) -> Callable[..., Awaitable[Any]] | None:
        """Wrap the prompt `ask`, so that the time that the user takes does not count as a host's silence."""
        if ask is None:
            return None

        async def prompt(*question: Any) -> Any:
            with self._watch.prompting():
                return await ask(*question)

        return prompt

    async def release(self, hosts: Collection[str]) -> None:
        """Close the connections that only `hosts` used."""
        endings = [sessions.release(hosts) for sessions in (self.sessions, self.cores) if sessions]
        if self._connections is not None:
            await self._connections.release(hosts)
        for ending in endings:
            await ending

    async def reset(self, host: str) -> None:
        """Drop the connections of `host`, and its Runners."""
        endings = [sessions.reset(host) for sessions in (self.sessions, self.cores) if sessions]
        if self._connections is not None:
            await self._connections.reset(host)
        for ending in endings:
            await ending

    async def set_aside(self) -> None:
        """Prepare for a pause: end the sessions, and make the connections spare ones."""
        endings = [sessions.reset() for sessions in (self.sessions, self.cores) if sessions]
        if self._connections is not None:
            await self._connections.set_aside()
        for ending in endings:
            await ending

    async def close_spare(self) -> None:
        """Close the spare connections that no task has used."""
        if self._connections is not None:
            await self._connections.close_spare()

    async def close(self) -> None:
        """Close all Runners and connections."""
        for sessions in filter(None, (self.sessions, self.cores)):
            await sessions.reset()
        if self._connections is not None:
            await self._connections.close()


async def start_runner(connection: Connection, destination: Destination, *, share: bool = True) -> RunnerClient:
    """Start a Runner over `connection`, with the user and interpreter of `destination`.

    If `share` is set, small built-in modules share one process on the host (see `RunnerClient.start`).
    Raises BecomeError, RunnerError, HostUnreachable.
    """
    options, client = destination.connection, RunnerClient
    if options.plugin is not None and not cast("CommandConnection", connection).keeps_processes(destination.become):
        client = SingleCallClient
    return await client.start(
        connection,
        destination.become,
        destination.interpreter,
        host=options.host,
        address=options.address,
        candidates=destination.candidates,
        share=share,
        shell=options.shell_executable,
        over_ssh=options.kind in LOGIN_KINDS,
        limits=replace(LIMITS, patience=getattr(connection, "patience", LIMITS.patience)),  # only SSH has a setting
    )
