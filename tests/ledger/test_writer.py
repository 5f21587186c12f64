"""What a run's reports leave in the ledger: taints, undo data, the users behind them, and the records for an undo."""

import json
from contextlib import closing
from dataclasses import replace

import pytest
from ledger_rows import FILE, ledger_at, report, with_claim

from pyplay.ledger.claims import MANY_CLAIMS
from pyplay.ledger.model import ACTION, IDENTITY, SELECTOR, Key
from pyplay.ledger.resources.kept import REFERENCE, with_texts
from pyplay.ledger.resources.model import ResourceId
from pyplay.ledger.writer import EditChain, Writer

A, B, C = ({"content": text} for text in "ABC")
DIRECTORY, ETC = {"type": "directory"}, Key("web1", "path", "/etc")


def run(ledger, *runs, **options):
    """Record each list of reports as a run, the last one with `options`. Return the entries."""
    for number, reports in enumerate(runs, 1):
        writer = Writer(ledger, f"run {number}", **(options if number == len(runs) else {}))
        for each in reports:
            writer.write([each])
    return ledger.entries("web1")


def undo_data(ledger, holder):
    data = with_texts(ledger, json.loads(ledger.content(holder.kept))) if holder.kept else {}
    return data or holder.kept


def failed(made):
    return replace(made, tainted=True)


def by(user, made):
    return with_claim(made, route={"ansible_become_user": user})


def line(old, new, **more):
    key = Key("web1", "part", f"{FILE.identity}#text:{new}")
    return report("line", None, {}, key, **{"edit": (old, new), "writes": (FILE.identity,), **more})


MADE = [report("a", None, A), report("b", A, A)]
BROKEN = [*MADE, failed(report("a", A, B))]
UNTAINTS, PARTIAL = {"untaints": True}, {"untaints": True, "is_partial": True}


@pytest.mark.parametrize(("earlier", "now", "options", "stays"), [
    (BROKEN, [report("a", B, B)], {}, True),
    (BROKEN, [report("a", B, C)], {}, True),
    (BROKEN, [report("a", None, C)], {}, False),
    (BROKEN, [report("a", B, None)], {}, False),
    (BROKEN, [report("a", B, B)], UNTAINTS, False),
    (BROKEN, [report("b", B, C)], UNTAINTS, False),
    (BROKEN, [failed(report("a", B, C))], UNTAINTS, True),
    (BROKEN, [report("a", B, B)], PARTIAL, False),
    (BROKEN, [report("b", B, B)], PARTIAL, True),
    (BROKEN, [report("b", B, C), report("a", C, C)], PARTIAL, True),
    ([with_claim(MADE[0], implied=True), failed(MADE[1])], [report("b", A, A)], PARTIAL, False),
    ([failed(with_claim(MADE[0], implied=True))], [with_claim(report("a", A, A), implied=True)], PARTIAL, False),
    (MADE, [failed(report("a", A, B)), report("a", B, C)], {}, False),
    (MADE, [failed(report("a", A, B)), report("a", B, B)], UNTAINTS, True),
    (MADE, [failed(report("a", A, B)), report("b", B, C)], UNTAINTS, True),
    (MADE, [report("a", A, B)], {}, False),
])  # fmt: skip
def test_what_repairs_a_tainted_resource(local, earlier, now, options, stays):
    assert run(local, earlier, now, **options)[FILE].tainted == stays


def saving(before, after, **kept):
    return report("a", before, after, undo_data=kept)


@pytest.mark.parametrize(("runs", "of_entry", "of_change"), [
    ([[saving(A, B)]], "", ""),
    ([[saving(A, B, content="a" * 1000)]], {"content": "a" * 1000}, {"content": "a" * 1000}),
    ([[saving(A, B, content="a")], [saving(B, C, content="b", label="l")]],
     {"content": "a", "label": "l"}, {"content": "b", "label": "l"}),
    ([[saving(A, A)], [saving(B, A, content="by hand")]], "", {"content": "by hand"}),
    ([[saving(A, A)], [saving(B, C, content="by hand", written="C")]],
     "", {"content": "by hand", "written": "C"}),
    ([[saving(None, A)], [saving(B, C, content="by hand", written="C")]],
     {"content": "by hand", "written": "C"}, {"content": "by hand", "written": "C"}),
])  # fmt: skip
def test_an_entry_keeps_the_oldest_undo_data_and_a_change_its_own(local, runs, of_entry, of_change):
    entry = run(local, *runs)[FILE]
    (change,) = local.changes(f"run {len(runs)}")
    assert (undo_data(local, entry), undo_data(local, change)) == (of_entry, of_change)


