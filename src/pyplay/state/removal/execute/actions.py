"""Attach the lifecycle actions `before_destroy` and `after_destroy` to the removals of resources.

A task may say "stop the service before my unit file is removed". When that time comes, the task may have been deleted.
So its actions are stored in its claim, and are taken from there.

Several machines may claim one resource on a server, such as a database, but only the first removes it. An action holds
the data and secrets of one host, so it still runs on the machine of its own claim.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_map
from pyplay.ledger.model import ON_DESTROY, Claim
from pyplay.state.plan.model.removals import OWNER, Disposition, Removal


def with_actions(removals: Iterable[Removal], *, undoing: bool = False) -> list[Removal]:
    """Return `removals` with each task's actions placed before its first removal and after its last."""
    result = list(removals)
    # `Claim.claimant` identifies one task or loop item on one host.
    claims_with_actions: dict[tuple[str, ...], Claim] = {}  # by task and run
    indexes: dict[tuple[str, ...], list[int]] = {}  # by task: where its removals are in `result`
    for index, removal in enumerate(result):
        # Taking a user out of groups destroys nothing. Nor does an undo that restores a resource.
        is_update = removal.revoked or (undoing and removal.disposition is Disposition.RESTORE)
        if not removal.changes or is_update:
            continue
        for claim in removal.claims:
            indexes.setdefault(claim.claimant, []).append(index)
            if ON_DESTROY in claim.lifecycle and not claim.implied:
                claims_with_actions[*claim.claimant, claim.run] = claim
    for claim in claims_with_actions.values():
        actions = claim.lifecycle[ON_DESTROY]
        first = indexes[claim.claimant][0]
        last = indexes[claim.claimant][-1]
        if not is_map(actions):
            result[first] = replace(
                result[first],
                disposition=Disposition.FAIL,
                reason="the resource's actions are encrypted with another key",
            )
            continue
        before = _with_actions_added(result[first].before, actions.get("before", ()), claim, result[first])
        result[first] = replace(result[first], before=before)
        after = _with_actions_added(result[last].after, actions.get("after", ()), claim, result[last])
        result[last] = replace(result[last], after=after)
    return result


def _with_actions_added(
    attached: Sequence[Mapping[str, Any]], actions: Iterable[Mapping[str, Any]], claim: Claim, removal: Removal
) -> tuple[Mapping[str, Any], ...]:
    """Return `attached` with the `actions` of `claim` added. An action that several claims share runs only once."""
    known = [{name: value for name, value in action.items() if name != OWNER} for action in attached]
    is_on_other_machine = (claim.machine, claim.binding) != (removal.claim.machine, removal.claim.binding)
    result = list(attached)
    for action in actions:
        if action in known:
            continue
        # `OWNER` sends an action to the machine of its claim. One with `delegate_to` names its machine itself.
        needs_owner = not action["delegate"] and is_on_other_machine
        result.append({**action, OWNER: (removal.key, claim)} if needs_owner else action)
    return tuple(result)
