"""The contents of one inventory source, before they are merged into the inventory.

A parser returns a Fragment or raises; only whole fragments are merged, so that a broken source leaves nothing half-read
behind (Ansible keeps what it read before the error).
"""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import InventoryError
from pyplay.inventory.members import NO_VARS
from pyplay.inventory.model import merge_vars
from pyplay.source.reads import restricts_data, who_may_set
from pyplay.source.reserved import RESERVED
from pyplay.source.text import SourceMap, mark_trusted, origin_of
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.diagnostics.model import Origin
    from pyplay.inventory.model import Inventory


@dataclass(slots=True)
class GroupPart:
    """A source's definition of one group. `children` records where each child was named."""

    vars: SourceMap = field(default_factory=SourceMap)
    hosts: dict[str, None] = field(default_factory=dict[str, None])
    children: dict[str, Origin | None] = field(default_factory=dict[str, "Origin | None"])
    origin: Origin | None = None


@dataclass(slots=True)
class Fragment:
    """Hosts with their variables, ports written after names, and groups, each in order of appearance.

    Hosts without variables share `NO_VARS`. With `merging`, mappings of the same name are merged.
    """

    hosts: dict[str, Mapping[str, Any]] = field(default_factory=dict[str, "Mapping[str, Any]"])
    ports: dict[str, int] = field(default_factory=dict[str, int])
    groups: dict[str, GroupPart] = field(default_factory=dict[str, GroupPart])
    merging: bool = False

    def group(self, name: str, origin: Origin | None = None) -> GroupPart:
        """Return the part for the group `name`, made if it is new."""
        part = self.groups.get(name)
        if part is None:
            part = self.groups[name] = GroupPart(origin=origin)
        return part

    def add_host(
        self, name: str, group: GroupPart | None, port: int | None = None, variables: SourceMap | None = None
    ) -> None:
        """Add the host `name`, to `group` if one is given; a port counts only the first time the host is named.

        `variables` may become the host's own mapping: the caller must not reuse it.
        """
        if name not in self.hosts:
            self.hosts[name] = variables or NO_VARS
            if port is not None:
                self.ports[name] = port
        elif variables:
            merge_vars(self.own_vars(name), variables, merging=self.merging)
        if group is not None:
            group.hosts[name] = None

    def add_hosts(self, names: Sequence[str], group: GroupPart) -> None:
        """Add hosts that have only a name."""
        known, members = self.hosts, group.hosts
        for name in names:
            if name not in known:
                known[name] = NO_VARS
            members[name] = None

    def own_vars(self, name: str) -> SourceMap:
        """Return the mutable variables of the existing host `name`."""
        variables = self.hosts[name]
        if not isinstance(variables, SourceMap):
            self.hosts[name] = variables = SourceMap(variables)
        return variables

    def odd_names(self) -> Iterator[tuple[str, Origin | None]]:
        """Yield each invalid or reserved variable name once, with one of its origins."""
        holders = [held for held in self.hosts.values() if held is not NO_VARS]
        holders += [part.vars for part in self.groups.values()]
        for name in sorted(set[str]().union(*holders)):
            if name in RESERVED or not (name.isidentifier() and name.isascii()):
                holder = next(each for each in holders if name in each)
                origins = holder.key_origins if isinstance(holder, SourceMap) else {}
                yield name, origins.get(name) or origin_of(holder[name])

    def mark_options(self) -> None:
        """Mark plugin-computed values of pyplay's options as trusted, like the plugin or expression itself."""
        held_by_hosts = (held for held in self.hosts.values() if isinstance(held, SourceMap))
        for held in (*held_by_hosts, *(part.vars for part in self.groups.values())):
            for name in held:
                if restricts_data(name) or (
                    name.startswith("ansible_") and who_may_set(name) is None
                ):  # a plugin may read it
                    held[name] = mark_trusted(held[name], origin_of(held[name]))

    def merge_into(self, inventory: Inventory, source: str | None) -> None:
        """Add all of this to `inventory`. Raises InventoryError for cycles of groups and bad priorities."""
        names = {name: inventory.group_name(name) for name in self.groups}
        self._merge_groups(inventory, names)
        inventory.ensure_hosts(self.hosts, self.ports, source)
        for name, part in self.groups.items():
            inventory.join(names[name], part.hosts)
        inventory.settle_ungrouped(self.hosts)
        inventory.adopt_orphans(names.values())

    def _merge_groups(self, inventory: Inventory, names: dict[str, str]) -> None:
        """Add all groups, or none if one of them is invalid."""
        new = [name for name in names.values() if name not in inventory.groups]
        linked: list[tuple[str, str]] = []
        try:
            for name, part in self.groups.items():
                for written, origin in part.children.items():
                    link = (names[name], inventory.group_name(written))
                    if inventory.add_child(*link, origin=origin, adopt=False):
                        linked.append(link)
            for name, part in self.groups.items():
                inventory.ensure_group(names[name])
                if "ansible_group_priority" in part.vars:
                    inventory.set_priority(names[name], part.vars["ansible_group_priority"], part.origin)
        except InventoryError:
            inventory.undo_groups(new, linked)
            raise
        for name, part in self.groups.items():
            if part.vars:
                inventory.set_group_vars(names[name], part.vars, origin=part.origin)
