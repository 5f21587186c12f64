"""Find the addresses that the tasks of a run had before it.

For example, the task A writes rules, and the command B loads them under `when: rules is changed`. After an undo, B must
run again, so the next apply reports A as changed. That apply may use the earlier project, where A has another address.
"""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence

from pyplay.base.dataclass import replace
lazy from pyplay.ledger.model import Claim
lazy from pyplay.state.plan.model.removals import Removal


def earlier_addresses(
    run: str, removals: Sequence[Removal], claims_before: Callable[[Removal], Sequence[Claim]]
) -> dict[str, set[str]]:
    """Return the earlier addresses of each task that `run` has renamed or moved, by its new address.

    - If the task's resource was recorded before, use the addresses of its earlier claims.
    - If the resource is new, use the addresses of the tasks with the same name whose resources `run` has pruned.
    """
    pruned: defaultdict[str, set[str]] = defaultdict(set)  # the addresses, by the task's name
    for removal in removals:
        if removal.returns and removal.claim.run != run and removal.claim.name:
            pruned[removal.claim.name].add(removal.claim.address)
    earlier: defaultdict[str, set[str]] = defaultdict(set)
    for removal in removals:
        addresses = {claim.address for claim in claims_before(removal)}
        for claim in removal.claims:
            if claim.run == run and claim.address not in addresses:
                earlier[claim.address] |= addresses or pruned[claim.name]
    return earlier


def also_claimed_at(removal: Removal, earlier: Mapping[str, set[str]]) -> Removal:
    """Return `removal` with a copy of each claim under the `earlier` addresses of its task."""
    copies = (replace(claim, address=old) for claim in removal.claims for old in sorted(earlier.get(claim.address, ())))
    return replace(removal, claims=(*removal.claims, *copies))
