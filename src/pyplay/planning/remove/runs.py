"""Work out the removals that undo the changes of one run, for `pyplay undo`.

A *scope* is a machine or remote service. `ledger/model.py` explains the other terms: entry, claim and stack.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.ledger.model import ChangeRecord, Key, LedgerEntry, Ownership
from pyplay.planning.model.removals import Disposition, Removal
from pyplay.planning.remove.dispositions import MAY_HAVE_EXISTED, Rules, describe, own_disposition
from pyplay.planning.remove.order import in_order, needs_of
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping


class RunUndo:
    """Plans how to undo the changes of one run.

    The attribute `scopes` holds the changes by scope, and then by resource.
    """

    def __init__(self, run: str, changes: Iterable[ChangeRecord]) -> None:
        self._run = run
        self.scopes: defaultdict[str, defaultdict[Key, list[ChangeRecord]]] = defaultdict(lambda: defaultdict(list))
        for record in changes:
            self.scopes[record.entry.key.scope][record.entry.key].append(record)

    def decide(self, scope: str, entries: Mapping[Key, LedgerEntry], rules: Rules, *, with_data: bool) -> list[Removal]:
        """Return the removals of a scope, in order. Changes that were already undone are skipped."""
        removals = {
            key: self._removal(entries[key], records, rules, with_data=with_data)
            for key, records in self.scopes[scope].items()
            if key in entries and entries[key].run >= self._run
        }
        # A name that cannot be decrypted differs between records, but its placeholder does not.
        aliases = {records[0].entry.alias for records in self.scopes[scope].values() if not records[0].entry.is_named}
        for entry in entries.values():
            if entry.alias in aliases and not entry.is_named and entry.run >= self._run:
                removals[entry.key] = own_disposition(entry, entry.claims, rules, with_data=with_data)
        keep_needed(removals, [entry for entry in entries.values() if self._stays(entry, removals.get(entry.key))])
        return in_order(list(removals.values()))

    def _stays(self, entry: LedgerEntry, removal: Removal | None) -> bool:
        """Whether `entry` still exists after the undo, so that it may need a resource that the run created."""
        if removal is not None:
            return removal.fate is Disposition.KEEP
        later = entry.run > self._run or any(claim.run > self._run for claim in entry.claims)
        return later and entry.attributes is not None and entry.ownership is not Ownership.OBSERVED

    def _removal(self, current: LedgerEntry, records: list[ChangeRecord], rules: Rules, *, with_data: bool) -> Removal:
        """Return the removal that restores one resource to its state before the first change in `records`."""
        first, last = records[0], records[-1]
        ownership = Ownership.OWNED if first.before is None else Ownership.ADOPTED
        entry = replace(current, ownership=ownership, original=first.before, attributes=last.entry.attributes)
        removal = own_disposition(
            entry, (*first.entry.claims, *current.claims), rules, with_data=with_data, may_roll_back=True
        )
        removal = replace(removal, kept=tuple(record.kept for record in records if record.kept))
        if current.ownership is Ownership.OWNED and removal.reason == MAY_HAVE_EXISTED:
            removal = replace(removal, reason=f"cannot be undone: {removal.claim.module} has no way to revert a change")
        stacks = {claim.stack for claim in current.claims if claim.present} - {first.entry.claims[0].stack}
        if current.run != self._run:
            return replace(
                removal, fate=Disposition.KEEP, reason=f"run {current.run} changed it later; undo that run first"
            )
        if stacks and first.before is None:
            return replace(removal, fate=Disposition.KEEP, reason=f"the stack {min(stacks)} also manages it")
        if first.before is None and entry.attributes is None:
            return replace(removal, fate=Disposition.RELEASE, gone=True)
        return removal

    def entry_after_undo(self, entry: LedgerEntry, removal: Removal) -> LedgerEntry:
        """Return `entry` as it was before the run, if its change was undone."""
        if not removal.changes and not removal.gone:
            return entry
        first = self.scopes[entry.key.scope][entry.key][0]
        claim, previous = first.entry.claims[0], first.previous
        if previous is None:
            claims = tuple(other for other in entry.claims if other.stack != claim.stack)
            previous = LedgerEntry(key=entry.key, attributes=first.before)
        else:
            others = tuple(other for other in entry.claims if other.claimant != claim.claimant)
            claims = (*others, *previous.claims) or entry.claims  # the task may have been renamed in that run
        return replace(previous, claims=claims, version=entry.version, alias=entry.alias, secret=entry.secret)


def keep_needed(removals: dict[Key, Removal], staying: list[LedgerEntry]) -> None:
    """Change `removals` in place, so that the resources which the entries in `staying` need or imply are kept."""
    implied_by: defaultdict[object, list[Key]] = defaultdict(list)
    for key, removal in removals.items():
        for source in removal.claim.along:
            implied_by[key.scope, source].append(key)
    while staying:
        user = staying.pop()
        needs = [Key(user.key.scope, *need) for need in needs_of(user.key.id, user.needs)]
        for key in (*needs, *implied_by[user.key.scope, user.key.id]):
            if key in removals and removals[key].fate is Disposition.REMOVE:
                removals[key] = replace(removals[key], fate=Disposition.KEEP, reason=f"{describe(user)} needs it")
                staying.append(removals[key].entry)
