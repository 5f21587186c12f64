"""Turn a `Transaction` into SQL statements, which are sent together.

This is the optimistic locking. A changed row is deleted and inserted again. It is deleted only if it still has the
version that was read, and is inserted only if its key is free. Otherwise a statement does not have its `row_count`.
"""

# ruff: noqa: S608  # only constants are formatted into statements

import hashlib
import os
from collections.abc import Iterator, Sequence
from typing import Any

from pyplay.ledger.codec import RowCodec, dumps
from pyplay.ledger.model import HOST_KIND, INTENT_KIND, REKEYED_KIND, Document, LedgerEntry, Transaction
from pyplay.ledger.store.database import ROWS, Row, Statement
from pyplay.ledger.store.schema import HOST_RECORD_PARTS, MIGRATIONS

RAISE_VERSION = (
    Statement(f"SELECT 1 FROM pyplay_schema WHERE version > {len(MIGRATIONS)}", row_count=0),
    Statement(f"UPDATE pyplay_schema SET version = {len(MIGRATIONS)} WHERE version < {len(MIGRATIONS)}"),
)
"""Mark the database as holding this release's rows. It is a conflict if a newer release has written to it."""

MEMBER_KEY = "archived"
"""The key that marks the body of a `LedgerEntry.is_member`. It sorts first, so a query need not search the body."""

_MAX_NAME_LENGTH = 400  # characters; PostgreSQL cannot index much more
_SMALL_BLOB_BYTES = 1 << 14  # a larger one gets a statement of its own, which limits the size of statements
_COUNT_WRITE = """
    INSERT INTO pyplay_workspaces AS stored VALUES (?, ?, 1)
    ON CONFLICT (workspace) DO UPDATE SET serial = stored.serial + 1"""
_ADD_BLOBS = f"INSERT INTO pyplay_blobs VALUES {ROWS} ON CONFLICT DO NOTHING"
_ADD_CHANGES = f"""
    INSERT INTO pyplay_changes SELECT workspace, column1, serial, column2, column3
    FROM (SELECT workspace, serial FROM pyplay_workspaces WHERE workspace = ?) AS own, (VALUES {ROWS}) AS added"""


def statements_for(transaction: Transaction, workspace: str, codec: RowCodec) -> list[Statement]:
    """Return the statements that write `transaction` to `workspace`."""
    entries = [row for row in transaction.put if isinstance(row, LedgerEntry)]
    # Each scope is listed under the stacks that have claims in it, and under the stack "".
    stacks = {
        (workspace, stack, entry.key.scope)
        for entry in entries
        for stack in ("", *(claim.stack for claim in entry.last_claims))
    }
    changes = [
        (record.entry.run, position, dumps(codec.change(record))) for position, record in enumerate(transaction.changes)
    ]
    removed_blobs = [(workspace, digest) for digest in transaction.removed_blobs]
    blobs = [(workspace, digest, blob) for digest, blob in transaction.blobs.items()]
    return [
        *RAISE_VERSION,
        *_key_check(workspace, codec),
        Statement(_COUNT_WRITE, (workspace, os.urandom(16).hex())),
        *_entry_statements(transaction, workspace, codec),
        *_document_statements(transaction, workspace),
        Statement(f"INSERT INTO pyplay_stacks VALUES {ROWS} ON CONFLICT DO NOTHING", rows=list(stacks)),
        Statement(_ADD_CHANGES, (workspace,), changes),
        Statement(f"DELETE FROM pyplay_blobs WHERE (workspace, digest) IN {ROWS}", rows=removed_blobs),
        *(Statement(_ADD_BLOBS, rows=[row]) for row in blobs if len(row[-1]) > _SMALL_BLOB_BYTES),
        Statement(_ADD_BLOBS, rows=[row for row in blobs if len(row[-1]) <= _SMALL_BLOB_BYTES]),
    ]


def _key_check(workspace: str, codec: RowCodec) -> Iterator[Statement]:
    """Make it a conflict if the key has been replaced. Not every writer has a lock, so a rekey cannot wait for all."""
    if codec.key.is_loaded:
        statement = "SELECT 1 FROM pyplay_documents WHERE workspace = ? AND kind = ? AND name = ? AND body LIKE ?"
        parameters = workspace, REKEYED_KIND, codec.key.cipher_key.fingerprint, '%"replaced":%'
        yield Statement(statement, parameters, row_count=0)


