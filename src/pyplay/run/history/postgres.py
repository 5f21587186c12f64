"""The team's history: one PostgreSQL table with rows for the start and the log of each run. Needs the extra `postgres`.

Each statement is a transaction of its own and no session state is used, so a pooler may stand in between.
"""

from __future__ import annotations

import os
import socket
import threading
from contextlib import closing, contextmanager, suppress
from typing import TYPE_CHECKING, Any, LiteralString

import psycopg
from psycopg import errors, sql

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.ledger.store.postgres import SCHEMAS, options_of
from pyplay.run.history.journal import VERSION

if TYPE_CHECKING:
    from collections.abc import Generator, Sequence

_SECONDS = 10
"""How long the server may take to connect, and to answer each statement."""

_CREATE = """
    CREATE TABLE {} (id text PRIMARY KEY, version integer NOT NULL, log bytea,
        received timestamptz NOT NULL DEFAULT clock_timestamp(), sender text NOT NULL DEFAULT current_user);
    CREATE INDEX ON pyplay_history (received)"""
"""A run that was deleted keeps its row, without a `log`, so that readers learn of that."""


@contextmanager
def connected(url: str) -> Generator[SharedHistory]:
    """Yield the history at `url`, whose table is created if there is none. Raises AuthorError."""
    try:
        timeout = {} if os.environ.get("PGCONNECT_TIMEOUT") else {"connect_timeout": _SECONDS}
        options: dict[str, Any] = {**timeout, **options_of(url), "client_encoding": "utf8"}
    except psycopg.Error:  # its message quotes the URL with the password
        hint = "write postgresql://USER@HOST/DATABASE, and put the password in PGPASSWORD or ~/.pgpass"
        raise AuthorError.of("shared-history", "the setting `history_url` is not a valid URL", help=hint) from None
    with _explaining(), closing(psycopg.connect(autocommit=True, prepare_threshold=None, **options)) as connection:
        yield SharedHistory(connection)


@contextmanager
def _explaining() -> Generator[None]:
    try:
        yield
    except psycopg.Error as error:
        hint = "check the setting `history_url`, and that the server is running"
        if isinstance(error, errors.InsufficientPrivilege):
            hint = (
                "a role needs INSERT on pyplay_history to share its runs, and SELECT only to see those of others; "
                "the database's owner creates that table by running `pyplay runs` once"
            )
        reason = str(error).partition("\n")[0]
        raise AuthorError.of("shared-history", f"cannot use the shared history: {reason}", help=hint) from error


@contextmanager
def _limited(connection: psycopg.Connection[Any]) -> Generator[None]:
    """Cut the connection if the block takes too long. A `statement_timeout` would not help against a frozen server."""
    has_expired = threading.Event()
    with socket.socket(fileno=os.dup(connection.fileno())) as line:

        def cut() -> None:
            has_expired.set()
            with suppress(OSError):
                line.shutdown(socket.SHUT_RDWR)

        timer = threading.Timer(_SECONDS, cut)
        timer.daemon = True
        timer.start()
        try:
            yield
        finally:
            timer.cancel()
            timer.join()
            if has_expired.is_set():
                raise psycopg.OperationalError(f"the database has not answered within {_SECONDS} s")


class SharedHistory:
    """The table behind `connection`. Times are those of the server, in seconds since the epoch."""

    def __init__(self, connection: psycopg.Connection[Any]) -> None:
        self._connection = connection
        with _limited(connection):
            schema: Sequence[str] = connection.execute(SCHEMAS, ["pyplay_history"]).fetchone() or ()
        self._table = sql.Identifier(*schema[:1], "pyplay_history")
        if not schema:
            another_was_faster = errors.DuplicateTable, errors.DuplicateObject, errors.UniqueViolation
            with _limited(connection), suppress(*another_was_faster):
                connection.execute(sql.SQL(_CREATE).format(self._table))

    def _execute(self, statement: LiteralString, *values: object) -> psycopg.Cursor[Any]:
        with _explaining(), _limited(self._connection):
            return self._connection.execute(sql.SQL(statement).format(self._table), values or None)

    def add(self, run_id: str, log: bytes) -> None:
        """Add a log, unless it is there. Naming the column of the conflict would need the right to read it."""
        self._execute(
            "INSERT INTO {} (id, version, log) VALUES (%s, %s, %s) ON CONFLICT DO NOTHING", run_id, VERSION, log
        )

    def arrivals(self, since: float) -> list[tuple[str, float, int]]:
        """Return the id, time and version of each log that was added or deleted `since`, oldest first."""
        query = (
            "SELECT id, extract(epoch FROM received)::float8, version FROM {} "
            "WHERE received BETWEEN to_timestamp(%s) AND clock_timestamp() ORDER BY received"
        )
        return self._execute(query, since).fetchall()

    def logs(self, run_ids: list[str]) -> dict[str, bytes | None]:
        """Return these logs by id. That of a deleted run is None."""
        return dict(self._execute("SELECT id, log FROM {} WHERE id = ANY (%s)", run_ids).fetchall())

    def delete(self, run_ids: list[str]) -> None:
        """Delete these runs, also for the readers that have imported them."""
        self._execute("UPDATE {} SET log = NULL, received = clock_timestamp() WHERE id = ANY (%s)", run_ids)

    def trim(self, before: float, kept: list[str]) -> list[str]:
        """Drop the logs that arrived `before`, apart from those `kept` or of a newer pyplay. Return their ids."""
        statement = "DELETE FROM {} WHERE received < to_timestamp(%s) AND version <= %s AND id != ALL (%s) RETURNING id"
        return [name for (name,) in self._execute(statement, before, VERSION, kept)]
