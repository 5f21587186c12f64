"""Send an action's module calls through a mode's middleware (see `parts`)."""

# ruff: noqa: D102  # `TaskRemote` describes the methods that are passed on

from __future__ import annotations

from typing import TYPE_CHECKING, Any, cast

from pyplay.tasks.actions.base import ObservedRemote, Remote
from pyplay.tasks.parts import PREFETCHED, CallMiddleware, FindUnchanged, RemoteCall, chain

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.base.source.shapes import ModuleOptions, Result
    from pyplay.ledger.resources.declarations import Declaration
    from pyplay.tasks.actions.base import Action
    from pyplay.tasks.background import Background
    from pyplay.tasks.context import RemoteRequest
    from pyplay.tasks.hosts.connection_options import Destination
    from pyplay.tasks.remote import Device, TaskRemote
    from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions, Process
    from pyplay.transport.connection.peer import Peer
    from pyplay.transport.shipping.build import BuiltModule
    from pyplay.transport.shipping.quota import Quota
    from pyplay.transport.shipping.result import CallResult


class InterceptedRemote:
    """A proxy for the remote `plain`, whose module calls go through middleware."""

    def __init__(self, plain: Remote, middleware: Sequence[CallMiddleware]) -> None:
        self.plain, self._send = cast("TaskRemote", plain), chain(middleware, RemoteCall.send)

    async def module(self, name: str, args: ModuleOptions, **options: Any) -> Result:
        """Call a module, as `Remote.module` does."""
        return await self._send(RemoteCall(self.plain, name, args, options))

    @property
    def peer(self) -> Peer:
        return self.plain.peer

    async def reach(self) -> Peer:
        return await self.plain.reach()

    async def start_runner(self) -> None:
        await self.plain.start_runner()

    async def start(self, argv: Sequence[str], *, on_controller: bool = False) -> Process:
        return await self.plain.start(argv, on_controller=on_controller)

    async def accept(self, answer: CallResult) -> Result:
        return await self.plain.accept(answer)

    @property
    def request(self) -> RemoteRequest:
        return self.plain.request

    @property
    def quota(self) -> Quota:
        return self.plain.quota

    @property
    def destination(self) -> Destination:
        return self.plain.destination

    @property
    def environment(self) -> Mapping[str, str]:
        return self.plain.environment

    def build(self, name: str, *, is_carrier: bool = False) -> BuiltModule:
        return self.plain.build(name, is_carrier=is_carrier)

    def check_allowed(self, name: str) -> None:
        self.plain.check_allowed(name)

    def declares_resources(self, name: str) -> bool:
        return self.plain.declares_resources(name)

    def declaration(self, name: str) -> Declaration | None:
        return self.plain.declaration(name)

    async def device(self) -> Device | None:
        return await self.plain.device()

    def action_plugin(self) -> Action | None:
        return self.plain.action_plugin()

    def adjust(self, environment: dict[str, str], *, check_mode: bool, background: Background | None) -> None:
        self.plain.adjust(environment, check_mode=check_mode, background=background)

    async def raw(
        self,
        command: str,
        *,
        executable: str | None = None,
        stdin: bytes = b"",
        terminal: bool = False,
        with_environment: bool = True,
    ) -> Result:
        return await self.plain.raw(
            command, executable=executable, stdin=stdin, terminal=terminal, with_environment=with_environment
        )

    async def temporary_places(self) -> tuple[str, ...]:
        return await self.plain.temporary_places()

    async def reset(self, connect_timeout: float | None = None) -> None:
        await self.plain.reset(connect_timeout)

    async def route(self) -> tuple[ConnectionOptions, BecomeOptions | None]:
        return await self.plain.route()

    async def is_local(self) -> bool:
        return await self.plain.is_local()

    def prepare_without_lookups(self) -> None:
        self.plain.prepare_without_lookups()


class _Observed(InterceptedRemote, ObservedRemote):
    def __init__(self, plain: Remote, middleware: Sequence[CallMiddleware], find: FindUnchanged | None) -> None:
        super().__init__(plain, middleware)
        self._find, self._prefetched = find, dict[int, object]()

    async def prefetch(self, name: str, calls: Sequence[ModuleOptions]) -> None:
        if self._find is not None and calls:
            found = await self._find(self.plain, name, calls)
            self._prefetched.update(found)

    async def module(self, name: str, args: ModuleOptions, **options: Any) -> Result:
        if id(args) in self._prefetched:
            options[PREFETCHED] = self._prefetched.pop(id(args))
        return await self._send(RemoteCall(self.plain, name, args, options))


def intercepted(remote: Remote, *middleware: CallMiddleware, find_unchanged: FindUnchanged | None = None) -> Remote:
    """Return `remote` as an `ObservedRemote`, with its module calls going through `middleware`."""
    return _Observed(remote, middleware, find_unchanged) if middleware else remote
