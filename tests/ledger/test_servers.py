"""The ledger behind a pooler, over connections that drop, under several roles, and in a read-only directory."""

import os
import subprocess
import sys
from contextlib import closing

import pytest
from ledger_rows import ledger_at
from postgres import pooler

from pyplay.ledger.errors import LedgerError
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
@pytest.mark.sample(1)
@pytest.mark.parametrize("moment", ["while idle", "before the commit", "after the commit"])
def test_a_write_takes_effect_once_wherever_the_connection_drops(database, monkeypatch, moment):
    commit, dropped = psycopg.Connection.commit, []

    def drop_once(connection):
        if dropped:
            return commit(connection)
        dropped.append(moment)
        if moment == "after the commit":
            commit(connection)
        end_sessions(database)
        return connection.execute("SELECT 1")

    with closing(ledger_at(database, "default")) as ledger:
        put(ledger, "first")
        if moment == "while idle":
            end_sessions(database)
        else:
            monkeypatch.setattr(psycopg.Connection, "commit", drop_once)
        put(ledger, "second")
        end_sessions(database)
        assert (ledger.serial(), names(database)) == (2, ["first", "second"])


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
