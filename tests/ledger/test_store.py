"""What every ledger must do."""

from __future__ import annotations

import io
import pickle
import random
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from ledger_rows import FILE, ledger_at, report
from waiting import PATIENCE

from pyplay.base.source.shapes import is_scope_name
from pyplay.ledger.errors import ConflictError, LedgerError, LockedError
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.lock_names import resource_lock, scope_lock
from pyplay.ledger.locks import Locks
from pyplay.ledger.model import (
    IDENTITY,
    WORKSPACE,
    Claim,
    Document,
    Key,
    LedgerEntry,
    Ownership,
    Transaction,
    Unreadable,
)
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.selection import Selection
from pyplay.ledger.store import dump
from pyplay.ledger.store.schema import MIGRATIONS, prepare
from pyplay.ledger.store.sqlite import check_local
from pyplay.ledger.writer import Writer

if TYPE_CHECKING:
    from pyplay.ledger.store.sql import Ledger

CLAIM = Claim(stack="site.yml", host="web1", address="a > b", watched=("mode",), lifecycle={"prevent_destroy": True})
ENTRY = LedgerEntry(key=FILE, ownership=Ownership.OWNED, attributes={"mode": "0644"}, needs=(FILE.id,), claims=(CLAIM,))


def pulled(ledger: Ledger) -> list[str]:
    dump.pull(ledger, file := io.StringIO())
    return file.getvalue().splitlines()


def test_entries_come_back_whatever_names_a_host_gives_them(ledger: Ledger) -> None:
    names = [
        "/a",
        "/ü'; --",
        "/%s?",
        "/new\nline",
        "/\udcff",
        "#x",
        "".join(map(str, range(2000))),
        *map(str, range(400)),
    ]
    entries = {key: replace(ENTRY, key=key) for key in (FILE._replace(identity=name) for name in names)}
    ledger.write(Transaction(put=list(entries.values())))
    assert ledger.entries("web1") == ledger.find(entries) == {key: replace(e, version=1) for key, e in entries.items()}
    assert (ledger.scopes(), ledger.scopes("site.yml"), ledger.scopes("other")) == (["web1"], ["web1"], [])
    ledger.write(Transaction(remove=list(ledger.entries("web1").values())))
    assert ledger.scopes() == []


@pytest.mark.parametrize("version", [0, 2])
def test_a_batch_with_a_wrong_version_writes_nothing(ledger: Ledger, version: int) -> None:
    ledger.write(Transaction(put=[Document("set", "a/1", 1), Document("set", "b", 2)]))
    with pytest.raises(ConflictError):
        ledger.write(Transaction(put=[ENTRY, Document("set", "a/1", 3, version)]))
    assert (ledger.entries("web1"), ledger.documents("set", "a/")) == ({}, [Document("set", "a/1", 1, 1)])


def test_writers_without_locks_lose_no_claim(ledger: Ledger) -> None:
    def write(writer: int) -> None:
        with closing(ledger_at(ledger.database.location, ledger.workspace)) as own:
            for task in range(8):
                Writer(own, "run").write([report(f"{writer} {task}", {}, {})])

    with ThreadPoolExecutor(3) as pool:
        list(pool.map(write, range(3)))
    assert len(ledger.entries("web1")[FILE].claims) == 24


def test_workspaces_share_nothing(ledger: Ledger) -> None:
    ledger.write(Transaction(put=[ENTRY]))
    with closing(ledger_at(ledger.database.location, "x" + ledger.workspace)) as other:
        assert (other.lineage(), other.entries("web1")) == ("", {})
        other.write(Transaction(put=[ENTRY]))
        assert other.lineage() not in ("", ledger.lineage())
        with Locks(ledger, "a") as first, Locks(other, "b") as second:
            first.take([WORKSPACE])
            second.take([WORKSPACE])


