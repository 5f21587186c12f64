"""Find the action for a module name. A module without an action of its own uses the one in `normal`."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING, cast

from pyplay.language.playbook.action_table import ShortNames, traits_of
from pyplay.tasks.actions.normal import run as run_module
from pyplay.transport.shipping.reject_list import read_reject_list

if TYPE_CHECKING:
    from collections.abc import Awaitable

    from pyplay.base.source.shapes import Result
    from pyplay.tasks.actions.base import Action, ActionCall


ACTIONS = ShortNames(lambda row: row.file)
"""The rows of the built-in actions, by short name."""


@cache
def find_action(name: str) -> Action | None:
    """Return the action of the module called `name` (short or full), or None if it has no action."""
    module_path = traits_of(name).file.replace("/", ".")
    return cast("Action", import_module(f"pyplay.tasks.actions.{module_path}").run) if module_path else None


def action_of(name: str) -> Action:
    """Return the action to run for the module called `name`. If that is blocked, the action raises PlaybookError."""
    action = find_action(name) or run_module

    def run(call: ActionCall) -> Awaitable[Result]:
        read_reject_list(call.settings.plugin_filters_cfg).check(name, origin=call.task.origin)
        return action(call)

    return run
