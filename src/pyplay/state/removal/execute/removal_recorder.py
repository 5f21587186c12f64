"""Record completed removals in the ledger, and keep track of which ones those are."""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from pyplay.ledger.documents import update
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.model import Key, LedgerEntry, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.selection import Selection
from pyplay.state.plan.model.removals import Disposition, Removal, RemovalAnswer, Status, by_scope
from pyplay.state.removal.execute.outcomes import transaction_of
from pyplay.state.removal.undo.remaining_changes import not_undone
lazy from pyplay.ledger.store.sql import Ledger

_VERBS = {Disposition.REMOVE: "removed", Disposition.RESTORE: "restored", Disposition.FORGET: "no longer managed"}
_PARTLY = "partly undone"
NOTHING = "nothing"


def _verb_for(removal: Removal, outcome: RemovalAnswer) -> str:
    has_gone_by_itself = outcome.status is Status.GONE and removal.disposition is Disposition.REMOVE
    return _VERBS.get(Disposition.FORGET if has_gone_by_itself else removal.disposition, "")


class RemovalRecorder:
    """Records removals. `update_entry` returns a ledger entry as it is after its removal.

    Attributes:
        run: The removals are recorded as changes of this run. It is "" in an undo, which cannot be undone itself.
        is_undo: Whether the removals are those of an undo.
        completed: The resources whose removals are recorded, whether or not a host has changed.
        done: The removals that have changed a host.
        edits: The scope and `RemovalAnswer.edited` of those that have edited a file.
    """

    def __init__(self, ledger: Ledger, run: str, update_entry: Callable[[LedgerEntry, Removal], LedgerEntry]) -> None:
        self._ledger = ledger
        self._update_entry = update_entry
        self._counts: Counter[str] = Counter()  # by verb
        self.run = run
        self.is_undo = False
        self.completed: set[Key] = set()
        self.done: list[Removal] = []
        self.edits: list[tuple[str, ...]] = []

    def record(self, removals: Iterable[Removal], outcomes: Mapping[Key, RemovalAnswer] | None = None) -> None:
        """Record in the ledger that `removals` were carried out. Raises LedgerError."""
        for scope, group in by_scope(removals).items():
            completed = [(removal, (outcomes or {}).get(removal.key, RemovalAnswer(Status.DONE))) for removal in group]
            update(self._ledger, partial(self._transaction, scope, completed))
            self.completed.update(removal.key for removal in group)
            for removal, outcome in completed:
                verb = _verb_for(removal, outcome)
                if verb and self.is_undo and not_undone([removal]):
                    verb = _PARTLY
                self._counts[verb] += 1
                if removal.changes and outcome.status is Status.DONE:
                    self.done.append(removal)
                if outcome.edited:
                    self.edits.append((scope, *outcome.edited))

    def _transaction(self, scope: str, completed: Sequence[tuple[Removal, RemovalAnswer]]) -> Transaction:
        view = prefetched(self._ledger, Selection(scopes=[scope], documents={OBSERVED.key(scope)}))
        transaction = transaction_of(view.entries(scope), completed, self.run, self._update_entry)
        # Files that are reverted now no longer count as observed files.
        changed = [removal for removal, _ in completed if removal.changes]
        observed = ObservedFiles(view, scope)
        observed.drop_reverted((each.key.id.file for each in changed), (each.claim for each in changed))
        transaction.put.extend(observed.documents())
        return transaction

    @property
    def totals(self) -> str:
        """What has been done, such as `2 removed`."""
        verbs = (*_VERBS.values(), _PARTLY)
        return ", ".join(f"{self._counts[verb]} {verb}" for verb in verbs if self._counts[verb]) or NOTHING

    @property
    def change_count(self) -> int:
        """How many resources have been removed or restored, if only in part."""
        return self._counts["removed"] + self._counts["restored"] + self._counts[_PARTLY]

    def missed(self, removals: Iterable[Removal]) -> list[Removal]:
        """Return those of `removals` that were due, but have failed or were not reached."""
        return [
            each for each in removals if each.disposition is not Disposition.KEEP and each.key not in self.completed
        ]

    def hosts_that_missed(self, removals: Iterable[Removal]) -> set[str]:
        """Return the hosts that lack a change of `removals`."""
        return {
            each.claim.host for each in self.missed(removals) if each.changes or each.disposition is Disposition.FAIL
        }
