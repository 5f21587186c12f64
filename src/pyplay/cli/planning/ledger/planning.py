"""The ledger's part in making a plan."""

from __future__ import annotations

from contextlib import closing
from typing import TYPE_CHECKING, Any

from pyplay.cli.planning.ledger.hosts import known_machines, review_machines, settle_intents
from pyplay.cli.planning.ledger.opening import check_stack, open_ledger, project_of, stack_of, uses_ledger
from pyplay.cli.planning.removing.pruning import check_options, with_removals
from pyplay.engine.planning.ledger_recorder import MachineTracker
from pyplay.engine.planning.owed import read_owed
from pyplay.ledger.machines import is_other_machine
from pyplay.plan.basis import compare_with_ledger
from pyplay.plan.model import Basis, Plan
from pyplay.plan.removals.protection import check_tasks, refuse
from pyplay.startup.dataclass import replace
from pyplay.workers.planning.ledger.ledger_view import LedgerView

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.cli.running.session import Session


def plan_with_ledger(session: Session, walk: Callable[[MachineTracker | None, Mapping[str, Any]], Plan]) -> Plan:
    """Return the plan that `walk` makes, compared with the ledger if there is one. It takes no lock."""
    check_options(session)
    if not uses_ledger(session) and not (
        session.words.prune or session.words.no_refresh or session.words.stack or session.words.workspace
    ):
        return walk(None, {})
    with closing(open_ledger(session)) as ledger:
        stack, project = stack_of(session), project_of(session)
        check_stack(session, ledger, stack, project)
        settle_intents(session, ledger)
        ledger_tracker = MachineTracker(LedgerView(ledger, stack, records=False, trusts=bool(session.words.no_refresh)))
        owed = read_owed(ledger, stack)
        plan, met, known = walk(ledger_tracker, owed), ledger_tracker.machines, known_machines(ledger)
        replaced = {name for name in met if is_other_machine(known.get(name), met[name])}
        void = tuple(sorted(replaced | review_machines(session, known, met)))
        plan, versions = compare_with_ledger(plan, ledger, replaced, only_causes=bool(session.words.only_shown))
        where = {"lineage": ledger.lineage(), "workspace": ledger.workspace, "stack": stack, "project": project}
        basis = Basis(versions=versions, machines=met, void=void, **where)
        refuse(check_tasks(plan, lambda scope: {} if scope in replaced else ledger.entries(scope), stack))
        return with_removals(session, ledger, replace(plan, ledger=basis, owed=owed), basis)
