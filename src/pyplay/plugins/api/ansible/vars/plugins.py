"""The variables that `group_vars`, `host_vars` and vars plugins give, for inventory plugins."""

from typing import Any
lazy from collections.abc import Iterable

lazy from pyplay.plugins.api.members import Group, Host


def get_vars_from_inventory_sources(
    loader: Any, sources: Any, entities: Iterable[Host | Group], stage: Any
) -> dict[str, Any]:
    """Return the variables of `entities` from the directories of the sources so far. `loader` is the plugin's."""
    del sources, stage
    return loader.vars_of(list(entities))
