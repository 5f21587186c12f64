"""The generator `inventory`: hosts or groups, selected by their labels and variables."""

from collections.abc import Mapping
from fnmatch import fnmatchcase
from typing import Any

from pyplay.base.source.shapes import Variables, is_map
from pyplay.language.inventory.export import InventoryView
from pyplay.language.inventory.patterns import select
from pyplay.playset.definition.selector import as_list, parse_selector
from pyplay.playset.generators.base import Context, Parameters, normalize
from pyplay.playset.values import contains_decrypted


def from_inventory(options: Mapping[str, Any], context: Context) -> list[Parameters]:
    """Return a parameter set for each selected host or group.

    If the option `flat_list` is set, return a single set instead, which lists those sets under `members`.
    """
    inventory = context.inventory(())
    view = InventoryView(inventory)
    if "hosts" in options:
        hosts = select(inventory, context.templates.pattern(options["hosts"], context.outer))
        variables = {host.name: view.host_vars(host) for host in hosts}
    else:
        patterns = [context.text(pattern) for pattern in as_list(options["groups"])]
        variables = {
            name: view.group_vars(group)
            for name, group in inventory.groups.items()
            if name in patterns or (name not in ("all", "ungrouped") and any(fnmatchcase(name, p) for p in patterns))
        }
    by_labels, by_vars = parse_selector(options.get("labels")), parse_selector(options.get("vars"))
    sets = [_parameters(name, values) for name, values in variables.items() if by_vars.matches(values)]
    sets = [params for params in sets if by_labels.matches(params["labels"])]
    return [{"members": sets}] if options.get("flat_list") and sets else sets


def _parameters(name: str, variables: Variables) -> Parameters:
    """Return the parameter set of a host or group.

    Parameters are stored and displayed, so connection variables and secrets are left out.
    """
    public = {
        key: value
        for key, value in variables.items()
        if not str(key).startswith("ansible_") and not contains_decrypted(value)
    }
    labels = public.pop("labels") if is_map(public.get("labels")) else Parameters()
    return {"name": str(name), "name_normalized": normalize(name), "labels": labels, "vars": public}
