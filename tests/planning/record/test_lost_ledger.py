"""An apply that loses its ledger stops, and says what it has done."""

import json
import sys

import pytest

BREAK = "import sqlite3; sqlite3.connect('.pyplay/ledger.db', timeout=60).execute('DROP TABLE pyplay_documents')"


@pytest.mark.long
def test_an_apply_that_loses_its_ledger_says_what_it_has_done(pyplay):
    tasks = [
        {"name": "First", "copy": {"dest": "first", "content": "1"}},
        {"name": "Break", "command": {"argv": [sys.executable, "-c", BREAK]}},
        {"name": "Last", "copy": {"dest": "last", "content": "2"}},
    ]
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    applied = pyplay("apply", "site.yml", "--auto-approve")
    assert applied.code, applied
    assert "Not applied on localhost: Last\nApplied: 1 created; 1 action.\n" in applied.out, applied
    assert "cannot use the ledger" in applied.err
    assert not (pyplay.root / "last").exists()
