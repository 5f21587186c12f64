"""Inventory changes during a run, applied identically by the controller and every worker."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.inventory.model import Inventory


def change_inventory(inventory: Inventory, values: Mapping[str, Any]) -> None:
    """Apply the changes that `values` names to `inventory`.

    `add_host` holds {name, groups, vars}, and `add_group` holds {host, group, parents}. `refresh` holds a whole new
    inventory, which replaces the old one.
    """
    for kind, change in values.items():
        if kind == "add_host":
            inventory.add_host(change["name"], change.get("groups") or (), change.get("vars"))
        elif kind == "add_group":
            _add_group(inventory, change)
        elif kind == "refresh":
            inventory.replace_with(change)


def _add_group(inventory: Inventory, change: Mapping[str, Any]) -> None:
    inventory.add_group(change["group"], parents=change.get("parents") or ())
    host = inventory.get_host(change["host"])
    if host is not None and host.implicit:
        inventory.join(inventory.group_name(change["group"]), (host.name,))
    elif host is not None:
        inventory.add_host(host.name, [change["group"]])
