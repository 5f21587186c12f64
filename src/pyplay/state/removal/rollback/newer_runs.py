"""Restore resources from the record: the runs that a rollback reverts are treated as a single run to undo."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.model import ChangeRecord, Key, LedgerEntry
from pyplay.state.plan.model.removals import Removal
from pyplay.state.removal.undo.observed import changed_database, file_removals, task_of
from pyplay.state.removal.undo.run_undo import RunUndo
lazy from pyplay.ledger.store.sql import Ledger


class NewerRuns(RunUndo):
    """The `changes` of the runs `names`, of which only those of the `chosen` resources are undone."""

    def __init__(self, ledger: Ledger, names: Collection[str], changes: Iterable[ChangeRecord]) -> None:
        super().__init__(ledger, min(names, default=""), changes)
        self.names = names
        self.chosen: Collection[Key] = ()

    @property
    def overwritten(self) -> Collection[Key]:
        """The resources whose recorded former state is only that of a tree which the runs have unpacked."""
        return self._facts.overwritten

    def disregard_actions(self, is_repeated: Callable[[LedgerEntry], bool]) -> None:
        """Keep no resource for an action that the revision repeats. It has run without the added resources before."""
        needed = self._facts.named_by_actions
        for key in [key for key, action in needed.items() if is_repeated(action)]:
            del needed[key]

    def files_of(self, action: Removal) -> list[Removal]:
        """Return the files that changed during the task of `action`, unless that also changed a database."""
        records = self._observed.get((action.key.scope, *task_of(action.claim)), [])
        return [] if changed_database(records) else file_removals(records)

    def as_one_run(self, entries: Mapping[Key, LedgerEntry]) -> dict[Key, LedgerEntry]:
        """Return `entries` as if the first of the runs had made the changes of all."""
        return {key: replace(each, run=self._run) if each.run in self.names else each for key, each in entries.items()}

    def _is_due(self, current: LedgerEntry | None, records: Sequence[ChangeRecord]) -> bool:
        return records[0].entry.key in self.chosen and super()._is_due(current, records)

    def _stays(self, entry: LedgerEntry, removal: Removal | None) -> bool:
        if removal is None and (entry.run == self._run or all(claim.run in self.names for claim in entry.claims)):
            return False  # the revision's own task restores it, and does not need the added resources
        return super()._stays(entry, removal)

    def _releases(self, scope: str, entries: Mapping[Key, LedgerEntry]) -> list[Removal]:
        del scope, entries
        return []  # the revision's tasks make their own claims again
