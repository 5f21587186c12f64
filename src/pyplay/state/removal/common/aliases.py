"""Keep what is still managed under another inventory name of the same machine."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Plan
from pyplay.state.removal.common.dispositions import keep_needed, other_claims


class _ManagedResource(NamedTuple):
    """A resource that is still managed, and its dependencies. `manager` says by whom, in words for the user."""

    key: Key
    needs: Sequence[ResourceId]
    manager: str


def keep_shared(
    removals: Sequence[Removal],
    names: Collection[str],
    entries: Callable[[str], Mapping[Key, LedgerEntry]],
    plan: Plan | None,
) -> Sequence[Removal]:
    """Return `removals`, changed so that resources which are still managed under another name are kept.

    The ledger keeps separate entries for each name. A resource must not be removed under one name while a task still
    manages it under another.

    For example, `web1` and `db1` are one machine, and the plays of both install `rsync`. Dropping it from the first
    play makes it an orphan of `web1`, but the package must stay.

    `names` are the names of one machine. `entries(name)` returns the ledger's entries for a name.
    """
    changing = [removal for removal in removals if removal.changes and removal.key.scope in names]
    if not changing:
        return removals
    by_key = {removal.key: removal for removal in removals}
    recorded = (entry for name in sorted(names) for entry in entries(name).values())
    managers = _managers_by_resource([*_managed_in_plan(plan, names), *_managed_in_ledger(recorded, by_key)])
    kept: list[LedgerEntry] = []
    for removal in changing:
        manager_by_name = managers.get(removal.key.id, {})
        other_name = next((name for name in manager_by_name if name != removal.key.scope), None)
        if other_name:
            reason = f"{manager_by_name[other_name]} also manages it on {other_name}, which is the same machine"
            by_key[removal.key] = replace(removal, disposition=Disposition.KEEP, reason=reason)
            kept.append(removal.entry)
    keep_needed(by_key, kept)
    return list(by_key.values())


def _managers_by_resource(resources: Iterable[_ManagedResource]) -> dict[ResourceId, dict[str, str]]:
    """Return who manages or needs each resource, by the inventory name under which they do."""
    managers: defaultdict[ResourceId, dict[str, str]] = defaultdict(dict)
    for key, needs, manager in resources:
        # Parent directories need no protection, because the host refuses to remove a directory that is not empty.
        other_needs = [need for need in needs if not key.identity.startswith(need.identity + "/")]
        for resource in (key.id, *other_needs):
            managers[resource][key.scope] = manager
    return managers


def _managed_in_plan(plan: Plan | None, names: Collection[str]) -> Iterator[_ManagedResource]:
    """Yield what the tasks of `plan` manage under one of `names`. Destroy and undo have no plan."""
    if plan is None:
        return
    for host, host_plan in planned_hosts(plan):
        for step in host_plan.steps:
            for resource in step.resources:
                if resource.change is Change.READ:
                    continue
                key = key_of(host, step, resource)
                if key.scope in names:
                    yield _ManagedResource(key, resource.needs, "a task")


def _managed_in_ledger(entries: Iterable[LedgerEntry], removals: Mapping[Key, Removal]) -> Iterator[_ManagedResource]:
    """Yield the resources that still have a claim after `removals`."""
    for entry in entries:
        ending = removals[entry.key].claims if entry.key in removals else ()
        stacks = [claim.stack for claim in other_claims(entry, ending) if claim.present and not claim.implied]
        if stacks:
            yield _ManagedResource(entry.key, entry.needs, f"the stack {stacks[-1]}")
