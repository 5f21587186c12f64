"""Attributes that were encrypted with a key that is lost."""

from __future__ import annotations

from dataclasses import replace

from ledger_rows import FILE, report

from pyplay.ledger.claims import apply_report
from pyplay.ledger.model import LedgerEntry, Unreadable


def test_an_apply_reads_lost_values_anew_except_content_that_it_does_not_manage() -> None:
    lost, found = Unreadable("sealed"), {"password": "new", "content": "theirs"}
    unmanaged = report("task", found, found)
    unmanaged = replace(unmanaged, claim=replace(unmanaged.claim, watched=()))
    entry = apply_report(LedgerEntry(key=FILE, attributes=dict.fromkeys(found, lost)), unmanaged, "run", 1)
    assert entry.attributes == {"password": "new", "content": lost}
