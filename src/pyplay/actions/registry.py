"""Map module names to actions. Modules without an action are shipped directly."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING, cast

from pyplay.actions.normal import run as ship
from pyplay.playbook.action_table import SHORT_NAMES, traits_of

if TYPE_CHECKING:
    from pyplay.actions.base import Action


ACTIONS = {name: row.file for name, row in SHORT_NAMES.items() if row.file}
"""The files of this package by the short names of their actions."""


@cache
def find_action(name: str) -> Action | None:
    """Return the action of the module called `name` (short or full), or None if the module has none."""
    file = traits_of(name).file.replace("/", ".")
    return cast("Action", import_module(f"pyplay.actions.{file}").run) if file else None


def action_of(name: str) -> Action:
    """Return the action to run for the module called `name`."""
    return find_action(name) or ship
