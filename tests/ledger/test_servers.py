"""The ledger behind a pooler, over connections that drop, under several roles, and in a read-only directory."""

import os
import subprocess
import sys
from contextlib import closing

import pytest
from ledger_rows import ledger_at
from postgres import Relay, pooler

from pyplay.ledger.errors import ConflictError, LedgerError
from pyplay.ledger.model import Document, Transaction

psycopg = pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")


def put(ledger, name):
    ledger.write(Transaction(put=[Document("note", name, {})]))


def names(url):
    with closing(ledger_at(url, "default")) as ledger:
        return [document.name for document in ledger.documents("note")]


def sql(url, *statements):
    with psycopg.connect(url, autocommit=True) as connection:
        for statement in statements:
            connection.execute(statement)


@pytest.fixture
def database(postgres):
    name = f"db{os.urandom(4).hex()}"
    sql(postgres, f"CREATE DATABASE {name}")
    return postgres.replace("/postgres?", f"/{name}?")


def end_sessions(url):
    sql(
        url,
        "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()",
    )


def test_the_ledger_works_behind_pgbouncer(database):
    with pooler(database) as url, closing(ledger_at(url, "default")) as ledger:
        for number in range(12):
            put(ledger, str(number))
            assert ledger.serial() == number + 1
        end_sessions(database)
        put(ledger, "last")
    assert len(names(database)) == 13


@pytest.mark.long
@pytest.mark.parametrize("lost", ["idle connection", "request", "answer"])
def test_a_write_takes_effect_once_wherever_the_connection_drops(database, lost):
    with Relay(database) as relay, closing(ledger_at(relay.url, "default")) as ledger:
        put(ledger, "first")
        if lost == "idle connection":
            end_sessions(database)
        else:
            relay.cut = lost
        ledger.write(Transaction(blobs={"second": b"2"}))  # nothing in it conflicts with its own repetition
        put(ledger, "third")
        relay.deliver_delayed()
        end_sessions(database)
        assert (relay.cut, ledger.serial(), ledger.blob("second")) == ("", 3, b"2")


def test_a_conflict_is_reported_although_its_first_answer_was_lost(database):
    with Relay(database) as relay, closing(ledger_at(relay.url, "default")) as ledger:
        put(ledger, "first")
        relay.cut = "answer"
        with pytest.raises(ConflictError):
            put(ledger, "first")
        assert ledger.serial() == 1


@pytest.mark.long
def test_a_transaction_that_is_sent_in_parts_takes_effect_once(database):
    blobs = {name: os.urandom(5 << 20) for name in "abc"}
    with Relay(database) as relay, closing(ledger_at(relay.url, "default")) as ledger:
        put(ledger, "first")
        relay.trips.clear()
        relay.cut = "answer"  # to its last part
        ledger.write(Transaction(blobs=blobs))
        assert sum(trip.startswith(b"Q") and b"pyplay_blobs" in trip for trip in relay.trips) > 0
        assert (ledger.serial(), ledger.blobs(blobs)) == (2, blobs)


def impatient(url):
    return f"{url}&options=-clock_timeout%3D100"


def test_a_long_transaction_holds_up_only_its_own_workspace(database):
    with closing(ledger_at(database, "a")) as holding, holding.database.transaction("a"):
        with closing(ledger_at(impatient(database), "b")) as other:
            put(other, "goes ahead")
        with closing(ledger_at(impatient(database), "a")) as same, pytest.raises(LedgerError, match="lock timeout"):
            put(same, "waits")


def test_a_writer_of_an_older_release_still_excludes_the_others(database):
    with (
        closing(ledger_at(impatient(database), "a")) as ledger,
        psycopg.connect(database) as old,
    ):
        put(ledger, "first")
        old.execute("SELECT pg_advisory_xact_lock(%s)", [int.from_bytes(b"pyplay")])
        with pytest.raises(LedgerError, match="lock timeout"):
            put(ledger, "waits")


