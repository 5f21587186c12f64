"""The inventory as an inventory plugin sees and changes it.

The plugin works on a copy of what the earlier sources have defined. What it has changed becomes a `Fragment`, so a
plugin that fails changes nothing, and a plan can store the result.
"""

import os
from functools import partial
from typing import Any
lazy from collections.abc import Callable, Mapping

from pyplay.base.source import inputs
from pyplay.base.source.text import SourceMap, Trusted
from pyplay.language.inventory import members
from pyplay.language.inventory.fragment import Fragment, GroupPart, check_host_count
from pyplay.language.inventory.model import LOCALHOST_NAMES, Inventory
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.api.inventory_values import closed
from pyplay.plugins.api.members import PRIORITY, Group, Host


def _unchanged(value: Any) -> Any:
    return value


class InventoryData:
    """Our `ansible.inventory.data.InventoryData`: a copy of `earlier`, for the plugin that reads `source`.

    `show` returns the plugin's copy of earlier variables. `accept` returns what is stored for a value that it sets.
    As in ansible-core, groups get their place below `all`, and hosts theirs in `ungrouped`, only after the last source.
    """

    hosts: dict[str, Host] = {}  # noqa: RUF012  # each instance has its own
    groups: dict[str, Group] = {}  # noqa: RUF012

    def __init__(
        self, earlier: Inventory | None = None, source: str | None = None, *,
        show: Callable[[Any], Any] = dict, accept: Callable[[Any], Any] = _unchanged,
    ) -> None:  # fmt: skip
        self._earlier = earlier = earlier or Inventory()
        self._accept, self.current_source = accept, source
        self.processed_sources = [path for path, was_read in earlier.parsed.items() if was_read]
        self.hosts = {
            name: Host(name, read_vars=partial(_shown_vars, earlier, name, show), merging=earlier.merging)
            for name in earlier.hosts
        }
        self.groups = {
            name: Group(name, read_vars=partial(show, group.vars), merging=earlier.merging)
            for name, group in earlier.groups.items()
        }
        for name, group in earlier.groups.items():
            self.groups[name].set_priority(group.priority)
            for child in group.children:
                self.groups[name].add_child_group(self.groups[child])
            for host in group.hosts:
                self.groups[name].add_host(self.hosts[host])
        self.localhost = next((host for name, host in self.hosts.items() if name in LOCALHOST_NAMES), None)
        self._first_hosts, self._first_groups = dict(self.hosts), dict(self.groups)
        self._named_hosts: set[str] = set()  # those that the plugin has added, even if an earlier source has them

    def add_group(self, group: str) -> str:
        """Add a group, and return its name, which may have been sanitized."""
        name = self._earlier.group_name(_checked_name(group, "group"))
        if name not in self.groups:
            self.groups[name] = Group(name, merging=self._earlier.merging)
        return name

    def add_host(self, host: str, group: str | None = None, port: int | str | None = None) -> str:
        """Add a host, optionally to an existing group."""
        name, parent = _checked_name(host, "host"), self._group(group) if group else None
        if name not in self.hosts:
            self.hosts[name] = Host(name, port, merging=self._earlier.merging)
            self.hosts[name].vars.update(_source_vars(self.current_source))
            check_host_count(len(self.hosts))
            if name in LOCALHOST_NAMES:
                self.localhost = self.localhost or self.hosts[name]
        self._named_hosts.add(name)
        if parent is not None:
            parent.add_host(self.hosts[name])
        return name

    def add_child(self, group: str, child: str) -> bool:
        """Add an existing group or host to a group. Return whether it is new there."""
        parent, member = self._group(group), self._member(child)
        return parent.add_child_group(member) if isinstance(member, Group) else parent.add_host(member)

    def set_variable(self, entity: str, varname: str, value: Any) -> None:
        """Set a variable of an existing group or host."""
        self._member(entity).set_variable(varname, self._accept(value))

    def get_host(self, hostname: str) -> Host | None:
        """Return a host, or None if there is none of that name. The names of this machine always give a host."""
        if hostname in self.hosts or hostname not in LOCALHOST_NAMES:
            return self.hosts.get(hostname)
        if self.localhost is None:
            self.localhost = Host(hostname)
            self.localhost.implicit = True
            self.localhost.vars = {
                "ansible_connection": "local",
                "ansible_python_interpreter": Trusted(inputs.python()),
            }
        return self.localhost

    def get_groups_dict(self) -> dict[str, list[str]]:
        """Return the names of hosts by group."""
        return {name: [host.name for host in group.get_hosts()] for name, group in self.groups.items()}

    def remove_host(self, host: Host | str) -> None:
        """Remove a host from the inventory and from its groups."""
        if member := self.hosts.pop(str(host), None):
            for group in list(member.direct_groups):
                group.remove_host(member)

    def remove_group(self, group: Group | str) -> None:
        """Remove a group. Its hosts and the groups below it stay in the inventory."""
        if member := self.groups.pop(str(group), None):
            for host in list(member.hosts):
                member.remove_host(host)
            for parent in member.parent_groups:
                parent.child_groups.remove(member)
            for child in member.child_groups:
                child.parent_groups.remove(member)

    def reconcile_inventory(self) -> None:
        """Put the groups without a parent below `all`, and just the hosts without a group into `ungrouped`."""
        top, ungrouped = self.groups["all"], self.groups["ungrouped"]
        for group in self.groups.values():
            if group is not top and not group.parent_groups:
                top.add_child_group(group)
        for host in self.hosts.values():
            is_grouped = not {top, ungrouped}.issuperset(host.direct_groups)
            (ungrouped.remove_host if is_grouped else ungrouped.add_host)(host)

    def _group(self, name: str) -> Group:
        if name not in self.groups:
            raise AnsibleError(f"{name} is not a known group")
        return self.groups[name]

    def _member(self, name: str) -> Host | Group:
        if (member := self.groups.get(name) or self.hosts.get(name)) is None:
            raise AnsibleError(f"{name} is not a known host or group")
        return member

    def changes(self) -> Fragment:
        """Return what has to be merged into the earlier inventory to make it equal to this one."""
        earlier, result = self._earlier, Fragment()
        kept_hosts = {name for name, host in self._first_hosts.items() if self.hosts.get(name) is host}
        kept_groups = {name for name, group in self._first_groups.items() if self.groups.get(name) is group}
        result.removed_hosts = tuple(name for name in earlier.hosts if name not in kept_hosts)
        result.removed_groups = tuple(name for name in earlier.groups if name not in kept_groups)
        unset: list[tuple[str, str]] = []
        for name, host in self.hosts.items():
            before = _stored_vars(earlier.hosts[name]) if name in kept_hosts else _source_vars(self.current_source)
            values, gone = _difference(before, host)
            unset += [(name, variable) for variable in gone if name in kept_hosts]
            if values or name not in kept_hosts or name in self._named_hosts:
                result.add_host(str(name), None, None, values)
        result.unset = tuple(unset)
        for name, group in self.groups.items():
            before = earlier.groups[name] if name in kept_groups else members.Group(name)
            part = GroupPart()
            part.vars, part.unset = _difference(before.vars, group)
            if group.priority != before.priority:
                part.vars[PRIORITY] = group.priority
            part.hosts, part.removed_hosts = _moves(before.hosts, kept_hosts, group.hosts, self.hosts)
            children, part.removed_children = _moves(before.children, kept_groups, group.child_groups, self.groups)
            part.children.update(children)
            if part != GroupPart() or name not in kept_groups:
                result.groups[str(name)] = part
        return result


