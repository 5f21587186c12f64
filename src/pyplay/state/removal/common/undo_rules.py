"""Find the `undo` table, which says how to remove or restore a resource that the ledger records.

An example is `{remove: {state: absent}}`. A built-in module has its table in its `OPTIONS`, and a third-party module in
a `resources.yml`. Paths need none, since pyplay reverts them itself. pyplay never guesses a table: without one, the
resource stays on its host.

In a table, `remove=True` or `restore=True` means that pyplay does it with its own code, and does not call the module.
"""

from collections.abc import Mapping
from functools import cache, cached_property
from typing import Any

from pyplay.base.source.prefixes import POSIX_PREFIX, short_name
from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.action_table import DATA
from pyplay.ledger.model import Claim, LedgerEntry, Ownership
from pyplay.ledger.resources.declarations import Declaration, Declarations, has_any_value
from pyplay.ledger.resources.undo import UndoRule
from pyplay.state.plan.model.values import to_stored
from pyplay.tasks.actions.tables import read_table
from pyplay.transport.shipping.search import builtin_directory
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project
lazy from pyplay.state.plan.model.removals import Removal


def bare_name(module: str) -> str:
    """Return a module's name without the built-in or posix prefix."""
    return short_name(module).removeprefix(POSIX_PREFIX)


@cache
def _builtin_table(name: str) -> Mapping[str, Any]:
    """Return the `OPTIONS` of the built-in module `name`. They are empty if there is no such module."""
    if not name.isidentifier():
        return {}
    return read_table(builtin_directory() / f"{name}.py") or {}


def module_of(entry: LedgerEntry, claim: Claim) -> str:
    """Return the module that removes the resource.

    That is the module that created it, with one exception: a group that `user` created is removed by `group`.
    """
    return "ansible.builtin.group" if entry.key.kind == "group" and bare_name(claim.module) == "user" else claim.module


class UndoRules:
    """The undo rules and resource declarations of `project`."""

    def __init__(self, project: Project, ledger: Ledger) -> None:
        self._project = project
        self._ledger = ledger

    @cached_property
    def _declarations(self) -> Declarations:
        return Declarations.load(self._project.all_directories)

    def rule(self, entry: LedgerEntry, claim: Claim) -> UndoRule:
        """Return the undo rule for the ledger's `entry`, or an empty rule if none is declared.

        `claim` is that of the task that manages the resource.
        """
        module = bare_name(module_of(entry, claim))
        kind = entry.key.kind
        declaration = self._declarations.get(claim.action) or self._declarations.get(module)  # from a `resources.yml`
        if module == DATA:  # `pyplay.builtin.data`, whose resource is a value that exists only in the ledger
            return UndoRule(remove=True, restore=True)
        if kind == "path":
            # A path that holds data, such as a user's home, is removed only with `--with-data`.
            is_declared_as_data = bool(declaration and declaration.undo and declaration.undo.get("data"))
            return UndoRule(remove=True, restore=True, data=module == "user" or is_declared_as_data)
        # A module's table is only for its own kind of resource, not for others that it creates on the side.
        if declaration is not None:
            if declaration.kind != kind:
                return UndoRule()
            if kind == "pam_limit" and not declaration.undo:
                # `pam_limits` cannot remove its line. Of earlier lines, only one that a removal has saved is known.
                return UndoRule(remove=True, restore=entry.attributes is None)
            return _declared_rule(declaration, self._ledger.arguments(claim.arguments) or {})
        table = _builtin_table(module)
        if table.get("resource", {}).get("kind") != kind:
            return UndoRule()
        if kind == "python_package" and claim.implied:
            return UndoRule()  # it came as a dependency, and pip would remove it even if other packages now use it
        return UndoRule(**table.get("undo", {}))

    def declaration(self, claim: Claim) -> Declaration | None:
        """Return how a `resources.yml` describes the module of `claim`, if one does."""
        return self._declarations.get(claim.action) or self._declarations.get(claim.module)

    def is_replicated(self, removal: Removal) -> bool:
        """Whether a server may share the resource of `removal` with other hosts, as in a database cluster."""
        declaration = self.declaration(removal.claim)
        return declaration is not None and declaration.kind == removal.key.kind and declaration.replicated

    def may_remove_data(self, stack: str, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `entry` is of a resource that `stack` has created, that holds data, and that `--with-data` allows."""
        is_own = claim.stack == stack and entry.ownership is Ownership.OWNED
        return self._project.request.with_data and is_own and self.rule(entry, claim).data


def _declared_rule(declaration: Declaration, arguments: ModuleOptions) -> UndoRule:
    """Return the rule from a `resources.yml`, for a resource that a call with `arguments` has made."""
    rule = UndoRule(**to_stored(declaration.undo or {}))
    if has_any_value(arguments, rule.unless):  # the declaration says that such a call is not safe to revert
        return UndoRule()
    return rule
