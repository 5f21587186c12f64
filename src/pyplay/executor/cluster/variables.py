"""The variables of a session. It holds those of its own hosts, and asks its relay's `VariableFeed` about others.

A delegate's variables come whole. From `hostvars`, only the variables that a template reads do.
"""

from __future__ import annotations

import pickle
from collections.abc import Iterator, Sequence
from dataclasses import field
from typing import Any, cast

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import Variables
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.views import VIEW
from pyplay.language.variables import codec
from pyplay.language.variables.log import Delta
from pyplay.language.variables.manager import VariableManager
from pyplay.language.variables.precedence import PRECEDENCE, Layer
from pyplay.language.variables.scope import VariableScope
from pyplay.language.variables.store import Store
from pyplay.language.variables.versions import Versions
lazy from pyplay.executor.wire import NewVariables
lazy from pyplay.language.inventory.model import Inventory

Roots = tuple[str, ...]
"""The directories whose `group_vars` and `host_vars` apply."""
Reading = tuple[list[tuple[str, "Variables"]], bool]
"""One variable of a host: the layers that define it, by name and cut down to it, and whether it is a fact."""

_LAYERS = {layer.name: layer for layer in PRECEDENCE}
_SINGLE_READS = 5  # then a template is taken to loop, and the rest is read ahead


@dataclass(slots=True, kw_only=True)
class Changes:
    """What is new since a session's last round.

    Attributes:
        has_moved: Whether the run has stored anything, for any host.
        used: The layers of the store that hold something, for any host.
        log: The host, layer and values of the log entries that concern the session. The values may still be encoded.
        changed_by_add_host: See `Store`. It is None unless the inventory has changed.
        new_hosts: What is stored for the hosts that the session gets with this round.
        layers: Mappings of inventory variables, by number. Hosts share those of their groups.
        stacks: The numbers of each host's inventory layers.
        attributes: The variables of each of `NewVariables.owners`.
    """

    has_moved: bool
    used: set[str] = field(default_factory=set[str])
    log: list[tuple[str, str, bytes | Variables]] = field(default_factory=list[Any])
    changed_by_add_host: dict[str, set[str]] | None = None
    new_hosts: dict[str, list[Delta]] = field(default_factory=dict[str, list[Delta]])
    layers: dict[int, Variables] = field(default_factory=dict[int, Any])
    stacks: dict[tuple[str, Roots], list[int]] = field(default_factory=dict[Any, list[int]])
    attributes: list[dict[str, Variables]] = field(default_factory=list[Any])


class _NoFacts:
    """The fact cache of a session, which gets the cached facts from its feed."""

    def load(self, _host: str) -> None:
        return None


class SessionStore(Store):
    """Stores the values of the hosts in `own`. For another host, it borrows them from `feed` until they may change."""

    def __init__(self, feed: Any, inventory: Inventory, *, has_cache: bool, merging: bool) -> None:
        cache: Any = _NoFacts() if has_cache else None
        super().__init__(inventory, cache=cache, merging=merging)
        self._feed, self.own = feed, {""}
        self.borrowed: dict[str, Store] = {}

    def _store_of(self, host: str) -> Store:
        borrowed = self.borrowed
        if host not in borrowed:
            store = Store()
            for delta in self._feed.stored(host):
                store.apply(delta)
            borrowed[host] = store
        return borrowed[host]

    def layer(self, layer: str, host: str) -> Variables:
        """See `Store`."""
        return super().layer(layer, host) if host in self.own else self._store_of(host).layer(layer, host)

    def versions(self, host: str) -> list[Versions]:
        """See `Store`."""
        return super().versions(host) if host in self.own else self._store_of(host).versions(host)

    def ansible_facts(self, host: str) -> dict[str, Any]:
        """See `Store`."""
        return super().ansible_facts(host) if host in self.own else self._store_of(host).ansible_facts(host)


