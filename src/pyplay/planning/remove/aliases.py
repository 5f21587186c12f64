"""Protect the resources of a machine that has several inventory names.

The ledger keeps separate entries for each name. A resource must not be removed under one name while a task still
manages it under another.

Say that `web1` and `db1` are one machine, and the plays of both install `rsync`. Dropping it from the first play makes
it an orphan of `web1`, but the package must stay.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.planning.model.basis import planned_hosts
from pyplay.planning.model.removals import Disposition, Removal
from pyplay.planning.model.reports import key_of
from pyplay.planning.remove.dispositions import keep_needed, other_claims
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.planning.model.steps import Plan

_Demand = tuple[Key, Sequence[ResourceId], str]  # a resource, its needs, and the task that manages it


def keep_shared(
    removals: Sequence[Removal],
    names: Collection[str],
    entries: Callable[[str], Mapping[Key, LedgerEntry]],
    plan: Plan | None,
) -> Sequence[Removal]:
    """Return `removals`, changed so that resources which are still managed under another name are kept.

    `names` are the names of one machine. `entries(name)` returns the ledger's entries for a name.
    """
    changing = [item for item in removals if item.changes and item.key.scope in names]
    if not changing:
        return removals
    by_key = {item.key: item for item in removals}
    managers: defaultdict[ResourceId, dict[str, str]] = defaultdict(dict)
    recorded = (entry for name in sorted(names) for entry in entries(name).values())
    for key, needs, manager in (*_planned_demands(plan, names), *_recorded_demands(recorded, by_key)):
        # Parent directories need no protection, because the host refuses to remove a directory that is not empty.
        for resource in (key.id, *(item for item in needs if not key.identity.startswith(item.identity + "/"))):
            managers[resource][key.scope] = manager
    spared: list[LedgerEntry] = []
    for removal in changing:
        if other := next((name for name in managers[removal.key.id] if name != removal.key.scope), None):
            reason = f"{managers[removal.key.id][other]} manages it on {other}, which is the same machine"
            by_key[removal.key] = replace(removal, disposition=Disposition.KEEP, reason=reason)
            spared.append(removal.entry)
    keep_needed(by_key, spared)
    return list(by_key.values())


def _planned_demands(plan: Plan | None, names: Collection[str]) -> Iterator[_Demand]:
    for host, planned in planned_hosts(plan) if plan else ():
        for step, resource in ((own, each) for own in planned.steps for each in own.resources):
            if resource.change is not Change.READ and (key := key_of(host, step, resource)).scope in names:
                yield key, resource.needs, "a task"


def _recorded_demands(entries: Iterable[LedgerEntry], removals: Mapping[Key, Removal]) -> Iterator[_Demand]:
    for entry in entries:
        ending = removals[entry.key].claims if entry.key in removals else ()
        stacks = [claim.stack for claim in other_claims(entry, ending) if claim.present and not claim.implied]
        if stacks:
            yield entry.key, entry.needs, f"the stack {stacks[-1]}"
