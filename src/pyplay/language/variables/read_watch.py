"""Report which variables a templar's templates read, also through `hostvars`.

The listener is bound to the templar, so it also hears the reads of a lookup that a cluster runs on its controller.
"""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from pyplay.language.templating.scope import MISSING, Scope, ScopeWrapper, unwrapped
from pyplay.language.variables.hostvars import HostVars
lazy from pyplay.language.templating.templar import Templar

type Listener = Callable[[Scope, str, Any], object]

ALL_NAMES = "(all names)"
"""The name under which listing the variables is reported. Its value is MISSING."""


def watched(base: Templar, listener: Listener) -> Templar:
    """Return a templar like `base` that calls `listener` with the scope, name and raw value of each variable read."""
    return base.with_scope(_WatchedScope(base.scope, listener))


def host_of(scope: Scope) -> str:
    """Return the name of the host whose variables `scope` holds, or ""."""
    return getattr(unwrapped(scope), "name", None) or ""


class _WatchedScope(ScopeWrapper):
    __slots__ = ("_listener",)

    def __init__(self, base: Scope, listener: Listener) -> None:
        super().__init__(base)
        self._listener = listener

    def get(self, name: str, /) -> Any:
        raw = self.base.get(name)
        self._listener(self.base, name, raw)
        return raw.seen_by(partial(watched, listener=self._listener)) if type(raw) is HostVars else raw

    def names(self) -> Iterable[str]:
        self._listener(self.base, ALL_NAMES, MISSING)
        return self.base.names()