def test_another_key_reads_all_but_the_secrets_and_keeps_them(ledger: Ledger) -> None:
    claim = replace(CLAIM, item="[hunter2]", secret=True)
    key, attributes = FILE._replace(identity="/hunter2"), {"mode": "0600", "value": "hunter2"}
    entry = replace(ENTRY, key=key, attributes=attributes, claims=(claim,), secret=(IDENTITY, "value"))
    arguments, content = ledger.codec.arguments({"a": 1, "b": "hunter2"}, ["b"]), ledger.codec.content(b"hunter2")
    ledger.write(Transaction(put=[entry], blobs=dict([arguments, content])))
    assert "hunter2" not in str((pulled(ledger), arguments, content))
    with closing(ledger_at(ledger.database.location, ledger.workspace, "another key")) as blind:
        [seen] = blind.entries("web1").values()
        assert (seen.ownership, seen.attributes["mode"], type(seen.attributes["value"])) == (
            "owned",
            "0600",
            Unreadable,
        )
        assert (blind.arguments(arguments[0]), blind.content(content[0])) == (None, None)
        blind.write(Transaction(put=[seen]))
    assert replace(ledger.entries("web1")[key], version=0, alias="") == entry
    assert (ledger.arguments(arguments[0]), ledger.content(content[0])) == ({"a": 1, "b": "hunter2"}, b"hunter2")


def test_a_write_fails_if_a_document_that_it_relies_on_has_changed(ledger: Ledger) -> None:
    ledger.write(Transaction(put=[Document("set", "a", 1)]))
    current, absent = ledger.document("set", "a"), ledger.document("set", "b")
    ledger.write(Transaction(put=[replace(absent, body=2)], unchanged=[current]))
    ledger.write(Transaction(put=[replace(current, body=3)]))
    for outdated in (current, absent):
        with pytest.raises(ConflictError):
            ledger.write(Transaction(put=[ENTRY], unchanged=[outdated]))
    assert ledger.entries("web1") == {}


def test_intents_that_were_deleted_and_written_again_are_not_overwritten(ledger: Ledger) -> None:
    ledger.write(Transaction(put=[Document(INTENT.stored_as, "lb", ["first"])]))
    first = ledger.document(INTENT.stored_as, "lb")
    ledger.write(Transaction(remove=[first]))
    ledger.write(Transaction(put=[Document(INTENT.stored_as, "lb", ["second"])]))
    with pytest.raises(ConflictError):
        ledger.write(Transaction(put=[replace(first, body=["first", "third"])]))


def test_a_prefetched_view_answers_as_the_ledger_does_and_reads_again_after_a_write(ledger: Ledger) -> None:
    elsewhere, missing = FILE._replace(scope="web2"), FILE._replace(identity="/missing")
    ledger.write(Transaction(put=[ENTRY, replace(ENTRY, key=elsewhere), Document("set", "a", 1)]))
    documents = {("set", "a"), ("set", "b")}
    view = prefetched(ledger, Selection(scopes=["web1", "web3"], keys=[elsewhere, missing], documents=documents))

    def answers(source: Ledger) -> list[object]:
        in_scopes = [source.entries(scope) for scope in ("web1", "web2", "web3")]
        return [*in_scopes, source.find([elsewhere, missing]), *(source.document("set", name) for name in "abc")]

    assert answers(view) == answers(pickle.loads(pickle.dumps(view))) == answers(ledger)
    ledger.write(Transaction(put=[Document("set", "b", 2)]))
    with pytest.raises(ConflictError):
        view.write(Transaction(put=[replace(view.document("set", "b"), body=3)]))
    assert answers(view) == answers(ledger)


def test_the_scopes_with_claims_of_other_hosts_are_found(ledger: Ledger) -> None:
    own = {name: replace(CLAIM, host=name) for name in ("web1", "web10", "lb", "db")}
    claims = {"web1": [own["web1"]], "web10": [own["web1"]], "lb": [own["lb"], CLAIM], "db": [own["db"]]}
    entries = [replace(ENTRY, key=FILE._replace(scope=scope), claims=tuple(claims[scope])) for scope in claims]
    left = replace(ENTRY, key=FILE._replace(scope="old"), claims=(), ended=(CLAIM,))
    ledger.write(Transaction(put=[*entries, left]))
    assert ledger.with_claims_of_others([*claims, "old"]) == {"web10", "lb", "old"}
    assert ledger.with_claims_of_others(["db", "lb"]) == {"lb"}


