"""After an undo, the ledger has the claims that it had before the run, whatever the run has renamed."""

import json
from contextlib import closing

import pytest
from ledger_rows import ledger_at

pytestmark = pytest.mark.long

UNDO = ("undo", "last", "--auto-approve")
FOUND = {"name": "Found", "copy": {"dest": "{{ playbook_dir }}/found", "content": "a"}}
MODE = {"name": "Mode", "file": {"path": "{{ playbook_dir }}/found", "mode": "0640"}}
ABSENT = {"name": "Absent", "file": {"path": "{{ playbook_dir }}/never", "state": "absent"}}
WITH_MODE = FOUND | {"copy": FOUND["copy"] | {"mode": "0640"}}
REWRITTEN = FOUND | {"copy": FOUND["copy"] | {"content": "b"}}
EDITS = {  # the tasks before and after
    "a task is renamed": ([FOUND], [FOUND | {"name": "New"}]),
    "one of two tasks is renamed": ([FOUND, MODE], [FOUND, MODE | {"name": "New"}]),
    "one of two tasks is deleted": ([FOUND, MODE], [FOUND]),
    "a second task is added": ([FOUND], [FOUND, MODE]),
    "a task watches more": ([FOUND], [WITH_MODE]),
    "a task watches less": ([WITH_MODE], [FOUND]),
    "a task for an absence is deleted": ([ABSENT], []),
    "a new task finds its file right": ([], [FOUND]),
    "one task changes a file, and the other is renamed": ([MODE, FOUND], [MODE | {"name": "New"}, REWRITTEN]),
}


def apply(pyplay, tasks, value, *options):
    """Apply `tasks`, and a change that gives the undo something to do."""
    change = {"copy": {"dest": "{{ playbook_dir }}/changed", "content": value}}
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [change, *tasks]}])})
    done = pyplay("apply", "site.yml", "--auto-approve", *options)
    assert done.code == 0, done


def claims(pyplay):
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        entries = ledger.entries("localhost").values()
    return {
        entry.key: (entry.ownership, entry.ended, sorted(entry.claims, key=lambda claim: claim.order))
        for entry in entries
    }


@pytest.fixture(autouse=True)
def found(pyplay):
    pyplay.write({"found": "a"})
    (pyplay.root / "found").chmod(0o640)


@pytest.mark.gate_cases("one task changes a file, and the other is renamed")
@pytest.mark.parametrize(("before", "after"), EDITS.values(), ids=EDITS)
def test_the_claims_come_back(pyplay, before, after):
    apply(pyplay, before, "1")
    expected = claims(pyplay)
    apply(pyplay, after, "2", "--prune")
    assert (undone := pyplay(*UNDO)).code == 0, undone
    assert claims(pyplay) == expected


@pytest.mark.full
def test_drift_sees_an_edit_after_the_undo_of_a_rename(pyplay):
    apply(pyplay, [FOUND], "1")
    apply(pyplay, [FOUND | {"name": "New"}], "2")
    assert (undone := pyplay(*UNDO)).code == 0, undone
    pyplay.write({"found": "by hand"})
    assert pyplay("drift").code == 2
