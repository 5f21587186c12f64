"""A connection to an SQL database that is opened lazily, shared by threads, and never carried across a fork."""

from __future__ import annotations

import os
import threading
from abc import ABC, abstractmethod
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

from pyplay.ledger.errors import LedgerError
from pyplay.ledger.store.schema import migrate

if TYPE_CHECKING:
    from collections.abc import Generator, Iterable, Sequence


class Database(ABC):
    """The database at `location`. Statements use `?` for parameters. Any method may raise LedgerError."""

    NOW: str  # seconds since 1970, by the database's clock
    BYTES: str  # the type of a binary column
    JOIN_TEXTS: str  # the aggregate function that joins texts with a separator
    CLUSTERED: str  # the suffix of CREATE TABLE that stores rows in key order
    HAS_SCHEMA: str  # returns a row if the ledger's tables exist
    ERRORS: tuple[type[Exception], ...]

    def __init__(self, location: str) -> None:
        self.location = location
        self._connection: Any = None
        self._mutex = threading.RLock()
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

    def query(self, statement: str, *parameters: Any) -> list[tuple[Any, ...]]:
        """Return the rows that a statement selects."""
        if self._connection is None and not self.exists():
            return []
        with self._connected() as connection:
            return connection.execute(self._adapt_placeholders(statement), parameters).fetchall()

    def execute(self, statement: str, *parameters: Any) -> int:
        """Run a statement; return how many rows it altered."""
        with self._connected() as connection:
            return connection.execute(self._adapt_placeholders(statement), parameters).rowcount

    def execute_many(self, statement: str, rows: Sequence[Sequence[Any]]) -> int:
        """Run a statement for each of `rows`; return how many rows were altered in all."""
        if not rows:
            return 0
        with self._connected() as connection:
            cursor = connection.cursor()
            cursor.executemany(self._adapt_placeholders(statement), rows)
            return cursor.rowcount

    @contextmanager
    def transaction(self, *, durable: bool = False) -> Generator[None]:
        """Run the block as one transaction, excluding other writers."""
        with self._connected() as connection:
            try:
                for statement in self._begin(durable=durable):
                    connection.execute(statement)
                yield
            except BaseException:
                connection.rollback()
                raise
            connection.commit()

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
                self._recover()
                reason = str(error).strip().partition("\n")[0]
                hint = (
                    "check the setting `ledger_url`; if the ledger is damaged, move it away and restore a backup "
                    "with `pyplay ledger push FILE`"
                )
                raise LedgerError.of("ledger", f"cannot use the ledger {self.shown}: {reason}", help=hint) from error

    def _open(self) -> Any:
        self._connection = self._connect()
        try:
            migrate(self)
        except LedgerError:
            self.close()
            raise
        return self._connection

    def _recover(self) -> None:
        """Forget a connection that the server has ended."""
        if getattr(self._connection, "closed", False):
            self._connection = None

    def _adapt_placeholders(self, statement: str) -> str:
        return statement

    @abstractmethod
    def _connect(self) -> Any:
        """Return a DB-API connection in autocommit mode."""

    @abstractmethod
    def _begin(self, *, durable: bool) -> Iterable[str]:
        """Return the statements that begin a transaction."""