def test_locks_on_different_resources_of_one_scope_do_not_conflict(ledger: Ledger) -> None:
    with Locks(ledger, "apply") as first, Locks(ledger, "apply") as second:
        first.take([resource_lock("lb", "1"), scope_lock("web1"), resource_lock("lb", "3", shared_by="a")])
        second.take([resource_lock("lb", "2"), resource_lock("other lb", "1"), scope_lock("web2")])
        second.take([resource_lock("lb", "3", shared_by="b")])
        assert len(ledger.locks()) == 7


def test_of_many_processes_that_want_one_lock_only_one_gets_it(ledger: Ledger) -> None:
    ledger.write(Transaction(put=[ENTRY]))

    def gets_it(number: int) -> bool:
        with closing(ledger_at(ledger.database.location, ledger.workspace)) as own:
            name = scope_lock("lb") if number % 2 else resource_lock("lb", "1")
            return not own.lock([name, scope_lock(f"web{number}")], Locks(own, "apply").holder, 100)

    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(gets_it, range(8))) == 1


@pytest.mark.parametrize(
    ("held", "wanted"),
    [
        (["a"], ["a", "b"]),
        ([WORKSPACE], ["b"]),
        (["a"], [WORKSPACE]),
        ([resource_lock("lb", "1")], [resource_lock("lb", "1"), "b"]),
        ([resource_lock("lb", "1")], [scope_lock("lb")]),
        ([scope_lock("lb")], [resource_lock("lb", "1")]),
        ([resource_lock("lb", "1", shared_by="a")], [resource_lock("lb", "1")]),
        ([resource_lock("lb", "1")], [resource_lock("lb", "1", shared_by="a")]),
        ([resource_lock("lb", "1", shared_by="a")], [scope_lock("lb")]),
    ],
)
def test_locks_are_taken_all_or_none(ledger: Ledger, held: list[str], wanted: list[str]) -> None:
    with Locks(ledger, "apply site.yml") as first, Locks(ledger, "destroy") as second:
        first.take(held)
        with pytest.raises(LockedError, match=r"@.* \(process \d+\) has locked .* for `apply site.yml` since 2"):
            second.take(wanted)
        assert list(ledger.locks()) == held
    assert not ledger.locks()


@pytest.mark.parametrize(
    ("elsewhere", "lease", "waits"),
    [
        pytest.param(False, 100, False, id="a dead process here is taken over"),
        pytest.param(True, -1, False, id="a lease runs out"),
        pytest.param(True, 100, True, id="a process elsewhere is waited for"),
    ],
)
def test_which_holders_a_lock_waits_for(ledger: Ledger, *, elsewhere: bool, lease: float, waits: bool) -> None:
    with subprocess.Popen(["true"]) as ended:
        holder = replace(Locks(ledger, "apply").holder, pid=ended.pid)
    ledger.lock(["a"], replace(holder, space="elsewhere") if elsewhere else holder, lease)
    told: list[str] = []
    with Locks(
        ledger, "apply", timeout=PATIENCE, on_wait=lambda text: (told.append(text), ledger.unlock(holder.id))
    ) as locks:
        locks.take(["a"])
        assert (bool(told), ledger.renew(holder.id, 9), ledger.renew(locks.holder.id, 9)) == (waits, False, True)


