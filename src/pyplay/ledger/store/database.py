"""A connection to an SQL database that is opened lazily, shared by threads, and never carried across a fork."""

from __future__ import annotations

import os
import time
from abc import ABC, abstractmethod
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, TypeVar

from pyplay.base.fork_safety import ForkSafeLock
from pyplay.ledger.errors import DroppedError, LedgerError
from pyplay.ledger.store.schema import prepare

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Iterable, Sequence

T = TypeVar("T")
PATIENCE = 30.0
"""The seconds for which a connection that the server has ended is tried again, as during a restart or a failover."""


class Database(ABC):
    """The database at `location`. Statements use `?` for parameters. Any method may raise LedgerError."""

    NOW: str  # seconds since 1970, by the database's clock
    BYTES: str  # the type of a binary column
    CLUSTERED: str  # the suffix of CREATE TABLE that stores rows in key order
    ERRORS: tuple[type[Exception], ...]

    def __init__(self, location: str) -> None:
        self.location = location
        self._connection: Any = None
        self._is_busy = False  # in a transaction, or in `_repeating`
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

    def query(self, statement: str, *parameters: Any) -> list[tuple[Any, ...]]:
        """Return the rows that a statement selects."""
        if self._connection is None and not self.exists():
            return []

        def select() -> list[tuple[Any, ...]]:
            with self._connected() as connection:
                return connection.execute(self._adapt(statement), parameters).fetchall()

        return self._repeating(select)

    def execute(self, statement: str, *parameters: Any) -> int:
        """Run a statement; return how many rows it altered."""
        with self._connected() as connection:
            return connection.execute(self._adapt(statement), parameters).rowcount

    def execute_many(self, statement: str, rows: Sequence[Sequence[Any]]) -> int:
        """Run a statement for each of `rows`; return how many rows were altered in all."""
        if not rows:
            return 0
        with self._connected() as connection:
            cursor = connection.cursor()
            cursor.executemany(self._adapt(statement), rows)
            return cursor.rowcount

    @contextmanager
    def transaction(self, *, durable: bool = False) -> Generator[None]:
        """Run the block as one transaction, excluding other writers."""
        with self._connected() as connection:
            was_busy = self._is_busy
            self._is_busy = True
            try:
                for statement in self._begin(durable=durable):
                    connection.execute(statement)
                yield
            except BaseException:
                if connection is self._connection:
                    connection.rollback()
                raise
            finally:
                self._is_busy = was_busy
            connection.commit()

    def write(self, work: Callable[[], T], *, durable: bool = False) -> T:
        """Run `work` as one transaction, and return its result. It takes effect once, even if the connection drops."""
        last_attempt: tuple[int | None, T] | None = None  # the transaction id and result, if it got as far as COMMIT

        def attempt() -> T:
            nonlocal last_attempt
            with self.transaction(durable=durable):
                # The answer to COMMIT may have been lost. This waited for the writers' lock, so that outcome is final.
                if last_attempt is not None:
                    transaction_id, result = last_attempt
                    if self._has_committed(transaction_id):
                        return result
                result = work()
                last_attempt = self._transaction_id(), result
                return result

        return self._repeating(attempt)

    def _repeating(self, work: Callable[[], T]) -> T:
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
            prepare(self)
        except LedgerError:
            self.close()
            raise
        return self._connection

    def _hint(self, error: Exception) -> str:
        del error
        return (
            "check the setting `ledger_url`; if the ledger is damaged, move it away and restore a backup "
            "with `pyplay ledger push FILE`"
        )

    def _transaction_id(self) -> int | None:
        """Return what `_has_committed` needs to know the current transaction. Only a server's connection can drop."""
        return None

    def _has_committed(self, transaction_id: int | None) -> bool:
        del transaction_id
        return False

    def _adapt(self, statement: str) -> str:
        return statement

    @abstractmethod
    def has_schema(self) -> bool:
        """Whether the ledger's tables exist."""

    @abstractmethod
    def _connect(self) -> Any:
        """Return a DB-API connection in autocommit mode."""

    @abstractmethod
    def _begin(self, *, durable: bool) -> Iterable[str]:
        """Return the statements that begin a transaction."""
