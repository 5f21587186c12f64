"""Compare a plan with the ledger: when it is made, and again before it is applied.

Check mode shows only that a file differs from its task. The ledger knows what was applied last, and so gives the
cause: the playbook has changed, the host has drifted, or both.

The plan also notes the version of each entry that it changes, in its `Basis`. If another run has written one of them by
the time of the apply, the plan is stale. This is optimistic locking, so planning needs no lock.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Collection, Container, Iterator, Mapping, Sequence
from itertools import chain
from operator import attrgetter
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.state import is_before
from pyplay.ledger.claims import MANY_CLAIMS, ClaimIndex
from pyplay.ledger.codec import portable_arguments
from pyplay.ledger.drift import cause_of, is_put_back
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.prefetch import in_groups, prefetched
from pyplay.ledger.resources.model import Change, Resource, kind_name
from pyplay.ledger.selection import Entries, Selection
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Call, HostPlan, HostStatus, Plan, Step, Verdict, Versions, may_keep_content

_verdict = attrgetter("verdict")

Causes = dict[tuple[str, int], dict[int, str]]  # keyed by (host, step index), then by the resource's `id()`


class _Use(NamedTuple):
    """A resource that the plan manages, and the call that does so. `position` is that of its step on `host`."""

    key: Key
    host: str
    position: int
    call: Call
    resource: Resource


def planned_hosts(plan: Plan) -> Iterator[tuple[str, HostPlan]]:
    """Yield the hosts that were planned successfully. An apply works only on these."""
    return ((name, host) for name, host in plan.hosts.items() if host.status is HostStatus.PLANNED)


def hosts_by_scope(plan: Plan) -> dict[str, list[str]]:
    """Return the scopes in which `plan` manages resources, each with the hosts that manage them."""
    hosts: defaultdict[str, list[str]] = defaultdict(list)
    for name, host in planned_hosts(plan):
        scopes = {
            resource.endpoint or step.scope or name  # a server, a delegate, or the host itself
            for step in host.steps
            for resource in step.resources
            if resource.change is not Change.READ
        }
        for scope in scopes:
            hosts[scope].append(name)
    return dict(hosts)


def _uses(plan: Plan, scope: str, hosts: Collection[str]) -> Iterator[_Use]:
    """Yield each resource that the steps of `hosts` manage in `scope`."""
    for host in hosts:
        for position, step in enumerate(plan.hosts[host].steps):
            for call in step.calls:
                for resource in call.resources:
                    if resource.change is Change.READ:
                        continue
                    key = key_of(host, step, resource)
                    if key.scope == scope:
                        yield _Use(key, host, position, call, resource)


def _keys(plan: Plan, scope: str, hosts: Collection[str]) -> list[Key]:
    return [use.key for use in _uses(plan, scope, hosts)]


def _entries_by_scope(
    ledger: Ledger, keys: Mapping[str, Sequence[Key]]
) -> Iterator[tuple[str, dict[Key, LedgerEntry]]]:
    """Yield each scope of `keys` with its entries. Files from archives are read only if they are among `keys`."""
    for scopes in in_groups(keys):
        paths = {scope: [key for key in keys[scope] if key.kind == "path"] for scope in scopes}
        view = prefetched(ledger, Selection(scopes, Entries.WITHOUT_MEMBERS, [*chain.from_iterable(paths.values())]))
        for scope in scopes:
            yield scope, view.find(paths[scope]) | view.entries_without_members(scope)


def compare_with_ledger(
    plan: Plan, ledger: Ledger, replaced: Collection[str], *, only_causes: bool = False
) -> tuple[Plan, dict[str, Versions]]:
    """Return `plan` with the cause of each change filled in, and the ledger versions that the plan depends on.

    `replaced` names the scopes that now refer to a different machine. Their entries are obsolete, so their changes get
    no cause. If `only_causes` is true, scopes without changes are skipped, and the returned versions are incomplete.
    """
    versions: dict[str, Versions] = {}
    causes: Causes = defaultdict(dict)
    changing_hosts = {name for name, host in plan.hosts.items() if Verdict.CHANGE in map(_verdict, host.steps)}
    if only_causes and not changing_hosts:
        return plan, versions
    hosts = hosts_by_scope(plan)
    scopes = [scope for scope in hosts if not (only_causes and changing_hosts.isdisjoint(hosts[scope]))]
    to_change = {
        scope: [use.key for use in _uses(plan, scope, hosts[scope]) if use.resource.changes] for scope in scopes
    }
    for scope, entries in _entries_by_scope(ledger, to_change):
        uses = list(_uses(plan, scope, hosts[scope]))
        changing = {use.key.id: _version(entries, use.key) for use in uses if use.resource.changes}
        versions[scope] = Versions(changing, _digest(entries, [use.key for use in uses]))
        if entries and scope not in replaced:
            _add_causes(causes, uses, entries, ledger)
    return _with_causes(plan, causes), versions


def _add_causes(causes: Causes, uses: list[_Use], entries: Mapping[Key, LedgerEntry], ledger: Ledger) -> None:
    """Add to `causes` why the resources in `uses` change. `entries` are those of their scope."""
    digests: dict[int, str] = {}  # of the arguments, by the call's `id()`
    recorded: dict[Key, tuple[LedgerEntry | None, set[str]]] = {}
    for key, host, position, call, resource in uses:
        if not resource.changes:
            continue
        if id(call) not in digests:
            digests[id(call)] = ledger.codec.arguments_digest(portable_arguments(call.args), call.secret)
        if key not in recorded:
            recorded[key] = _with_arguments(entries.get(key))
        entry, recorded_digests = recorded[key]
        if entry is not None and is_put_back(entry, resource.before, entries, ledger.arguments):
            continue  # the task removes lines that other tasks add, so their return is no drift
        cause = cause_of(entry, resource, same_arguments=digests[id(call)] in recorded_digests)
        # The file's new text is unknown. A placeholder in its arguments is no sign that the playbook has changed.
        if may_keep_content(resource):
            cause = "drift" if cause in ("drift", "both") else ""
        causes[host, position][id(resource)] = cause


def _with_arguments(entry: LedgerEntry | None) -> tuple[LedgerEntry | None, set[str]]:
    """Return `entry`, and the digests of its claims' arguments. For speed, very many claims are condensed to two."""
    if entry is None:
        return None, set()
    condensed = ClaimIndex(entry.claims).condense(entry) if len(entry.claims) > MANY_CLAIMS else entry
    return condensed, {claim.arguments for claim in entry.claims}


