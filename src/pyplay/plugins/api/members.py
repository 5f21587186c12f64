"""`ansible.inventory.host` and `ansible.inventory.group`: hosts and groups as plugins see them.

With an `inventory`, such an object shows a member of the run's inventory, and reads it on demand. Without one, it
belongs to the `InventoryData` that an inventory plugin fills, and only then can it join or leave a group.
"""

import uuid
from collections.abc import Callable, Iterable, Mapping
from enum import Enum
from functools import cached_property
from typing import Any, Self

from pyplay.base.source.combining import add_vars
from pyplay.language.inventory import members
from pyplay.plugins.api.ansible.errors import AnsibleError
lazy from pyplay.language.inventory.model import Inventory

type OnChange = Callable[[Mapping[str, Any]], None]

PRIORITY = "ansible_group_priority"


class InventoryObjectType(Enum):
    """The `base_type` of a host or a group."""

    HOST = 0
    GROUP = 1


class _WatchedVars(dict[str, Any]):
    """The variables of a host or a group. Every assignment is also passed to `on_set`."""

    def __init__(self, values: Mapping[str, Any], on_set: Callable[[dict[str, Any]], None]) -> None:
        super().__init__(values)
        self._on_set = on_set

    def __setitem__(self, name: str, value: Any) -> None:
        self.update({name: value})

    def __ior__(self, other: Any) -> Self:
        self.update(other)
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        return dict, (dict(self),)

    def update(self, *args: Any, **named: Any) -> None:
        values: dict[str, Any] = dict(*args, **named)
        self._on_set(values)
        super().update(values)

    def setdefault(self, name: str, default: Any = None, /) -> Any:
        if name not in self:
            self[name] = default
        return self[name]


class _Member:
    """A host or a group. With `on_change`, setting a variable or a priority is reported (see `variables.changes`).

    `read_vars` returns its first variables, when they are needed. `merging` is true if `hash_behaviour` is `merge`.
    """

    TEMPLATE_ATTRIBUTES = ("name", "address", "implicit", "vars", "groups", "hosts")
    base_type: InventoryObjectType

    def __init__(
        self, name: str = "", *, inventory: Inventory | None = None, on_change: OnChange | None = None,
        read_vars: Callable[[], dict[str, Any]] | None = None, merging: bool = False,
    ) -> None:  # fmt: skip
        self.name, self._inventory, self._on_change = str(name), inventory, on_change
        self._read_vars, self._merging = read_vars or self._stored_vars, merging

    def __repr__(self) -> str:
        return self.name

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and repr(other) == self.name

    def __hash__(self) -> int:
        return hash(self.name)

    @cached_property
    def _uuid(self) -> str:
        return str(uuid.uuid5(uuid.NAMESPACE_DNS, self.name))

    def get_name(self) -> str:
        """Return the name."""
        return self.name

    @cached_property
    def vars(self) -> dict[str, Any]:
        """The variables that the inventory sets on this host or group itself."""
        if (on_change := self._on_change) is None:
            return self._read_vars()
        kind = f"{self.base_type.name.lower()}_vars"
        return _WatchedVars(self._read_vars(), lambda new: on_change({kind: {"name": self.name, "vars": new}}))

    def set_variable(self, key: str, value: Any) -> None:
        """Set a variable."""
        add_vars(self.vars, {str(key): value}, merging=self._merging)

    def _stored_vars(self) -> dict[str, Any]:
        raise NotImplementedError

    def _groups(self, names: Iterable[str]) -> list[Group]:
        return [Group(name, inventory=self._inventory, on_change=self._on_change) for name in names]

    def _require_own(self) -> None:
        if self._inventory is not None:
            raise AnsibleError("only an inventory plugin can change the members of a group", help_text="use group_by")


class Host(_Member):
    """A host."""

    base_type = InventoryObjectType.HOST

    def __init__(self, name: str = "", port: Any = None, gen_uuid: Any = None, **options: Any) -> None:
        del gen_uuid
        super().__init__(name, **options)
        if port:
            self.set_variable("ansible_port", int(port))

    @cached_property
    def _host(self) -> members.Host:
        return (self._inventory and self._inventory.get_host(self.name)) or members.Host(self.name)

    def _stored_vars(self) -> dict[str, Any]:
        host = self._host
        source = {"inventory_file": host.inventory_file, "inventory_dir": host.inventory_dir}
        return {**source, **host.vars} if self._inventory else {}

    @cached_property
    def address(self) -> str:
        """The host's name, regardless of `ansible_host`. For the implicit localhost it is the loopback address."""
        return "127.0.0.1" if self.implicit else self.name

    @cached_property
    def implicit(self) -> bool:
        """Whether this is the implicit localhost, which is not defined in any inventory."""
        return self._host.implicit

    @cached_property
    def direct_groups(self) -> list[Group]:
        """The groups that list the host."""
        return self._groups(self._host.groups)

    def get_groups(self) -> list[Group]:
        """Return all groups that the host is in, each after the groups above it."""
        lines = (reversed(_walk(group, "parent_groups")) for group in self.direct_groups)
        return list(dict.fromkeys(group for line in lines for group in line))

    groups = property(get_groups)

    def populate_ancestors(self, additions: Any = None) -> None:
        """Do nothing, since `get_groups` always includes them."""

    def add_group(self, group: Group) -> bool:
        """Join a group. Return whether the host is new in it."""
        return group.add_host(self)

    def remove_group(self, group: Group) -> bool:
        """Leave a group. Return whether the host was in it."""
        return group.remove_host(self)

    def get_vars(self) -> dict[str, Any]:
        """Return `vars` together with the variables of `get_magic_vars`."""
        return self.vars | self.get_magic_vars()

    def get_magic_vars(self) -> dict[str, Any]:
        """Return `inventory_hostname`, `inventory_hostname_short` and `group_names`."""
        return {
            "inventory_hostname": self.name,
            "inventory_hostname_short": members.short_hostname(self.name),
            "group_names": sorted(group.name for group in self.get_groups() if group.name != "all"),
        }


