"""Finding the `undo` table that holds for a recorded resource."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Any

from pyplay.actions.tables import read_table
from pyplay.plan.values import to_stored
from pyplay.playbook.action_table import DATA
from pyplay.resources.undo import UndoRule
from pyplay.shipping.search import builtin_directory
from pyplay.source.prefixes import POSIX_PREFIX, short_name
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.ledger.base import Ledger
    from pyplay.ledger.model import Claim, Entry
    from pyplay.resources.declarations import Declaration, Declarations


def bare_name(module: str) -> str:
    """Return a module's name without the built-in or posix prefix."""
    return short_name(module).removeprefix(POSIX_PREFIX)


@cache
def _own_table(name: str) -> Mapping[str, Any]:
    return (read_table(builtin_directory() / f"{name}.py") if name.isidentifier() else None) or {}


def module_of(entry: Entry, claim: Claim) -> str:
    """Return the module that takes the resource back: a user's own group is not removed by `user`."""
    return "ansible.builtin.group" if entry.key.kind == "group" and bare_name(claim.module) == "user" else claim.module


def rule_of(ledger: Ledger, declarations: Declarations, entry: Entry, claim: Claim) -> UndoRule:
    """Return the undo rule for `entry`; an empty rule if none is declared."""
    name, kind = bare_name(module_of(entry, claim)), entry.key.kind
    declared = declarations.get(claim.action) or declarations.get(name)
    if name == DATA:
        return UndoRule(remove=True, restore=True)
    if kind == "path":
        return UndoRule(
            remove=True,
            restore=True,
            data=name == "user" or bool(declared and declared.undo and declared.undo.get("data")),
        )
    if declared is not None:
        return (
            _declared(declared, entry, ledger.arguments(claim.arguments) or {}) if declared.kind == kind else UndoRule()
        )
    table = _own_table(name)
    if table.get("resource", {}).get("kind") != kind or (kind == "python_package" and claim.implied):
        return UndoRule()  # pip would remove a dependency that others have come to use
    return UndoRule(**table.get("undo", {}))


def _declared(declared: Declaration, entry: Entry, arguments: Mapping[str, Any]) -> UndoRule:
    """Return a declared rule. If one option names several resources, the call names only this one."""
    rule = UndoRule(**to_stored(declared.undo or {}))
    if not declared.each or isinstance(rule.remove, bool):
        return rule
    for option in arguments.keys() & declared.each.partition("=")[0].split("|"):
        value = arguments[option]
        for member in value if value.__class__ is list else str(value).split(","):
            wish = declared.desired_resources({**arguments, option: member})
            if wish is not None and wish.names[0] in (entry.key.identity, entry.key.identity.partition("#")[2]):
                return replace(rule, remove={**rule.remove, option: member})
    return rule
