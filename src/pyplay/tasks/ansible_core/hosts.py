"""What lasts from one of a host's tasks to the next, since ansible-core's processes do not: its connections."""

import asyncio
import secrets
from collections.abc import Awaitable, Collection
from contextlib import suppress
from typing import Any

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.tasks.ansible_core.ssh import close_masters
from pyplay.tasks.deadline import uncounted
from pyplay.transport.shipping.call_status import CallState, CallStatus
lazy from pyplay.base.source.shapes import JsonObject
lazy from pyplay.tasks.ansible_core.call import Hear
lazy from pyplay.tasks.ansible_core.server import CoreServer


class CoreHost:
    """The host `name`, on which `server` executes tasks: its own, and those that are delegated to it.

    Attributes:
        discovered: The facts in which ansible-core has named the host's interpreters.
        socket: The path of its persistent connection, if it has one.
    """

    def __init__(self, name: str, server: CoreServer) -> None:
        self.name, self._server = name, server
        self.discovered: dict[str, str] = {}
        self.socket: str | None = None
        self._masters = server.directory / secrets.token_urlsafe(6)
        self._running = 0
        self._resetting: asyncio.Task[None] | None = None
        self._last: tuple[JsonObject, Hear] | None = None  # of its own tasks; a reset reads its variables

    async def execute(self, request: JsonObject, status: CallStatus, hear: Hear, *, is_local: bool) -> bytes:
        """Return the result of `request` as JSON. Raises RunnerError."""
        with uncounted():
            if self._resetting:
                await asyncio.shield(self._resetting)
            call = await self._server.fork(self.name, request["outline"])
        if not request["delegate"]:
            self._last = _as_reset(request), hear
        status.session, status.state = call, CallState.SENT
        self._running += 1
        try:
            result = await call.execute(self._completed(request), hear)
        except asyncio.CancelledError:
            if is_local:  # on another machine, the command may outlive its connection
                status.state = CallState.CANCELLED
            if self._running == 1:
                await close_masters(self._masters)
            raise
        finally:
            self._running -= 1
        status.state = CallState.FINISHED
        return result

    def reset(self, *, is_final: bool) -> asyncio.Task[None]:
        """End the host's connections. A task that starts before the result is awaited logs in anew, too."""
        self._resetting = asyncio.create_task(self._reset(self._resetting, is_final=is_final))
        return self._resetting

    async def _reset(self, earlier: asyncio.Task[None] | None, *, is_final: bool) -> None:
        if earlier:
            await earlier
        if self._last and (self.socket or not is_final):
            request, hear = self._last
            with suppress(RunnerError):
                call = await self._server.fork(self.name, request["outline"])
                await call.execute(self._completed(request), hear)
        self._last = self.socket = None
        if not self._running:
            await close_masters(self._masters)

    def _completed(self, request: JsonObject) -> JsonObject:
        defaults = {"ansible_control_path_dir": str(self._masters)}
        return {**request, "defaults": defaults, "discovered": self.discovered, "socket": self.socket}


def _as_reset(request: JsonObject) -> JsonObject:
    """Return the request for `meta: reset_connection`, with only what describes the route of `request`."""
    variables: dict[str, Any] = request["variables"][request["host"]]
    options = {name: value for name, value in variables.items() if name.startswith("ansible_")}
    options.pop("ansible_facts", None)
    reset = {"action": "meta", "args": {"_raw_params": "reset_connection"}, "variables": {request["host"]: options}}
    return {**request, **reset}


class CoreHosts:
    """The servers that one worker uses, by program, and their hosts. Implements `hosts.access.Sessions`."""

    def __init__(self) -> None:
        self.servers: dict[str, CoreServer] = {}
        self._hosts: dict[str, dict[CoreServer, CoreHost]] = {}

    def of(self, name: str, server: CoreServer) -> CoreHost:
        """Return the host `name` of `server`."""
        hosts = self._hosts.setdefault(name, {})
        if server not in hosts:
            hosts[server] = CoreHost(name, server)
        return hosts[server]

    def release(self, hosts: Collection[str]) -> Awaitable[object]:
        """End the connections of `hosts`."""
        return self._reset(hosts, is_final=True)

    def reset(self, host: str | None = None) -> Awaitable[object]:
        """End the connections of `host`, or else all, and leave the servers."""
        return self._close() if host is None else self._reset([host], is_final=False)

    def _reset(self, names: Collection[str], *, is_final: bool) -> Awaitable[object]:
        hosts = [host for name in names for host in self._hosts.get(name, {}).values()]
        return asyncio.gather(*(host.reset(is_final=is_final) for host in hosts))

    async def _close(self) -> None:
        await self.release(self._hosts)
        await asyncio.gather(*(self.servers.pop(program).close() for program in list(self.servers)))
