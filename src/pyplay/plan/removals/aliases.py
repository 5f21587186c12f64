"""Machine aliases: a resource that is wanted under one name is not removed under another."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from pyplay.ledger.model import Entry, Key
from pyplay.plan.basis import planned_hosts
from pyplay.plan.removals.model import Fate, Removal
from pyplay.plan.removals.runs import keep_needed
from pyplay.plan.reports import key_of
from pyplay.resources.model import Change, ResourceId
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.plan.model import Plan

_Wish = tuple[Key, Sequence[ResourceId], str]  # a resource, its needs, and the task that manages it


def keep_shared(
    removals: Sequence[Removal],
    names: Collection[str],
    entries: Callable[[str], Mapping[Key, Entry]],
    plan: Plan | None,
) -> Sequence[Removal]:
    """Return `removals`, sparing resources that the ledger or `plan` wants under another of the machine's `names`."""
    changing = [each for each in removals if each.changes and each.key.scope in names]
    if not changing:
        return removals
    by_key = {each.key: each for each in removals}
    askers: defaultdict[ResourceId, dict[str, str]] = defaultdict(dict)
    recorded = (entry for name in sorted(names) for entry in entries(name).values())
    for key, needs, who in (*_planned(plan, names), *_staying(recorded, by_key)):
        # The host itself refuses to remove a directory that is not empty.
        for resource in (key.id, *(each for each in needs if not key.identity.startswith(each.identity + "/"))):
            askers[resource][key.scope] = who
    kept: list[Entry] = []
    for removal in changing:
        if other := next((name for name in askers[removal.key.id] if name != removal.key.scope), None):
            reason = f"{askers[removal.key.id][other]} manages it on {other}, which is the same machine"
            by_key[removal.key] = replace(removal, fate=Fate.KEEP, reason=reason)
            kept.append(removal.entry)
    keep_needed(by_key, kept)
    return list(by_key.values())


def _planned(plan: Plan | None, names: Collection[str]) -> Iterator[_Wish]:
    for host, planned in planned_hosts(plan) if plan else ():
        for step, resource in ((one, each) for one in planned.steps for each in one.resources):
            if resource.change is not Change.READ and (key := key_of(host, step, resource)).scope in names:
                yield key, resource.needs, "a task"


def _staying(entries: Iterable[Entry], removals: Mapping[Key, Removal]) -> Iterator[_Wish]:
    for entry in entries:
        ending = removals[entry.key].claims if entry.key in removals else ()
        for claim in entry.claims:
            if claim.present and not claim.implied and claim not in ending:
                yield entry.key, entry.needs, f"the stack {claim.stack}"
