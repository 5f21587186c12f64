"""The shared ledger: tables in a PostgreSQL database. Needs the extra `postgres`.

The server may be far away, so a whole transaction is sent as one message, from BEGIN to COMMIT. The server starts only
when all of it has arrived. So no lock is held while data travels, and a controller that dies cannot block the others.
That is why psycopg binds the parameters in the client: in its pipeline mode, the server starts on the first statement.
"""

import os
import re
import zlib
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from typing import Any

import psycopg
from psycopg.conninfo import conninfo_to_dict

from pyplay.base.addresses import shown_address
from pyplay.ledger.errors import ConflictError, DroppedError, LedgerError
from pyplay.ledger.store.database import FULL_DISK, ROWS, Database, Row, Statement, conflict
from pyplay.ledger.store.postgres_connection import StalledError, WatchedConnection
from pyplay.ledger.store.postgres_text import TextEscapes, unescaped

# Migrations, and all writers of releases before 0.9, hold this advisory lock exclusively. Other writers share it.
_DATABASE_LOCK = int.from_bytes(b"pyplay")
_WORKSPACE_LOCKS = int.from_bytes(b"play")  # the first half of the key of a workspace's advisory lock
_MESSAGE_CHARACTERS = 1 << 24  # a larger transaction is sent in parts; the server's limit for one is 1 GB
_RECEIPT_SECONDS = 3600
_EXPIRED_RECEIPTS = """
    DELETE FROM pyplay_holders WHERE id IN (SELECT id FROM pyplay_holders
    WHERE left(id, 8) = 'receipt ' AND expires < extract(epoch FROM clock_timestamp()) FOR UPDATE SKIP LOCKED)"""
# Keepalives notice a dead server only while nothing is being sent. After a write, only `tcp_user_timeout` does.
_LIVENESS = {"keepalives_idle": 30, "keepalives_interval": 10, "keepalives_count": 3, "tcp_user_timeout": 60_000}
STANDBY = "the server is a standby or read-only, as after a failover; name the primary in the URL, or list both hosts"
_OWN_SCHEMA = "choose a schema with ALTER ROLE … SET search_path, or with ?options=-csearch_path%3DNAME in the URL"
_TABLE = re.compile(r"\bpyplay_")
SCHEMAS = """
    SELECT nspname, array_position(current_schemas(false), nspname) FROM pg_class
    JOIN pg_namespace ON relnamespace = pg_namespace.oid
    WHERE relname = %s AND (nspname = ANY (current_schemas(false))
        OR current_setting('search_path') = '"$user", public' AND nspname IN (SELECT rolname FROM pg_roles))
    ORDER BY 2, 1"""
"""The schemas with a table: those on the search path, and then, unless that was changed, the roles' own."""


def options_of(url: str) -> dict[str, Any]:
    """Return the connection options in `url`, over pyplay's defaults. Raises psycopg.Error.

    After an unescaped `@` or `/`, libpq takes a part of the login for the host or port, which its errors then quote.
    """
    options = conninfo_to_dict(url)
    hosts = [host for host in str(options.get("host", "")).split(",") if not host.startswith(("/", "@"))]  # no sockets
    has_odd_host = any(sign in host for host in hosts for sign in "@&=?")
    has_odd_port = bool(str(options.get("port", "")).strip("0123456789,"))
    if has_odd_host or has_odd_port:
        raise psycopg.ProgrammingError("the user name or password is not URL-encoded")
    defaults: dict[str, Any] = dict(_LIVENESS)
    if not os.environ.get("PGCONNECT_TIMEOUT"):
        defaults["connect_timeout"] = 10
    has_several_hosts = "," in str(options.get("host") or options.get("hostaddr") or os.environ.get("PGHOST"))
    if has_several_hosts and not os.environ.get("PGTARGETSESSIONATTRS"):
        defaults["target_session_attrs"] = "read-write"  # libpq would take the first that answers, even a standby
    return defaults | options | {"client_encoding": "utf8"}


def is_from_standby(error: Exception) -> bool:
    """Whether `error` says that the server takes no writes."""
    return isinstance(error, psycopg.errors.ReadOnlySqlTransaction)


