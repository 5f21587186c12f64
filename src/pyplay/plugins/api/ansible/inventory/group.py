"""A group of the inventory."""

from __future__ import annotations

from pyplay.language.inventory.construct import safe_group_name
from pyplay.plugins.api.members import Group as Group


def to_safe_group_name(name: str, replacer: str = "_", force: bool = False, silent: bool = False) -> str:
    """Replace the characters of `name` that are invalid in variable names."""
    del replacer, force, silent
    return safe_group_name(name)
