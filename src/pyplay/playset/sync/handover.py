"""Hand the resources on a host from one application to another, when the host moves between them.

The ledger has an *entry* for each resource, such as a file. An entry lists *claims*: one for each task that manages the
resource. A claim names its *stack*, which for an application is the application's name. Entries are grouped and locked
by *scope*, which is usually the host.

Suppose that the host web1 moves from the application `blue` to `green`, and that both manage /etc/motd:

1. Before green is applied, `claims.Reservations` finds blue's claim on /etc/motd. That would be a conflict, but
   `Departures` shows that blue has given up web1.
2. The apply adds green's claim, so the file now has two.
3. `hand_over` drops blue's claim. This changes only the ledger. Destroying blue will now leave the file alone.
4. `left_behind` lists what only blue manages on web1. It stays with blue, and the user is told.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Mapping
from functools import partial
from pathlib import PurePosixPath

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import update
from pyplay.ledger.lock_names import scope_lock
from pyplay.ledger.locks import Locks
from pyplay.ledger.model import Claim, Key, LedgerEntry, Transaction
from pyplay.ledger.store.sql import Ledger
from pyplay.playset.rollout.state import Rollout
from pyplay.playset.sync.store import is_released, stored_member
lazy from pyplay.state.plan.model.schema import OrphanGroup, OrphansDocument, RemovalDocument

_LOCK_SECONDS = 30


class Departures:
    """Tells which hosts the applications of `playset` have given up.

    The applications are those of `rollout` if it is given, and otherwise those in the ledger. Each is read only once.
    """

    def __init__(self, ledger: Ledger, playset: str, rollout: Rollout | None = None) -> None:
        self._ledger, self._playset, self._rollout = ledger, playset, rollout
        self._kept_hosts: dict[str, Collection[str] | None] = {}

    def has_left(self, claim: Claim) -> bool:
        """Whether `claim` belongs to an application of the playset that no longer wants the claim's host."""
        if claim.stack not in self._kept_hosts:
            self._kept_hosts[claim.stack] = self._read_kept_hosts(claim.stack)
        hosts = self._kept_hosts[claim.stack]
        return hosts is not None and claim.host not in hosts

    def _read_kept_hosts(self, name: str) -> Collection[str] | None:
        """Return the hosts that the application `name` still wants, or None if the playset never had it."""
        member = self._rollout.members.get(name) if self._rollout else stored_member(self._ledger, self._playset, name)
        if member is None:
            return () if is_released(self._ledger, self._playset, name) else None
        return () if member.removal else frozenset(member.target.hosts)


def hand_over(
    ledger: Ledger, successor: str, scopes: Collection[str], has_left: Callable[[Claim], bool]
) -> dict[str, list[str]]:
    """Drop the claims of departed applications on what the application `successor` manages in `scopes`.

    Returns the hosts that each of those applications has handed over. Raises LedgerError.
    """
    if not scopes:
        return {}
    hosts: defaultdict[str, set[str]] = defaultdict(set)

    def changes_in(scope: str) -> Transaction:
        entries = ledger.entries(scope)
        managed = {key.id for key, entry in entries.items() if _is_managed_by(entry, successor)}
        changed: list[LedgerEntry] = []
        for key, entry in entries.items():
            is_managed = key.id in managed
            # A claim's `along` names the resources that brought this one in, such as the package that needs it.
            claims = [claim for claim in entry.claims if is_managed or not managed.isdisjoint(claim.along)]
            if dropped := [claim for claim in claims if claim.stack != successor and has_left(claim)]:
                # A host reports a package's dependencies only once, so the successor has no claims of its own on them.
                inherited = [] if is_managed else [replace(claim, stack=successor) for claim in dropped]
                changed.append(_exchange_claims(entry, dropped, inherited))
            for claim in dropped:
                hosts[claim.stack].add(claim.host)
        return Transaction(put=[*changed], durable=True)

    with Locks(ledger, "playset handover", timeout=_LOCK_SECONDS) as locks:
        locks.take([scope_lock(scope) for scope in scopes])
        for scope in scopes:
            update(ledger, partial(changes_in, scope))
    return {predecessor: sorted(names) for predecessor, names in sorted(hosts.items())}


def _exchange_claims(entry: LedgerEntry, dropped: Collection[Claim], inherited: Collection[Claim]) -> LedgerEntry:
    """Return `entry` with `inherited` in place of `dropped`. A task that already has a claim keeps that one."""
    by_task = {claim.claimant: claim for claim in inherited}
    by_task |= {claim.claimant: claim for claim in entry.claims if claim not in dropped}
    return replace(entry, claims=tuple(by_task.values()))


def _is_managed_by(entry: LedgerEntry, stack: str) -> bool:
    return any(claim.stack == stack and not claim.implied for claim in entry.claims)


def left_behind(ledger: Ledger, stack: str, scopes: Collection[str], hosts: Collection[str]) -> list[str]:
    """Return the resources in `scopes` that the application `stack` still manages for `hosts`."""
    return sorted(
        {
            f"{entry.shown.kind}:{entry.shown.identity}"
            for scope in scopes
            for entry in ledger.entries(scope).values()
            for claim in entry.claims
            if claim.stack == stack and claim.host in hosts and claim.present and not claim.implied
        }
    )


def after_handover(ledger: Ledger, removals: OrphansDocument, heirs: Mapping[Key, str]) -> OrphansDocument:
    """Return the document of a destroy's `removals` as it will be once `heirs` have taken over their resources."""
    groups: dict[str, OrphanGroup] = {}
    counts = Counter[str]()
    for group in removals["groups"]:
        for scope in group["hosts"]:
            reasons = _reasons_to_stay(ledger, scope, heirs)
            entries = [_kept_if(entry, reasons.get((entry["kind"], entry["id"]))) for entry in group["removals"]]
            groups.setdefault(repr(entries), {"hosts": [], "removals": entries})["hosts"].append(scope)
            counts.update(entry["fate"] for entry in entries)
    return {**removals, "groups": [*groups.values()], "totals": {name: counts[name] for name in removals["totals"]}}


def _reasons_to_stay(ledger: Ledger, scope: str, heirs: Mapping[Key, str]) -> dict[tuple[str, str], str]:
    """Return why resources of `scope` will stay, by their kind and name."""
    managed = {key.id: heir for key, heir in heirs.items() if key.scope == scope}
    reasons = {
        ("path", str(directory)): f"{heir} manages a file in it"
        for name, heir in managed.items()
        for directory in PurePosixPath(name.file).parents
    }
    for key, entry in ledger.entries(scope).items() if managed else ():
        names = key.id, *(name for claim in entry.claims for name in claim.along)
        if heir := next(filter(None, map(managed.get, names)), None):
            reasons[key.kind, key.identity] = f"{heir} takes it over"
    return reasons


def _kept_if(removal: RemovalDocument, reason: str | None) -> RemovalDocument:
    if reason is None:
        return removal
    return {
        "kind": removal["kind"],
        "id": removal["id"],
        "task": removal["task"],
        "implied": removal["implied"],
        "fate": "keep",
        "reason": reason,
        "attributes": [],
        "before_destroy": [],
        "after_destroy": [],
    }
