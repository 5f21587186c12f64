"""The inventory as an inventory plugin fills it. Its hosts, groups and variables go into a `Fragment`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from pyplay.base.source.text import SourceMap
from pyplay.language.inventory.members import short_hostname
from pyplay.plugins.api.ansible.errors import AnsibleError

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.language.inventory.context import ParseContext
    from pyplay.language.inventory.fragment import Fragment


class PluginHost:
    """A host as plugins see it: `name`, `vars`, `address`."""

    def __init__(self, name: str, variables: dict[str, Any]) -> None:
        self.name = self.address = name
        self.vars = variables

    def get_vars(self) -> dict[str, Any]:
        """Return the host's variables, with `inventory_hostname` and `inventory_hostname_short`."""
        short = short_hostname(self.name)
        return {**self.vars, "inventory_hostname": self.name, "inventory_hostname_short": short}

    def get_name(self) -> str:
        """Return the name."""
        return self.name

    def set_variable(self, key: str, value: Any) -> None:
        """Set a variable."""
        self.vars[str(key)] = value

    def __str__(self) -> str:
        """Return the name."""
        return self.name


class EarlierVars(dict[str, Any]):
    """The variables of a host that an earlier inventory source defined. Changes are also written to `fragment`."""

    def __init__(self, values: Mapping[str, Any], host: str, fragment: Fragment) -> None:
        super().__init__(values)
        self._host, self._fragment = host, fragment

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle as a plain dict, in case a plugin stored these in a variable."""
        return dict, (dict(self),)

    def __setitem__(self, key: str, value: Any) -> None:
        super().__setitem__(key, value)
        self._fragment.add_host(self._host, None, None, SourceMap({str(key): value}))

    def update(self, *values: Any, **more: Any) -> None:
        """Set several variables."""
        for key, value in dict(*values, **more).items():
            self[key] = value

    def setdefault(self, key: str, default: Any = None) -> Any:
        """Return the variable `key`, first setting it to `default` if it is missing."""
        if key not in self:
            self[key] = default
        return self[key]


class PluginHosts(Mapping[str, PluginHost]):
    """The hosts of earlier sources and of this plugin, by name. Each `PluginHost` is created on access."""

    def __init__(self, data: InventoryData, earlier: Mapping[str, Any], own: Mapping[str, Any]) -> None:
        self._data, self._earlier, self._own = data, earlier, own

    def __getitem__(self, name: str) -> PluginHost:
        host = self._data.get_host(name)
        if host is None:
            raise KeyError(name)
        return host

    def __contains__(self, name: object) -> bool:
        return name in self._earlier or name in self._own

    def __iter__(self) -> Iterator[str]:
        return iter(dict.fromkeys([*self._earlier, *self._own]))

    def __len__(self) -> int:
        return len(dict.fromkeys([*self._earlier, *self._own]))


class InventoryData:
    """Our `ansible.inventory.data.InventoryData`. Whatever a plugin adds is written to `fragment`."""

    def __init__(self, fragment: Fragment, context: ParseContext) -> None:
        self._fragment, self._context = fragment, context

    @property
    def hosts(self) -> PluginHosts:
        """The hosts by name, including hosts from earlier sources."""
        return PluginHosts(self, self._context.inventory.hosts, self._fragment.hosts)

    @property
    def groups(self) -> dict[str, Any]:
        """The groups by name."""
        return {**self._context.inventory.groups, **self._fragment.groups}

    def add_group(self, group: str) -> str:
        """Add a group, and return its name, which may have been sanitized."""
        name = self._context.inventory.group_name(str(group))
        self._fragment.group(name)
        return name

    def add_host(self, host: str, group: str | None = None, port: int | None = None) -> str:
        """Add a host, optionally to an existing group."""
        if group is not None and group not in self.groups and group not in ("all", "ungrouped"):
            raise AnsibleError(f"cannot add {host} to the unknown group {group}")
        part = self._fragment.group(str(group)) if group else None
        self._fragment.add_host(str(host), part, port)
        return str(host)

    def add_child(self, group: str, child: str) -> bool:
        """Add an existing group or host to a group."""
        part = self._fragment.group(str(group))
        if child in self._fragment.groups or child in self._context.inventory.groups:
            part.children[str(child)] = None
        elif self.get_host(child) is not None:
            self._fragment.add_host(str(child), part)
        else:
            raise AnsibleError(f"{child} is not a known host or group")
        return True

    def set_variable(self, entity: str, varname: str, value: Any) -> None:
        """Set a variable of an existing group or host."""
        if entity in self._fragment.groups:
            self._fragment.groups[entity].vars[str(varname)] = value
        elif self.get_host(entity) is not None:
            self._fragment.add_host(str(entity), None, None, SourceMap({str(varname): value}))
        elif entity in self._context.inventory.groups or entity == "all":
            self._fragment.group(str(entity)).vars[str(varname)] = value
        else:
            raise AnsibleError(f"{entity} is not a known host or group")

    def get_host(self, hostname: str) -> PluginHost | None:
        """Return a host, or None if there is none of that name."""
        before = self._context.inventory.hosts.get(hostname)
        own = self._fragment.own_vars(hostname) if hostname in self._fragment.hosts else None
        if before is None:
            return PluginHost(hostname, own) if own is not None else None
        return PluginHost(hostname, EarlierVars({**before.vars, **(own or {})}, hostname, self._fragment))

    def get_groups_dict(self) -> dict[str, list[str]]:
        """Return the names of hosts by group."""
        by_group = {name: list(hosts) for name, hosts in self._context.inventory.groups_map().items()}
        for name, part in self._fragment.groups.items():
            by_group[name] = list(dict.fromkeys([*by_group.get(name, ()), *part.hosts]))
        return by_group

    def remove_host(self, host: Any) -> None:
        """Forget a host that this plugin added."""
        name = str(host)
        self._fragment.hosts.pop(name, None)
        for part in self._fragment.groups.values():
            part.hosts.pop(name, None)

    def reconcile_inventory(self) -> None:
        """Do nothing: the inventory is made consistent when the fragment is merged into it."""
