"""The base of observers that wrap another one.

The scheduler has one observer, but a run may need several: an apply counts its changes, keeps its pending handlers and
writes the ledger. They form a chain, in which each overrides a few hooks and passes the others on.
"""

from collections.abc import Callable
from typing import Any

from pyplay.scheduler.context import Observer


class ForwardingObserver(Observer):
    """Passes every hook on to `observer`."""

    def __init__(self, observer: Observer) -> None:
        self._observer = observer


def _forwarding(hook: str) -> Callable[..., Any]:
    def forward(self: Any, *args: Any, **kwargs: Any) -> Any:
        return getattr(self._observer, hook)(*args, **kwargs)

    return forward


for _hook in vars(Observer):
    if not _hook.startswith("_"):
        setattr(ForwardingObserver, _hook, _forwarding(_hook))