def _entry_statements(transaction: Transaction, workspace: str, codec: RowCodec) -> Iterator[Statement]:
    old = [
        (workspace, row.key.scope, row.key.kind, indexable(row.alias or row.key.identity), row.version)
        for row in (*transaction.remove, *transaction.put)
        if isinstance(row, LedgerEntry) and row.version
    ]
    new = [_entry_row(row, workspace, codec) for row in transaction.put if isinstance(row, LedgerEntry)]
    yield _for_each(f"DELETE FROM pyplay_entries WHERE (workspace, scope, kind, name, version) IN {ROWS}", old)
    yield _for_each(f"INSERT INTO pyplay_entries VALUES {ROWS} ON CONFLICT DO NOTHING", new)


def _entry_row(entry: LedgerEntry, workspace: str, codec: RowCodec) -> Row:
    name, body = codec.entry(entry)
    if (indexed := indexable(name)) != name:
        body["name"] = name
    if entry.is_member:
        body[MEMBER_KEY] = _archive_digest(entry.claims[0].along[0].identity)
    return workspace, entry.key.scope, entry.key.kind, indexed, entry.version + 1, dumps(body), ""


def member_prefix(archive: str) -> str:
    """Return the text with which the body of each member of `archive` begins."""
    return dumps({MEMBER_KEY: _archive_digest(archive)}).removesuffix("}")


def _archive_digest(archive: str) -> str:
    return hashlib.sha256(archive.encode("utf-8", "surrogatepass")).hexdigest()[:20]


def _document_statements(transaction: Transaction, workspace: str) -> Iterator[Statement]:
    def stored(rows: Sequence[LedgerEntry | Document]) -> list[Row]:
        existing = (row for row in rows if isinstance(row, Document) and row.version)
        return [(workspace, row.kind, row.name, row.version) for row in existing]

    documents = [row for row in transaction.put if isinstance(row, Document)]
    new = [(workspace, row.kind, row.name, _next_version(row), dumps(row.body)) for row in documents]
    absent = [(workspace, row.kind, row.name) for row in transaction.unchanged if not row.version]
    with_version = f"FROM pyplay_documents WHERE (workspace, kind, name, version) IN {ROWS}"
    yield _for_each(f"SELECT 1 {with_version}", stored(transaction.unchanged))
    yield Statement(f"SELECT 1 FROM pyplay_documents WHERE (workspace, kind, name) IN {ROWS}", rows=absent, row_count=0)
    yield _for_each(f"DELETE {with_version}", stored([*transaction.remove, *transaction.put]))
    yield _for_each(f"INSERT INTO pyplay_documents VALUES {ROWS} ON CONFLICT DO NOTHING", new)
    written = (row for row in (*transaction.remove, *documents) if isinstance(row, Document))
    new_records = [row.name for row in written if row.kind == HOST_KIND and not row.version]
    parts = [(workspace, kind, name) for name in new_records for kind in HOST_RECORD_PARTS]
    yield Statement(f"DELETE FROM pyplay_documents WHERE (workspace, kind, name) IN {ROWS}", rows=parts)


def _next_version(document: Document) -> int:
    """Return the version with which `document` is written.

    Several applies may keep deleting and creating the intents of one delegate. If each new document had version 1, a
    writer could take it for the one that it has read, and overwrite it.
    """
    if document.kind == INTENT_KIND and not document.version:
        return int.from_bytes(os.urandom(6)) + 1
    return document.version + 1


def _for_each(text: str, rows: Sequence[Sequence[Any]]) -> Statement:
    """Return the statement that must alter or select one row of the table for each of `rows`."""
    return Statement(text, rows=rows, row_count=len(rows))


def indexable(name: str) -> str:
    """Return `name`, or its digest if the name is too long or unprintable for a database key.

    Names come from hosts, so they can be anything.
    """
    if len(name) <= _MAX_NAME_LENGTH and name.isprintable() and not name.startswith("#"):
        return name
    return "#" + hashlib.sha256(name.encode("utf-8", "surrogatepass")).hexdigest()
