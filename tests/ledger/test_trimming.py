"""The setting `undo_runs` drops old change records, and only those blobs that nothing needs."""

from __future__ import annotations

import json
from contextlib import closing

import pytest
from ledger_rows import FILE, ledger_at, report

from pyplay.base.dataclass import replace
from pyplay.ledger import intents
from pyplay.ledger.drift import text_blob
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.moves import MOVES
from pyplay.ledger.kinds.run import RUN, new_run
from pyplay.ledger.model import Document, Holder, Transaction
from pyplay.ledger.resources.kept import with_texts
from pyplay.ledger.resources.model import text_digest
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.store.trimming import trim
from pyplay.ledger.writer import Writer

STACK = "site.yml"


def text(version):
    return f"version {version}\n" * 50


def change(version, key=FILE, stack=STACK):
    before, after = ({"content": text_digest(text(each))} for each in (version - 1, version))
    return report(
        "task", before, after, key, stack=stack, undo_data={"content": text(version - 1)}, secret=("content",)
    )


def record(ledger, versions, key=FILE, stack=STACK):
    for version in versions:
        ledger.write(Transaction(put=[new_run(stack, "apply", f"run{version}")]))
        texts = {text_blob(ledger.codec, text_digest(text(version))): ledger.codec.content(text(version).encode())[1]}
        Writer(ledger, f"run{version}").write([change(version, key, stack)], texts)


def saved(ledger, holder):
    return with_texts(ledger, json.loads(ledger.content(holder.kept)))["content"]


def blob_of(ledger, version):
    return ledger.codec.content(text(version).encode())[0]


def trimmed(ledger):
    return [run.name for run in ledger.documents(RUN.stored_as) if run.body.get("trimmed")]


def test_only_the_newest_runs_with_changes_of_the_stack_are_kept(ledger):
    record(ledger, [1], stack="old.yml")
    record(ledger, [2, 3, 4])
    record(ledger, [7, 8, 9], FILE._replace(scope="web2"), "other.yml")
    ledger.write(
        Transaction(
            put=[new_run(STACK, "apply", "run5"), Document(MOVES.stored_as, "run1a", [["stack", "old.yml", STACK]])]
        )
    )
    trim(ledger, STACK, 0)
    assert trimmed(ledger) == []
    trim(ledger, STACK, 2)
    assert trimmed(ledger) == ["run1", "run2"]
    assert [n for n in range(10) if ledger.changes(f"run{n}")] == [3, 4, 7, 8, 9]
    assert [n for n in range(5) if ledger.blob(blob_of(ledger, n))] == [0, 2, 3]
    assert [n for n in range(5) if ledger.blob(text_blob(ledger.codec, text_digest(text(n))))] == [2, 3, 4]
    assert saved(ledger, ledger.entries("web1")[FILE]) == text(0)
    assert saved(ledger, ledger.changes("run3")[0]) == text(2)
    serial = ledger.serial()
    trim(ledger, STACK, 2)
    assert ledger.serial() == serial


@pytest.mark.parametrize("has_intents", [False, True])
@pytest.mark.parametrize("key", [{}, {"key": "another key, which is long enough as well"}])
def test_intents_and_the_data_of_another_key_stay(ledger, key, has_intents):
    versions = range(20, 40) if has_intents else ()
    with closing(ledger_at(ledger.database.location, ledger.workspace, **key)) as other:
        record(other, [0], theirs := FILE._replace(scope="web2"))
        for version in versions:
            planned = change(version)
            digest, blob = other.codec.arguments({"version": version}, ())
            intents.add(other, [replace(planned, claim=replace(planned.claim, arguments=digest), blob=blob)], "crashed")
        record(ledger, [1, 2, 3])
        trim(ledger, STACK, 1)
        assert saved(other, other.entries("web2")[theirs]) == text(-1)
        announced = INTENT.read(other, "web1")
        assert [saved(other, each) for each in announced] == [text(version - 1) for version in versions]
        assert all(other.arguments(each.entry.claims[0].arguments) for each in announced)
    assert bool(ledger.blob(blob_of(ledger, 1))) == bool(key and has_intents)


def test_a_reference_that_is_written_during_the_search_counts(ledger):
    record(ledger, [1, 2, 3, 4])
    late = [Document("a new kind", "late", {"field": f"@{blob_of(ledger, 1)}"})]

    class Overtaken(type(ledger.database)):
        def transaction(self, workspace=None, *, durable=False):
            ledger.write(Transaction(put=late))
            return super().transaction(workspace, durable=durable)

    with closing(Ledger(Overtaken(ledger.database.location), ledger.workspace, ledger.codec)) as slower:
        trim(slower, STACK, 1)
    assert [n for n in range(4) if ledger.blob(blob_of(ledger, n))] == [0, 1, 3]


def test_nothing_is_trimmed_under_an_undo(ledger):
    record(ledger, [1, 2])
    holder = Holder(id=ledger.workspace, who="other", space="elsewhere", pid=1, operation=f"undo {STACK}", since="")
    ledger.lock(["host web1"], holder, 300)
    trim(ledger, STACK, 1)
    assert trimmed(ledger) == []


@pytest.mark.parametrize(
    ("operation", "stack"),
    [
        ("apply site.yml", "site.yml"),
        ("destroy my site.yml", "my site.yml"),
        ("undo a.yml+b.yml", "a.yml+b.yml"),
        ("ledger import site.yml", "site.yml"),
        ("wait for site.yml", "site.yml"),
        ("ledger mv", ""),
        ("drift --accept", ""),
    ],
)
def test_a_lock_names_its_stack(operation, stack):
    assert Holder(id="", who="", space="", pid=1, operation=operation, since="").stack == stack


@pytest.mark.long
def test_what_is_still_needed_survives_trimming(pyplay):
    file = pyplay.root / "app.conf"
    pyplay.write({"app.conf": text(0)})
    for version in (1, 2, 3, 3):
        tasks = [{"name": "File", "copy": {"dest": str(file), "content": text(f"{{{{ {version} }}}}")}}]
        pyplay.write({STACK: json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
        assert pyplay("apply", STACK, "--auto-approve", PYPLAY_UNDO_RUNS="1").code == 0
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        runs = [run.name for run in ledger.documents(RUN.stored_as)]
        assert trimmed(ledger) == runs[:2]
    assert pyplay("undo", runs[2], "--auto-approve").code == 0
    assert file.read_text() == text(2)
    file.write_text("by hand\n")
    assert "-version 2" in pyplay("drift").out
    file.write_text(text(2))
    assert pyplay("destroy", STACK, "--auto-approve").code == 0
    assert file.read_text() == text(0)
