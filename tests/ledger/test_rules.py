"""Claims, intents, machines and moves."""

from __future__ import annotations

import random
from contextlib import nullcontext
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest
from ledger_rows import FILE, machine_identity, report

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.ledger import intents, machines
from pyplay.ledger.claims import apply_report
from pyplay.ledger.drift import cause_of
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.intent import INTENT, replace_intents
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.machine_records import recording_transaction
from pyplay.ledger.model import IDENTITY, Document, Key, Transaction
from pyplay.ledger.moves import check_order, move_of, moves_of
from pyplay.ledger.store.moved import MovedLedger
from pyplay.ledger.writer import Writer

if TYPE_CHECKING:
    from pyplay.ledger.claims import Report
    from pyplay.ledger.store.sql import Ledger

A, B, C = ({"content": text} for text in "ABC")
PACKAGE, DIRECTORY = Key("web1", "package", "nginx:amd64"), Key("web1", "path", "/etc")


def line(name: str, old: str, new: str, **more: Any) -> Report:
    key = Key("web1", "part", f"{FILE.identity}#text:{name}")
    return report("line", None, {}, key, edit=(old, new), writes=(FILE.identity,), **more)


def shuffled(reports: list[Report]) -> list[Report]:
    return random.Random(1).sample(reports, len(reports))


CLAIMS = {  # the reports of each run; then ownership, attributes, original and claims of the first resource
    "made": ([[report("a", None, A)], [report("a", A, B)]], ("owned", B, None, 1)),
    "changed": ([[report("a", A, B)], [report("a", B, C)]], ("adopted", C, A, 1)),
    "only asked for": ([[report("a", A, A)]], ("observed", A, None, 1)),
    "removed": ([[report("a", A, None)]], ("adopted", None, A, 1)),
    "somebody's is put back": ([[report("a", A, A)], [report("a", None, A)]], ("observed", A, None, 1)),
    "somebody made it anew": (
        [[report("a", None, A)], [report("a", A, None)], [report("a", B, B)]], ("observed", B, None, 1),
    ),
    "gone with its directory": (
        [[report("a", None, A), report("b", {"type": "directory"}, None, DIRECTORY)]], ("owned", None, None, 1),
    ),
    "a name becomes secret and open again": (
        [[report("a", None, A)], [report("a", A, B, secret=(IDENTITY,))], [report("a", B, C)]], ("owned", C, None, 1),
    ),
    "two tasks on one path": (
        [[report("a", None, A), report("b", {"mode": "1"}, {"mode": "2"})]], ("owned", {**A, "mode": "2"}, None, 2),
    ),
    "a template plus a part": (
        [[report("a", None, A), line("x", "A", "B")], [report("a", B, A), line("x", "A", "B")]], ("owned", B, None, 1),
    ),
    "a part comes and goes": ([[report("a", None, A), line("x", "A", "B"), line("y", "B", "A")]], ("owned", A, None, 1)),
    "a part does not bless an edit by hand": ([[report("a", None, A)], [line("x", "B", "C")]], ("owned", A, None, 1)),
    "two playbooks want one package": (
        [[report("a", None, {}, PACKAGE)], [report("a", {}, {}, PACKAGE, stack="db.yml")]], ("owned", {}, None, 2),
    ),
    "twenty hosts want one file of a delegate": (
        [shuffled([report("a", A if n else None, A, host=f"h{n}") for n in range(20)])], ("owned", A, None, 20),
    ),
    "twenty hosts add their line to it": (
        [[report("a", None, {"content": "0"}), *shuffled([line(f"{n}", f"{n}", f"{n + 1}", host=f"h{n}") for n in range(20)])]],
        ("owned", {"content": "20"}, None, 1),
    ),
}  # fmt: skip


@pytest.mark.parametrize("together", [True, False], ids=["one batch", "one by one"])
@pytest.mark.parametrize("case", CLAIMS)
def test_reports_decide_ownership_attributes_and_claims(ledger: Ledger, case: str, *, together: bool) -> None:
    runs, expected = CLAIMS[case]
    for number, reports in enumerate(runs):
        writer = Writer(ledger, f"run {number}")
        for transaction in [reports] if together else [[each] for each in reports]:
            writer.write(transaction)
        changes = [each for each in ledger.changes(f"run {number}") if not each.is_of_claims]
        assert len(changes) == sum(each.resource.changes for each in reports)
    entry = ledger.entries("web1")[runs[0][0].key]
    assert (entry.ownership, entry.attributes, entry.original, len(entry.claims)) == expected


@pytest.mark.parametrize(
    ("before", "found", "confirmed", "expected"),
    [
        pytest.param(None, B, False, "owned", id="made"),
        pytest.param(None, B, True, "owned", id="made and confirmed"),
        pytest.param(None, None, False, None, id="not made"),
        pytest.param(None, C, False, None, id="somebody else made another"),
        pytest.param(A, B, False, "adopted", id="changed"),
        pytest.param(A, A, False, None, id="not changed"),
    ],
)
def test_an_intent_stays_open_until_it_is_observed(
    ledger: Ledger, before: Any, found: Any, *, confirmed: bool, expected: str | None
) -> None:
    planned, transaction = report("a", before, B, undo_data={"content": "old"}), Transaction()
    replace_intents(
        ledger, INTENT.stored(ledger, "web1"), [intents.intent_of(ledger, planned, "run", transaction)], transaction
    )
    ledger.write(transaction)
    assert not ledger.entries("web1")
    Writer(ledger, "run").write([planned] * confirmed)
    intents.resolve(ledger, "web1", {}, ["run"])
    assert ledger.documents(INTENT.stored_as), "what was not observed stays open"
    intents.resolve(ledger, "web1", {FILE: found}, ["run"])
    entries = [(each.ownership, each.original, ledger.content(each.kept)) for each in ledger.entries("web1").values()]
    assert entries == ([(expected, before, b'{"content":"old"}')] if expected else [])
    assert (ledger.documents(INTENT.stored_as), len(ledger.changes("run"))) == ([], len(entries))


