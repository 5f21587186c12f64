"""Which reports a worker need not send, because the ledger has them."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ledger_rows import FILE, report

from pyplay.ledger.claims import apply_report
from pyplay.state.recording.worker.known_claims import KnownClaims

UNCHANGED = report("task", {"mode": "0644"}, {"mode": "0644"})


def known_claims(**fields):
    entry = replace(apply_report(None, UNCHANGED, "run", 0), **fields)
    ledger = SimpleNamespace(entries_without_members=lambda _: {FILE: entry})
    return KnownClaims(
        SimpleNamespace(view_for=lambda _: ledger), "site.yml", SimpleNamespace(record_of=lambda _: None)
    )


@pytest.mark.parametrize(("fields", "is_known"), [
    ({}, True),
    ({"tainted": True}, False),
    ({"accepted": True}, False),
    ({"attributes": {"mode": "0600"}}, False),
    ({"attributes": {"mode": "0644", "owner": "not managed"}}, True),
    ({"claims": ()}, False),
])  # fmt: skip
def test_a_report_is_known_only_if_the_entry_shows_what_its_task_declares(fields, is_known):
    assert known_claims(**fields).holds(UNCHANGED) == is_known


def test_a_report_is_sent_again_once_the_run_has_written_its_resource():
    known = known_claims()
    known.invalidate([UNCHANGED])
    assert (known.has_claim(UNCHANGED), known.holds(UNCHANGED)) == (True, False)
