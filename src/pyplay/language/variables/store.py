"""The store holds the variables that a run gathers: facts, set facts, included variables and play state.

Each process has its own store. The controller applies every change at once, and also appends it to a shared log (see
`log`). Before a worker runs a task, it reads the log up to the position that came with the task. It only indexes the
new entries, and decodes a host's values when they are first read.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.base.source.combining import add_vars
from pyplay.base.source.shapes import Variables, is_map
from pyplay.base.source.text import SourceMap
from pyplay.language.playbook.action_table import is_builtin_fact
from pyplay.language.templating.views import VIEW, View
from pyplay.language.variables.changes import change_inventory
from pyplay.language.variables.log import Delta, LogEntry, LogReader
from pyplay.language.variables.versions import VERSIONS, Versions, current, in_view
lazy from pyplay.base.source.name_facts import CHECKED, drop_paths
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.inventory.varfiles import Snapshot
lazy from pyplay.language.variables.fact_cache import Cache

HOST_LAYERS = ("facts", "set_facts", "include_vars", "vars_files", VERSIONS)
PLAY_LAYERS = ("play", "prompts")

_VERSIONED_LAYERS = ("facts", "set_facts")
_EMPTY: Mapping[str, Any] = {}


UNEXPECTED_PREFIX = "_ansible_unexpected:"
"""Among a host's facts, the key `UNEXPECTED_PREFIX + name` marks the fact `name` as unexpected.

