"""A ledger in PostgreSQL stores any name, whatever the database's encoding."""

from __future__ import annotations

import io
import os
from contextlib import closing

import pytest
from ledger_rows import ledger_at

from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Document, Key, LedgerEntry, Transaction
from pyplay.ledger.store import dump

psycopg = pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")

WIDE = "".join(chr(0x20000 + index * 7919 % 40000) for index in range(400))
NAMES = ["café", "Łódź", "a\0b", "a\udcffb", "a\x1fAAFBb", "\U0010ffff", "100% ?"]


@pytest.fixture(scope="module", params=["UTF8", "LATIN1", "SQL_ASCII", "EUC_JP"])
def url(request, postgres) -> str:
    name = f"in_{request.param.lower()}_{os.urandom(4).hex()}"
    with psycopg.connect(postgres, autocommit=True) as connection:
        connection.execute(f"CREATE DATABASE {name} ENCODING '{request.param}' TEMPLATE template0")
    return postgres.replace("/postgres?", f"/{name}?")


@pytest.mark.parametrize("name", NAMES, ids=ascii)
def test_a_name_is_stored_found_and_restored_from_a_backup(url, name):
    keys = [Key(name, "path", name), Key(name, "path", WIDE)]
    with closing(ledger_at(url, name)) as ledger:
        ledger.write(Transaction(put=[*(LedgerEntry(key=key) for key in keys), Document("note", f"{name}!", 1)]))
        backup = io.StringIO()
        dump.pull(ledger, backup)
        dump.push(ledger, backup.getvalue().splitlines(), force=True)
        assert ledger.find(keys).keys() == ledger.entries(name).keys() == set(keys)
        assert [document.name for document in ledger.documents("note", name)] == [f"{name}!"]
        assert name in ledger.workspaces()


def test_a_name_that_the_encoding_has_is_not_escaped(url):
    with closing(ledger_at(url, "plain")) as ledger:
        ledger.write(Transaction(put=[Document("note", "café", 1)]))
    with psycopg.connect(url, client_encoding="utf8") as connection:
        assert connection.execute("SELECT name FROM pyplay_documents WHERE workspace = 'plain'").fetchone() == ("café",)


def test_a_name_that_is_too_long_for_an_index_is_refused(url):
    with closing(ledger_at(url, "long")) as ledger:
        with pytest.raises(LedgerError) as caught:
            ledger.write(Transaction(put=[Document("note", os.urandom(4000).hex(), 1)]))
        assert "shorter name" in caught.value.diagnostics[0].help
        ledger.write(Transaction(put=[Document("note", "short", 1)]))


def test_sqlite_refuses_a_name_that_is_not_utf8(local):
    with pytest.raises(LedgerError) as caught:
        local.write(Transaction(put=[Document("note", "a\udcffb", 1)]))
    assert "not valid UTF-8" in caught.value.diagnostics[0].help
