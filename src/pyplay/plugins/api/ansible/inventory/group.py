"""A group of the inventory."""

from functools import partial
lazy from collections.abc import Mapping

from pyplay.language.inventory.model import INVALID_IN_GROUP_NAMES
from pyplay.plugins.api.members import Group as Group
from pyplay.plugins.api.members import InventoryObjectType as InventoryObjectType
lazy from pyplay.plugins.api.run import PluginRun


def to_safe_group_name(
    name: str, replacer: str = "_", force: bool = False, silent: bool = False, *, always: bool = False
) -> str:
    """Replace the characters of `name` that are invalid in variable names, if `force` or the settings say so."""
    del silent
    return INVALID_IN_GROUP_NAMES.sub(replacer, name) if name and (force or always) else name


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `to_safe_group_name` under the run's `force_valid_group_names`."""
    always = run.settings.force_valid_group_names in ("always", "silently")
    return {"to_safe_group_name": partial(to_safe_group_name, always=always)}