def test_undo_data_are_merged_within_one_batch(local):
    Writer(local, "run").write([saving(A, B, content="a" * 1000), saving(B, C, label="l")], {"digest": b"text"})
    entry = local.entries("web1")[FILE]
    assert undo_data(local, entry) == {"content": "a" * 1000, "label": "l"}
    assert json.loads(local.content(entry.kept))["content"].startswith(REFERENCE)
    assert local.blob("digest") == b"text"


def test_undo_data_of_another_key_are_not_overwritten(local, tmp_path):
    kept = run(local, [saving(A, B, content="original")])[FILE].kept
    with closing(ledger_at(tmp_path / "ledger.db", key="another key, which is long enough to be taken")) as other:
        Writer(other, "later").write([by("app", saving(B, C, content="newer"))])
    assert local.entries("web1")[FILE].kept == kept


OF_APP = {"type": "file", "owner": "app", "content": "A", "mode": "1"}


@pytest.mark.parametrize(("earlier", "now", "credit"), [
    ([], report("a", None, A), {"users": ["app"], "first_user": "app"}),
    ([], report("a", A, B), {"users": ["app"], "first_user": "app"}),
    ([], report("a", A, A), {"users": ["app"]}),
    ([report("a", A, A)], report("a", A, B), {"users": ["app"]}),  # the file matched its task, so it stays observed
    ([report("a", None, A)], report("a", A, A), ""),
    ([report("a", None, A)], report("a", B, B), ""),
    ([report("a", None, A)], report("a", A, B), {"users": ["app"]}),
    ([report("a", None, {"mode": "1"})], report("a", {"mode": "2"}, {"mode": "2"}), {"users": ["app"]}),
    ([report("a", None, OF_APP)], report("a", OF_APP, OF_APP | B), {"owners": ["app"]}),
    ([report("a", None, OF_APP)], report("a", OF_APP, OF_APP | {"group": "wheel"}), {"users": ["app"]}),
    ([report("a", OF_APP, OF_APP)], report("a", OF_APP | {"mode": "2"}, OF_APP | {"mode": "2"}), {"users": ["app"]}),
    ([report("a", None, OF_APP, Key("web1", "queue", "q"))], report("a", OF_APP, OF_APP | B, Key("web1", "queue", "q")),
     {"users": ["app"]}),
])  # fmt: skip
def test_a_limited_user_is_named_in_what_it_has_shaped(local, earlier, now, credit):
    assert undo_data(local, run(local, earlier, [by("app", now)])[now.key]) == credit


def test_the_first_change_of_a_run_has_what_an_undo_needs(local):
    run(local, [report("a", A, B)], [by("app", report("a", B, C)), by("app", report("a", C, A))])
    first, second = sorted(local.changes("run 2"), key=lambda change: change.before["content"])
    assert (first.previous.attributes, first.entry.original) == (B, A)
    assert (second.previous, second.entry.original) == (None, None)
    assert [undo_data(local, change).get("first_user") for change in (first, second)] == ["app", None]


def test_arguments_are_stored_with_the_first_report_that_has_them(local):
    made = replace(with_claim(report("a", A, A), arguments="digest"), blob=b"arguments")
    assert Writer(local, "run").transaction_for([made]).blobs == {"digest": b"arguments"}
    assert Writer(local, "run").transaction_for([report("a", A, A)]).blobs == {}
    run(local, [made])
    again = Writer(local, "later").transaction_for([made])
    assert (again.blobs, again.put, again.changes) == ({}, [], [])


