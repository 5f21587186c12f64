"""The ledger, in SQL that works on both SQLite and PostgreSQL. `ledger/model.py` describes what it holds.

Each entry or document is a row with its JSON and a version. A write must name the version that it has read, and fails
if another process has been faster. So writers need no lock, and just try again (see `documents.update`).

The locks that keep two applies off one machine are another matter. Their rows are written here, for `ledger.locks`.
"""

# ruff: noqa: S608  # only constants are formatted into statements
from __future__ import annotations

import hashlib
import json
import os
from dataclasses import asdict
from functools import lru_cache
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.diagnostics.libraries import library_command
from pyplay.ledger.codec import RowCodec, dumps
from pyplay.ledger.errors import ConflictError, LedgerError
from pyplay.ledger.model import WATCHES, WORKSPACE, ChangeRecord, Document, Holder, Key, LedgerEntry, Unreadable
from pyplay.ledger.store.schema import raise_version
from pyplay.ledger.store.sqlite import Sqlite

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from pyplay.ledger.key import LedgerKey
    from pyplay.ledger.model import Transaction
    from pyplay.ledger.store.database import Database

_MAX_NAME_LENGTH = 400  # characters; PostgreSQL cannot index much more
_MAX_PARAMETERS = 900  # per statement; old versions of SQLite allow 999
_COLUMNS = "scope, kind, name, version, body"


class _Table(NamedTuple):
    insert: str
    delete: str


_ENTRIES = _Table(
    "INSERT INTO pyplay_entries VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
    "DELETE FROM pyplay_entries WHERE workspace = ? AND scope = ? AND kind = ? AND name = ? AND version = ?",
)
_DOCUMENTS = _Table(
    "INSERT INTO pyplay_documents VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
    "DELETE FROM pyplay_documents WHERE workspace = ? AND kind = ? AND name = ? AND version = ?",
)


