"""Decide which intents of an apply can be deleted, now that their tasks have ended. This runs in the controller.

An intent is deleted once the outcome of its call is recorded. It stays open while that outcome is unknown, so that
`recovery` can look for the change later:

- The call is still running.
- The call got no answer (`Step.cut_off`). The intent's entry then becomes `tainted`. But if the call would have
  created its resource and the connection was lost, the intent is deleted.
- The call has left an async job running (`Step.detached`). The intent's entry then becomes `pending`.

An intent holds the ledger entry that the change would lead to, whose one claim names the task.
"""

from collections.abc import Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.intent import INTENT, replace_intents
from pyplay.ledger.model import ChangeRecord, Claim, Key, Transaction
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.selection import Selection
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.plan.model.steps import Step


class IntentCloser:
    """Closes the intents of `run` whose items have ended since the last write. The caller fills in the attributes.

    Attributes:
        scopes: The scopes whose intents are to be reviewed.
        ended: The step of each loop item that has ended, by host, task address and item key.
        unstarted: The items that their host is known not to start, named likewise.
        finished_jobs: The resources whose async job has reported its change.
        disconnected: The hosts of the items that lost their connection.
    """

    def __init__(self, ledger: Ledger, run: str) -> None:
        self._ledger = ledger
        self._run = run
        self.scopes: set[str] = set()
        self.ended: dict[tuple[str, str, str], Step] = {}
        self.unstarted: set[tuple[str, ...]] = set()
        self.finished_jobs: set[Key] = set()
        self.disconnected: set[str] = set()

    @property
    def documents(self) -> set[tuple[str, str]]:
        """The kind and name of each document that `add_closing` reads."""
        return {INTENT.key(scope) for scope in self.scopes}

    def close(self) -> None:
        """Write the intents' new state. Raises LedgerError."""
        view = prefetched(self._ledger, Selection(documents=self.documents))
        update(view, lambda: self.add_closing(view, Transaction()))

    def add_closing(self, ledger: Ledger, transaction: Transaction) -> Transaction:
        """Add to `transaction` the writes that leave only the intents that are still open, and return it."""
        for scope in self.scopes:
            stored = INTENT.stored(ledger, scope)
            still_open = list(self._still_open(stored.value))
            if still_open != stored.value:
                replace_intents(ledger, stored, still_open, transaction)
        return transaction

    def left_to_jobs(self, scopes: Sequence[str]) -> Iterator[tuple[Key, Claim]]:
        """Yield each resource in `scopes` that an ended item has left to an async job, with that item's claim."""
        for scope in scopes:
            for intent in INTENT.read(self._ledger, scope):
                step = self._step_of(intent)
                if step and step.ending.detached and not step.ending.cut_off:
                    yield intent.entry.key, intent.entry.claims[0]

    def _step_of(self, intent: ChangeRecord) -> Step | None:
        """Return the step of the item that wrote `intent`, if that item has ended since the last write."""
        return self.ended.get(_item_of(intent)) if intent.entry.run == self._run else None

    def _still_open(self, stored: Sequence[ChangeRecord]) -> Iterator[ChangeRecord]:
        """Yield the intents whose outcome is unknown: the call is running, got no answer, or left a job behind."""
        for intent in stored:
            entry = intent.entry
            step = self._step_of(intent)
            if entry.run == self._run and self._is_obsolete(intent, step):
                continue
            if step is None:  # its item has not ended since the last write
                yield intent
            elif step.ending.cut_off:  # the change may be half made
                yield replace(intent, entry=replace(entry, tainted=True))
            elif step.ending.detached and not any(call.failed for call in step.calls):  # a job is making the change
                yield replace(intent, entry=replace(entry, pending=True))

    def _is_obsolete(self, intent: ChangeRecord, step: Step | None) -> bool:
        """Whether an intent of this run can be deleted, although its own call has not reported an outcome.

        `step` is that of the intent's item, if the item has just ended.
        """
        entry = intent.entry
        # An earlier `close` has set these; see `_still_open`. A lifecycle rule may set `tainted` too.
        awaits_job = entry.pending
        was_unanswered = entry.tainted
        if entry.key in self.finished_jobs and (awaits_job or step):
            return True  # `async_status` has reported the job's change
        has_answer = awaits_job or (step is not None and not step.ending.cut_off)
        if has_answer:
            return False  # `_still_open` decides by that answer: it omits the intent unless a job is still running
        if not was_unanswered and _item_of(intent) in self.unstarted:
            return True  # the call was never made
        # The call may never have arrived. If somebody then creates the resource by hand, recovery would record it as
        # pyplay's, and `destroy` would remove it.
        creates_resource = intent.before is None
        return creates_resource and entry.claims[0].host in self.disconnected


def _item_of(intent: ChangeRecord) -> tuple[str, str, str]:
    """Return the host, address and key of the item that wrote `intent`."""
    claim = intent.entry.claims[0]
    return claim.host, claim.address, claim.item