@pytest.mark.parametrize(("made", "known"), [
    (report("a", None, A), ["/etc", FILE.identity]),
    (report("a", A, B), []),
    (report("a", None, A, secret=(IDENTITY,)), []),
    (report("a", None, A, FILE._replace(kind="queue")), []),
])  # fmt: skip
def test_an_action_names_only_the_paths_that_its_run_has_made(local, made, known):
    needs = tuple(ResourceId("path", path) for path in ("/", "/etc", FILE.identity, "/password"))
    entries = run(local, [made, report("b", {}, {}, Key("web1", ACTION, "shell"), needs=needs)])
    (action,) = (change.entry for change in local.changes("run 1") if change.entry.key.kind == ACTION)
    assert [need.identity for need in action.needs] == known
    assert list(entries) == [made.key]


@pytest.mark.parametrize(("before", "ownership"), [("unrecorded", "adopted"), ({}, "adopted"), (None, "owned")])
def test_a_package_that_succeeds_another_is_ours_only_if_that_was(local, before, ownership):
    old, new = (Key("web1", "package", name) for name in ("old", "new"))
    earlier = [] if before == "unrecorded" else [report("a", before, {}, old)]
    assert run(local, earlier, [report("b", None, {}, new, undo_data={"replaces": "old"})])[new].ownership == ownership


@pytest.mark.parametrize(("kind", "identity", "is_gone"), [
    ("path", "/etc/a/b", True),
    ("path", "/etcetera", False),
    ("part", "/etc/a#text:1", True),
    ("checkout", "/etc", True),
    ("archive", "/etc#a.tar", True),
    ("checkout", "/etcetera", False),
])  # fmt: skip
def test_what_goes_with_a_removed_directory(local, kind, identity, is_gone):
    key = Key("web1", kind, identity)
    entries = run(local, [report("a", None, A, key)], [report("b", DIRECTORY, None, ETC)])
    assert entries[key].attributes == (None if is_gone else A)


@pytest.mark.parametrize("marker", [IDENTITY, SELECTOR])
@pytest.mark.parametrize("is_same_run", [True, False])
def test_an_entry_is_found_again_under_its_secret_name(local, marker, is_same_run):
    other = report("x", A, A, ETC)
    steps = [report("a", None, A), report("a", A, B, secret=(marker,)), other, report("a", B, C)]
    entry = run(local, *([steps] if is_same_run else [[other, each] for each in steps]))[FILE]
    assert (entry.ownership, entry.attributes, entry.is_hidden) == ("owned", C, True)


@pytest.mark.parametrize(("reports", "content", "original", "secret"), [
    ([report("a", A, A), line("A", "B"), line("B", "C")], "C", A, ()),
    ([report("a", None, A), line("A", "B", secret=("content", "mode"))], "B", None, ("content",)),
    ([line("A", "B"), report("a", A, A)], "B", A, ()),
    ([line("A", "B"), report("a", C, A)], "A", C, ()),
    ([line("A", "B"), with_claim(report("a", None, A), watched=())], "B", None, ()),
    ([report("a", None, A), line("A", "B", writes=())], "A", None, ()),
    ([report("a", None, A), line("A", "B", edit=())], "A", None, ()),
    ([report("a", None, A), line("C", "B", secret=("content",))], "A", None, ()),
])  # fmt: skip
def test_edited_lines_move_the_digest_of_their_file(local, reports, content, original, secret):
    entry = run(local, reports)[FILE]
    assert (entry.attributes["content"], entry.original, entry.secret) == (content, original, secret)


def test_a_late_report_of_a_file_leads_to_the_end_of_its_edits():
    chain = EditChain()
    chain.add("B", "C")
    assert chain.follow("A") == "A"
    chain.add("A", "B")
    assert [chain.follow(digest) for digest in "ABCD"] == list("CCCD")


def test_many_claims_in_one_batch_end_as_they_do_one_by_one(local):
    def reports(key):
        made = [report(f"task {n}", {"n": n} if n else None, {"n": n + 1}, key) for n in range(MANY_CLAIMS + 4)]
        return [*made, report("task 2", {"n": 0}, {"n": 1}, key), report("task 3", {"n": 1}, {"n": 1}, key)]

    Writer(local, "run 1").write(reports(ETC))
    together, alone = (run(local, reports(FILE) if key is FILE else [])[key] for key in (ETC, FILE))
    assert [claim.address for claim in together.claims] == [claim.address for claim in alone.claims]
    assert (len(together.claims), together.claims[-1].address) == (MANY_CLAIMS + 4, "task 2")
    assert len({claim.order for claim in together.claims}) == len(together.claims)
