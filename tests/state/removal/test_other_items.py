"""Which undecided steps cannot declare an orphan, because they are other items of its own loop."""

from types import SimpleNamespace

import pytest
from ledger_rows import FILE
from plan_steps import step

from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.state.removal.orphans.experiment import _is_other_item

TASK = "site.yml > web > Conf"


@pytest.mark.parametrize(("address", "key", "earlier_items", "is_other"), [
    (TASK, "[b]", None, True),
    (TASK, "[b]", {TASK + "[b]"}, True),
    (TASK, "[b]", set(), False),
    (TASK, "[a]", None, False),
    (TASK, "[]", None, False),
    ("site.yml > web > Other", "[b]", None, False),
])  # fmt: skip
def test_an_item_that_the_earlier_revision_also_had_is_another_one(address, key, earlier_items, is_other):
    claim = Claim(stack="s", host="h", address=TASK, item="[a]")
    earlier = None if earlier_items is None else SimpleNamespace(items=earlier_items, resources=set())
    undecided = step(address=address, key=key, verdict="undecided")
    assert _is_other_item(undecided, LedgerEntry(key=FILE), claim, earlier) == is_other
