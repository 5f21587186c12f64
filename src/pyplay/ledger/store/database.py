"""A connection to an SQL database that is opened lazily, shared by threads, and never carried across a fork."""

from __future__ import annotations

import json
import os
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import contextmanager
from typing import Any, NamedTuple

from pyplay.base.fork_safety import ForkSafeLock
from pyplay.ledger.errors import ConflictError, DroppedError, LedgerError
from pyplay.ledger.store.schema import prepare

PATIENCE = 30.0
"""The seconds for which a connection that the server has ended is tried again, as during a restart or a failover."""
FULL_DISK = "the ledger's disk is full; free some space, and run the command again"

ROWS = "{rows}"
"""Marks where a statement takes its rows, as in `VALUES {rows}` or `(kind, name) IN {rows}`. No `?` may follow it."""

Row = tuple[Any, ...]


class Statement(NamedTuple):
    """One of several statements that are sent together.

    Attributes:
        text: The SQL. If it has the marker `ROWS` and there are no `rows`, the statement is omitted.
        row_count: How many rows it must alter or select. Any other number is a conflict.
    """

    text: str
    parameters: Sequence[Any] = ()
    rows: Sequence[Sequence[Any]] = ()
    row_count: int | None = None

    @property
    def is_empty(self) -> bool:
        """Whether it takes rows, and has none."""
        return ROWS in self.text and not self.rows


def conflict() -> ConflictError:
    """Return the error for a statement that did not have its `row_count`."""
    message = "another process changed the ledger in the meantime; nothing was written"
    return ConflictError.of("ledger-conflict", message, help="run the command again")


