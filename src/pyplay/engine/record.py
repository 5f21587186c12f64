"""Record the variables that tasks produce, such as facts and registered results.

Each change is a `Delta`. It is applied to the controller's variable store and appended to a log, from which every
worker updates its own copy of the store.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Protocol

from pyplay.source.name_facts import CHECKED
from pyplay.variables.log import Delta

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from pyplay.source.shapes import Variables


class DeltaStore(Protocol):
    """The controller's variable store."""

    def apply(self, delta: Delta) -> None:
        """Apply one change."""
        ...

    def facts(self, host: str) -> Variables:
        """Return the facts of `host`."""
        ...


class DeltaLog(Protocol):
    """The writing end of the log that workers read."""

    @property
    def position(self) -> int:
        """The length of the log."""
        ...

    def append(self, delta: Delta) -> int:
        """Write one change and return the length of the log after it."""
        ...


class FactKeeper(Protocol):
    """The fact cache, which stores facts for later runs."""

    def save(self, host: str, facts: Variables, /) -> None:
        """Keep all facts of `host`."""
        ...

    def remove(self, host: str, /) -> None:
        """Forget the facts of `host`."""
        ...


class Recorder:
    """Applies each change to the store and logs it once for all workers.

    Facts are also passed to `keeper`, the fact cache, as they arrive.
    """

    def __init__(self, store: DeltaStore, log: DeltaLog, keeper: FactKeeper | None = None) -> None:
        self._store, self._log, self._keeper = store, log, keeper

    @property
    def position(self) -> int:
        """The current length of the log, to which callback plugins may have added too."""
        return self._log.position

    def write(self, host: str, layer: str, values: Mapping[str, Any]) -> None:
        """Record `values` for `host`. `layer` is the kind of variables, such as facts (see `variables.log.LAYERS`)."""
        delta = Delta(host, layer, values)
        self._store.apply(delta)
        self._log.append(delta)
        if self._keeper is not None:
            if layer == "facts":
                self._keeper.save(host, {**self._store.facts(host), CHECKED: True})
            elif layer == "reset" and "facts" in values:
                self._keeper.remove(host)

    def write_all(self, hosts: Iterable[str], layer: str, values: Mapping[str, Any]) -> None:
        """Record the same `values` for each of `hosts`."""
        for host in hosts:
            self.write(host, layer, values)

    def facts(self, host: str) -> Variables:
        """Return the facts of `host`."""
        return self._store.facts(host)