def test_push_takes_only_a_whole_and_current_pull(ledger: Ledger, tmp_path: Path) -> None:
    with closing(ledger_at(tmp_path / "source.db")) as source, closing(ledger_at(tmp_path / "foreign.db")) as foreign:
        Writer(source, "run").write([report("task", {"mode": "1"}, {"mode": "2"}, undo_data={"content": "old"})])
        foreign.write(Transaction(put=[ENTRY]))
        lines, others = pulled(source), pulled(foreign)
    dump.push(ledger, lines)
    assert pulled(ledger) == lines
    ledger.write(Transaction(put=[Document("set", "later", 1)]))
    before = pulled(ledger)
    refused = [(lines, False, "has changed since"), (others, False, "lineages"), (lines[:-1], True, "complete")]
    for file, force, words in [
        *refused,
        ([], True, "complete"),
        (["[]"], True, "complete"),
        ([b"\xff"], True, "complete"),
    ]:
        with pytest.raises(LedgerError, match=words):
            dump.push(ledger, file, force=force)
    assert pulled(ledger) == before
    dump.push(ledger, others, force=True)
    assert pulled(ledger)[1:] == others[1:]


@pytest.mark.long
def test_a_migration_is_atomic_and_an_older_pyplay_is_refused(ledger: Ledger) -> None:
    ledger.write(Transaction(put=[ENTRY]))
    database, step = ledger.database, "CREATE TABLE later (data {bytes})"
    with pytest.raises(LedgerError):
        prepare(database, [*MIGRATIONS, [step, "no statement"]])
    prepare(database, [*MIGRATIONS, [step]])
    try:
        assert list(ledger.entries("web1")) == [FILE]
        with pytest.raises(LedgerError, match="this pyplay supports only up to"):
            ledger_at(database.location).lineage()
        with pytest.raises(LedgerError, match="this pyplay supports only up to"):
            ledger.write(Transaction(blobs={"a": b"a"}))  # it was opened before the upgrade
    finally:
        database.execute("UPDATE pyplay_schema SET version = ?", len(MIGRATIONS))


def test_only_a_write_locks_older_releases_out(ledger: Ledger) -> None:
    def version() -> int:
        return ledger.database.query("SELECT version FROM pyplay_schema")[0][0]

    ledger.write(Transaction(put=[ENTRY]))
    backup = pulled(ledger)
    for write in (lambda: dump.push(ledger, backup), lambda: ledger.write(Transaction(blobs={"a": b"a"}))):
        ledger.database.execute("UPDATE pyplay_schema SET version = 3")
        ledger.close()
        assert (list(ledger.entries("web1")), pulled(ledger)[1:], version()) == ([FILE], backup[1:], 3)
        write()
        assert version() == len(MIGRATIONS)


def test_the_file_is_private_and_made_by_the_first_write(tmp_path: Path) -> None:
    with closing(ledger_at(tmp_path / "new" / "ledger.db")) as ledger:
        assert (ledger.entries("web1"), ledger.locks(), list(tmp_path.iterdir())) == ({}, {}, [])
        ledger.write(Transaction(put=[ENTRY]))
        assert {path.stat().st_mode & 0o777 for path in (tmp_path / "new").glob("ledger.db*")} == {0o600}


def test_a_network_file_system_is_refused() -> None:
    mounts = "/dev/a / ext4 rw 0 0\nnas:/ /my\\040home nfs4 rw 0 0\ntmpfs /my\\040home/run tmpfs rw 0 0\n"
    check_local(Path("/my home/run/ledger.db"), mounts)
    with pytest.raises(LedgerError, match=r"network file system \(nfs4\)"):
        check_local(Path("/my home/ledger.db"), mounts)


@pytest.mark.parametrize(
    "location", [__file__, "s3://u:hunter2@b", "postgresql://u:hunter2@127.0.0.1:1/d", "postgresql://u:hunter2%@[/d"]
)
def test_a_bad_location_is_explained_without_its_password(location: str) -> None:
    with pytest.raises(LedgerError) as raised:
        ledger_at(location).lineage()
    assert "hunter2" not in str(raised.value)


def test_the_longest_names_fit_into_an_index(ledger: Ledger) -> None:
    text = "".join(map(chr, random.Random(1).sample(range(0x20000, 0x2A000), 1000)))  # four bytes each
    scope = max((text[-length:] for length in range(1, 600) if is_scope_name(text[-length:])), key=len)
    entry = LedgerEntry(key=Key(scope, "k" * 64, text[:400]))
    ledger.write(Transaction(put=[entry]))
    assert list(ledger.entries(scope)) == [entry.key]
