"""`ansible.inventory.host` and `ansible.inventory.group`: the inventory as callback and vars plugins see it."""

from __future__ import annotations

import uuid
from typing import TYPE_CHECKING, Any, Self

from pyplay.base.fork_safety import cached_property
from pyplay.language.inventory import members
from pyplay.language.inventory.model import Inventory

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    OnChange = Callable[[Mapping[str, Any]], None]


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
    """A host or a group. With `on_change`, setting a variable or a priority is reported (see `variables.changes`)."""

    TEMPLATE_ATTRIBUTES = ("name", "address", "implicit", "vars", "groups", "hosts")

    def __init__(
        self, name: str = "", *_: Any, inventory: Inventory | None = None, on_change: OnChange | None = None, **__: Any
    ) -> None:
        self.name, self._on_change = str(name), on_change
        self._inventory = Inventory() if inventory is None else inventory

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

    def _watched(self, kind: str, values: dict[str, Any]) -> dict[str, Any]:
        """Return `values`, in a mapping that reports assignments as changes of `kind` if anyone listens."""
        if (on_change := self._on_change) is None:
            return values
        return _WatchedVars(values, lambda new: on_change({kind: {"name": self.name, "vars": new}}))

    def _groups(self, names: Any) -> list[Group]:
        return [Group(name, inventory=self._inventory, on_change=self._on_change) for name in names]


class Host(_Member):
    """A host."""

    @cached_property
    def _host(self) -> members.Host:
        return self._inventory.get_host(self.name) or members.Host(self.name)

    @cached_property
    def address(self) -> str:
        """The host's name, regardless of `ansible_host`. For the implicit localhost it is the loopback address."""
        return "127.0.0.1" if self.implicit else self.name

    @property
    def implicit(self) -> bool:
        """Whether this is the implicit localhost, which is not defined in any inventory."""
        return self._host.implicit

    @cached_property
    def vars(self) -> dict[str, Any]:
        """The variables that the inventory sets on the host itself."""
        host = self._host
        source = {"inventory_file": host.inventory_file, "inventory_dir": host.inventory_dir}
        return self._watched("host_vars", {**source, **host.vars})

    def set_variable(self, key: str, value: Any) -> None:
        """Set a variable on the host."""
        self.vars[key] = value

    def get_groups(self) -> list[Group]:
        """Return all groups that the host is in."""
        return self._groups(group.name for group in self._inventory.groups_of(self._host))

    groups = property(get_groups)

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

    @cached_property
    def _group(self) -> members.Group:
        return self._inventory.groups.get(self.name) or members.Group(self.name)

    def get_vars(self) -> dict[str, Any]:
        """Return the variables that the inventory sets on the group."""
        return dict(self._group.vars)

    @property
    def vars(self) -> dict[str, Any]:
        """The variables that the inventory sets on the group."""
        return self._watched("group_vars", self.get_vars())

    def set_variable(self, key: str, value: Any) -> None:
        """Set a variable on the group."""
        self.vars[key] = value

    @property
    def priority(self) -> int:
        """The group's `ansible_group_priority`."""
        return self._group.priority

    def set_priority(self, priority: int) -> None:
        """Set the group's `ansible_group_priority`."""
        self.set_variable("ansible_group_priority", priority)

    @property
    def hosts(self) -> list[Host]:
        """The hosts that are directly in the group."""
        return [Host(name, inventory=self._inventory, on_change=self._on_change) for name in self._group.hosts]

    @property
    def child_groups(self) -> list[Group]:
        """The groups directly below."""
        return self._groups(self._group.children)

    @property
    def parent_groups(self) -> list[Group]:
        """The groups directly above."""
        return self._groups(self._group.parents)

    def get_hosts(self) -> list[Host]:
        """Return the hosts of the group and of all groups below it."""
        return [
            Host(name, inventory=self._inventory, on_change=self._on_change)
            for name in self._inventory.groups_map().get(self.name, ())
        ]
