"""Which tasks have had their changes loaded by other tasks, according to the ledger's runs."""

from contextlib import closing

import pytest
from ledger_rows import ledger_at

from pyplay.ledger.kinds.run import new_run
from pyplay.ledger.model import Transaction
from pyplay.state.recording.controller.pending_work import loaded_tasks


@pytest.mark.parametrize(("stack", "since", "expected"), [
    ("site.yml", "", {"first", "third"}),
    ("site.yml", "2", {"third"}),
    ("site.yml", "3", {"third"}),
    ("other.yml", "", {"second"}),
    ("other.yml", "3", set()),
])  # fmt: skip
def test_only_the_runs_of_the_playbook_count_from_the_given_one(tmp_path, stack, since, expected):
    runs = [("site.yml", "1", "first"), ("other.yml", "2", "second"), ("site.yml", "3", "third")]
    with closing(ledger_at(tmp_path / "ledger.db")) as ledger:
        ledger.write(Transaction(put=[new_run(own, "apply", name, loaded=[task]) for own, name, task in runs]))
        assert loaded_tasks(ledger, stack, since) == expected
