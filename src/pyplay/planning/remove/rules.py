"""Find the `undo` table, which says how to remove or restore a resource that the ledger records.

An example is `{remove: {state: absent}}`. A built-in module has its table in its `OPTIONS`, and a third-party module in
a `resources.yml`. Paths need none, since pyplay reverts them itself. pyplay never guesses a table: without one, the
resource stays on its host.
"""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Any

from pyplay.actions.tables import read_table
from pyplay.ledger.resources.declarations import has_any_value
from pyplay.ledger.resources.undo import UndoRule
from pyplay.planning.model.values import to_stored
from pyplay.playbook.action_table import DATA
from pyplay.shipping.search import builtin_directory
from pyplay.source.prefixes import POSIX_PREFIX, short_name
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.resources.declarations import Declaration, Declarations
    from pyplay.ledger.store.sql import Ledger
    from pyplay.source.shapes import ModuleOptions


def bare_name(module: str) -> str:
    """Return a module's name without the built-in or posix prefix."""
    return short_name(module).removeprefix(POSIX_PREFIX)


@cache
def _builtin_table(name: str) -> Mapping[str, Any]:
    return (read_table(builtin_directory() / f"{name}.py") if name.isidentifier() else None) or {}


def module_of(entry: LedgerEntry, claim: Claim) -> str:
    """Return the module that removes the resource.

    That is the module that created it, with one exception: a group that `user` created is removed by `group`.
    """
    return "ansible.builtin.group" if entry.key.kind == "group" and bare_name(claim.module) == "user" else claim.module


def rule_of(ledger: Ledger, declarations: Declarations, entry: LedgerEntry, claim: Claim) -> UndoRule:
    """Return the undo rule for the ledger's `entry`, or an empty rule if none is declared.

    `claim` is the part of the entry that names the task that manages the resource.
    """
    name, kind = bare_name(module_of(entry, claim)), entry.key.kind
    declared = declarations.get(claim.action) or declarations.get(name)
    if name == DATA:
        return UndoRule(remove=True, restore=True)
    if kind == "path":
        holds_data = name == "user" or bool(declared and declared.undo and declared.undo.get("data"))
        return UndoRule(remove=True, restore=True, data=holds_data)
    if declared is not None:
        is_own = declared.kind == kind
        return _declared_rule(declared, entry, ledger.arguments(claim.arguments) or {}) if is_own else UndoRule()
    table = _builtin_table(name)
    if table.get("resource", {}).get("kind") != kind or (kind == "python_package" and claim.implied):
        return UndoRule()  # no rule; pip, for example, would remove a dependency that other packages now use
    return UndoRule(**table.get("undo", {}))


def _declared_rule(declared: Declaration, entry: LedgerEntry, arguments: ModuleOptions) -> UndoRule:
    """Return the rule from a `resources.yml`. If an option lists several resources, it is narrowed to `entry`."""
    rule = UndoRule(**to_stored(declared.undo or {}))
    if has_any_value(arguments, rule.unless):
        return UndoRule()
    if not declared.each or isinstance(rule.remove, bool):
        return rule
    for option in arguments.keys() & declared.each.partition("=")[0].split("|"):
        value = arguments[option]
        for member in value if value.__class__ is list else str(value).split(","):
            desired = declared.desired_resources({**arguments, option: member})
            if desired is not None and desired.names[0] in (entry.key.identity, entry.key.identity.partition("#")[2]):
                return replace(rule, remove={**rule.remove, option: member})
    return rule