class Group(_Member):
    """A group."""

    base_type = InventoryObjectType.GROUP

    @cached_property
    def _group(self) -> members.Group:
        return (self._inventory and self._inventory.groups.get(self.name)) or members.Group(self.name)

    def _stored_vars(self) -> dict[str, Any]:
        return dict(self._group.vars)

    def get_vars(self) -> dict[str, Any]:
        """Return a copy of the variables that the inventory sets on the group."""
        return dict(self.vars)

    def set_variable(self, key: str, value: Any) -> None:
        """Set a variable, or the priority."""
        if key == PRIORITY:
            self.set_priority(value)
        else:
            super().set_variable(key, value)

    @cached_property
    def priority(self) -> int:
        """The group's `ansible_group_priority`."""
        return self._group.priority

    def set_priority(self, priority: Any) -> None:
        """Set the group's `ansible_group_priority`. Raises ValueError."""
        self.priority = int(priority)
        if self._on_change is not None:
            self.vars[PRIORITY] = priority

    @property
    def depth(self) -> int:
        """The length of the longest path to a group that has no parent."""
        return max((parent.depth + 1 for parent in self.parent_groups), default=0)

    @cached_property
    def hosts(self) -> list[Host]:
        """The hosts that are directly in the group."""
        return [Host(name, inventory=self._inventory, on_change=self._on_change) for name in self._group.hosts]

    @property
    def host_names(self) -> set[str]:
        """The names of `hosts`."""
        return {host.name for host in self.hosts}

    @cached_property
    def child_groups(self) -> list[Group]:
        """The groups directly below."""
        return self._groups(self._group.children)

    @cached_property
    def parent_groups(self) -> list[Group]:
        """The groups directly above."""
        return self._groups(self._group.parents)

    def get_ancestors(self) -> set[Group]:
        """Return all groups above."""
        return set(_walk(self, "parent_groups")[1:])

    def get_descendants(self, *, include_self: bool = False, preserve_ordering: bool = False) -> Any:
        """Return all groups below: as a set, or as a list that goes level by level."""
        groups = _walk(self, "child_groups")[0 if include_self else 1 :]
        return groups if preserve_ordering else set(groups)

    def get_hosts(self) -> list[Host]:
        """Return the hosts of the group and of all groups below it. The implicit localhost is never in `all`."""
        hosts = dict.fromkeys(host for group in _walk(self, "child_groups") for host in group.hosts)
        return [host for host in hosts if self.name != "all" or not host.implicit]

    def clear_hosts_cache(self) -> None:
        """Do nothing: `get_hosts` keeps no cache."""

    def add_host(self, host: Host) -> bool:
        """Put a host into the group. Return whether it is new there."""
        self._require_own()
        if is_new := self not in host.direct_groups:
            self.hosts.append(host)
            host.direct_groups.append(self)
        return is_new

    def remove_host(self, host: Host) -> bool:
        """Take a host out of the group. Return whether it was there."""
        self._require_own()
        if was_member := self in host.direct_groups:
            self.hosts.remove(host)
            host.direct_groups.remove(self)
        return was_member

    def add_child_group(self, group: Group) -> bool:
        """Put a group below this one. Return whether it is new there. Raises AnsibleError for a cycle."""
        self._require_own()
        if group in _walk(self, "parent_groups"):
            raise AnsibleError(f"'{group}' cannot be a child of '{self}', since it would then contain itself")
        if is_new := self not in group.parent_groups:
            self.child_groups.append(group)
            group.parent_groups.append(self)
        return is_new


def _walk(start: Group, relation: str) -> list[Group]:
    """Return `start` and the groups that the attribute `relation` leads to, level by level."""
    groups, seen = [start], {start.name}
    for group in groups:
        for other in getattr(group, relation):
            if other.name not in seen:
                seen.add(other.name)
                groups.append(other)
    return groups
