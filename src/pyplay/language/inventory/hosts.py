"""A memory-efficient mapping of host names to `Host` objects.

In a large inventory, most hosts have no variables and are in the same groups as their neighbours. Such hosts share one
`HostStub`. Their `Host` objects are created on first access, since each process uses only some of the hosts.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, KeysView, MutableMapping, Sequence

from pyplay.base.dataclass import dataclass
from pyplay.language.inventory.members import NO_VARS, Host


@dataclass(frozen=True, slots=True, eq=False)
class HostStub:
    """A placeholder shared by hosts without variables: their groups, and the source that first listed them."""

    groups: tuple[str, ...] = ()
    source: str | None = None


class Hosts(MutableMapping[str, Host]):
    """Hosts by name, in the order they were added."""

    __slots__ = ("_entries",)

    def __init__(self) -> None:
        self._entries: dict[str, Host | HostStub] = {}

    def __getitem__(self, name: str) -> Host:
        entry = self._entries[name]
        return self._materialize(name, entry) if isinstance(entry, HostStub) else entry

    def __setitem__(self, name: str, host: Host) -> None:
        self._entries[name] = host

    def __delitem__(self, name: str) -> None:
        del self._entries[name]

    def __contains__(self, name: object) -> bool:
        return name in self._entries

    def __iter__(self) -> Iterator[str]:
        return iter(self._entries)

    def __len__(self) -> int:
        return len(self._entries)

    def keys(self) -> KeysView[str]:
        """Return the names."""
        return self._entries.keys()

    def entries(self, names: Iterable[str] | None = None) -> Iterator[Host | HostStub]:
        """Iterate over the named hosts, or over all hosts. Stubs are returned as they are, not turned into a `Host`."""
        return iter(self._entries.values()) if names is None else map(self._entries.__getitem__, names)

    def _materialize(self, name: str, stub: HostStub) -> Host:
        host = self._entries[name] = Host(str(name), NO_VARS, stub.groups, stub.source)
        return host

    # -- bulk operations

    def add_many(self, names: Collection[str], stub: HostStub) -> None:
        """Add the new hosts `names`, which all have the groups and source of `stub`."""
        entries = self._entries
        for name in names:
            entries[name] = stub
        if set(map(type, names)) - {str}:  # A str subclass carries a source location, which only a Host can keep.
            for name in names:
                entries[name] = Host(name, NO_VARS, stub.groups, stub.source)

    def add_to_group(self, group: str, names: Sequence[str]) -> None:
        """Add `group` to the groups of the hosts `names`, all of which must exist."""
        entries = self._entries
        extended_groups: dict[tuple[str, ...], tuple[str, ...]] = {}
        stub = new_stub = HostStub()
        for name in names:
            entry = entries[name]
            if entry is stub:  # the same stub as an earlier host
                entries[name] = new_stub
                continue
            groups = extended_groups.get(entry.groups) or extended_groups.setdefault(
                entry.groups, (*entry.groups, group)
            )
            if isinstance(entry, Host):
                entry.groups = groups
            else:
                stub = entry
                entries[name] = new_stub = HostStub(groups, entry.source)
