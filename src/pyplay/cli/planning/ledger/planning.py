"""The ledger's share of making a plan."""

from __future__ import annotations

from contextlib import closing, suppress
from typing import TYPE_CHECKING, Any, cast

from pyplay.cli.planning.ledger.opening import open_ledger, stack_of, uses_ledger
from pyplay.cli.planning.removing.pruning import check_options, orphans_of
from pyplay.diagnostics.errors import AuthorError
from pyplay.engine.planning.bookkeeper import Follower
from pyplay.engine.planning.owed import read_owed
from pyplay.inventory.patterns import select_names
from pyplay.ledger.documents import INTENT, MACHINE
from pyplay.ledger.machines import is_another, review
from pyplay.plan.basis import compared
from pyplay.plan.model import CONTROLLER, Basis, Plan
from pyplay.plan.removals.protection import against_tasks, refuse
from pyplay.startup.dataclass import replace
from pyplay.workers.planning.ledger.witness import Witness

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping

    from pyplay.cli.running.session import Session
    from pyplay.ledger.base import Ledger


def plan_with_ledger(session: Session, walk: Callable[[Follower | None, Mapping[str, Any]], Plan]) -> Plan:
    """Return the plan that `walk` makes, held against the ledger if there is one. It takes no lock."""
    check_options(session)
    if not uses_ledger(session) and not (
        session.words.prune or session.words.no_refresh or session.words.stack or session.words.workspace
    ):
        return walk(None, {})
    with closing(open_ledger(session)) as ledger:
        settle_intents(session, ledger)
        stack = stack_of(session)
        follower = Follower(Witness(ledger, stack, records=False, trusts=bool(session.words.no_refresh)))
        owed = read_owed(ledger, stack)
        plan, met, known = walk(follower, owed), follower.machines, known_machines(ledger)
        replaced = {name for name in met if is_another(known.get(name), met[name])}
        void = tuple(sorted(replaced | review_machines(session, known, met)))
        plan, versions = compared(plan, ledger, replaced)
        where = {"lineage": ledger.lineage(), "workspace": ledger.workspace, "stack": stack}
        basis = Basis(versions=versions, machines=met, void=void, **where)
        refuse(against_tasks(plan, lambda scope: {} if scope in replaced else ledger.entries(scope), stack))
        return replace(plan, ledger=basis, owed=owed, orphans=orphans_of(session, ledger, plan, basis))


def settle_intents(session: Session, ledger: Ledger, hosts: Collection[str] | None = None) -> None:
    """Settle what an apply that was cut off has left open on `hosts`, or on those of the session's plays."""
    if ledger.documents(INTENT):
        from pyplay.cli.planning.ledger.recovery import recover  # noqa: PLC0415  # only after a crash

        stack = None if hosts is not None or session.options.limit else stack_of(session)
        recover(session, ledger, hosts_of(session) if hosts is None else hosts, stack)


def hosts_of(session: Session) -> set[str]:
    """Return the hosts of the session's plays, as far as they are known before the run."""
    hosts: set[str] = set()
    for play in session.loader.plays.values():
        with suppress(AuthorError):  # the run says what is wrong
            pattern = session.render(_listed(play.hosts), {**play.vars, **session.extra_vars})
            words = [str(word) for part in _listed(pattern) for word in _listed(part)]
            hosts.update(map(str.__str__, select_names(session.inventory, words, limit=session.options.limit)))
    return hosts


def _listed(value: Any) -> list[Any]:
    return list(cast("list[Any]", value)) if isinstance(value, (list, tuple)) else [value]


def known_machines(ledger: Ledger) -> dict[str, Any]:
    """Return the machines of the ledger by name."""
    return {document.name: document.body for document in ledger.documents(MACHINE)}


def review_machines(session: Session, known: Mapping[str, Any], met: Mapping[str, Any]) -> set[str]:
    """Warn of machines that were replaced or renamed, and return the scopes that must not be pruned.

    It is no surprise that `localhost` is another machine for each controller.
    """
    known, met = ({name: body for name, body in each.items() if name != CONTROLLER} for each in (known, met))
    void: set[str] = set()
    for scopes, warning in review(known, met, session.inventory.hosts):
        void.update(scopes)
        session.warn(warning)
    return void
