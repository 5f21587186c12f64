"""The ledger, in SQL that works on both SQLite and PostgreSQL. `ledger/model.py` describes what it holds.

Each entry or document is a row with its JSON and a version. A write must name the version that it has read, and fails
if another process has been faster. So writers need no lock, and just try again (see `documents.update`).

The locks that keep two applies off one machine are another matter. Their rows are written here, for `ledger.locks`.
"""

# ruff: noqa: S608  # only constants are formatted into statements

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict
from functools import lru_cache, partial
from typing import Any

from pyplay.base.diagnostics.libraries import library_command
from pyplay.ledger.codec import RowCodec, dumps
from pyplay.ledger.errors import ConflictError, LedgerError, rekeyed_error
from pyplay.ledger.lock_names import conflicting_locks
from pyplay.ledger.model import WATCHES, ChangeRecord, Document, Holder, Key, LedgerEntry, Transaction
from pyplay.ledger.selection import Entries, Fetched, Selection
from pyplay.ledger.store.database import ROWS, Database, Row, Statement
from pyplay.ledger.store.schema import check_version, documents_in, stored_kinds
from pyplay.ledger.store.sqlite import Sqlite
from pyplay.ledger.store.statements import MEMBER_KEY, indexable, member_prefix, statements_for
lazy from pyplay.ledger.key import LedgerKey

