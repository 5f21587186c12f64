"""Collect the variables that a host gets from the inventory and from `group_vars` and `host_vars`.

The result is a stack of mappings, called layers, in order of precedence. They are not merged, so that hosts can share
the layers of their groups.

Source: Ansible documentation, "Understanding variable precedence", levels 3 to 10.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Protocol

lazy from pyplay.language.inventory.members import Group, Host
lazy from pyplay.language.inventory.model import Inventory

Layer = Mapping[str, Any]


class VarsSource(Protocol):
    """The variables of one directory: its `group_vars` and `host_vars`, or what a vars plugin finds there."""

    def group(self, name: str) -> Layer | None:
        """Return the variables of a group."""
        ...

    def host(self, name: str) -> Layer | None:
        """Return the variables of a host."""
        ...


def host_layers(
    inventory: Inventory,
    host: Host,
    playbook_vars: Sequence[VarsSource] = (),
    inventory_vars: Sequence[VarsSource] | None = None,
) -> list[Layer]:
    """Return the variables of `host` as a list of mappings, lowest precedence first.

    The default order is:

    1. group variables in the inventory itself, parents before children
    2. `group_vars/all` next to the inventory, then next to the playbook
    3. other `group_vars` next to the inventory, then next to the playbook
    4. host variables in the inventory itself
    5. `host_vars` next to the inventory, then next to the playbook

    If `playbook_vars` has several directories, the last one wins. `inventory_vars`, if given, is used instead of the
    files next to the inventory. The mappings are shared, so do not change them.
    """
    inventory_vars = inventory.vars_files if inventory_vars is None else inventory_vars
    layers = list(group_layers(inventory, host, playbook_vars, inventory_vars))
    if host.vars:
        layers.append(host.vars)
    for files in (*inventory_vars, *playbook_vars):
        values = files.host(inventory.former_names.get(host.name, host.name))
        if values:
            layers.append(values)
    if overrides := inventory.overrides.get(host.name):
        layers.append(overrides)
    return layers


def group_layers(
    inventory: Inventory,
    host: Host,
    playbook_vars: Sequence[VarsSource] = (),
    inventory_vars: Sequence[VarsSource] | None = None,
) -> tuple[Layer, ...]:
    """Return the layers that `host` inherits from its groups. Hosts with the same groups share the result."""
    cache = inventory.cache()
    inventory_vars = inventory.vars_files if inventory_vars is None else inventory_vars
    key = ("layers", host.groups, tuple(map(id, playbook_vars)), len(inventory_vars))
    cached: tuple[Any, tuple[Layer, ...]] | None = cache.get(key)
    if cached is None:
        # The entry keeps `playbook_vars` alive, so that the ids in the key cannot be reused by other objects.
        cached = cache[key] = (
            playbook_vars,
            tuple(_stack(inventory, inventory.groups_of(host), playbook_vars, inventory_vars)),
        )
    return cached[1]


def _stack(
    inventory: Inventory, groups: list[Group], playbook_vars: Sequence[VarsSource], inventory_vars: Sequence[VarsSource]
) -> list[Layer]:
    """Return the variable layers of `groups`, in the order that the setting `precedence` specifies."""
    top = [group for group in groups if group.name == "all"]
    others = [group for group in groups if group.name != "all"]
    layers: dict[str, list[Layer | None]] = {
        "all_inventory": [group.vars for group in top],
        "groups_inventory": [group.vars for group in others],
        "all_plugins_inventory": [files.group("all") for files in inventory_vars],
        "all_plugins_play": [files.group("all") for files in playbook_vars],
        "groups_plugins_inventory": [files.group(group.name) for files in inventory_vars for group in others],
        "groups_plugins_play": [files.group(group.name) for files in playbook_vars for group in others],
    }
    layers["plugins_by_group"] = _by_group(groups, [*inventory_vars, *playbook_vars])
    return [layer for name in inventory.precedence for layer in layers.get(name, ()) if layer]


def _by_group(groups: list[Group], files: list[VarsSource]) -> list[Layer | None]:
    """Return the `group_vars` layers ordered by group first, and by directory within each group."""
    return [source.group(group.name) for group in groups for source in files]