def test_the_entries_of_a_replaced_machine_wait_for_its_return(ledger: Ledger) -> None:
    Writer(ledger, "run").write([report("a", None, A)])
    for machine, expected in (("one", [FILE]), ("two", []), ("one", [FILE])):
        ledger.write(recording_transaction(ledger, {"web1": machine_identity(machine)}))
        assert list(ledger.entries("web1")) == expected


ONE = {"id": "1", "host_key": "a"}


@pytest.mark.parametrize(
    ("met", "expected"),
    [
        ({"web1": {**ONE, "words": {"ansible_host": "another address"}}}, []),
        ({"web1": {"id": "2", "host_key": "b"}}, [(["web1"], "machine-replaced")]),
        ({"web1": {"id": "", "host_key": "b"}}, [(["web1"], "machine-replaced")]),
        ({"web1": {"id": "1", "host_key": "b"}}, [(["web1"], "machine-rekeyed")]),
        ({"www": ONE}, [(["web1"], "machine-renamed")]),
        ({"web1": ONE, "www": ONE}, [([], "machine-twice")]),
    ],
)
def test_surprises_about_machines(met: Any, expected: Any) -> None:
    assert [(list(void), warning.code) for void, warning in machines.review({"web1": ONE}, met, met)] == expected


def test_moves_are_seen_at_once_and_made_with_the_first_write(ledger: Ledger) -> None:
    new = Key("www", "path", "/srv/app.conf")
    Writer(ledger, "run").write([report("play > a", None, A), report("player", B, B, new, stack="other")])
    ledger.write(recording_transaction(ledger, {"web1": machine_identity("1")}))
    names = [("host:web1", "host:web"), ("host:web", "host:www"), ("stack:site.yml", "stack:all.yml")]
    moves = [move_of(*pair) for pair in (*names, ("address:play", "address:game"), ("key:path:/etc", "key:path:/srv"))]
    view, serial = MovedLedger(ledger, moves), ledger.serial()
    seen = view.scopes("all.yml"), view.entries("www"), view.entries("web1"), view.documents(MACHINE.stored_as)
    assert ledger.serial() == serial
    entry = seen[1][new]
    assert (entry.ownership, entry.attributes) == ("owned", B)
    assert [each.claimant[:3] for each in entry.claims] == [("all.yml", "www", "game > a"), ("other", "www", "player")]
    view.write(Transaction())
    assert (ledger.scopes("all.yml"), ledger.entries("www"), {}, ledger.documents(MACHINE.stored_as)) == seen
    ledger.write(Transaction(put=[replace(entry, tainted=True)]))
    assert not MovedLedger(ledger, moves).make_moves()


@pytest.mark.parametrize(
    "written",
    [
        "host:a",
        [{"from": "host:a"}],
        [{"from": "a", "to": "b"}],
        [{"from": "host:a", "to": "stack:b"}],
        [{"from": "key:/a", "to": "key:/b"}],
        [{"from": "key:path:/a", "to": "key:path:/a/b"}],
        [{"from": "host:a", "to": "host:b"}, {"from": "host:b", "to": "host:a"}],
    ],
)
def test_contradictory_moves_are_refused(written: Any) -> None:
    with pytest.raises(PlaybookError):
        check_order(moves_of(written, None), None)


@pytest.mark.parametrize(("machine_id", "refused"), [("same", False), ("other", True)])
def test_a_move_never_merges_two_machines(ledger: Ledger, machine_id: str, *, refused: bool) -> None:
    for host, identifier in (("web1", "same"), ("web2", machine_id)):
        Writer(ledger, "run").write([report("task", None, {}, FILE._replace(scope=host))])
        ledger.write(Transaction(put=[Document(MACHINE.stored_as, host, {"id": identifier})]))
    with pytest.raises(LedgerError, match="a different machine") if refused else nullcontext():
        MovedLedger(ledger, [move_of("host:web1", "host:web2")]).make_moves()
    assert ledger.scopes() == ["web1"] * refused + ["web2"]


@pytest.mark.parametrize(("same_arguments", "cause"), [(True, "drift"), (False, "wanted")])
def test_the_cause_of_a_change_whose_module_reports_no_previous_state(*, same_arguments: bool, cause: str) -> None:
    change = report("task", {}, {"type": "rsa"})
    entry = apply_report(None, change, "run", 1)
    assert cause_of(entry, change.resource, same_arguments=same_arguments) == cause


def test_a_report_about_an_endpoint_alters_no_other_entry_there(ledger: Ledger) -> None:
    Writer(ledger, "run").write([report("a", None, A)])
    edit = report("b", None, {}, Key("web1", "queue", "q"), endpoint="web1", writes=(FILE.identity,), edit=("A", "B"))
    removal = report("c", {"type": "directory"}, None, Key("web1", "queue", "/etc"), endpoint="web1")
    Writer(ledger, "run").write([edit, removal])
    assert ledger.entries("web1")[FILE].attributes == A
