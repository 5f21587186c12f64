"""A compact format for sending thousands of hosts to other processes.

Pickling one object per host is slower than parsing the inventory. In packed form the names are one string, groups refer
to hosts by number, and shared attributes are stored once.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import SourceMap
from pyplay.language.inventory.hosts import Hosts, HostStub
from pyplay.language.inventory.members import NO_VARS, Group, Host
lazy from pyplay.base.source.shapes import Variables


@dataclass(frozen=True, slots=True)
class Packed:
    """Hosts and groups, reduced to a few flat values. A host's number is its index in `names`.

    Attributes:
        names: The host names, followed by group members that are not inventory hosts (the implicit localhost).
            They are joined by newlines, unless a name contains a newline or is a str subclass.
        hosts: How many of `names` are hosts.
        runs: The run-length encoding of the hosts' groups and sources, as `(first host number, groups, source)`.
        variables: The variables of the hosts that have any, by host number.
        groups: The name, variables, host numbers, children, parents and priority of each group.
    """

    names: str | list[str]
    hosts: int
    runs: list[tuple[int, tuple[str, ...], str | None]]
    variables: dict[int, Variables]
    groups: list[tuple[str, SourceMap, Sequence[int], dict[str, Origin | None], dict[str, None], int]]


def pack(hosts: Hosts, groups: Mapping[str, Group]) -> Packed:
    """Return `hosts` and `groups` in a form that pickles quickly."""
    numbers = _HostNumbering(hosts)
    packed = [
        (group.name, group.vars, numbers.of(group.hosts), group.children, group.parents, group.priority)
        for group in groups.values()
    ]
    runs: list[tuple[int, tuple[str, ...], str | None]] = []
    variables: dict[int, Variables] = {}
    last: Host | HostStub | None = None
    for number, entry in enumerate(hosts.entries()):
        if entry is last:
            continue
        last = entry
        if not runs or runs[-1][1:] != (entry.groups, entry.source):
            runs.append((number, entry.groups, entry.source))
        if isinstance(entry, Host) and entry.vars is not NO_VARS:
            variables[number] = entry.vars
    return Packed(_join_names(numbers.names), numbers.hosts, runs, variables, packed)


class _HostNumbering:
    """Assigns numbers to the members of groups.

    `names` lists all members, starting with the inventory hosts. `hosts` is the number of inventory hosts.
    """

    def __init__(self, hosts: Hosts) -> None:
        self.names = list(hosts)
        self.hosts = len(self.names)
        self._numbers_by_name: dict[str, int] | None = None
        self._next = 0

    def of(self, members: Mapping[str, None]) -> Sequence[int]:
        """Return the numbers of a group's members, as a range if they are consecutive.

        A member that is not an inventory host gets a new number.
        """
        names = list(members)
        start = self._next if self._matches_at(self._next, names) else self._number(names[0])
        if not self._matches_at(start, names):
            return list(map(self._number, names))
        self._next = start + len(names)
        return range(start, self._next)

    def _matches_at(self, start: int, names: list[str]) -> bool:
        """Whether `names` equals the consecutive hosts that begin at the number `start`."""
        end = start + len(names)
        return end <= self.hosts and self.names[start:end] == names

    def _number(self, name: str) -> int:
        if self._numbers_by_name is None:
            self._numbers_by_name = {name: number for number, name in enumerate(self.names)}
        number = self._numbers_by_name.setdefault(name, len(self.names))
        if number == len(self.names):
            self.names.append(name)
        return number


def unpack(packed: Packed) -> tuple[Hosts, dict[str, Group]]:
    """Rebuild the hosts and groups from the result of `pack`."""
    names = packed.names.split("\n") if isinstance(packed.names, str) else packed.names
    hosts = Hosts()
    ends = [*(start for start, _, _ in packed.runs[1:]), packed.hosts]
    for (start, groups, source), end in zip(packed.runs, ends, strict=False):
        hosts.add_many(names[start:end], HostStub(groups, source))
    for number, values in packed.variables.items():
        hosts[names[number]] = replace(hosts[names[number]], vars=values)
    return hosts, {
        name: Group(name, values, dict.fromkeys(_names_at(numbers, names)), children, parents, priority)
        for name, values, numbers, children, parents, priority in packed.groups
    }


def _names_at(numbers: Sequence[int], names: list[str]) -> list[str]:
    if isinstance(numbers, range):
        return names[numbers.start : numbers.stop]
    return [names[number] for number in numbers]


def _join_names(names: list[str]) -> str | list[str]:
    """Join `names` with newlines, or return them unchanged if that would lose information."""
    text = "\n".join(names)
    plain = text.count("\n") == len(names) - 1 and set(map(type, names)) == {str}
    return text if plain else names
