"""Our versions of Ansible's `VariableManager` and `InventoryManager`, which plugins get from plays and tasks."""

from collections.abc import Callable, Sequence
from typing import Any

from pyplay.language.inventory.patterns import select_names
from pyplay.plugins.api.members import Group, Host, OnChange
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.language.inventory.model import Inventory


class InventoryManager:
    """The hosts and groups of the run."""

    def __init__(self, inventory: Inventory, limit: str | None, on_change: OnChange | None = None) -> None:
        self._on_change = on_change
        self._inventory, self._limit, self._sources = inventory, limit, list(inventory.sources)
        self._subset = limit.split(",") if limit else None

    @property
    def hosts(self) -> dict[str, Host]:
        """All hosts by name."""
        return {
            name: Host(name, inventory=self._inventory, on_change=self._on_change) for name in self._inventory.hosts
        }

    @property
    def groups(self) -> dict[str, Group]:
        """All groups by name."""
        return {
            name: Group(name, inventory=self._inventory, on_change=self._on_change) for name in self._inventory.groups
        }

    def get_host(self, hostname: str) -> Host | None:
        """Return a host, or None if there is none of that name."""
        return (
            Host(hostname, inventory=self._inventory, on_change=self._on_change)
            if self._inventory.get_host(hostname)
            else None
        )

    def get_hosts(self, pattern: str | Sequence[str] = "all", ignore_limits: bool = False, **_: Any) -> list[Host]:  # noqa: FBT001, FBT002
        """Return the hosts that match `pattern`."""
        names = select_names(self._inventory, pattern, limit=None if ignore_limits else self._limit)
        return [Host(name, inventory=self._inventory, on_change=self._on_change) for name in names]

    list_hosts = get_hosts

    def get_groups_dict(self) -> dict[str, list[str]]:
        """Return the names of the hosts of each group."""
        return {name: list(hosts) for name, hosts in self._inventory.groups_map().items()}


class VariableManager:
    """Gives plugins access to variables.

    The variables come from the callback `variables_of(host, play, task)`. Each of its arguments may be None.
    Without `on_change`, a plugin that sets a variable on a host or a group changes only a copy.
    """

    def __init__(
        self,
        variables_of: Callable[[Any, Any, Any], Any],
        inventory: Inventory,
        options: RunOptions,
        on_change: OnChange | None = None,
    ) -> None:
        self._variables_of, self._inventory = variables_of, InventoryManager(inventory, options.limit, on_change)
        self.extra_vars = self._extra_vars = dict(options.extra_vars)

    @property
    def _hostvars(self) -> Any:
        return self.get_vars()["hostvars"]

    def get_vars(self, play: Any = None, host: Any = None, task: Any = None, **_: Any) -> Any:
        """Return the variables, not rendered."""
        return self._variables_of(host and host.name, play and play.source, task and task.source)
