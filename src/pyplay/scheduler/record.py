"""Record the variables that tasks produce, such as facts and registered results.

Each change is a `Delta`. It is applied to the controller's variable store and appended to a log, from which every
worker updates its own copy of the store.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from pyplay.base.source.name_facts import CHECKED
from pyplay.base.source.shapes import Variables
from pyplay.language.variables.log import Delta, LogWriter
lazy from pyplay.language.inventory.varfiles import Snapshot
lazy from pyplay.language.variables.fact_cache import BoundedCache
lazy from pyplay.language.variables.store import Store


class Recorder:
    """Applies each change to the store and logs it once for all workers.

    Facts are also passed to `keeper`, the fact cache, as they arrive.
    """

    def __init__(self, store: Store, log: LogWriter, keeper: BoundedCache | None = None) -> None:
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

    @property
    def snapshot(self) -> Snapshot:
        """The `group_vars` and `host_vars` that have been recorded. Do not change it."""
        return self._store.snapshot

    def facts(self, host: str) -> Variables:
        """Return the facts of `host`."""
        return self._store.facts(host)

    def registered(self, host: str, name: str) -> object:
        """Return the result that `host` has registered as `name`, or None."""
        return self._store.layer("set_facts", host).get(name)
