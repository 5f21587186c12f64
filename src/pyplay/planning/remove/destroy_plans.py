"""Plans that destroy a stack: `plan --destroy`, and the apply of such a plan. They have removals, but no steps."""

from __future__ import annotations

from contextlib import closing
from typing import TYPE_CHECKING, Any

from pyplay.ledger.errors import StaleError
from pyplay.planning.model.basis import stale_reasons
from pyplay.planning.model.removals import Orphans
from pyplay.planning.model.steps import Basis, Plan
from pyplay.planning.record.opening import open_ledger, project_of, stack_of
from pyplay.planning.remove.actions import with_actions
from pyplay.planning.remove.dispositions import describe
from pyplay.planning.remove.notifying import naming_handlers
from pyplay.planning.remove.remover import Remover
from pyplay.planning.remove.reverting import carry_out_destroy, destroying, nothing_to_destroy
from pyplay.planning.remove.stack_notes import stack_notes
from pyplay.report.shown import printable

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.planning.model.removals import Removal
    from pyplay.run.console import Console
    from pyplay.run.project import Project


def plan_destroy(project: Project, console: Console) -> Plan:
    """Return the plan of what `destroy` would do. No host is changed, and no lock is taken. Raises AuthorError."""
    with closing(open_ledger(project)) as ledger:
        project.check_limit()
        stack, remover = stack_of(project), Remover(project, console, ledger)
        with destroying(remover, stack, project_of(project), locks=False) as decided:
            removals = remover.probe(remover.spare_shared(decided), diff=True)
        notes = remover.notes() if ledger.scopes(stack) else (nothing_to_destroy(ledger, stack),)
        notes += tuple(stack_notes(project, ledger, stack, decided))
        basis = Basis(
            lineage=ledger.lineage(),
            workspace=ledger.workspace,
            stack=stack,
            versions={},
            machines={},
            project=project_of(project),
        )
    orphans = Orphans(removals=tuple(with_actions(naming_handlers(removals))), prunes=True, notes=notes)
    return Plan(hosts={}, ledger=basis, orphans=orphans, destroys=True)


def apply_destroy(project: Project, console: Console, plan: Plan, basis: Basis) -> int:
    """Carry out the removals of `plan`, and return the exit code.

    Raises StaleError, and changes nothing, unless a new plan would have the same removals.
    """
    with closing(open_ledger(project)) as ledger:
        _refuse(stale_reasons(plan, ledger, trusts_unchanged=False))
        remover = Remover(project, console, ledger)
        with destroying(remover, basis.stack, basis.project, locks=True) as decided:
            current = with_actions(remover.probe(remover.spare_shared(decided)))
            _refuse(_differences(plan.orphans.removals, current))
            return carry_out_destroy(remover, plan.orphans.removals, basis.stack)


def _differences(planned: Sequence[Removal], current: Sequence[Removal]) -> Iterator[str]:
    now = {removal.key: removal for removal in current}
    for old in planned:
        new, name = now.pop(old.key, None), f"{describe(old.entry)} on {old.key.scope}"
        if new is None:
            yield f"{name} is no longer in the ledger"
        elif _recorded(new) != _recorded(old):
            yield f"{name} has been recorded again"
        elif new.fate is not old.fate:
            yield f"{name} has changed"
    yield from (f"{describe(new.entry)} on {new.key.scope} is not in the plan" for new in now.values())


def _recorded(removal: Removal) -> tuple[Any, ...]:
    return removal.entry.version, removal.entry.run


def _refuse(reasons: Iterator[str]) -> None:
    if reason := next(reasons, ""):
        message = printable(f"the plan is stale, so nothing was destroyed: {reason}")
        raise StaleError.of("stale-plan", message, help="make a new plan")
