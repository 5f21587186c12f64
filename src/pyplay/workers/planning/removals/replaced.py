"""Removing a replaced resource right before its task."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.documents import MACHINE, update
from pyplay.plan.removals.document import shown_reason
from pyplay.plan.removals.fates import describe
from pyplay.plan.removals.model import Outcome, Removal, Status
from pyplay.plan.removals.outcomes import batch_of
from pyplay.workers.planning.removals.taking_back import RemovalVisit

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.ledger.base import Ledger
    from pyplay.workers.planning.visits import Connect


async def remove_replaced(ledger: Ledger, removals: Sequence[Removal], connect: Connect) -> Outcome:
    """Make and record the planned `removals` of one scope. Nothing is touched unless all still match the plan."""
    scope, asked = removals[0].key.scope, [each for each in removals if each.changes]
    entries, machine = ledger.entries(scope), ledger.document(MACHINE, removals[0].machine).body
    for removal in removals:
        now, then = entries.get(removal.key), removal.entry
        if now is None or (now.claims, now.ownership, now.tainted) != (then.claims, then.ownership, then.tainted):
            return Outcome(Status.LEFT, f"{describe(then)} has been recorded again since the plan")
    if stop := _stop(asked, await RemovalVisit(ledger, asked, check=True, machine=machine)(connect)):
        return stop
    outcomes = await RemovalVisit(ledger, asked, check=False)(connect)
    made = [pair for pair in zip(asked, outcomes, strict=False) if pair[1].status in (Status.DONE, Status.GONE)]
    if len(made) == len(asked):
        made += [(each, Outcome(Status.DONE)) for each in removals if not each.changes]
    update(ledger, lambda: batch_of(ledger.entries(scope), made))
    complaints = tuple(text for each in outcomes for text in each.complaints)
    return _stop(asked, outcomes) or Outcome(Status.DONE, complaints=complaints)


def _stop(removals: Sequence[Removal], outcomes: Sequence[Outcome]) -> Outcome | None:
    """Return why not all `removals` were made, or None if they were."""
    for removal, outcome in zip(removals, (*outcomes, Outcome(Status.FAILED, "no answer")), strict=False):
        if outcome.halts:
            return Outcome(Status.FAILED, outcome.complaints[-1])
        if outcome.status in (Status.LEFT, Status.FAILED):
            reason = shown_reason(removal, outcome.reason)
            return Outcome(outcome.status, f"{describe(removal.entry)} cannot be replaced: {reason}")
    return None