class Postgres(Database):
    """The database at the URL `location`. libpq's environment variables and password file apply as usual."""

    NOW = "extract(epoch FROM clock_timestamp())"
    BYTES = "BYTEA"
    CLUSTERED = ""
    ERRORS = (psycopg.Error,)

    def __init__(self, location: str, prefix: str | None = None) -> None:
        """`prefix` is the quoted schema of the tables, with its dot, if they are known to be ready."""
        super().__init__(location)
        self._prefix = prefix or ""
        self._is_prepared = prefix is not None
        self._token = os.urandom(8).hex()
        self._writes = 0
        self._escapes = TextEscapes()

    def __reduce__(self) -> tuple[Any, ...]:
        return _received, (self.location, self._prefix if self._is_prepared else None, self.key_rows)

    @property
    def shown(self) -> str:
        """The URL without user, password and parameters."""
        return shown_address(self.location)

    def _connect(self) -> Any:
        try:
            options = options_of(self.location)
        except psycopg.Error:  # its message quotes the URL with the password
            hint = "write postgresql://USER@HOST/DATABASE, and put the password in PGPASSWORD or ~/.pgpass"
            raise LedgerError.of("ledger", "the setting `ledger_url` is not a valid URL", help=hint) from None
        return WatchedConnection.to(options, f"{self._token} {os.getpid()}")

    def _prepare(self) -> None:
        if not self._is_prepared:  # each write checks the schema's version again
            super()._prepare()
            self._is_prepared = True

    def has_schema(self) -> bool:
        """Whether the ledger's tables exist. This also finds their schema, which all roles must agree on."""
        schemas = self.query(SCHEMAS, "pyplay_schema")
        if len(schemas) > 1:  # reading creates the tables, so some may never have been written to
            schemas = [row for row in schemas if self._may_be_used(row[0])] or schemas[:1]
        if len(schemas) > 1 and schemas[0][1] is None:  # none of them is on the search path
            message = f"{self.shown} has a ledger in each of the schemas {', '.join(name for name, _ in schemas)}"
            raise LedgerError.of("ledger", message, help=_OWN_SCHEMA)
        self._prefix = _prefix_of(schemas[0][0]) if schemas else ""
        return bool(schemas)

    def _may_be_used(self, schema: str) -> bool:
        """Whether the ledger in `schema` has been written to, or this role is not allowed to find that out."""
        self._prefix = _prefix_of(schema)
        if not self.query("SELECT has_schema_privilege(?, 'USAGE')", schema)[0][0]:
            return True
        return bool(self.query("SELECT 1 FROM pyplay_workspaces LIMIT 1"))

    def _adapt(self, statement: str) -> str:
        return _TABLE.sub(lambda match: self._prefix + match[0], statement.replace("?", "%s"))

    def _hint(self, error: Exception) -> str:
        if isinstance(error, psycopg.errors.InsufficientPrivilege):
            return f"grant the database role access to the schema and its pyplay_* tables, or {_OWN_SCHEMA}"
        if is_from_standby(error):
            return STANDBY
        if isinstance(error, psycopg.errors.DiskFull):
            return FULL_DISK
        if isinstance(error, StalledError):
            return "check the server's disk, its locks (pg_locks) and any pooler, and then run the command again"
        if isinstance(error, psycopg.errors.ProgramLimitExceeded):
            return "use a shorter name for the workspace, stack or host"
        if isinstance(error, psycopg.OperationalError):
            return "check the setting `ledger_url`, and that the server is running"
        return super()._hint(error)

    def _begin(self, workspace: str | None, *, durable: bool) -> Iterable[str]:
        del durable  # every commit is durable
        return (_locking_begin(workspace),)

    def _select(self, statements: Sequence[Statement]) -> list[list[Row]]:
        with self._connected() as connection:
            cursor = connection.execute("; ".join(self._bound(connection, each) for each in statements))
            results = [cursor.fetchall()]
            while cursor.nextset():
                results.append(cursor.fetchall())
        return [[tuple(map(unescaped, row)) for row in rows] for rows in results]

    def _run(self, statements: Sequence[Statement]) -> None:
        with self._connected() as connection:
            try:
                for message in _messages(self._bound(connection, each) for each in statements):
                    connection.execute(message)
            except psycopg.errors.InvalidTextRepresentation:  # see `_with_count_check`
                raise conflict() from None

    def _write(self, workspace: str, statements: Sequence[Statement], *, durable: bool) -> None:
        """Write `statements` together with a receipt, which shows after a lost answer whether they were committed.

        The receipt is this process's row among the holders. It has no locks, and counts the writes.
        """
        del durable  # every commit is durable
        was_dropped = False

        def attempt() -> None:
            nonlocal was_dropped
            try:
                self._run([Statement(_locking_begin(workspace)), *receipt, *statements, Statement("COMMIT")])
            except DroppedError:
                was_dropped = True
                raise
            except BaseException as error:
                self._roll_back()
                stored = "SELECT body FROM pyplay_holders WHERE id = ?"
                if not (was_dropped and isinstance(error, ConflictError) and self.query(stored, name) == [(number,)]):
                    raise

        with self._mutex:
            self._writes += 1
            name = f"receipt {self._token} {os.getpid()}"  # a forked child has the same token
            number = str(self._writes)
            receipt = [
                Statement(
                    f"INSERT INTO pyplay_holders AS stored VALUES (?, {self.NOW} + {_RECEIPT_SECONDS}, ?) "  # noqa: S608
                    "ON CONFLICT (id) DO UPDATE SET expires = excluded.expires, body = excluded.body "
                    "WHERE stored.body::bigint < excluded.body::bigint",
                    (name, number),
                    row_count=1,
                )
            ]
            if self._writes == 1:
                receipt.append(Statement(_EXPIRED_RECEIPTS))
            self.repeating(attempt)

    def _roll_back(self) -> None:
        if self._connection is not None:
            with self._connected() as connection:
                connection.rollback()

    def _bound(self, connection: Any, statement: Statement) -> str:
        """Return the text of `statement` with its parameters."""
        text = _with_count_check(statement)
        parameters = list(statement.parameters)
        if statement.rows:
            rows = ", ".join([f"({', '.join('?' * len(statement.rows[0]))})"] * len(statement.rows))
            text = text.replace(f"IN {ROWS}", f"IN (VALUES {ROWS})").replace(ROWS, rows)
            parameters += (value for row in statement.rows for value in row)
        return connection.cursor().mogrify(
            self._adapt(text), [self._escapes.escaped(each, connection) for each in parameters]
        )


