"""Remove the old resources of a replacement, in the middle of an apply.

This runs in a worker, just before the task that creates the new resources. The removals are first tried in check mode,
so that none is made if the host would refuse one.
"""

from collections.abc import Sequence

from pyplay.ledger.documents import update
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.removals import Removal, RemovalAnswer, Status
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.execute.outcomes import transaction_of
from pyplay.state.removal.execute.removal_calls import RemovalCall
lazy from pyplay.state.calls.direct_mode import DirectAccess


async def remove_replaced(
    ledger: Ledger, removals: Sequence[Removal], run: str, connect: DirectAccess
) -> RemovalAnswer:
    """Carry out and record `removals`, just before the task that replaces them. All must be in the same scope.

    Nothing is removed unless all of the removals still match the plan. If all are made, the answer's `reason` names the
    homes that remain.
    """
    scope = removals[0].key.scope
    changing = [removal for removal in removals if removal.changes]
    entries = ledger.entries(scope)
    for removal in removals:
        now = entries.get(removal.key)
        then = removal.entry
        if now is None or (now.claims, now.ownership, now.tainted) != (then.claims, then.ownership, then.tainted):
            return RemovalAnswer(Status.LEFT, f"{describe(then)} was updated in the ledger after the plan")
    predicted = await RemovalCall(ledger, changing, check=True)(connect)
    if obstacle := _first_failure(changing, predicted):
        return obstacle
    outcomes = await RemovalCall(ledger, changing, run, check=False, stops=True)(connect)
    answered = zip(changing, outcomes, strict=False)
    completed = [(removal, outcome) for removal, outcome in answered if outcome.is_complete]
    if len(completed) == len(changing):
        completed += [(removal, RemovalAnswer(Status.DONE)) for removal in removals if not removal.changes]
    update(ledger, lambda: transaction_of(ledger.entries(scope), completed, run))
    complaints = tuple(text for outcome in outcomes for text in outcome.complaints)
    remainders = [outcome.remainder_of(removal) for removal, outcome in completed]
    done = RemovalAnswer(Status.DONE, "; ".join(filter(None, remainders)), complaints=complaints)
    return _first_failure(changing, outcomes) or done


def _first_failure(removals: Sequence[Removal], outcomes: Sequence[RemovalAnswer]) -> RemovalAnswer | None:
    """Return the outcome that explains why some of `removals` were not made, or None if all were made."""
    no_response = RemovalAnswer(Status.FAILED, "no response from the host")
    for removal, outcome in zip(removals, (*outcomes, no_response), strict=False):
        if outcome.halts:
            return RemovalAnswer(Status.FAILED, outcome.complaints[-1])
        if not outcome.is_complete:
            reason = outcome.worded_for(removal).reason
            return RemovalAnswer(outcome.status, f"{describe(removal.entry)} cannot be replaced: {reason}")
    return None
