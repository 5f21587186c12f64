"""The team's history: one PostgreSQL table with rows for the start and the log of each run. Needs the extra `postgres`.

Each statement is a transaction of its own and no session state is used, so a pooler may stand in between.
"""

from __future__ import annotations

import os
import socket
import threading
from collections.abc import Generator, Sequence
from contextlib import closing, contextmanager, suppress
from typing import Any, LiteralString, NamedTuple

import psycopg
from psycopg import errors, sql

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.history.journal import VERSION
from pyplay.ledger.store.postgres import SCHEMAS, STANDBY, is_from_standby, options_of

_SECONDS = 10
"""How long the server may take to answer a statement, beside the time that its logs need on the line."""
_SLOWEST_LINE = 4000  # bytes of logs in a second
_ROWS_AT_ONCE = 500

_CREATE = """
    CREATE TABLE {} (id text PRIMARY KEY, version integer NOT NULL, log bytea,
        received timestamptz NOT NULL DEFAULT clock_timestamp(), sender text NOT NULL DEFAULT current_user);
    CREATE INDEX ON pyplay_history (received)"""
"""A run that was deleted keeps its row, without a `log`, so that readers learn of that."""


class Arrival(NamedTuple):
    """A log on the server, without its content."""

    run_id: str
    received: float
    version: int
    size: int


@contextmanager
def connected(url: str) -> Generator[SharedHistory]:
    """Yield the history at `url`, whose table is created if there is none. Raises AuthorError."""
    try:
        options = options_of(url)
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
                "deleting runs and a rekey need UPDATE; "
                "the database's owner creates that table by running `pyplay runs` once"
            )
        elif is_from_standby(error):
            hint = STANDBY
        reason = str(error).partition("\n")[0]
        raise AuthorError.of("shared-history", f"cannot use the shared history: {reason}", help=hint) from error


@contextmanager
def _limited(connection: psycopg.Connection[Any], size: int = 0) -> Generator[None]:
    """Cut the connection if the block takes too long. A `statement_timeout` would not help against a frozen server."""
    seconds = _SECONDS + size // _SLOWEST_LINE
    has_expired = threading.Event()
    with socket.socket(fileno=os.dup(connection.fileno())) as line:

        def cut() -> None:
            has_expired.set()
            with suppress(OSError):
                line.shutdown(socket.SHUT_RDWR)

        timer = threading.Timer(seconds, cut)
        timer.daemon = True
        timer.start()
        try:
            yield
        finally:
            timer.cancel()
            timer.join()
            if has_expired.is_set():
                raise psycopg.OperationalError(f"the database did not respond within {seconds} s")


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

    def _execute(self, statement: LiteralString, *values: object, size: int = 0) -> psycopg.Cursor[Any]:
        with _explaining(), _limited(self._connection, size):
            return self._connection.execute(sql.SQL(statement).format(self._table), values or None)

    def add(self, run_id: str, log: bytes) -> None:
        """Add a log, unless it is there. Naming the column of the conflict would need the right to read it."""
        statement = "INSERT INTO {} (id, version, log) VALUES (%s, %s, %s) ON CONFLICT DO NOTHING"
        self._execute(statement, run_id, VERSION, log, size=len(log))

    def arrivals(self, since: float) -> list[Arrival]:
        """Return each log that was added or deleted `since`, oldest first."""
        query = (
            "SELECT id, extract(epoch FROM received)::float8, version, coalesce(octet_length(log), 0) FROM {} "
            "WHERE received BETWEEN to_timestamp(%s) AND clock_timestamp() ORDER BY received, id LIMIT %s OFFSET %s"
        )
        arrivals: list[Arrival] = []
        while True:
            rows = self._execute(query, since, _ROWS_AT_ONCE, len(arrivals)).fetchall()
            arrivals += map(Arrival._make, rows)
            if len(rows) < _ROWS_AT_ONCE:
                return arrivals

    def logs(self, arrivals: Sequence[Arrival]) -> dict[str, bytes | None]:
        """Return these logs by id. That of a deleted run is None."""
        run_ids, size = [each.run_id for each in arrivals], sum(each.size for each in arrivals)
        return dict(self._execute("SELECT id, log FROM {} WHERE id = ANY (%s)", run_ids, size=size).fetchall())

    def replace(self, run_id: str, log: bytes) -> None:
        """Replace a log, unless its run has been deleted. The readers that have imported it keep their copy."""
        self._execute("UPDATE {} SET log = %s WHERE id = %s AND log IS NOT NULL", log, run_id, size=len(log))

    def delete(self, run_ids: list[str]) -> None:
        """Delete these runs, also for the readers that have imported them."""
        self._execute("UPDATE {} SET log = NULL, received = clock_timestamp() WHERE id = ANY (%s)", run_ids)

    def trim(self, before: float, kept: list[str]) -> list[str]:
        """Drop the logs that arrived `before`, apart from those `kept` or of a newer pyplay. Return their ids."""
        statement = "DELETE FROM {} WHERE received < to_timestamp(%s) AND version <= %s AND id != ALL (%s) RETURNING id"
        return [name for (name,) in self._execute(statement, before, VERSION, kept)]