def _messages(texts: Iterable[str]) -> Iterator[str]:
    """Join the `texts` of statements, as long as the result stays within `_MESSAGE_CHARACTERS`."""
    message = ""
    for text in texts:
        if message and len(message) + len(text) > _MESSAGE_CHARACTERS:
            yield message
            message = ""
        message += f"{text};"
    yield message


@cache
def _received(location: str, prefix: str | None, key_rows: tuple[Row, ...] | None) -> Postgres:
    """Return an unpickled database. A worker may get one for each host, and these share a connection."""
    database = Postgres(location, prefix)
    database.key_rows = key_rows
    return database


def _locking_begin(workspace: str | None) -> str:
    """Return the SQL that begins a transaction, and waits for the other writers of `workspace`, or of all."""
    if workspace is None:
        locks = f"pg_advisory_xact_lock({_DATABASE_LOCK})"
    else:
        number = zlib.crc32(workspace.encode(errors="surrogatepass")) >> 1
        locks = f"pg_advisory_xact_lock_shared({_DATABASE_LOCK}), pg_advisory_xact_lock({_WORKSPACE_LOCKS}, {number})"
    timeout = "SET LOCAL idle_in_transaction_session_timeout = '60s'"  # a dead controller must not block others
    return f"BEGIN ISOLATION LEVEL READ COMMITTED; {timeout}; SELECT {locks}"


def _with_count_check(statement: Statement) -> str:
    """Return the text of `statement`, made to fail unless it has its `row_count`. The server then skips the COMMIT.

    Plain SQL raises an error only through a value, here a text that is no number. The server's log shows that text.
    """
    if statement.row_count is None:
        return statement.text
    counted = statement.text if statement.text.startswith("SELECT") else f"{statement.text} RETURNING 1"
    failure = "CAST('pyplay: harmless write conflict, rows: ' || count(*) AS integer)"
    return f"WITH counted AS ({counted}) SELECT {failure} FROM counted HAVING count(*) <> {statement.row_count}"  # noqa: S608


def _prefix_of(schema: str) -> str:
    return '"' + schema.replace('"', '""').replace("%", "%%") + '".'
