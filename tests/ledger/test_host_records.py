"""A host's record: its edits, and its migration from the separate documents of older releases."""

from __future__ import annotations

import io
from contextlib import closing

import pytest
from ledger_rows import ledger_at

from pyplay.ledger.codec import dumps
from pyplay.ledger.kinds.host_record import (
    HOST,
    Action,
    CommandPath,
    Edit,
    HostRecord,
    LastChange,
    StepDigests,
    edit_records,
    no_longer_rebuilt,
    read_records,
)
from pyplay.ledger.kinds.renaming import stack_and_host
from pyplay.ledger.model import Document, Transaction
from pyplay.ledger.moves import Move
from pyplay.ledger.store import dump
from pyplay.ledger.store.moved import MovedLedger

OLD_DOCUMENTS = {
    "steps": {"ran": ["a"], "shown": ["b"]},
    "actions": [["site.yml > Migrate", "Migrate", "", "digest", False]],
    "changed": {"run": "first", "serial": 26, "plan": ""},
    "trees": {"/srv/app": "Send"},
    "commands": [["web1", "{}", "Build", "creates", "/srv/built"]],
    "rebuilt": {"since": "yesterday"},
}
RECORD = HostRecord(
    "site.yml",
    "web1",
    steps=StepDigests(ran=["a"], shown=["b"]),
    actions=(Action("site.yml > Migrate", "Migrate", "", "digest", is_one_time=False),),
    changes=(LastChange("first", 26, ""),),
    trees=(("/srv/app", "Send"),),
    command_paths=(CommandPath("site.yml", "web1", "web1", "{}", "Build", "creates", "/srv/built"),),
    rebuilt_since="yesterday",
)


def write_old_documents(ledger, host="web1"):
    name = stack_and_host("site.yml", host)
    ledger.write(Transaction(put=[Document(kind, name, body) for kind, body in OLD_DOCUMENTS.items()]))


def stored_rows(ledger):
    return sorted(
        ledger.database.query("SELECT kind, name FROM pyplay_documents WHERE workspace = ?", ledger.workspace)
    )


def stored_form(record):
    return record.stack, record.host, dumps(HOST.encode(record, None))


def test_every_field_is_stored():
    record = RECORD._replace(reversals=("digest",))  # the old documents have none
    assert all(record)
    decoded = HOST.decode(HOST.encode(record, None), stack_and_host("site.yml", "web1"), None)
    assert stored_form(decoded) == stored_form(record)
    for name, default in HostRecord._field_defaults.items():
        assert stored_form(record._replace(**{name: default})) != stored_form(record), name


def test_old_documents_are_read_as_one_record_without_a_write(ledger):
    write_old_documents(ledger)
    serial = ledger.serial()
    assert read_records(ledger, "site.yml") == read_records(ledger, None) == [RECORD]
    assert HOST.read(ledger, stack_and_host("site.yml", "web1")) == RECORD
    assert (read_records(ledger, "site"), ledger.serial()) == ([], serial)


def test_the_first_edit_replaces_the_old_documents_of_its_host(ledger):
    write_old_documents(ledger)
    write_old_documents(ledger, "web2")
    edit_records(ledger, "site.yml", no_longer_rebuilt(["web1"]))
    first, second = read_records(ledger, "site.yml")
    assert (stored_form(first), second.rebuilt_since) == (stored_form(RECORD._replace(rebuilt_since="")), "yesterday")
    assert [kind for kind, name in stored_rows(ledger) if "web1" in name] == [HOST.stored_as]


def test_an_emptied_record_leaves_no_old_document(ledger):
    write_old_documents(ledger)
    edit_records(ledger, "site.yml", Edit(None, lambda record: HostRecord(record.stack, record.host)))
    assert stored_rows(ledger) == []


def test_old_documents_follow_a_rename(ledger):
    write_old_documents(ledger)
    assert MovedLedger(ledger, [Move("host", "web1", "www")]).make_moves()
    [record] = read_records(ledger, None)
    assert (record.host, record.command_paths[0].machine, record.trees) == ("www", "www", RECORD.trees)
    assert [name for _, name in stored_rows(ledger) if "web1" in name] == []


def test_a_backup_with_old_documents_is_restored(ledger, tmp_path):
    backup = io.StringIO()
    with closing(ledger_at(tmp_path / "old.db")) as old:
        write_old_documents(old)
        dump.pull(old, backup)
    dump.push(ledger, backup.getvalue().splitlines())
    assert read_records(ledger, None) == [RECORD]


@pytest.mark.parametrize(("rebuilt_since", "writes"), [("today", 1), ("", 0)])
def test_several_edits_are_one_write_and_none_if_nothing_changes(ledger, rebuilt_since, writes):
    rebuilding = Edit(["web1", "web2"], lambda record: record._replace(rebuilt_since=rebuilt_since))
    edit_records(ledger, "site.yml", rebuilding, no_longer_rebuilt(["web2"]))
    assert (ledger.serial(), [record.host for record in read_records(ledger, None)]) == (writes, ["web1"] * writes)
