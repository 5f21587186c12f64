"""Attach the lifecycle actions `before_destroy` and `after_destroy` to the removals of resources.

The actions come from the ledger. They are stored in a *claim*, the record that a task manages a resource.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.model import ON_DESTROY, Claim
from pyplay.plan.removals.model import Fate, Removal
from pyplay.source.shapes import is_map
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable


def with_actions(removals: Iterable[Removal], *, undoing: bool = False) -> list[Removal]:
    """Return `removals` with each task's actions placed before its first removal and after its last."""
    result = list(removals)
    claims: dict[tuple[str, ...], Claim] = {}
    positions: dict[tuple[str, ...], list[int]] = {}
    for position, removal in enumerate(result):
        # Restoring a resource counts as an update, not a removal.
        is_destroyed = removal.changes and not (undoing and removal.fate is Fate.RESTORE)
        for claim in removal.claims if is_destroyed else ():
            positions.setdefault(claim.claimant, []).append(position)
            if ON_DESTROY in claim.lifecycle and not claim.implied:
                claims[*claim.claimant, claim.run] = claim
    for claim in claims.values():
        actions, first, last = claim.lifecycle[ON_DESTROY], positions[claim.claimant][0], positions[claim.claimant][-1]
        if not is_map(actions):
            result[first] = replace(result[first], fate=Fate.FAIL, reason="its actions are encrypted with another key")
            continue
        before = [action for action in actions.get("before", ()) if action not in result[first].before]
        result[first] = replace(result[first], before=(*result[first].before, *before))
        after = [action for action in actions.get("after", ()) if action not in result[last].after]
        result[last] = replace(result[last], after=(*result[last].after, *after))
    return result
