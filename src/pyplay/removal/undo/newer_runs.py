"""Work out what a rollback has to revert, because the tasks of its revision will not.

The runs since that revision are undone as if they were one, and by the same rules. But of their changes, only those
count that the revision does not manage: a resource that they have added, or an attribute that only they have set.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.model import ACTION
from pyplay.ledger.moves import move_change
from pyplay.ledger.runs import moves_since
from pyplay.remote.module_utils.readability import ACCESS, adds_readers
from pyplay.removal.undo.undoing import RunUndo, changes_among

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

    from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry
    from pyplay.ledger.runs import RunRecord
    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.removals import Removal


class NewerRuns(RunUndo):
    """The changes that `runs` have made for each host in `baselines`, after the run that is given there.

    Attributes:
        names: The names of those runs.
        added: By resource that the revision may not set back, the claim of the task that first changed it.
        protected: The files that have lost readers. Those may return only together with the former content, so all
            changes to such a file are reverted, even if the revision would set them back.
        attribute_only: The resources that keep their claims, because only some of their attributes are reverted.
    """

    def __init__(self, ledger: Ledger, runs: Sequence[RunRecord], baselines: Mapping[str, str]) -> None:
        self.names = [run.name for run in runs if run.name > min(baselines.values())]
        changes = _without_undone_removals(ledger, list(self._records(ledger, baselines)))
        super().__init__(ledger, self.names[0], changes)
        actions = (each.entry for each in changes if each.entry.key.kind == ACTION)
        self._counts = Counter(
            (each.run, each.claims[0].host, stable_address(each.claims[0].address)) for each in actions
        )
        self.attribute_only: set[Key] = set()
        self.added: dict[Key, Claim] = {}
        changed = {
            key: own
            for in_scope in self.scopes.values()
            for key, records in in_scope.items()
            if key.kind != ACTION and (own := changes_among(records)) and not own[-1].is_removal
        }
        self.protected = {(key.scope, key.identity) for key, own in changed.items() if _removes_readers(own)}
        for key, own in changed.items():
            if _may_be_added(own) or (key.scope, key.id.file) in self.protected:
                self.added[key] = own[0].entry.claims[0]

    def _records(self, ledger: Ledger, baselines: Mapping[str, str]) -> Iterator[ChangeRecord]:
        for name in self.names:
            moves = moves_since(ledger, name)
            for record in (move_change(record, moves) for record in ledger.changes(name)):
                claims = record.entry.last_claims
                if claims and baselines.get(claims[0].host, name) < name:
                    yield record

    def items_run(self, claim: Claim) -> int:
        """Return the most loop items for which one of the runs has run the action of `claim`."""
        return max(1, *(self._counts[name, claim.host, stable_address(claim.address)] for name in self.names))

    def disregard_actions(self, is_repeated: Callable[[Claim], bool]) -> None:
        """Keep no resource for an action that the revision repeats. It has run without the added resources before."""
        needed = self._facts.named_by_actions
        for key in [key for key, action in needed.items() if is_repeated(action.claims[0])]:
            del needed[key]

    def entries(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return the entries of `scope`, as if the first of the runs had made the changes of all."""
        entries = self._ledger.entries(scope).items()
        return {key: replace(entry, run=self._run) if entry.run in self.names else entry for key, entry in entries}

    def _is_due(self, current: LedgerEntry | None, records: Sequence[ChangeRecord]) -> bool:
        return records[0].entry.key in self.added and super()._is_due(current, records)

    def _stays(self, entry: LedgerEntry, removal: Removal | None) -> bool:
        if removal is None and all(claim.run in self.names for claim in entry.claims):
            return False  # the revision's own task sets it back, and has done without the added resources
        return super()._stays(entry, removal)

    def _releases(self, scope: str, entries: Mapping[Key, LedgerEntry]) -> list[Removal]:
        del scope, entries
        return []  # the revision's tasks make their own claims again

    def entry_after_undo(self, entry: LedgerEntry, removal: Removal) -> LedgerEntry:
        """Return `entry` as it is after `removal`."""
        if entry.key in self.attribute_only:
            return replace(entry, attributes=removal.former) if removal.changes else entry
        return super().entry_after_undo(entry, removal)


def _without_undone_removals(ledger: Ledger, changes: Sequence[ChangeRecord]) -> list[ChangeRecord]:
    """Return `changes` without each removal that is a resource's last change, if an undo has restored its claims."""
    last = {record.entry.key: record for record in changes_among(changes)}
    removals = {key: record for key, record in last.items() if record.is_removal}
    undone: set[int] = set()
    for key, entry in ledger.find(removals).items():
        if {claim.claimant for claim in removals[key].entry.last_claims} <= {claim.claimant for claim in entry.claims}:
            undone.add(id(removals[key]))
    return [record for record in changes if id(record) not in undone]


def _removes_readers(changes: Sequence[ChangeRecord]) -> bool:
    """Whether `changes` have kept users from reading a file, by an attribute that their task did not manage before."""
    before, after = dict(changes[0].before or {}), dict(changes[-1].entry.attributes or {})
    is_file = before.get("type") == after.get("type") == "file"
    is_known = all(isinstance(state.get(name), str) for state in (before, after) for name in ACCESS)
    return is_file and is_known and _may_be_added(changes) and adds_readers(before, after)


def _may_be_added(changes: Sequence[ChangeRecord]) -> bool:
    """Whether `changes` have set something that their task did not manage before."""
    earlier = changes[0].previous.claims if changes[0].previous else ()
    watched = {name for claim in earlier for name in claim.watched}
    return not earlier or any(not watched.issuperset(change.entry.claims[0].watched) for change in changes)
