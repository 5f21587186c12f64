"""Report which variables a templar's templates read, also through `hostvars`."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.templating.scope import ScopeWrapper, unwrapped
from pyplay.variables.hostvars import HostVars

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.templating.scope import Scope
    from pyplay.templating.templar import Templar


def watched(base: Templar, on_read: Callable[[str, str], None]) -> Templar:
    """Return a templar like `base` that calls `on_read` with the host and the name of each variable that is read."""
    return base.with_scope(_WatchedScope(base.scope, on_read))


class _WatchedScope(ScopeWrapper):
    __slots__ = ("_host", "_on_read")

    def __init__(self, base: Scope, on_read: Callable[[str, str], None]) -> None:
        super().__init__(base)
        self._on_read = on_read
        self._host: str = getattr(unwrapped(base), "name", None) or ""

    def get(self, name: str, /) -> Any:
        self._on_read(self._host, name)
        value = self.base.get(name)
        return value.seen_by(partial(watched, on_read=self._on_read)) if isinstance(value, HostVars) else value
