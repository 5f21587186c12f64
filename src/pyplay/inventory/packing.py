"""A compact format for sending thousands of hosts to other processes.

Pickling one object per host is slower than parsing the inventory. In packed form the names are one string, groups refer
to hosts by number, and shared attributes are stored once.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.inventory.hosts import Hosts, Kind
from pyplay.inventory.members import NO_VARS, Group, Host
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.diagnostics.model import Origin
    from pyplay.source.text import SourceMap


@dataclass(frozen=True, slots=True)
class Packed:
    """Hosts and groups as few, flat values. Hosts are numbered in their order, other members of groups after them.

    `names` is a string of lines, or a list if a name contains a newline or is not a plain string; the first `hosts` of
    them are hosts. Each of `kinds` holds the groups and source of the hosts from its number up to the next kind's.
    `variables` maps host numbers to their variables, if any. A group is its name, variables, host numbers, children,
    parents and priority.
    """

    names: str | list[str]
    hosts: int
    kinds: list[tuple[int, tuple[str, ...], str | None]]
    variables: dict[int, Mapping[str, Any]]
    groups: list[tuple[str, SourceMap, Sequence[int], dict[str, Origin | None], dict[str, None], int]]


def pack(hosts: Hosts, groups: Mapping[str, Group]) -> Packed:
    """Return `hosts` and `groups` in a form that pickles quickly."""
    numbers = _Numbers(hosts)
    packed = [
        (group.name, group.vars, numbers.of(group.hosts), group.children, group.parents, group.priority)
        for group in groups.values()
    ]
    kinds: list[tuple[int, tuple[str, ...], str | None]] = []
    variables: dict[int, Mapping[str, Any]] = {}
    last: Host | Kind | None = None
    for number, held in enumerate(hosts.held()):
        if held is last:
            continue
        last = held
        if not kinds or kinds[-1][1:] != (held.groups, held.source):
            kinds.append((number, held.groups, held.source))
        if isinstance(held, Host) and held.vars is not NO_VARS:
            variables[number] = held.vars
    return Packed(_lines(numbers.names), numbers.hosts, kinds, variables, packed)


class _Numbers:
    """Assigns numbers to group members. `names` lists them all; the first `hosts` of them are hosts."""

    def __init__(self, hosts: Hosts) -> None:
        self.names = list(hosts)
        self.hosts = len(self.names)
        self._known: dict[str, int] | None = None
        self._next = 0

    def of(self, members: Mapping[str, None]) -> Sequence[int]:
        """Return the numbers of a group's members, as a range if consecutive. Non-hosts are numbered too."""
        names = list(members)
        start = self._next if self._follow(self._next, names) else self._number(names[0])
        if not self._follow(start, names):
            return list(map(self._number, names))
        self._next = start + len(names)
        return range(start, self._next)

    def _follow(self, start: int, names: list[str]) -> bool:
        """Whether `names` match the hosts from `start` on."""
        end = start + len(names)
        return end <= self.hosts and self.names[start:end] == names

    def _number(self, name: str) -> int:
        if self._known is None:
            self._known = {name: number for number, name in enumerate(self.names)}
        number = self._known.setdefault(name, len(self.names))
        if number == len(self.names):
            self.names.append(name)
        return number


def unpack(packed: Packed) -> tuple[Hosts, dict[str, Group]]:
    """Return the hosts and groups that `pack` took."""
    names = packed.names.split("\n") if isinstance(packed.names, str) else packed.names
    hosts = Hosts()
    ends = [*(start for start, _, _ in packed.kinds[1:]), packed.hosts]
    for (start, groups, source), end in zip(packed.kinds, ends, strict=False):
        hosts.add_alike(names[start:end], Kind(groups, source))
    for number, values in packed.variables.items():
        hosts[names[number]] = replace(hosts[names[number]], vars=values)
    return hosts, {
        name: Group(name, values, dict.fromkeys(_named(numbers, names)), children, parents, priority)
        for name, values, numbers, children, parents, priority in packed.groups
    }


def _named(numbers: Sequence[int], names: list[str]) -> list[str]:
    if isinstance(numbers, range):
        return names[numbers.start : numbers.stop]
    return [names[number] for number in numbers]


def _lines(names: list[str]) -> str | list[str]:
    """Join `names` with newlines, or return them unchanged if that would lose information."""
    text = "\n".join(names)
    plain = text.count("\n") == len(names) - 1 and set(map(type, names)) == {str}
    return text if plain else names
