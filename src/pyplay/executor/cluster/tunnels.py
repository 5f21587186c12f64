"""A *tunnel* is a connection that the controller makes for a worker, such as `local`, and whose streams it relays."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.executor.cluster.calls import Shared
from pyplay.executor.cluster.zones import DEFAULT_ZONE, only_from_controller
from pyplay.transport.connection.kinds import LOCAL_KINDS, SSH_KINDS
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.open import Connector
from pyplay.transport.connection.peer import host_key_of
from pyplay.transport.shipping.session import LIMITS
lazy from pyplay.executor.cluster.logins import ForwardedCredentials
lazy from pyplay.transport.connection.base import BecomeOptions, Completed, Connection, ConnectionOptions
lazy from pyplay.transport.connection.ssh.credentials import Credentials

_READ_BYTES = 1 << 18


class WorkerConnector(Connector):
    """Logs in over SSH from the worker, and has `relay` make all other connections.

    `on_output` is called when a program on the controller has written something. `own_key` is the worker's key file.
    """

    def __init__(self, relay: Any, on_output: Callable[[], None], own_key: str, **options: Any) -> None:
        super().__init__(**options)
        self._relay, self._on_output, self._own_key = relay, on_output, own_key

    @cached_property
    def credentials(self) -> Credentials:
        """The controller's SSH configuration, known hosts and keys."""
        return ForwardedCredentials(self._relay.login.later, self._own_key)

    async def _connect(self, options: ConnectionOptions) -> Connection:
        reason = f"it uses the connection '{options.kind}'"
        if options.kind in SSH_KINDS:
            try:
                return await self._builtin_ssh().connect(options)
            except NeedsSsh as need:
                reason = need.reason
        return _Tunnel(await self._relay.open_tunnel.later(options, reason), self._on_output)


class ControllerConnector(Connector):
    """Connects from the controller, and so only within its zone. `zone_of` returns None for an unknown host."""

    def __init__(self, zone_of: Callable[[str], str | None], **options: Any) -> None:
        super().__init__(**options)
        self._zone_of = zone_of

    def check_zone(self, options: ConnectionOptions, reason: str) -> None:
        """Raise HostUnreachable if the host is in another zone. `reason` says why no worker can connect."""
        if options.kind not in LOCAL_KINDS and (zone := self._zone_of(options.host) or DEFAULT_ZONE) != DEFAULT_ZONE:
            raise HostUnreachable(options.host, options.address, only_from_controller("it", zone, reason))

    async def _connect(self, options: ConnectionOptions) -> Connection:
        self.check_zone(options, "the task runs there")
        return await super()._connect(options)


async def open_tunnel(connector: Connector, options: ConnectionOptions) -> Shared:
    """Connect from the controller, and return the object behind the worker's `_Tunnel`. Raises HostUnreachable."""
    connection = await connector.open(options)
    return Shared(
        _TunnelEnd(connector, options, connection),
        patience=getattr(connection, "patience", LIMITS.patience),
        host_key=host_key_of(connection),
    )


class _TunnelEnd:
    def __init__(self, connector: Connector, options: ConnectionOptions, connection: Connection) -> None:
        self._connector, self._options, self._connection = connector, options, connection

    def is_alive(self) -> bool:
        return self._connection.alive

    async def start(self, argv: Sequence[str], *, pty: bool) -> Shared:
        return Shared(await self._connection.start(argv, pty=pty), host_key=host_key_of(self._connection))

    def of_plugin(self, method: str, *args: Any) -> Any:
        return getattr(self._connection, method)(*args)

    async def close(self) -> None:
        await self._connector.release(self._options)


class _Tunnel:
    """Implements `Connection`, and for a plugin `CommandConnection`."""

    has_high_latency = False  # the first message travels in one piece, whatever its size

    def __init__(self, end: Any, on_output: Callable[[], None]) -> None:
        self._end, self._on_output = end, on_output
        self.patience, self.host_key = end.patience, end.host_key

    @property
    def alive(self) -> bool:
        with suppress(HostUnreachable):
            return self._end.is_alive()
        return False

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> _TunnelProcess:
        process = await self._end.start.later(list(argv), pty=pty)
        self.host_key = process.host_key  # the system's ssh learns it with the first program
        return _TunnelProcess(process, self._on_output)

    def keeps_processes(self, become: BecomeOptions | None) -> bool:
        return self._end.of_plugin("keeps_processes", become)

    async def execute(self, argv: Sequence[str], become: BecomeOptions | None, stdin: bytes) -> Completed:
        try:
            return await self._end.of_plugin.later("execute", list(argv), become, stdin)
        finally:
            self._on_output()

    def reset_on_close(self) -> None:
        self._end.of_plugin.cast("reset_on_close")

    async def close(self) -> None:
        with suppress(HostUnreachable):
            await self._end.close.later()


class _TunnelProcess:
    """Implements `Process`."""

    def __init__(self, process: Any, on_output: Callable[[], None]) -> None:
        self._process, self._on_output = process, on_output
        self._output, self._errors = _Stream(process.read), _Stream(process.read_error)
        self._undrained = 0

    def write(self, data: bytes) -> None:
        self._undrained += len(data)
        self._process.write.cast(bytes(data))

    async def drain(self) -> None:
        if self._undrained > _READ_BYTES:  # for less, the round trip is not worth it
            self._undrained = 0
            await self._process.drain.later()

    def write_eof(self) -> None:
        self._process.write_eof.cast()

    async def read(self, size: int) -> bytes:
        data = await self._output.read(size)
        self._on_output()
        return data

    async def read_error(self, size: int) -> bytes:
        with suppress(HostUnreachable):  # `read` reports it
            return await self._errors.read(size)
        return b""

    async def wait(self) -> int:
        with suppress(HostUnreachable):
            return await self._process.wait.later()
        return -1

    def close(self) -> None:
        self._process.close.cast()


class _Stream:
    """Reads through the remote method `read`. A read that is cancelled leaves its data to the next one."""

    def __init__(self, read: Any) -> None:
        self._read, self._data = read, b""
        self._reading: asyncio.Future[bytes] | None = None

    async def read(self, size: int) -> bytes:
        if not self._data:
            if self._reading is None:
                self._reading = asyncio.Task[bytes](self._read.later(_READ_BYTES))
                self._reading.add_done_callback(lambda done: done.cancelled() or done.exception())  # marks it as seen
            self._data, self._reading = await asyncio.shield(self._reading), None
        data, self._data = self._data[:size], self._data[size:]
        return data
