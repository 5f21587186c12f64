"""What becomes of an intent that a crash has left open."""

import json
from dataclasses import replace

import pytest
from ledger_rows import FILE as KEY
from ledger_rows import report, with_claim

from pyplay.ledger import intents
from pyplay.ledger.intents import _differs, _matches_intent
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import text_digest
from pyplay.ledger.writer import Writer

FILE = {"type": "file", "content": "1", "mode": "a"}


@pytest.mark.parametrize(
    ("planned", "actual", "edited", "expected"),
    [
        (None, None, False, True),
        (None, FILE, False, False),
        (FILE, None, False, False),
        (FILE, FILE | {"mode": "b"}, False, True),
        (FILE, FILE | {"content": "2"}, False, False),
        (FILE, FILE | {"content": "2"}, True, True),
        (FILE, FILE | {"type": "link"}, True, False),
        ({"mode": "a"}, {"mode": "a", "type": "directory"}, False, True),
        ({"mode": "a"}, {"mode": "b"}, False, False),
    ],
)
def test_whether_a_state_is_the_work_of_an_intent(planned, actual, edited, expected):
    claim = Claim(stack="s", host="h", address="a", watched=("mode",))
    intent = LedgerEntry(key=Key("h", "path", "/a"), attributes=planned, claims=(claim,))
    assert _matches_intent(intent, actual, edited=edited) is expected


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [(None, None, False), (None, {}, True), ({}, None, True), ({"a": 1}, {"b": 1}, False), ({"a": 1}, {"a": 2}, True)],
)
def test_only_a_known_attribute_shows_a_change(before, after, expected):
    assert _differs(before, after) is expected


def open_intents(ledger):
    return [each.entry.claims[0].address for each in INTENT.read(ledger, "web1")]


def test_a_long_loop_keeps_its_intents_in_order_and_leaves_nothing_behind(local):
    keys = [KEY._replace(identity=f"/{number}") for number in range(35)]
    for key in keys:
        intents.add(local, [report(key.identity, None, FILE, key), report("no change", FILE, FILE)], "run")
    document = local.document(INTENT.stored_as, "web1")
    assert (open_intents(local), len(document.body)) == ([key.identity for key in keys], 3)
    intents.resolve(local, "web1", dict.fromkeys(keys), ["another run"])
    assert len(open_intents(local)) == len(keys)
    intents.resolve(local, "web1", dict.fromkeys(keys), ["run"])
    assert (local.documents(INTENT.stored_as), local.blob(document.body[0]["earlier"])) == ([], None)


NEW = FILE | {"content": "2"}
MAKE, EDIT, REMOVE = report("a", None, FILE), report("a", FILE, NEW), report("a", FILE, None)


@pytest.mark.parametrize(("recorded", "planned", "found", "changes"), [
    ({}, [MAKE], FILE, [("create", False)]),
    ({}, [REMOVE], None, [("remove", False)]),
    ({}, [MAKE, replace(EDIT, tainted=True)], NEW, [("create", True)]),
    ({"run 1": MAKE}, [EDIT], NEW, [("update", False)]),
    ({"run 2": MAKE}, [MAKE, EDIT], NEW, [("create", False), ("update", False)]),
    ({"run 3": MAKE}, [MAKE], FILE, []),
    ({"run 1": report("a", None, NEW)}, [EDIT], NEW, [("update", False)]),
])  # fmt: skip
def test_what_is_recorded_for_a_crashed_run(local, recorded, planned, found, changes):
    for run, made in recorded.items():
        Writer(local, run).write([made])
    intents.add(local, planned, "run 2")
    intents.resolve(local, "web1", {KEY: found}, ["run 2"])
    assert [(each.change, each.entry.tainted) for each in local.changes("run 2")] == changes
    assert (local.entries("web1")[KEY].attributes, open_intents(local)) == (found, [])


@pytest.mark.parametrize(("module", "planned", "found", "is_empty"), [
    ("file", MAKE, FILE, True),
    ("copy", MAKE, FILE, False),
    ("file", EDIT, NEW, False),
    ("file", report("a", None, {"type": "directory"}), {"type": "directory"}, False),
    ("file", REMOVE, None, False),
])  # fmt: skip
def test_text_in_a_file_that_was_only_touched_is_somebody_elses(local, module, planned, found, is_empty):
    intents.add(local, [with_claim(planned, module=module)], "run")
    intents.resolve(local, "web1", {KEY: found}, ["run"])
    kept = json.loads(local.content(local.entries("web1")[KEY].kept) or "{}")
    assert kept == ({"written": text_digest("")} if is_empty else {})


@pytest.mark.parametrize(("notify", "observed", "run", "is_owed"), [
    (("restart",), {KEY: NEW}, "run", True),
    (("restart",), {KEY: FILE}, "run", False),
    (("restart",), {}, "run", False),
    (("restart",), {KEY: NEW}, "another run", False),
    ((), {KEY: NEW}, "run", False),
])  # fmt: skip
def test_a_change_without_an_answer_owes_its_handlers(local, notify, observed, run, is_owed):
    intents.add(local, [with_claim(EDIT, notify=notify)], "run")
    assert [claim.notify for claim in intents.notifying_claims(local, "web1", observed, [run])] == [notify] * is_owed
