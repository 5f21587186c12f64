"""Name a set of hosts briefly: `web (40 hosts)`, `web except web07 (39 hosts)` or `web[01:12] (12 hosts)`."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import NamedTuple

lazy from pyplay.base.source.shapes import JsonObject
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.report.output import Output
lazy from pyplay.state.plan.model.schema import HostGroupsKey

_MAX_LISTED = 3  # so many hosts are simply listed
_MAX_RANGES = 8
_NUMBER = re.compile(r"([0-9]{1,18})")


def host_groups(hosts: Iterable[str], inventory: Inventory, mask: Callable[[str], str]) -> HostGroupsKey:
    """Return the key `host_groups` of a document: the larger inventory groups that consist only of `hosts`.

    Return an empty dict if there are none.
    """
    known = set(hosts)
    groups = {
        mask(group): list(map(mask, members))
        for group, members in inventory.groups_map().items()
        if group != "ungrouped" and len(members) > _MAX_LISTED and known.issuperset(members)
    }
    return {"host_groups": groups} if groups else {}


class HostNames:
    """Names sets of hosts, using the groups in `document`. With -v, each host is listed."""

    def __init__(self, document: JsonObject, output: Output) -> None:
        groups: Mapping[str, Sequence[str]] = document.get("host_groups", {})
        self._verbose = bool(output.verbosity)
        self._members = {group: frozenset(members) for group, members in groups.items()}
        self._groups_of: defaultdict[str, list[str]] = defaultdict(list)
        for group in sorted(groups, key=lambda group: (len(groups[group]), group == "all")):
            for host in groups[group]:
                self._groups_of[host].append(group)

    def of(self, hosts: Sequence[str]) -> str:
        """Return a name for `hosts`."""
        if len(hosts) <= _MAX_LISTED or self._verbose:
            return ", ".join(hosts)
        return f"{self._brief(hosts)} ({len(hosts):,} hosts)"

    def _brief(self, hosts: Sequence[str]) -> str:
        ranges = _ranges(hosts)
        for group in self._groups_of.get(hosts[0], ()):  # the smallest comes first
            members = self._members[group]
            are_most_of_group = len(members) < 2 * len(hosts)
            if are_most_of_group and members.issuperset(hosts):
                missing = _ranges(members.difference(hosts))
                if not missing:
                    return group
                if len(missing) <= min(len(ranges), _MAX_RANGES):
                    return f"{group} except {', '.join(missing)}"
        return ", ".join(ranges[:_MAX_RANGES]) + (" and more" if len(ranges) > _MAX_RANGES else "")


class _Numbered(NamedTuple):
    """A host's name, split at one of its numbers."""

    prefix: str
    digits: str
    suffix: str

    def plus(self, count: int) -> _Numbered:
        return self._replace(digits=str(int(self.digits) + count).zfill(len(self.digits)))


def _ranges(hosts: Collection[str]) -> list[str]:
    """Return `hosts` in order, with consecutive names written as a range, as in an inventory."""
    remaining = set(hosts)
    ranges: list[str] = []
    for host in sorted(hosts, key=_in_numeric_order):
        if host not in remaining:
            continue
        # A name such as `rack1-web01` has several numbers. Take the one that gives the longest range.
        starts = (_Numbered(host[: each.start()], each[0], host[each.end() :]) for each in _NUMBER.finditer(host))
        run = max((_run_from(start, remaining) for start in starts), key=len, default=list[_Numbered]())
        if len(run) < _MAX_LISTED:
            ranges.append(host)
        else:
            ranges.append(f"{run[0].prefix}[{run[0].digits}:{run[-1].digits}]{run[0].suffix}")
            remaining.difference_update(map("".join, run))
    return ranges


def _in_numeric_order(host: str) -> str:
    """Return a sort key by which `web2` comes before `web10`."""
    return _NUMBER.sub(lambda number: number[0].zfill(18), host)


def _run_from(start: _Numbered, hosts: Collection[str]) -> list[_Numbered]:
    """Return `start` and the `hosts` whose numbers follow it without a gap."""
    run = [start]
    while "".join(following := start.plus(len(run))) in hosts:
        run.append(following)
    return run
