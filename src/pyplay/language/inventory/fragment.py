"""The contents of one inventory source, before they are merged into the inventory.

A parser either returns a complete Fragment or raises an error. A broken source therefore adds nothing to the inventory.
(Ansible keeps whatever it read before the error.)
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import limits
from pyplay.base.source.reads import restricts_data, who_may_set
from pyplay.base.source.reserved import RESERVED
from pyplay.base.source.text import SourceMap, mark_trusted, origin_of
from pyplay.language.inventory.members import NO_VARS
from pyplay.language.inventory.model import Inventory, merge_vars


def check_host_count(count: int) -> None:
    """Raise PlaybookError if an inventory may not have `count` hosts."""
    if count > limits.current.max_hosts:
        raise limits.exceeded("max_hosts", "the inventory has more than {limit} hosts", None)


_SSH_PORT = 22


@dataclass(slots=True)
class GroupPart:
    """One source's definition of a group. `children` maps each child group to the location that names it.

    The last three fields name what a plugin takes from the group of an earlier source: hosts, children and variables.
    """

    vars: SourceMap = field(default_factory=SourceMap)
    hosts: dict[str, None] = field(default_factory=dict[str, None])
    children: dict[str, Origin | None] = field(default_factory=dict[str, "Origin | None"])
    origin: Origin | None = None
    removed_hosts: tuple[str, ...] = ()
    removed_children: tuple[str, ...] = ()
    unset: tuple[str, ...] = ()


def _ports(port: int | None, variables: Mapping[str, Any]) -> set[str]:
    """Return the ports that one entry of a host gives: after its name, and as a variable."""
    return {text for text in (str(port), str(variables.get("ansible_port"))) if text.isdigit()}


@dataclass(slots=True)
class Fragment:
    """The hosts and groups of one source, in order of appearance.

    Attributes:
        hosts: The variables of each host. Hosts without variables share `NO_VARS`.
        ports: The ports that were given in the form `host:port`.
        all_ports: For each host that is listed again with a port, the ports of all its entries.
        merging: Whether `hash_behaviour` is `merge`, so that mappings assigned to the same variable are merged.
        removed_hosts: The hosts of earlier sources that a plugin removes, before anything is added.
        removed_groups: Likewise, the groups.
        unset: Likewise, pairs of a host and one of its variables.
    """

    hosts: dict[str, Mapping[str, Any]] = field(default_factory=dict[str, "Mapping[str, Any]"])
    ports: dict[str, int] = field(default_factory=dict[str, int])
    all_ports: dict[str, set[str]] = field(default_factory=dict[str, set[str]])
    groups: dict[str, GroupPart] = field(default_factory=dict[str, GroupPart])
    merging: bool = False
    removed_hosts: tuple[str, ...] = ()
    removed_groups: tuple[str, ...] = ()
    unset: tuple[tuple[str, str], ...] = ()

    def group(self, name: str, origin: Origin | None = None) -> GroupPart:
        """Return the definition of the group `name`, creating it if necessary."""
        part = self.groups.get(name)
        if part is None:
            part = self.groups[name] = GroupPart(origin=origin)
        return part

    def add_host(
        self, name: str, group: GroupPart | None, port: int | None = None, variables: SourceMap | None = None
    ) -> None:
        """Add the host `name`, and put it in `group` if one is given.

        `port` is used only the first time that the host is added. `variables` may be stored without being copied, so
        the caller must not reuse it.
        """
        if name not in self.hosts:
            self.hosts[name] = variables or NO_VARS
            check_host_count(len(self.hosts))
            if port is not None:
                self.ports[name] = port
        else:
            if named := _ports(port, variables or NO_VARS):
                self.all_ports.setdefault(name, set()).update(named, _ports(None, self.hosts[name]))
            if variables:
                merge_vars(self.own_vars(name), variables, merging=self.merging)
        if group is not None:
            group.hosts[name] = None

    def add_hosts(self, names: Sequence[str], group: GroupPart) -> None:
        """Add hosts that have no variables and no port, and put them in `group`."""
        hosts_by_name, members = self.hosts, group.hosts
        for name in names:
            if name not in hosts_by_name:
                hosts_by_name[name] = NO_VARS
            members[name] = None
        check_host_count(len(hosts_by_name))

    def own_vars(self, name: str) -> SourceMap:
        """Return the mutable variables of the existing host `name`."""
        variables = self.hosts[name]
        if not isinstance(variables, SourceMap):
            self.hosts[name] = variables = SourceMap(variables)
        return variables

    def bad_variable_names(self) -> Iterator[tuple[str, Origin | None]]:
        """Yield each invalid or reserved variable name once, with one of its origins."""
        mappings = [variables for variables in self.hosts.values() if variables is not NO_VARS]
        mappings += [part.vars for part in self.groups.values()]
        for name in sorted(set[str]().union(*mappings)):
            if name in RESERVED or not (name.isidentifier() and name.isascii()):
                holder = next(mapping for mapping in mappings if name in mapping)
                origins = holder.key_origins if isinstance(holder, SourceMap) else {}
                yield name, origins.get(name) or origin_of(holder[name])

    def ignored_ports(self, inventory: Inventory) -> Iterator[tuple[str, list[str]]]:
        """Yield each host that has lost ports when this fragment was merged into `inventory`, with those ports."""
        for name in dict.fromkeys([*self.ports, *self.all_ports]):
            named = _ports(self.ports.get(name), NO_VARS) | self.all_ports.get(name, set())
            used = inventory.hosts[name].vars.get("ansible_port", _SSH_PORT)
            if ignored := named - {str(used)}:
                yield name, sorted(ignored)

    def trust_option_values(self) -> None:
        """Mark the values of connection options and similar variables as trusted, like text from the user's own files.

        pyplay rejects untrusted values for variables such as `ansible_python_interpreter`. Trusting them here is safe,
        because a value that an inventory plugin or expression computed is as trustworthy as the plugin itself.
        """
        host_variables = (variables for variables in self.hosts.values() if isinstance(variables, SourceMap))
        for variables in (*host_variables, *(part.vars for part in self.groups.values())):
            for name in variables:
                # An unknown `ansible_*` name may be an option of a connection or become plugin.
                if restricts_data(name) or (name.startswith("ansible_") and who_may_set(name) is None):
                    variables[name] = mark_trusted(variables[name], origin_of(variables[name]))

    def merge_into(self, inventory: Inventory, source: str | None) -> None:
        """Add this fragment to `inventory`. Raises InventoryError for group cycles and invalid priorities."""
        if len(inventory.hosts) + len(self.hosts) > limits.current.max_hosts:
            check_host_count(len(inventory.hosts) + sum(name not in inventory.hosts for name in self.hosts))
        names = {name: inventory.group_name(name) for name in self.groups}
        self._remove_from(inventory)
        self._merge_groups(inventory, names)
        inventory.ensure_hosts(self.hosts, self.ports, source)
        for name, part in self.groups.items():
            inventory.join(names[name], part.hosts)

    def _remove_from(self, inventory: Inventory) -> None:
        for host, variable in self.unset:
            inventory.hosts[host].own_vars().pop(variable, None)
        for name, part in self.groups.items():
            for variable in part.unset:
                inventory.groups[name].vars.pop(variable, None)
            inventory.leave(name, part.removed_hosts)
            inventory.remove_groups((), [(name, child) for child in part.removed_children])
        inventory.remove_groups(self.removed_groups)
        for host in self.removed_hosts:
            for name in inventory.hosts[host].groups:
                inventory.leave(name, (host,))
            del inventory.hosts[host]

    def _merge_groups(self, inventory: Inventory, names: dict[str, str]) -> None:
        """Add all groups to `inventory`. If one of them is invalid, add none.

        `names` maps each group's name in the source to its name in the inventory.
        """
        new = [name for name in names.values() if name not in inventory.groups]
        linked: list[tuple[str, str]] = []
        for name in new:
            inventory.ensure_group(name)
        try:
            for name, part in self.groups.items():
                for child, origin in part.children.items():
                    link = (names[name], inventory.group_name(child))
                    if inventory.add_child(*link, origin=origin, adopt=False):
                        linked.append(link)
            for name, part in self.groups.items():
                if "ansible_group_priority" in part.vars:
                    inventory.set_priority(names[name], part.vars["ansible_group_priority"], part.origin)
        except InventoryError:
            inventory.remove_groups(new, linked)
            raise
        for name, part in self.groups.items():
            if part.vars:
                inventory.set_group_vars(names[name], part.vars, origin=part.origin)