def test_a_full_disk_on_the_server_gets_its_hint(database):
    with closing(ledger_at(database, "default")) as ledger:
        put(ledger, "first")
        fail = "BEGIN RAISE EXCEPTION 'could not extend file' USING ERRCODE = 'disk_full'; END"
        sql(
            database,
            f"CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $${fail}$$",
            "CREATE TRIGGER fail BEFORE INSERT ON pyplay_documents EXECUTE FUNCTION fail()",
        )
        with pytest.raises(LedgerError) as raised:
            put(ledger, "second")
        assert "free some space" in raised.value.diagnostics[0].help
        assert ledger.serial() == 1


def as_role(url, *, superuser=True):
    name = f"r{os.urandom(4).hex()}"
    sql(
        url,
        f"CREATE ROLE {name} LOGIN {'SUPERUSER' if superuser else ''}",
        f"CREATE SCHEMA {name} AUTHORIZATION {name}",
    )
    return url.replace("//test@", f"//{name}@")


@pytest.mark.parametrize("first", [0, 1], ids=["public first", "own schema first"])
def test_all_roles_share_one_ledger(database, first):
    urls = [database, as_role(database), as_role(database)]
    for number, url in enumerate((urls.pop(first), *urls)):
        with closing(ledger_at(url, "default")) as ledger:
            put(ledger, str(number))
    assert names(database) == ["0", "1", "2"]
    with pytest.raises(LedgerError, match="permission denied"):
        names(as_role(database, superuser=False))


def test_a_chosen_schema_is_a_ledger_of_its_own_and_an_empty_one_hides_nothing(database):
    role = as_role(database)
    own = f"{role}&options=-csearch_path%3D{role.partition('//')[2].partition('@')[0]}"
    with closing(ledger_at(database, "default")) as ledger:
        put(ledger, "shared")
    assert (names(own), names(role)) == ([], ["shared"])


@pytest.mark.long
@pytest.mark.parametrize("writer", ["gone", "at work"])
def test_sqlite_in_a_read_only_directory(tmp_path, writer):
    path = tmp_path / "state" / "ledger.db"
    with closing(ledger_at(path, "default")) as ledger:
        put(ledger, "kept")
        if writer == "gone":
            ledger.close()
        script = 'mount --bind -o ro "$1" "$1" && exec "$2" -m pyplay ledger workspaces'
        words = ["unshare", "-rm", "sh", "-c", script, "-", path.parent, sys.executable]
        environ = {**os.environ, "PYPLAY_LEDGER_URL": str(path)}
        done = subprocess.run(words, env=environ, capture_output=True, text=True, check=False)
    if done.stderr.startswith("unshare:"):
        pytest.skip("no mount namespace can be made")
    assert (done.returncode, "default" in done.stdout) == (0, True), done.stderr


@pytest.mark.long
@pytest.mark.gate_cases("new")
@pytest.mark.parametrize("ledger_is", ["new", "in use"])
def test_sqlite_on_a_full_disk(tmp_path, ledger_is):
    (tmp_path / "disk").mkdir()
    (tmp_path / "site.yml").write_text(
        "- {hosts: localhost, gather_facts: false, tasks: [copy: {dest: x, content: x}]}"
    )
    apply = '"$1" -m pyplay apply site.yml --auto-approve'
    before = apply if ledger_is == "in use" else "true"
    script = f"mount -t tmpfs -o size=2m none disk && {before} && {{ cat /dev/zero >disk/filler; exec {apply}; }}"
    environ = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "PYPLAY_LEDGER_URL": str(tmp_path / "disk/ledger.db")}
    words = ["unshare", "-rm", "sh", "-c", script, "-", sys.executable]
    done = subprocess.run(words, cwd=tmp_path, env=environ, capture_output=True, text=True, check=False)
    if done.stderr.startswith("unshare:"):
        pytest.skip("no mount namespace can be made")
    assert (done.returncode, "free some space" in done.stderr) == (1, True), done.stderr
