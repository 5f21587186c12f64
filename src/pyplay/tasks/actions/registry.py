"""Find the action for a module name. A module without an action of its own uses the one in `normal`."""

from collections.abc import Awaitable
from functools import cache
from importlib import import_module
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.tasks.actions.normal import run as run_module
from pyplay.tasks.actions.spec import is_unset, null_warning
from pyplay.tasks.actions.tables import builtin_table
from pyplay.transport.shipping.reject_list import read_reject_list
lazy from pyplay.tasks.actions.base import Action, ActionCall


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
        has_nulls = action is not run_module and any(value is None for value in call.args.values())
        return _run_with_nulls(name, action, call) if has_nulls else action(call)

    return run


async def _run_with_nulls(name: str, action: Action, call: ActionCall) -> Result:
    """Run an action, and treat its null options as a module treats its own: with the default and a warning."""
    table = builtin_table(traits_of(name).name)
    args, warnings = dict(call.args), list[str]()
    for key, value in call.args.items():
        if value is None and key in table.names:
            option = table.options[table.names[key]]
            if warning := null_warning(key, option):
                warnings.append(warning)
                if is_unset(None, option):
                    del args[key]
    result = await action(replace(call, args=args))
    if warnings:
        result["warnings"] = list(dict.fromkeys([*warnings, *(result.get("warnings") or ())]))
    return result