class SessionVariables(VariableManager):
    """The variable manager of a session. Its inventory has no variables. `feed` is the relay's `VariableFeed`."""

    store: SessionStore

    def __init__(self, feed: Any, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self._feed = feed
        self._layers: dict[int, Variables] = {}
        self._stacks: dict[tuple[str, Roots], tuple[Variables, ...]] = {}
        self._others = _OtherHosts(feed, self.inventory)

    def learn(self, message: NewVariables) -> None:
        """Take in what the feed has sent before a round."""
        changes: Changes = pickle.loads(message.changes)  # noqa: S301  # see `calls`
        store, decoded = self.store, dict[int, Any]()
        for host, layer, values in changes.log:
            if id(values) not in decoded:
                decoded[id(values)] = codec.decode(values) if isinstance(values, bytes) else values
            store.apply(Delta(host, layer, decoded[id(values)]))
        for host, deltas in changes.new_hosts.items():
            for delta in deltas:
                store.apply(delta)
            store.own.add(host)
        store.used |= changes.used
        if changes.changed_by_add_host is not None:
            store.changed_by_add_host, self._stacks = changes.changed_by_add_host, {}
        self._layers |= changes.layers
        self._stacks |= {key: tuple(map(self._layers.__getitem__, stack)) for key, stack in changes.stacks.items()}
        for owner, attributes in zip(message.owners, changes.attributes, strict=True):
            for name, values in attributes.items():
                setattr(owner, name, values)
        if message.owners or changes.stacks or changes.changed_by_add_host is not None:
            self.clear_caches()
        if changes.has_moved or changes.stacks:
            store.borrowed, self._others = {}, _OtherHosts(self._feed, self.inventory)

    def add_vars_plugins(self, folder: str, new: Any) -> None:
        """Do nothing, because the feed runs them."""

    def inventory_layers(self, name: str, vars_roots: Roots) -> tuple[Variables, ...]:
        """See `VariableManager`."""
        stacks = self._stacks
        if (name, vars_roots) not in stacks:
            stacks[name, vars_roots] = self._feed.inventory_layers(name, vars_roots)
        return stacks[name, vars_roots]

    def host_templar(self, name: str, basedir: str) -> Templar:
        """See `VariableManager`."""
        if name in self.store.own and (name, (basedir,)) in self._stacks:
            return super().host_templar(name, basedir)
        if (host := self.inventory.get_host(name)) is None:
            raise KeyError(name)
        scope = _OtherHostScope(cast("VariableManager", self), name, host, None, None, stack=(), inventory_vars=())
        scope.basedir, scope.others = basedir, self._others
        return self._templar_class(self.environment, scope, search_path=(), basedir=basedir)


class _OtherHosts:
    """The parts of `hostvars` that templates have read. Each question costs a round trip, so loops read ahead."""

    def __init__(self, feed: Any, inventory: Inventory) -> None:
        self._feed, self._inventory = feed, inventory
        self._readings: dict[Any, dict[tuple[str, str], Reading]] = {}  # by directory and view
        self._names: dict[Any, list[str]] = {}  # by host, directory and view
        self._hosts_asked: dict[str, list[str]] = {}  # by variable
        self._names_asked: dict[str, int] = {}  # by host, since its names were listed

    def names(self, host: str, basedir: str) -> list[str]:
        key = host, basedir, VIEW.get()
        if key not in self._names:
            self._names[key] = self._feed.names(*key)
        return self._names[key]

    def read(self, host: str, name: str, basedir: str) -> Reading:
        readings = self._readings.setdefault((basedir, VIEW.get()), {})
        if (host, name) not in readings:
            ahead = [each for each in self._ahead(host, name, basedir) if each not in readings]
            readings |= self._feed.read([(host, name), *ahead], basedir, VIEW.get())
        return readings[host, name]

    def _ahead(self, host: str, name: str, basedir: str) -> list[tuple[str, str]]:
        """Return the rest of a loop over the variables of a host, or over the smallest group that fits."""
        if names := self._names.get((host, basedir, VIEW.get())):
            self._names_asked[host] = self._names_asked.get(host, 0) + 1
            if self._names_asked[host] > _SINGLE_READS:
                return [(host, each) for each in names]
        (asked := self._hosts_asked.setdefault(name, [])).append(host)
        if len(asked) <= _SINGLE_READS:
            return []
        hosts = (self._inventory.get_host(each) for each in self._hosts_asked.pop(name))
        groups = [{group.name for group in self._inventory.groups_of(each)} for each in hosts if each]
        members: Sequence[str] = min(map(self._inventory.hosts_in, set[str].intersection(*groups)), key=len)
        return [(each, name) for each in members]


class _OtherHostScope(VariableScope):
    """`hostvars[name]`, for a host that is not the session's own."""

    __slots__ = ("basedir", "others")
    basedir: str
    others: _OtherHosts

    def find(self, name: str) -> Any:
        if self._merging:
            return super().find(name)
        return next((values[name] for _, values in self._layers(name)), MISSING)

    def names(self) -> Iterator[str]:
        return iter(self.others.names(self.name or "", self.basedir))

    def is_fact(self, name: str, /) -> bool:
        return self.others.read(self.name or "", name, self.basedir)[1]

    def _layers(self, name: str | None) -> Iterator[tuple[Layer, Variables]]:
        layers, _ = self.others.read(self.name or "", name or "", self.basedir)
        return ((_LAYERS[layer], values) for layer, values in layers)
