"""The order of groups, and their variables."""

from functools import partial
from typing import Any
lazy from collections.abc import Iterable, Mapping

from pyplay.base.source.combining import combine_layers
lazy from pyplay.plugins.api.members import Group
lazy from pyplay.plugins.api.run import PluginRun


def sort_groups(groups: Iterable[Group]) -> list[Group]:
    """Return `groups` in the order in which their variables are combined."""
    return sorted(groups, key=lambda group: (group.depth, group.priority, group.name))


def get_group_vars(groups: Iterable[Group], *, merging: bool = False) -> dict[str, Any]:
    """Return the combined variables of `groups`."""
    return combine_layers((group.vars for group in sort_groups(groups)), merging=merging)


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `get_group_vars` under the run's `hash_behaviour`."""
    return {"get_group_vars": partial(get_group_vars, merging=run.settings.hash_behaviour == "merge")}
