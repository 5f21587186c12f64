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


@pytest.mark.long
@pytest.mark.parametrize("handling", ["rescue", "ignore_errors", "failed_when"])
def test_a_playbook_cannot_recover_from_an_intent_that_was_not_written(pyplay, handling):
    refusal = "BEGIN SELECT RAISE(FAIL, 'no room'); END"
    trigger = f"CREATE TRIGGER t BEFORE INSERT ON pyplay_documents WHEN NEW.kind = 'intent' {refusal}"
    script = f"import sqlite3; sqlite3.connect('.pyplay/ledger.db', timeout=60).execute({trigger!r})"
    write = {"copy": {"dest": "file", "content": "1"}}
    handled = {
        "rescue": {"block": [write], "rescue": [{"command": "touch went-on"}]},
        "ignore_errors": {**write, "ignore_errors": True},
        "failed_when": {**write, "failed_when": False},
    }
    tasks = [{"command": {"argv": [sys.executable, "-c", script]}}, handled[handling], {"command": "touch went-on"}]
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    applied = pyplay("apply", "site.yml", "--auto-approve")
    assert (applied.code, "no room" in applied.err) == (1, True), applied
    assert not any((pyplay.root / name).exists() for name in ("file", "went-on"))
