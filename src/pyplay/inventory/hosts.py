"""The hosts of an inventory by name, stored compactly: similar neighbouring hosts share one record.

In large inventories most hosts have no variables and the same groups as their neighbours, and a process uses only some
of them. Host objects are therefore created on demand.
"""

from __future__ import annotations

from collections.abc import MutableMapping
from typing import TYPE_CHECKING

from pyplay.inventory.members import NO_VARS, Host
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator, KeysView, Sequence


@dataclass(frozen=True, slots=True, eq=False)
class Kind:
    """The record shared by hosts without variables: their groups in order, and the source that first named them."""

    groups: tuple[str, ...] = ()
    source: str | None = None


class Hosts(MutableMapping[str, Host]):
    """Hosts by name, in the order they were added."""

    __slots__ = ("_held",)

    def __init__(self) -> None:
        self._held: dict[str, Host | Kind] = {}

    def __getitem__(self, name: str) -> Host:
        held = self._held[name]
        return self._made(name, held) if isinstance(held, Kind) else held

    def __setitem__(self, name: str, host: Host) -> None:
        self._held[name] = host

    def __delitem__(self, name: str) -> None:
        del self._held[name]

    def __contains__(self, name: object) -> bool:
        return name in self._held

    def __iter__(self) -> Iterator[str]:
        return iter(self._held)

    def __len__(self) -> int:
        return len(self._held)

    def keys(self) -> KeysView[str]:
        """Return the names."""
        return self._held.keys()

    def held(self, names: Iterable[str] | None = None) -> Iterator[Host | Kind]:
        """Return the hosts `names` (default: all, in order), with the Kind in place of a host not yet created."""
        return iter(self._held.values()) if names is None else map(self._held.__getitem__, names)

    def _made(self, name: str, kind: Kind) -> Host:
        made = self._held[name] = Host(str(name), NO_VARS, kind.groups, kind.source)
        return made

    # -- many at once

    def add_alike(self, names: Collection[str], kind: Kind) -> None:
        """Add new hosts of one kind."""
        held = self._held
        for name in names:
            held[name] = kind
        if set(map(type, names)) - {str}:  # a name with an origin needs its own Host
            for name in names:
                held[name] = Host(name, NO_VARS, kind.groups, kind.source)

    def put_into(self, group: str, names: Sequence[str]) -> None:
        """Add `group` to the groups of the hosts `names`, all of which must exist."""
        held = self._held
        longer: dict[tuple[str, ...], tuple[str, ...]] = {}
        kind = new = Kind()
        for name in names:
            each = held[name]
            if each is kind:  # as its neighbour
                held[name] = new
                continue
            groups = longer.get(each.groups) or longer.setdefault(each.groups, (*each.groups, group))
            if isinstance(each, Host):
                each.groups = groups
            else:
                kind = each
                held[name] = new = Kind(groups, each.source)
