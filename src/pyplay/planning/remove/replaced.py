"""During an apply, remove a replaced resource just before the task that creates its replacement."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.documents import update
from pyplay.planning.model.removals import Removal, RemovalAnswer, Status
from pyplay.planning.remove.dispositions import describe
from pyplay.planning.remove.outcomes import batch_of
from pyplay.planning.remove.removal_calls import RemovalCall
from pyplay.planning.render.removals_document import shown_reason

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.direct_mode import Connect


async def remove_replaced(ledger: Ledger, removals: Sequence[Removal], connect: Connect) -> RemovalAnswer:
    """Carry out the planned `removals`, and record them in the ledger. All must be for the same machine or endpoint.

    Nothing is removed unless all of the removals still match the plan.
    """
    scope, changing = removals[0].key.scope, [each for each in removals if each.changes]
    entries = ledger.entries(scope)
    for removal in removals:
        current, planned = entries.get(removal.key), removal.entry
        if current is None or (current.claims, current.ownership, current.tainted) != (
            planned.claims,
            planned.ownership,
            planned.tainted,
        ):
            return RemovalAnswer(Status.LEFT, f"{describe(planned)} has been recorded again since the plan")
    if failure := _first_failure(changing, await RemovalCall(ledger, changing, check=True)(connect)):
        return failure
    outcomes = await RemovalCall(ledger, changing, check=False)(connect)
    completed = [pair for pair in zip(changing, outcomes, strict=False) if pair[1].status in (Status.DONE, Status.GONE)]
    if len(completed) == len(changing):
        completed += [(each, RemovalAnswer(Status.DONE)) for each in removals if not each.changes]
    update(ledger, lambda: batch_of(ledger.entries(scope), completed))
    complaints = tuple(text for each in outcomes for text in each.complaints)
    return _first_failure(changing, outcomes) or RemovalAnswer(Status.DONE, complaints=complaints)


def _first_failure(removals: Sequence[Removal], outcomes: Sequence[RemovalAnswer]) -> RemovalAnswer | None:
    """Return the outcome that explains why some of `removals` were not made, or None if all were made."""
    for removal, outcome in zip(removals, (*outcomes, RemovalAnswer(Status.FAILED, "no answer")), strict=False):
        if outcome.halts:
            return RemovalAnswer(Status.FAILED, outcome.complaints[-1])
        if outcome.status in (Status.LEFT, Status.FAILED):
            reason = shown_reason(removal, outcome.reason)
            return RemovalAnswer(outcome.status, f"{describe(removal.entry)} cannot be replaced: {reason}")
    return None
