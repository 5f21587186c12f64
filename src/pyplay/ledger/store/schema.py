"""The ledger's tables, and the migrations that bring an older database up to date."""

import json
from collections.abc import Iterable, Sequence
from typing import Any

from pyplay.base.source.shapes import is_map
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import HOST_KIND, REKEYED_KIND, Document

MIGRATIONS = (
    (
        "CREATE TABLE pyplay_schema (version INTEGER NOT NULL)",
        "INSERT INTO pyplay_schema VALUES (0)",
        "CREATE TABLE pyplay_workspaces (workspace TEXT PRIMARY KEY, lineage TEXT NOT NULL, serial BIGINT NOT NULL)",
        """CREATE TABLE pyplay_entries (workspace TEXT, scope TEXT, kind TEXT, name TEXT, version BIGINT NOT NULL,
           body TEXT NOT NULL, PRIMARY KEY (workspace, scope, kind, name)) {clustered}""",
        """CREATE TABLE pyplay_stacks (workspace TEXT, stack TEXT, scope TEXT,
           PRIMARY KEY (workspace, stack, scope)) {clustered}""",
        """CREATE TABLE pyplay_documents (workspace TEXT, kind TEXT, name TEXT, version BIGINT NOT NULL,
           body TEXT NOT NULL, PRIMARY KEY (workspace, kind, name))""",
        """CREATE TABLE pyplay_changes (workspace TEXT, run TEXT, serial BIGINT, position INTEGER, body TEXT NOT NULL,
           PRIMARY KEY (workspace, run, serial, position))""",
        "CREATE TABLE pyplay_blobs (workspace TEXT, digest TEXT, data {bytes}, PRIMARY KEY (workspace, digest))",
        "CREATE TABLE pyplay_holders (id TEXT PRIMARY KEY, expires DOUBLE PRECISION NOT NULL, body TEXT NOT NULL)",
        "CREATE TABLE pyplay_locks (workspace TEXT, name TEXT, holder TEXT NOT NULL, PRIMARY KEY (workspace, name))",
    ),
    ("ALTER TABLE pyplay_entries ADD COLUMN receipts TEXT NOT NULL DEFAULT ''",),  # no longer used
    (),  # claims have more fields, and there are new kinds of document
    (),  # documents record what claims were made from; an older pyplay would leave them out of date
    (),  # entries may have only ended claims and have a `layout`, and removals are recorded as changes
    (),  # a run's changes list its actions, and a document has the digests of secrets
    (),  # what a host is owed includes debts, and claims may have a `place`
    (),  # entries have readings, and documents the last apply's actions; an older pyplay would leave them out of date
    (),  # a run's changes include observed files, which an older pyplay would take for resources
    (),  # a host has one record for each stack, with its last changes by task, and runs have their inventory sources
    (),  # undo data has the state in which a file was found, without which its mode is not widened
)
"""The statements that lead to each version of the schema. Never edit a migration that has been released."""

HOST_RECORD_PARTS = ("steps", "actions", "changed", "trees", "commands", "rebuilt")
"""The kinds of document that a host had for each stack before schema 10. They are now the keys of its one record.

A reader must not lock older releases out, so these documents are joined when they are read. The first write of a record
deletes them. A backup's rows are pushed as they are, and so migrate in the same way.
"""


_VERSION_AND_KEYS = f"""
    SELECT version, NULL, NULL, NULL FROM pyplay_schema UNION ALL
    SELECT 0, workspace, name, body FROM pyplay_documents
    WHERE kind = '{REKEYED_KIND}' AND workspace IN (SELECT workspace FROM pyplay_workspaces)"""  # noqa: S608  # a constant


def stored_kinds(kind: str) -> tuple[str, ...]:
    """Return the kinds of the rows from which a document of `kind` is read."""
    return (kind, *HOST_RECORD_PARTS) if kind == HOST_KIND else (kind,)


def documents_in(rows: Iterable[tuple[Any, ...]]) -> dict[tuple[str, str], Document]:
    """Return, by kind and name, the documents in `rows` of kind, name, body and version."""
    documents: dict[tuple[str, str], Document] = {}
    parts: dict[str, dict[str, Any]] = {}  # of the records of hosts, by name and kind
    for kind, name, text, version in rows:
        body: Any = json.loads(text)
        if kind not in HOST_RECORD_PARTS:
            documents[kind, name] = Document(kind, name, body, version)
            continue
        if kind == "changed" and is_map(body):  # it had only the latest run
            body = [body]
        parts.setdefault(name, {})[kind] = body
    # These have version 0, because they have no row yet.
    joined = {(HOST_KIND, name): Document(HOST_KIND, name, body) for name, body in parts.items()}
    return joined | documents


def prepare(database: Any, migrations: Sequence[Sequence[str]] = MIGRATIONS) -> None:
    """Give `database` the tables and columns that reading needs, in one transaction.

    The later versions change only what rows hold. They wait for the first write, so that a reader does not lock older
    releases out. Raises LedgerError if the database's schema is too new.
    """
    readable = max(version for version, statements in enumerate(migrations, 1) if statements)
    if database.has_schema() and _version(database, migrations) >= readable:
        return
    with database.transaction():
        version = _version(database, migrations) if database.has_schema() else 0
        for migration in migrations[version:]:
            for statement in migration:
                database.execute(statement.format(bytes=database.BYTES, clustered=database.CLUSTERED))
        database.execute("UPDATE pyplay_schema SET version = ?", max(version, readable))


def check_version(database: Any) -> None:
    """Raise LedgerError if the schema of `database` is too new."""
    _version(database, MIGRATIONS)


def is_current(database: Any) -> bool:
    """Whether `database` holds this release's rows already, so that a write locks no older release out."""
    return _version(database, MIGRATIONS) == len(MIGRATIONS)


def _version(database: Any, migrations: Sequence[Sequence[str]]) -> int:
    """Return the schema's version. The same query refreshes `Database.key_rows`, which thus cost no round trip."""
    rows = database.query(_VERSION_AND_KEYS)
    version = max(row[0] for row in rows)
    database.key_rows = tuple(row[1:] for row in rows if row[1] is not None)
    if version > len(migrations):
        message = (
            f"the ledger {database.shown} has schema version {version}, but this pyplay supports only up to "
            f"{len(migrations)}"
        )
        raise LedgerError.of("ledger-newer", message, help="upgrade pyplay")
    return version