Such a fact has the lowest precedence, because the host may have made it up (see `transport.shipping.fact_rules`). Fact
caches store the marker too.
"""

_FACT_PREFIX = "ansible_"
LOCAL_FACTS = "ansible_local"
"""The facts from `facts.d`. They keep this name in `ansible_facts`, and are a variable even without injection."""


def new_layer(layer: str) -> dict[str, Any]:
    """Return an empty mapping for `layer`.

    A layer that is read from files gets a `SourceMap`, which tracks encryption.
    """
    return SourceMap() if layer in ("vars_files", "include_vars") else {}


def strip_fact_prefixes(facts: Variables) -> dict[str, Any]:
    """Return `facts` as they appear under `ansible_facts`, where `ansible_os_family` is called `os_family`."""
    return {
        name if name == LOCAL_FACTS else name.removeprefix(_FACT_PREFIX): value
        for name, value in facts.items()
        if not name.startswith(UNEXPECTED_PREFIX)
    }


def load_cached(cache: Cache, host: str) -> dict[str, Any]:
    """Return the facts of `host` that are in `cache`."""
    cached = inputs.constant(("facts", host), lambda: cache.load(host))
    return _sanitize_cached(cached) if cached and is_map(cached) else {}


def _sanitize_cached(cached: Mapping[str, Any]) -> dict[str, Any]:
    """Return a host's cached facts in a form that is safe to use.

    If pyplay itself checked and saved the facts, they are returned unchanged. Otherwise a host may have made them up.
    Unsafe paths are then dropped, and any fact that no built-in module returns is marked as unexpected.
    """
    facts = dict(cached)
    if facts.pop(CHECKED, False):
        return facts
    drop_paths(facts)
    unexpected = [name for name in facts if not is_builtin_fact(name) and not name.startswith(UNEXPECTED_PREFIX)]
    return facts | {UNEXPECTED_PREFIX + name: True for name in unexpected}


def _unmark(facts: dict[str, Any], names: Iterable[str]) -> None:
    """Remove the "unexpected" marker from the facts `names`, because they are being set again."""
    for name in names:
        facts.pop(UNEXPECTED_PREFIX + name, None)


class Store:
    """The variables gathered during a run, by layer (facts, set facts …) and by host.

    Changes to hosts and groups are applied to `inventory`. In a worker, `log` supplies the controller's changes.
    `cache` holds the facts of earlier runs, which facts from this run override.
    """

    def __init__(
        self,
        inventory: Inventory | None = None,
        *,
        log: LogReader | None = None,
        cache: Cache | None = None,
        merging: bool = False,
    ) -> None:
        self._inventory, self._log, self.cache, self.merging = inventory, log, cache, merging
        self._cache_loaded: set[str] = set()  # hosts whose cached facts were loaded or cleared
        self._layers: dict[str, dict[str, dict[str, Any]]] = {layer: {} for layer in (*HOST_LAYERS, *PLAY_LAYERS)}
        self._pending: dict[tuple[str, str], list[LogEntry]] = {}
        self._unprefixed_facts: dict[str, dict[str, Any]] = {}
        self._viewed: dict[str, dict[tuple[View, str], Mapping[str, Any]]] = {}  # by host, then by view and layer
        self._versions: dict[str, list[Versions]] = {}  # by host
        self.used: set[str] = set()  # the layers that have been written to
        self.changed_by_add_host: dict[str, set[str]] = {}  # by host that already existed: its new variables
        self.snapshot: Snapshot = {}  # the `group_vars` and `host_vars` of the hosts that have started a play
        self._lock = ForkSafeLock()  # templates render in threads; only one of them may decode pending entries

    # writing

    def apply(self, delta: Delta) -> None:
        """Apply one change. See `variables.log.LAYERS`."""
        if delta.layer in self._layers:
            self._merge(delta.layer, delta.host, delta.values)
        elif delta.layer == "reset":
            for layer in delta.values:
                self._forget(layer, delta.host)
        elif delta.layer == "play_start":
            play_layers = ("vars_files", *PLAY_LAYERS)
            for layer in play_layers:
                self._layers[layer].clear()
            self._pending = {key: entries for key, entries in self._pending.items() if key[0] not in play_layers}
        elif self._inventory is not None:
            if (added := delta.values.get("add_host")) and (host := self._inventory.hosts.get(added["name"])):
                variables: Variables = added.get("vars") or {}
                changed = (name for name in variables if variables[name] != host.vars.get(name))
                self.changed_by_add_host.setdefault(host.name, set()).update(changed)
            self._extend_snapshot(delta.values.get("files", {}))
            change_inventory(self._inventory, delta.values)

    def _extend_snapshot(self, new: Snapshot) -> None:
        for directory, contents in new.items():
            if contents and (known := self.snapshot.get(directory)):
                known.update(contents)
            else:
                self.snapshot[directory] = contents

    def follow(self, log: LogReader) -> None:
        """Read all further changes from `log`. A worker calls this on the store that it inherited."""
        self._log = log

    def advance(self, position: int) -> None:
        """Read the log up to `position`. This does nothing in a store without a log, such as the controller's."""
        if self._log is None:
            return
        with self._lock:
            for entry in self._log.advance(position):
                if entry.layer in self._layers:
                    self.used.add(entry.layer)
                    self._pending.setdefault((entry.layer, entry.host), []).append(entry)
                else:
                    self.apply(Delta(entry.host, entry.layer, self._log.values(entry)))

    def _merge(self, layer: str, host: str, values: Mapping[str, Any]) -> None:
        # `hash_behaviour = merge` applies only within the include_vars layer (observed with ansible-core 2.21)
        merging = self.merging and layer == "include_vars"
        hosts = self._layers[layer]
        if host not in hosts:
            hosts[host] = new_layer(layer)
        if self.cache is not None and layer == "facts":
            _unmark(hosts[host], values)
        add_vars(hosts[host], values, merging=merging)
        self.used.add(layer)
        self._drop_views(host)
        if layer == "facts":
            self._unprefixed_facts.pop(host, None)

    def _forget(self, layer: str, host: str) -> None:
        self._layers[layer].pop(host, None)
        self._pending.pop((layer, host), None)
        self._drop_views(host)
        if layer == "facts":
            self._unprefixed_facts.pop(host, None)
            self._cache_loaded.add(host)

    def _drop_views(self, host: str) -> None:
        self._viewed.pop(host, None)
        self._versions.pop(host, None)

    # reading

    def layer(self, layer: str, host: str) -> Variables:
        """Return the values of `host` in `layer`; do not modify them. Values of the whole play have the host ""."""
        if VERSIONS in self.used and (view := VIEW.get()) is not View.STORED and layer in _VERSIONED_LAYERS:
            return self._in_view(view, layer, host)
        return self._stored(layer, host)

    def versions(self, host: str) -> list[Versions]:
        """Return the variables of `host` that have other versions than the stored one."""
        with self._lock:
            layers = {layer: self._stored(layer, host) for layer in _VERSIONED_LAYERS}
            versions = self._stored(VERSIONS, host)
            if host not in self._versions:
                self._versions[host] = current(self._layers[VERSIONS][host], layers) if versions else []
            return self._versions[host]

    def _in_view(self, view: View, layer: str, host: str) -> Variables:
        with self._lock:
            versions, values = self.versions(host), self._stored(layer, host)
            viewed = self._viewed.setdefault(host, {})
            if (view, layer) not in viewed:
                viewed[view, layer] = in_view(view, [each for each in versions if each.layer == layer], values)
            return viewed[view, layer]

    def _stored(self, layer: str, host: str) -> Variables:
        if self._pending and (layer, host) in self._pending:
            self._decode(layer, host)
        if self.cache is not None and layer == "facts" and host not in self._cache_loaded:
            self._load_cached(self.cache, host)
        return self._layers[layer].get(host, _EMPTY)

    def facts(self, host: str) -> Variables:
        """Return the facts of `host` under the names that modules gave them."""
        return self.layer("facts", host)

    def ansible_facts(self, host: str) -> dict[str, Any]:
        """Return the value of the variable `ansible_facts` for `host`."""
        with self._lock:
            facts = self.layer("facts", host)
            if VERSIONS in self.used and facts is not self._stored("facts", host):
                return strip_fact_prefixes(facts)
            without_prefix = self._unprefixed_facts.get(host)
            if without_prefix is None:
                without_prefix = self._unprefixed_facts[host] = strip_fact_prefixes(facts)
            return without_prefix

    def play_value(self, name: str, default: Any = None) -> Any:
        """Return a play value that the scheduler published (`ansible_play_hosts` …)."""
        return self.layer("play", "").get(name, default)

    def _load_cached(self, cache: Cache, host: str) -> None:
        with self._lock:
            if host in self._cache_loaded:
                return
            if cached := load_cached(cache, host):
                fresh = self._layers["facts"].get(host, _EMPTY)
                _unmark(cached, fresh)
                cached.update(fresh)
                self._layers["facts"][host] = cached
                self._unprefixed_facts.pop(host, None)
            self._cache_loaded.add(host)  # must come last, because `layer` checks this without the lock

    def _decode(self, layer: str, host: str) -> None:
        with self._lock:
            for entry in self._pending.get((layer, host), ()):
                assert self._log is not None  # noqa: S101  # entries come from the log
                self._merge(layer, host, self._log.values(entry))
            self._pending.pop((layer, host), None)  # must come last, because `layer` checks this without the lock
