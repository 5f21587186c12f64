"""Apply the inventory changes of `add_host`, `group_by`, `meta: refresh_inventory` and callback plugins.

The controller and every worker have their own copy of the inventory. Each applies the same changes with this code.
"""

from collections.abc import Mapping
from typing import Any

lazy from pyplay.language.inventory.model import Inventory


def change_inventory(inventory: Inventory, values: Mapping[str, Any]) -> None:
    """Apply the changes in `values` to `inventory`.

    `values` maps the kind of a change to its details:

    - "add_host": {name, groups, vars}
    - "add_group": {host, group, parents}
    - "host_vars", "group_vars": {name, vars}, for a host or group that exists
    - "refresh": a whole new inventory, which replaces the old one
    - "files": more of the snapshot of `group_vars` and `host_vars`, which the store keeps
    """
    for kind, change in values.items():
        if kind == "add_host":
            # As in ansible-core, a new host is a direct member of `all`, and so comes before the hosts of its groups.
            own_groups = () if change["name"] in inventory.hosts else ("all",)
            inventory.add_host(change["name"], (*own_groups, *(change.get("groups") or ())), change.get("vars"))
        elif kind == "add_group":
            _add_group(inventory, change)
        elif kind == "host_vars" and (host := inventory.get_host(change["name"])):
            host.own_vars().update(change["vars"])
            inventory.version += 1
        elif kind == "group_vars" and change["name"] in inventory.groups:
            inventory.set_group_vars(change["name"], change["vars"])
        elif kind == "refresh":
            inventory.replace_with(change)
        elif kind == "files":
            inventory.version += 1


def _add_group(inventory: Inventory, change: Mapping[str, Any]) -> None:
    inventory.add_group(change["group"], parents=change.get("parents") or ())
    host = inventory.get_host(change["host"])
    if host is not None and host.implicit:
        inventory.join(inventory.group_name(change["group"]), (host.name,))
    elif host is not None:
        inventory.add_host(host.name, [change["group"]])