class Ledger:
    """One workspace of `database`.

    The object can be pickled, and can be used after a fork. Any method may raise LedgerError.
    """

    def __init__(self, database: Database, workspace: str, codec: RowCodec) -> None:
        self.database = database
        self.workspace = workspace
        self.codec = codec

    def _select(self, columns: str, table: str, rest: str = "", *parameters: Any) -> list[tuple[Any, ...]]:
        statement = f"SELECT {columns} FROM pyplay_{table} WHERE workspace = ? {rest}"
        return self.database.query(statement, self.workspace, *parameters)

    def workspaces(self) -> list[str]:
        """Return all workspaces of the database."""
        return sorted(name for (name,) in self.database.query("SELECT workspace FROM pyplay_workspaces"))

    def lineage(self) -> str:
        """Return the random id that the workspace got at its first write, or "" if it was never written to."""
        return next((lineage for (lineage,) in self._select("lineage", "workspaces")), "")

    def serial(self) -> int:
        """Return the workspace's serial number, which goes up by one with each write."""
        return next((serial for (serial,) in self._select("serial", "workspaces")), 0)

    def scopes(self, stack: str | None = None) -> list[str]:
        """Return the scopes that have entries. If `stack` is given, only those in which it has ever had a claim."""
        used = "(SELECT 1 FROM pyplay_entries e WHERE e.workspace = s.workspace AND e.scope = s.scope LIMIT 1) = 1"
        return sorted(scope for (scope,) in self._select("scope", "stacks s", f"AND stack = ? AND {used}", stack or ""))

    def entries(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return all entries of a scope."""
        return dict(_decode_latest(self.codec, tuple(self._select(_COLUMNS, "entries", "AND scope = ?", scope))))

    def named_entries(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return the entries of a scope that a task names, and perhaps some others.

        This does not decode those whose only claim is implied, such as an archive's thousands of files.
        """
        has_implied_claim = '%"implied":true%'
        has_several_claims = "%},{%"
        condition = "AND scope = ? AND (body NOT LIKE ? OR body LIKE ?)"
        rows = self._select(_COLUMNS, "entries", condition, scope, has_implied_claim, has_several_claims)
        return dict(_decode_latest(self.codec, tuple(rows)))

    def tainted_or_protected(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return the entries of a scope that have `prevent_destroy` or are tainted, and perhaps some others.

        This searches the stored JSON text, so that most entries need not be decoded.
        """
        patterns = ('%"tainted":true%', '%"prevent_destroy":true%', '%"secret":"%')  # encryption may hide the rule
        condition = "AND scope = ? AND (body LIKE ? OR body LIKE ? OR body LIKE ?)"
        return _decode(self.codec, self._select(_COLUMNS, "entries", condition, scope, *patterns))

    def entries_with_triggers(self) -> list[LedgerEntry]:
        """Return the entries of all scopes whose tasks have `replace_triggered_by`, and perhaps some others."""
        rows = self._select(_COLUMNS, "entries", "AND body LIKE ?", f'%"{WATCHES}":[%')
        return list(_decode(self.codec, rows).values())

    def find(self, keys: Collection[Key]) -> dict[Key, LedgerEntry]:
        """Return the entries for `keys`. Entries whose identity is encrypted cannot be found this way."""
        values = [value for key in keys for value in (key.scope, key.kind, _indexable(key.identity))]
        rows: list[tuple[Any, ...]] = []
        for start in range(0, len(values), _MAX_PARAMETERS):
            chunk = values[start : start + _MAX_PARAMETERS]
            wanted = f"(VALUES {', '.join(['(?, ?, ?)'] * (len(chunk) // 3))}) AS wanted"
            match = "workspace = ? AND scope = column1 AND kind = column2 AND name = column3"
            statement = f"SELECT {_COLUMNS} FROM {wanted} CROSS JOIN pyplay_entries WHERE {match}"
            rows += self.database.query(statement, *chunk, self.workspace)
        return _decode(self.codec, rows)

    def stacks(self) -> list[str]:
        """Return the stacks that have ever had a claim."""
        return sorted(stack for (stack,) in self._select("DISTINCT stack", "stacks") if stack)

    def has_stack(self, stack: str) -> bool:
        """Whether `stack` has ever had a claim, in any workspace."""
        return bool(self.database.query("SELECT 1 FROM pyplay_stacks WHERE stack = ? LIMIT 1", stack))

    def blob(self, digest: str) -> bytes | None:
        """Return a blob without decoding it."""
        return next((bytes(data) for (data,) in self._select("data", "blobs", "AND digest = ?", digest)), None)

    def arguments(self, digest: str) -> dict[str, Any] | None:
        """Return the module arguments with this `digest`, or None if they are missing or cannot be decrypted."""
        if (blob := self.blob(digest)) is None:
            return None
        arguments, _ = self.codec.read_arguments(blob)
        return None if any(isinstance(value, Unreadable) for value in arguments.values()) else arguments

    def content(self, digest: str) -> bytes | None:
        """Return the saved undo data with this `digest`, or None if it is missing or cannot be decrypted."""
        blob = self.blob(digest)
        return None if blob is None else self.codec.read_content(blob)

    def changes(self, run: str) -> list[ChangeRecord]:
        """Return what a run changed, in order."""
        rows = self._select("body", "changes", "AND run = ? ORDER BY serial, position", run)
        return [self.codec.read_change(json.loads(body)) for (body,) in rows]

    def document(self, kind: str, name: str) -> Document:
        """Return a document. A missing one has version 0 and the body None."""
        rows = self._select("body, version", "documents", "AND kind = ? AND name = ?", kind, name)
        return Document(kind, name, json.loads(rows[0][0]), rows[0][1]) if rows else Document(kind, name)

    def documents(self, kind: str, prefix: str = "") -> list[Document]:
        """Return the documents of a kind whose names begin with `prefix`, ordered by name."""
        condition = "AND kind = ? AND substr(name, 1, ?) = ?"
        rows = sorted(self._select("name, body, version", "documents", condition, kind, len(prefix), prefix))
        return [Document(kind, name, json.loads(body), version) for name, body, version in rows]

    def write(self, transaction: Transaction) -> None:
        """Write all of `transaction` or nothing. Raises ConflictError if a row has changed since it was read."""
        if transaction.put or transaction.remove or transaction.changes or transaction.blobs:
            self.database.write(lambda: self.execute(transaction), durable=transaction.durable)

    def execute(self, transaction: Transaction) -> None:
        """Like `write`, within a transaction of the database that the caller has begun."""
        database = self.database
        workspace = self.workspace
        raise_version(database)
        if not database.execute("UPDATE pyplay_workspaces SET serial = serial + 1 WHERE workspace = ?", workspace):
            database.execute("INSERT INTO pyplay_workspaces VALUES (?, ?, 1)", workspace, os.urandom(16).hex())
        # A changed row is deleted and inserted again, and either statement may find a conflict.
        for table, kind in ((_ENTRIES, LedgerEntry), (_DOCUMENTS, Document)):
            old = [row for row in (*transaction.remove, *transaction.put) if type(row) is kind and row.version]
            self._alter_each(table.delete, [self._stored_key(row) for row in old])
            self._alter_each(table.insert, [self._row(row) for row in transaction.put if type(row) is kind])
        self._index([row for row in transaction.put if isinstance(row, LedgerEntry)])
        self._add_changes(transaction.changes)
        if removed := [(workspace, digest) for digest in transaction.removed_blobs]:
            database.execute_many("DELETE FROM pyplay_blobs WHERE workspace = ? AND digest = ?", removed)
        blobs = [(workspace, *blob) for blob in transaction.blobs.items()]
        database.execute_many("INSERT INTO pyplay_blobs VALUES (?, ?, ?) ON CONFLICT DO NOTHING", blobs)

    def _alter_each(self, statement: str, rows: Sequence[Sequence[Any]]) -> None:
        """Run `statement` for each row. Raises ConflictError unless it affects exactly that many rows.

        This is the optimistic locking. A row is deleted only if it still has the version that was read, and is
        inserted only if its key is free.
        """
        if self.database.execute_many(statement, rows) != len(rows):
            message = "another process changed the ledger in the meantime; nothing was written"
            raise ConflictError.of("ledger-conflict", message, help="run the command again")

    def _stored_key(self, row: LedgerEntry | Document) -> tuple[Any, ...]:
        if isinstance(row, Document):
            return self.workspace, row.kind, row.name, row.version
        return self.workspace, row.key.scope, row.key.kind, _indexable(row.alias or row.key.identity), row.version

    def _row(self, row: LedgerEntry | Document) -> tuple[Any, ...]:
        if isinstance(row, Document):
            return self.workspace, row.kind, row.name, row.version + 1, dumps(row.body)
        name, body = self.codec.entry(row)
        if (indexed := _indexable(name)) != name:
            body["name"] = name
        return self.workspace, row.key.scope, row.key.kind, indexed, row.version + 1, dumps(body), ""

    def _index(self, entries: Sequence[LedgerEntry]) -> None:
        """Record the scopes in which each stack has claims. Every scope is also listed under the stack ""."""
        rows = {
            (self.workspace, stack, entry.key.scope)
            for entry in entries
            for stack in ("", *(claim.stack for claim in entry.last_claims))
        }
        self.database.execute_many("INSERT INTO pyplay_stacks VALUES (?, ?, ?) ON CONFLICT DO NOTHING", list(rows))

    def _add_changes(self, changes: Sequence[ChangeRecord]) -> None:
        serial = self.serial() if changes else 0
        rows = [
            (self.workspace, record.entry.run, serial, position, dumps(self.codec.change(record)))
            for position, record in enumerate(changes)
        ]
        self.database.execute_many("INSERT INTO pyplay_changes VALUES (?, ?, ?, ?, ?)", rows)

    def lock(self, names: Collection[str], holder: Holder, lease: float) -> Mapping[str, Holder]:
        """Take all the named locks for `lease` seconds, or none of them. Return the conflicting locks, if any."""
        database = self.database

        def work() -> Mapping[str, Holder]:
            database.execute(f"DELETE FROM pyplay_holders WHERE expires <= {database.NOW}")
            database.execute("DELETE FROM pyplay_locks WHERE holder NOT IN (SELECT id FROM pyplay_holders)")
            others = {
                name: other
                for name, other in self._locks("").items()
                if other.id != holder.id and (name in names or name == WORKSPACE or WORKSPACE in names)
            }
            if not others:
                insert = f"INSERT INTO pyplay_holders VALUES (?, {database.NOW} + ?, ?) ON CONFLICT DO NOTHING"
                database.execute(insert, holder.id, lease, dumps(asdict(holder)))
                rows = [(self.workspace, name, holder.id) for name in names]
                database.execute_many("INSERT INTO pyplay_locks VALUES (?, ?, ?) ON CONFLICT DO NOTHING", rows)
            return others

        return database.write(work)

    def renew(self, holder_id: str, lease: float) -> bool:
        """Extend all locks of a holder; return whether it still had them."""
        statement = f"UPDATE pyplay_holders SET expires = {self.database.NOW} + ? WHERE id = ?"
        return bool(self.database.write(lambda: self.database.execute(statement, lease, holder_id)))

    def unlock(self, holder_id: str) -> None:
        """Release all locks of a holder."""

        def work() -> None:
            self.database.execute("DELETE FROM pyplay_locks WHERE holder = ?", holder_id)
            self.database.execute("DELETE FROM pyplay_holders WHERE id = ?", holder_id)

        self.database.write(work)

    def locks(self) -> Mapping[str, Holder]:
        """Return the locks whose lease has not run out."""
        return self._locks(f"AND expires > {self.database.NOW}")

    def _locks(self, condition: str) -> Mapping[str, Holder]:
        rows = self._select("name, body", "locks JOIN pyplay_holders ON holder = id", condition)
        holders = {body: Holder(**json.loads(body)) for body in {body for _, body in rows}}
        return {name: holders[body] for name, body in rows}

    def close(self) -> None:
        """Close the connection; the next use opens another."""
        self.database.close()


def _decode(codec: RowCodec, rows: Sequence[tuple[Any, ...]]) -> dict[Key, LedgerEntry]:
    bodies = json.loads(f"[{','.join([row[-1] for row in rows])}]")
    entries = (
        codec.read_entry(Key(scope, kind, body.get("name", name)), body, version)
        for (scope, kind, name, version, _), body in zip(rows, bodies, strict=True)
    )
    return {entry.key: entry for entry in entries}


_decode_latest = lru_cache(maxsize=1)(_decode)  # several stages of a plan or an apply read the same rows in turn


def _indexable(name: str) -> str:
    """Return `name`, or its digest if the name is too long or unprintable for a database key.

    Names come from hosts, so they can be anything.
    """
    if len(name) <= _MAX_NAME_LENGTH and name.isprintable() and not name.startswith("#"):
        return name
    return "#" + hashlib.sha256(name.encode("utf-8", "surrogatepass")).hexdigest()


def connect(location: str, workspace: str, key: LedgerKey) -> Ledger:
    """Return a workspace of the ledger at `location`, which is a path or a PostgreSQL URL.

    The database is not opened until it is first used.
    """
    scheme, is_url, _ = location.partition("://")
    if not is_url:
        return Ledger(Sqlite(location), workspace, RowCodec(key))
    if scheme not in ("postgresql", "postgres"):
        hint = "set `ledger_url` to a file path, or to postgresql://USER@HOST/DATABASE"
        raise LedgerError.of("ledger", f"unsupported ledger URL scheme {scheme}://", help=hint)
    try:
        from pyplay.ledger.store.postgres import Postgres  # noqa: PLC0415  # an optional dependency
    except ImportError as error:
        hint = f"run {library_command('psycopg[binary]')}"
        raise LedgerError.of("ledger", "a PostgreSQL ledger needs the psycopg package", help=hint) from error
    return Ledger(Postgres(location), workspace, RowCodec(key))