_ENTRIES = "SELECT scope, kind, name, version, body FROM pyplay_entries"
_DOCUMENT_COLUMNS = "kind, name, body, version"
_NO_MEMBER = f"""substr(body, 1, {len(MEMBER_KEY) + 3}) <> '{{"{MEMBER_KEY}"'"""
_FILTERS = {  # these search the stored JSON text, so that most entries need not be decoded
    Entries.ALL: ("1 = 1", ()),
    Entries.WITHOUT_MEMBERS: (_NO_MEMBER, ()),
    # Its only claim is not implied, or it has several.
    Entries.NAMED: (f"{_NO_MEMBER} AND (body NOT LIKE ? OR body LIKE ?)", ('%"implied":true%', "%},{%")),
    # Encryption may hide the rule.
    Entries.TAINTED_OR_PROTECTED: (
        f"{_NO_MEMBER} AND (body LIKE ? OR body LIKE ? OR body LIKE ?)",
        ('%"tainted":true%', '%"prevent_destroy":true%', '%"secret":"%'),
    ),
}
_DELETE_ABANDONED_LOCKS = (
    "DELETE FROM pyplay_locks WHERE workspace = ? AND holder NOT IN (SELECT id FROM pyplay_holders)"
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

    def with_claims_of_others(self, scopes: Collection[str]) -> set[str]:
        """Return those of `scopes` in which a host of another name has or had a claim, and perhaps some others.

        The database searches the stored JSON text, so no entry is sent or decoded.
        """
        without_own_host = """replace(body, '"host":"' || scope || '"', '')"""
        condition = f"{without_own_host} LIKE ? AND (workspace, scope) IN {ROWS}"
        rows = [(self.workspace, scope) for scope in scopes]
        statement = Statement(f"SELECT DISTINCT scope FROM pyplay_entries WHERE {condition}", ['%"host":%'], rows)
        return {scope for (scope,) in self.database.select([statement])[0]}

    def entries(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return all entries of a scope."""
        return self._entries(scope, Entries.ALL)

    def entries_without_members(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return the entries of a scope, without the thousands of files of its archives (`LedgerEntry.is_member`).

        The result has those that a release before 0.10 has written.
        """
        return self._entries(scope, Entries.WITHOUT_MEMBERS)

    def members_of(self, archives: Collection[Key]) -> dict[Key, LedgerEntry]:
        """Return the entries of `archives` that `entries_without_members` omits."""
        start = f"substr(body, 1, {len(member_prefix(''))})"
        statements = [
            Statement(
                f"{_ENTRIES} WHERE workspace = ? AND scope = ? AND {start} = ?",
                (self.workspace, archive.scope, member_prefix(archive.identity)),
            )
            for archive in archives
        ]
        return _decode(self.codec, [row for rows in self.database.select(statements) for row in rows])

    def named_entries(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return the entries of a scope that a task names, and perhaps some others.

        This does not decode those whose only claim is implied, such as the dependencies of packages.
        """
        return self._entries(scope, Entries.NAMED)

    def tainted_or_protected(self, scope: str) -> dict[Key, LedgerEntry]:
        """Return the entries of a scope that have `prevent_destroy` or are tainted, and perhaps some others."""
        return self._entries(scope, Entries.TAINTED_OR_PROTECTED)

    def _entries(self, scope: str, entries: Entries) -> dict[Key, LedgerEntry]:
        return self.fetch(Selection(scopes=[scope], entries=entries)).scopes[scope]

    def entries_with_triggers(self) -> list[LedgerEntry]:
        """Return the entries of all scopes whose tasks have `replace_triggered_by`, and perhaps some others."""
        statement = f"{_ENTRIES} WHERE workspace = ? AND {_NO_MEMBER} AND body LIKE ?"
        return list(_decode(self.codec, self.database.query(statement, self.workspace, f'%"{WATCHES}":[%')).values())

    def find(self, keys: Collection[Key]) -> dict[Key, LedgerEntry]:
        """Return the entries for `keys`. Entries whose identity is encrypted cannot be found this way."""
        return {key: entry for key, entry in self.fetch(Selection(keys=keys)).keys.items() if entry is not None}

    def stacks(self) -> list[str]:
        """Return the stacks that have ever had a claim."""
        return sorted(stack for (stack,) in self._select("DISTINCT stack", "stacks") if stack)

    def has_stack(self, stack: str) -> bool:
        """Whether `stack` has ever had a claim, in any workspace."""
        return bool(self.database.query("SELECT 1 FROM pyplay_stacks WHERE stack = ? LIMIT 1", stack))

    def blob(self, digest: str) -> bytes | None:
        """Return a blob without decoding it."""
        return self.blobs([digest]).get(digest)

    def blobs(self, digests: Collection[str]) -> dict[str, bytes]:
        """Return those of the named blobs that exist, without decoding them."""
        statement = f"SELECT digest, data FROM pyplay_blobs WHERE (workspace, digest) IN {ROWS}"
        [rows] = self.database.select([Statement(statement, rows=[(self.workspace, digest) for digest in digests])])
        return {digest: bytes(data) for digest, data in rows}

    def arguments(self, digest: str) -> dict[str, Any] | None:
        """Return the module arguments with this `digest`, or None if they are missing or cannot be decrypted."""
        blob = self.blob(digest)
        return None if blob is None else self.codec.usable_arguments(blob)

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
        return self.fetch(Selection(documents=[(kind, name)])).documents[kind, name]

    def documents(self, kind: str, prefix: str = "") -> list[Document]:
        """Return the documents of a kind whose names begin with `prefix`, ordered by name."""
        condition = "AND substr(name, 1, length(?)) = ?"  # the database may count bytes, or escapes
        return sorted(self._documents([kind], condition, prefix, prefix).values(), key=lambda document: document.name)

    def documents_of_kinds(self, kinds: Collection[str]) -> list[Document]:
        """Return the documents of several kinds, in one round trip."""
        return list(self._documents(kinds).values())

    def _documents(self, kinds: Collection[str], rest: str = "", *parameters: str) -> dict[tuple[str, str], Document]:
        stored = [each for kind in kinds for each in stored_kinds(kind)]
        condition = f"AND kind IN ({', '.join('?' * len(stored))}) {rest}"
        return documents_in(self._select(_DOCUMENT_COLUMNS, "documents", condition, *stored, *parameters))

    def fetch(self, selection: Selection) -> Fetched:
        """Return the rows of `selection`, in one round trip. See `ledger.prefetch`."""
        workspace = self.workspace
        scopes = [(workspace, scope) for scope in dict.fromkeys(selection.scopes)]
        keys = [(workspace, key.scope, key.kind, indexable(key.identity)) for key in dict.fromkeys(selection.keys)]
        names = [(workspace, each, name) for kind, name in set(selection.documents) for each in stored_kinds(kind)]
        condition, patterns = _FILTERS[selection.entries]
        of_documents = f"SELECT {_DOCUMENT_COLUMNS} FROM pyplay_documents WHERE (workspace, kind, name) IN {ROWS}"
        in_scopes, with_keys, stored_documents = self.database.select(
            [
                Statement(f"{_ENTRIES} WHERE {condition} AND (workspace, scope) IN {ROWS}", patterns, scopes),
                Statement(f"{_ENTRIES} WHERE (workspace, scope, kind, name) IN {ROWS}", (), keys),
                Statement(of_documents, (), names),
            ]
        )
        rows_by_scope: dict[str, list[Row]] = {scope: [] for scope in selection.scopes}
        for row in in_scopes:
            rows_by_scope[row[0]].append(row)
        documents = {name: Document(*name) for name in selection.documents} | documents_in(stored_documents)
        found = dict.fromkeys(selection.keys) | _decode(self.codec, with_keys)
        return Fetched(_EntriesByScope(self.codec, rows_by_scope), found, documents)

    def write(self, transaction: Transaction) -> None:
        """Write all of `transaction` or nothing. Raises ConflictError if a row has changed since it was read."""
        if transaction.put or transaction.remove or transaction.changes or transaction.blobs or transaction.unchanged:
            statements = statements_for(transaction, self.workspace, self.codec)
            try:
                self.database.write(self.workspace, statements, durable=transaction.durable)
            except ConflictError:
                check_version(self.database)  # a newer release may have upgraded the ledger
                if self.codec.key.is_loaded and (replacement := self.codec.key.replacement):
                    raise rekeyed_error(self.workspace, replacement) from None
                raise

    def write_within(self, transaction: Transaction) -> None:
        """Like `write`, within a `Database.transaction`."""
        self.database.run(statements_for(transaction, self.workspace, self.codec))

    def lock(self, names: Collection[str], holder: Holder, lease: float) -> Mapping[str, Holder]:
        """Take all the named locks for `lease` seconds, or none of them. Return the conflicting locks, if any."""
        now = self.database.NOW
        workspace = self.workspace
        of_workspace = "SELECT holder FROM pyplay_locks WHERE workspace = ?"
        while True:
            held = self.locks()
            if others := conflicting_locks(names, {name: each for name, each in held.items() if each.id != holder.id}):
                return others
            # The write fails unless the others still have exactly these locks.
            others_locks = "SELECT 1 FROM pyplay_locks WHERE workspace = ? AND holder <> ?"
            seen = [(name, each.id) for name, each in held.items() if each.id != holder.id]
            statements = [
                Statement(f"DELETE FROM pyplay_holders WHERE expires <= {now} AND id IN ({of_workspace})", [workspace]),
                Statement(_DELETE_ABANDONED_LOCKS, [workspace]),
                Statement(others_locks, [workspace, holder.id], row_count=len(seen)),
                Statement(f"{others_locks} AND (name, holder) IN {ROWS}", [workspace, holder.id], seen, len(seen)),
                Statement(
                    f"INSERT INTO pyplay_holders VALUES (?, {now} + ?, ?) ON CONFLICT DO NOTHING",
                    [holder.id, lease, dumps(asdict(holder))],
                ),
                Statement(
                    f"INSERT INTO pyplay_locks VALUES {ROWS} ON CONFLICT DO NOTHING",
                    rows=[(workspace, name, holder.id) for name in names],
                ),
            ]
            with suppress(ConflictError):
                self.database.write(workspace, statements)
                return {}

    def renew(self, holder_id: str, lease: float) -> bool:
        """Extend all locks of a holder; return whether it still had them."""
        statement = f"UPDATE pyplay_holders SET expires = {self.database.NOW} + ? WHERE id = ?"
        try:
            self.database.write(self.workspace, [Statement(statement, [lease, holder_id], row_count=1)])
        except ConflictError:
            return False
        return True

    def unlock(self, holder_id: str) -> None:
        """Release all locks of a holder."""
        statements = [
            Statement("DELETE FROM pyplay_locks WHERE holder = ?", [holder_id]),
            Statement("DELETE FROM pyplay_holders WHERE id = ?", [holder_id]),
        ]
        self.database.write(self.workspace, statements)

    def locks(self) -> Mapping[str, Holder]:
        """Return the locks whose lease has not run out."""
        unexpired = f"AND expires > {self.database.NOW}"
        rows = self._select("name, body", "locks JOIN pyplay_holders ON holder = id", unexpired)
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


class _EntriesByScope(Mapping[str, dict[Key, LedgerEntry]]):
    """The entries of several scopes. Each scope is decoded when it is asked for, which saves memory."""

    def __init__(self, codec: RowCodec, rows: Mapping[str, Sequence[Row]]) -> None:
        self._codec = codec
        self._rows = rows

    def __getitem__(self, scope: str) -> dict[Key, LedgerEntry]:
        return dict(_decode_latest(self._codec, tuple(self._rows[scope])))

    def __contains__(self, scope: object) -> bool:
        return scope in self._rows

    def __iter__(self) -> Iterator[str]:
        return iter(self._rows)

    def __len__(self) -> int:
        return len(self._rows)

    def __reduce__(self) -> tuple[Any, ...]:
        return dict, (dict(self),)  # a cluster's worker would have to ask the controller for each encrypted value


def connect(location: str, workspace: str, key: LedgerKey) -> Ledger:
    """Return a workspace of the ledger at `location`, which is a path or a PostgreSQL URL.

    The database is not opened until it is first used.
    """
    scheme, is_url, _ = location.partition("://")
    if not is_url:
        return in_workspace(Sqlite(location), workspace, key)
    if scheme not in ("postgresql", "postgres"):
        hint = "set `ledger_url` to a file path, or to postgresql://USER@HOST/DATABASE"
        raise LedgerError.of("ledger", f"unsupported ledger URL scheme {scheme}://", help=hint)
    try:
        from pyplay.ledger.store.postgres import Postgres  # noqa: PLC0415  # an optional dependency
    except ImportError as error:
        hint = f"run {library_command('psycopg[binary]')}"
        raise LedgerError.of("ledger", "a PostgreSQL ledger needs the psycopg package", help=hint) from error
    return in_workspace(Postgres(location), workspace, key)


def in_workspace(database: Database, workspace: str, key: LedgerKey) -> Ledger:
    """Return a workspace of `database`."""
    return Ledger(database, workspace, RowCodec(key.with_records(partial(database.key_records, workspace))))
