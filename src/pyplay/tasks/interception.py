"""Send an action's module calls through a mode's middleware (see `parts`)."""

from collections.abc import Sequence
from typing import Any, cast

from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.tasks.actions.base import ObservedRemote, Remote
from pyplay.tasks.parts import PREFETCHED, CallMiddleware, FindUnchanged, RemoteCall, chain
lazy from pyplay.tasks.remote import TaskRemote


class InterceptedRemote:
    """A proxy for the remote `plain`, whose module calls go through middleware."""

    def __init__(self, plain: Remote, middleware: Sequence[CallMiddleware]) -> None:
        self.plain, self._send = cast("TaskRemote", plain), chain(middleware, RemoteCall.send)

    async def module(self, name: str, args: ModuleOptions, **options: Any) -> Result:
        """Call a module, as `Remote.module` does."""
        return await self._send(RemoteCall(self.plain, name, args, options))

    def __getattr__(self, name: str) -> Any:
        return getattr(self.plain, name)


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
    return cast("Remote", _Observed(remote, middleware, find_unchanged)) if middleware else remote