def _checked_name(name: Any, kind: str) -> str:
    if not name or not isinstance(name, str):
        raise AnsibleError(f"the name of a {kind} must be text that is not empty, but it is {name!r}")
    return str.__str__(name)


def _source_vars(source: str | None) -> dict[str, Any]:
    return {"inventory_file": source, "inventory_dir": source and os.path.dirname(source)}  # noqa: PTH120  # str paths


def _stored_vars(host: members.Host) -> dict[str, Any]:
    return {**_source_vars(host.source), **host.vars}


def _shown_vars(inventory: Inventory, name: str, show: Callable[[Any], Any]) -> Any:
    return show(_stored_vars(inventory.hosts[name]))


def _difference(before: Mapping[str, Any], member: Host | Group) -> tuple[SourceMap, tuple[str, ...]]:
    """Return the variables of `member` that are new or changed, and the names of those that are changed or gone."""
    after: Mapping[str, Any] = closed(member.vars) if "vars" in vars(member) else before  # unread ones are as they were
    same = {name for name, value in after.items() if name in before and _is_same(value, before[name])}
    values = SourceMap((str(name), value) for name, value in after.items() if name not in same)
    return values, tuple(name for name in before if name not in same)


def _is_same(value: Any, other: Any) -> bool:
    return value is other or (value.__class__ is other.__class__ and value == other)


def _moves(
    before: Mapping[str, Any], kept: set[str], now: list[Any], known: Mapping[str, Any]
) -> tuple[dict[str, None], tuple[str, ...]]:
    """Return the names that have joined the members of a group, and those of `kept` that have left them."""
    names = dict.fromkeys(member.name for member in now if member.name in known)
    joined = dict.fromkeys(name for name in names if name not in before or name not in kept)
    return joined, tuple(name for name in before if name in kept and name not in names)
