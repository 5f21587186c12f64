"""Report which variables a templar's templates read, also through `hostvars`."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.variables.hostvars import HostVars

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.templating.scope import Scope
    from pyplay.templating.templar import Templar


def watched(base: Templar, on_read: Callable[[str, str], None]) -> Templar:
    """Return a templar like `base` that calls `on_read` with the host and the name of each variable that is read."""
    scope: Any = _WatchedScope(base.scope, on_read)
    return base.with_scope(scope)


class _WatchedScope:
    """A proxy for a scope. It imitates the scope's class, because callers use isinstance."""

    def __init__(self, base: Scope, on_read: Callable[[str, str], None]) -> None:
        self._base, self._on_read = base, on_read
        self._host: str = getattr(base, "name", None) or ""

    @property
    def __class__(self) -> type[Scope]:  # pyright: ignore[reportIncompatibleMethodOverride]  # never assigned
        return self._base.__class__

    def get(self, name: str, /) -> Any:
        self._on_read(self._host, name)
        value = self._base.get(name)
        return value.seen_by(partial(watched, on_read=self._on_read)) if isinstance(value, HostVars) else value

    def __getattr__(self, name: str) -> Any:
        return getattr(self._base, name)