class Database(ABC):
    """The database at `location`. Statements use `?` for parameters. Any method may raise LedgerError."""

    NOW: str  # seconds since 1970, by the database's clock
    BYTES: str  # the type of a binary column
    CLUSTERED: str  # the suffix of CREATE TABLE that stores rows in key order
    ERRORS: tuple[type[Exception], ...]

    def __init__(self, location: str) -> None:
        self.location = location
        self.key_rows: tuple[Row, ...] | None = None  # the workspace, name and body of each `REKEYED` document
        self._connection: Any = None
        self._is_busy = False  # in a transaction, or in `repeating`
        self._mutex = ForkSafeLock()
        release = self._mutex.release
        os.register_at_fork(before=self._before_fork, after_in_parent=release, after_in_child=release)

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.location,)

    @property
    def shown(self) -> str:
        """The location without a password."""
        return self.location

    def exists(self) -> bool:
        """Whether the database may exist. Queries check this first, so that reading never creates a file."""
        return True

    def key_records(self, workspace: str) -> dict[str, Any]:
        """Return the bodies of the `REKEYED` documents of `workspace` by name, as they were last read."""
        if self.key_rows is None and self.exists():
            with self._connected():  # opening reads them
                self.key_rows = self.key_rows or ()
        return {name: json.loads(body) for owner, name, body in self.key_rows or () if owner == workspace}

    def erase_deleted(self) -> None:  # noqa: B027  # a server's files are out of reach
        """Remove the remains of deleted and overwritten rows from the database's files, if that is possible."""

    def query(self, statement: str, *parameters: Any) -> list[Row]:
        """Return the rows that a statement selects."""
        return self.select([Statement(statement, parameters)])[0]

    def select(self, statements: Sequence[Statement]) -> list[list[Row]]:
        """Return the rows that each of `statements` selects, in one round trip."""
        needed = [statement for statement in statements if not statement.is_empty]
        if not needed or (self._connection is None and not self.exists()):
            return [[] for _ in statements]
        results = iter(self.repeating(lambda: self._select(needed)))
        return [[] if statement.is_empty else next(results) for statement in statements]

    def write(self, workspace: str, statements: Sequence[Statement], *, durable: bool = False) -> None:
        """Run `statements` as one transaction, in one round trip. It takes effect once, even if the connection drops.

        Raises ConflictError, and writes nothing, if one of them does not have its `row_count`.
        """
        self._write(workspace, [statement for statement in statements if not statement.is_empty], durable=durable)

    def run(self, statements: Sequence[Statement]) -> None:
        """Like `write`, within a `transaction`."""
        self._run([statement for statement in statements if not statement.is_empty])

    def execute(self, statement: str, *parameters: Any) -> int:
        """Run a statement; return how many rows it altered."""
        with self._connected() as connection:
            return connection.execute(self._adapt(statement), parameters).rowcount

    @contextmanager
    def transaction(self, workspace: str | None = None, *, durable: bool = False) -> Generator[None]:
        """Run the block as one transaction. It excludes the other writers of `workspace`, or with None all writers."""
        with self._connected() as connection:
            was_busy = self._is_busy
            self._is_busy = True
            try:
                for statement in self._begin(workspace, durable=durable):
                    connection.execute(statement)
                yield
            except BaseException:
                if connection is self._connection:
                    connection.rollback()
                raise
            finally:
                self._is_busy = was_busy
            connection.commit()

    def repeating[T](self, work: Callable[[], T]) -> T:
        """Call `work`, and call it again on a new connection if this one drops. Within a transaction, call it once."""
        with self._mutex:
            if self._is_busy:
                return work()
            self._is_busy = True
            deadline = None  # it is set when the connection first drops
            try:
                while True:
                    try:
                        return work()
                    except LedgerError as error:
                        if isinstance(error, DroppedError) and deadline is None:
                            deadline = time.monotonic() + PATIENCE
                            continue
                        is_reconnecting = self._connection is None
                        # Give up if the connection has never dropped, if the new one works and so the error is another
                        # one, or if the time is up.
                        if deadline is None or not is_reconnecting or time.monotonic() > deadline:
                            raise
                        time.sleep(0.2)
            finally:
                self._is_busy = False

    def close(self) -> None:
        """Close the connection; the next use opens another."""
        with self._mutex:
            connection, self._connection = self._connection, None
            if connection is not None:
                connection.close()

    def _before_fork(self) -> None:
        """Close the connection before a fork.

        A child that inherited an open SQLite connection would wrongly assume that it holds the parent's file locks.
        """
        self._mutex.acquire()
        self.close()

    @contextmanager
    def _connected(self) -> Generator[Any]:
        with self._mutex:
            try:
                yield self._connection or self._open()
            except self.ERRORS as error:
                kind = LedgerError
                if getattr(self._connection, "closed", False):
                    kind = DroppedError
                    self._connection = None
                reason = str(error).strip().partition("\n")[0]
                raise kind.of(
                    "ledger", f"cannot use the ledger {self.shown}: {reason}", help=self._hint(error)
                ) from error

    def _open(self) -> Any:
        self._connection = self._connect()
        try:
            self._prepare()
        except LedgerError:
            self.close()
            raise
        return self._connection

    def _prepare(self) -> None:
        prepare(self)

    def _hint(self, error: Exception) -> str:
        del error
        return (
            "check the setting `ledger_url`; if the ledger is damaged, move it aside and restore a backup "
            "with `pyplay ledger push FILE`"
        )

    def _adapt(self, statement: str) -> str:
        return statement

    @abstractmethod
    def has_schema(self) -> bool:
        """Whether the ledger's tables exist."""

    @abstractmethod
    def _connect(self) -> Any:
        """Return a DB-API connection in autocommit mode."""

    @abstractmethod
    def _begin(self, workspace: str | None, *, durable: bool) -> Iterable[str]:
        """Return the statements that begin a `transaction`."""

    @abstractmethod
    def _select(self, statements: Sequence[Statement]) -> list[list[Row]]:
        """See `select`. No statement is empty."""

    @abstractmethod
    def _write(self, workspace: str, statements: Sequence[Statement], *, durable: bool) -> None:
        """See `write`. No statement is empty."""

    @abstractmethod
    def _run(self, statements: Sequence[Statement]) -> None:
        """See `run`. No statement is empty."""
