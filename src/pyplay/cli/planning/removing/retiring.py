"""Finish the replacements after the tasks of an apply."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from pyplay.cli.planning.removing.pruning import still_orphans
from pyplay.cli.planning.removing.remover import Remover, grouped
from pyplay.engine.planning.applier import Applier, ReplacementProgress
from pyplay.ledger.base import Batch, Ledger
from pyplay.ledger.documents import RUN, update
from pyplay.plan.approvals import stable_address
from pyplay.plan.model import Plan, Verdict
from pyplay.plan.removals.order import in_order
from pyplay.plan.reports import key_of
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.ledger.model import Key
    from pyplay.plan.removals.model import Removal


def retire(remover: Remover, applier: Applier, stack: str, run: str, *, code: int) -> int:
    """Remove the old resources of `create_before_destroy` after `run` ended with `code`; return the exit code.

    A failure keeps the old resources of its host even if it was rescued: the rescue may have gone back to them.
    """
    replacing = applier.replacing or ReplacementProgress()
    _taint_missed(remover.ledger, applier.plan, replacing)
    due: list[Removal] = []
    kept: set[str] = set()
    for host, _, replacement in applier.plan.replacements:
        if replacement.removals and not replacement.removes_first:
            unfinished = any(step.verdict is Verdict.CHANGE for step in applier.not_applied(host))
            if code or unfinished or host in replacing.failed_hosts:
                kept.add(host)
            else:
                due += replacement.removals
    if kept:
        remover.say(
            f"The old resources on {', '.join(sorted(kept))} are kept until an apply finishes without failures."
        )
    if any(each.removes_first for each in replacing.started.values()) or any(each.changes for each in due):
        update(remover.ledger, partial(_marked, remover.ledger, run))
    if not due:
        return code
    ordered = [one for each in grouped(due, lambda each: each.key.scope).values() for one in in_order(each)]
    code, counts = remover.carry_out(list(still_orphans(remover, ordered, run)), stack, "prune")
    remover.say(f"Old resources: {counts}.")
    return code


def _marked(ledger: Ledger, run: str) -> Batch:
    """Return a batch that bars `undo` for a run: it would remove the new resources, and the old ones are gone."""
    document = ledger.document(RUN, run)
    return Batch(put=[replace(document, body={**document.body, "replaced": True})])


def _taint_missed(ledger: Ledger, plan: Plan, replacing: ReplacementProgress) -> None:
    """Taint the resources whose trigger has fired on a host that stopped before them; it will not fire again."""
    missed = {
        key_of(host, step, resource)
        for host, step, replacement in plan.replacements
        if (host, stable_address(step.address), step.item) not in replacing.started
        and replacing.history.has_fired(host, replacement.watches)
        for resource in step.managed
        if resource.id in replacement.resources
    }
    for scope in {key.scope for key in missed}:
        update(ledger, partial(_tainted, ledger, scope, missed))


def _tainted(ledger: Ledger, scope: str, keys: set[Key]) -> Batch:
    return Batch(put=[replace(entry, tainted=True) for key, entry in ledger.entries(scope).items() if key in keys])