def _with_causes(plan: Plan, causes: Causes) -> Plan:
    """Return a copy of `plan` in which the resources have their `causes`."""
    shared: dict[tuple[int, tuple[tuple[int, str], ...]], Step] = {}  # equal hosts keep sharing their steps
    affected_hosts = {host for host, _ in causes}
    steps = {host: list(plan.hosts[host].steps) for host in affected_hosts}
    for (host, position), by_resource in causes.items():
        step = steps[host][position]
        variant = id(step), tuple(by_resource.items())
        if variant not in shared:
            shared[variant] = replace(step, calls=tuple(_call_with_causes(call, by_resource) for call in step.calls))
        steps[host][position] = shared[variant]
    hosts = {host: replace(plan.hosts[host], steps=tuple(host_steps)) for host, host_steps in steps.items()}
    return replace(plan, hosts={**plan.hosts, **hosts})


def _call_with_causes(call: Call, causes: Mapping[int, str]) -> Call:
    return replace(
        call, resources=tuple(replace(resource, cause=causes.get(id(resource), "")) for resource in call.resources)
    )


def stale_reasons(plan: Plan, ledger: Ledger, *, trusts_unchanged: bool) -> Iterator[str]:
    """Yield a message for each way in which the ledger has changed since `plan` was made.

    Resources that the plan leaves unchanged are normally ignored, because the apply checks them again. With
    `--no-refresh`, the apply does not check them. `trusts_unchanged` is then true, and they are compared here.
    """
    if plan.ledger is None:
        return
    # A `lineage` is the random id of a workspace, which tells apart workspaces of the same name.
    if plan.ledger.workspace != ledger.workspace or plan.ledger.lineage not in ("", ledger.lineage()):
        other = f"workspace {plan.ledger.workspace}, lineage {plan.ledger.lineage}"
        yield f"the plan was made with another ledger ({other}); to share a ledger between checkouts, set `ledger_url`"
        return
    hosts = hosts_by_scope(plan) if trusts_unchanged else {}
    scopes = [scope for scope, versions in plan.ledger.versions.items() if versions.changing or trusts_unchanged]
    to_change = {scope: [Key(scope, *each) for each in plan.ledger.versions[scope].changing] for scope in scopes}
    for scope, entries in _entries_by_scope(ledger, to_change):
        versions = plan.ledger.versions[scope]
        by_id = {key.id: entry for key, entry in entries.items()}
        for resource, version in versions.changing.items():
            entry = by_id.get(resource)
            if entry is not None and entry.version != version:
                by = f" (last changed by run {entry.run})" if entry.run else ""
                yield f"{entry.shown} was updated in the ledger{by}"
            elif entry is None and version:
                yield f"a {kind_name(*resource)} on {scope} is no longer in the ledger"
        if scope in hosts and versions.digest != _digest(entries, _keys(plan, scope, hosts[scope])):
            yield f"resources on {scope} were updated in the ledger, and --no-refresh would not check them"


def changes_by_others(plan: Plan, ledger: Ledger, run: str, reported: Container[Key]) -> Iterator[str]:
    """Like `stale_reasons`, in the middle of the apply named `run`, which has itself `reported` some resources."""
    if plan.ledger is None:
        return
    if plan.ledger.lineage not in ("", ledger.lineage()):
        yield "the ledger has been replaced"
    for scope, hosts in hosts_by_scope(plan).items():
        entries = ledger.entries(scope)
        changing = plan.ledger.versions[scope].changing
        for key in dict.fromkeys(_keys(plan, scope, hosts)):
            entry = entries.get(key)
            is_own_write = key in reported or (entry is not None and entry.run == run)
            if entry is not None and is_before(run, entry.run):
                yield f"{entry.shown} was changed by run {entry.run}"
            elif not is_own_write and key.id in changing and _version(entries, key) != changing[key.id]:
                yield f"a {kind_name(*key.id)} on {scope} was updated in the ledger"


def _version(entries: Mapping[Key, LedgerEntry], key: Key) -> int:
    return entries[key].version if key in entries else 0


def _digest(entries: Mapping[Key, LedgerEntry], keys: Collection[Key]) -> str:
    versions = [_version(entries, key) for key in sorted(set(keys))]
    return hashlib.sha256(repr(versions).encode()).hexdigest()[:16]
