"""What the ledger records of a removal, and which notifications the removal leaves pending."""

from types import SimpleNamespace

import pytest
from ledger_rows import FILE

from pyplay.history.pending_work import name_digest
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.scheduler.rollout import Rollout
from pyplay.state.plan.model.removals import Disposition, Notifications, Removal
from pyplay.state.removal.execute.notified_handlers import pending_of
from pyplay.state.removal.execute.outcomes import _record_of, transaction_of

ENDED, OTHER = (Claim(stack="s", host="h", address=name, present=False) for name in ("ended", "other"))


@pytest.mark.parametrize("remaining", [(), (OTHER,)])
def test_an_undo_gets_the_whole_entry_only_if_that_goes_with_its_claims(remaining):
    entry = LedgerEntry(key=FILE, claims=(ENDED, *remaining))
    removal = Removal(entry=entry, claims=(ENDED,), disposition=Disposition.RELEASE)
    writes = transaction_of({FILE: entry}, [(removal, SimpleNamespace(edited=None))], "run")
    assert ([each.claims for each in writes.put], len(writes.remove)) == (([remaining], 0) if remaining else ([], 1))
    (record,) = writes.changes
    assert (record == _record_of(removal, "run")) == (not remaining)


@pytest.mark.parametrize(("sizes", "handler_play", "address", "is_bound"), [
    ([1], "site.yml > web", "site.yml > old > Conf", True),
    ([1], "", "site.yml > web > Conf", True),
    ([1], "site.yml > old", "site.yml > old > Conf", False),
    ([], "site.yml > web", "site.yml > web > Conf", False),
])  # fmt: skip
def test_only_its_rolling_play_may_run_a_pending_handler(sizes, handler_play, address, is_bound):
    claim = Claim(stack="s", host="h", address=address, notify=("Restart",))
    removal = Removal(
        entry=LedgerEntry(key=FILE, claims=(claim,)),
        claims=(claim,),
        disposition=Disposition.REMOVE,
        notifications=Notifications(handlers=(("h", handler_play, "Restart"),)),
    )
    (work,) = pending_of([removal], Rollout(play="site.yml > web", hosts=["h", "i"], sizes=sizes), {})["h"].values()
    assert work.play == (name_digest("site.yml > web") if is_bound else "")
