"""A connection to PostgreSQL that notices when the server has stalled with its socket open.

Silence alone proves nothing, since a healthy server is also silent during a long statement or a wait for a lock. So
after a silence, a second connection asks the server what has become of the statement.

`Connection.wait` is not in psycopg's documentation. Since 3.2, it resumes its generator at short intervals, with a
false value if the socket is not ready.
"""

import os
import time
from collections.abc import Generator, Mapping
from contextlib import closing
from typing import Any, Self

import psycopg
from psycopg.conninfo import make_conninfo

SILENCE = 20.0
"""The seconds without traffic after which the server is asked whether it is working on the statement."""
LONGEST_SILENCE = 600.0
"""The seconds after which even such a statement is abandoned. A process that hangs in a statement still looks busy."""

# A wait for a lock counts as work only if someone else holds the lock, not a connection that `owner` has abandoned.
_IS_WORKING = """
    SELECT current_setting('track_activities') = 'off' OR EXISTS (
        SELECT FROM pg_stat_activity AS own
        WHERE state = 'active' AND (pid = %(pid)s OR strpos(query, %(tag)s) = 1)
        AND (wait_event_type IS DISTINCT FROM 'Lock' OR cardinality(pg_blocking_pids(pid)) > 0 AND NOT EXISTS (
            SELECT FROM pg_stat_activity AS blocker
            WHERE blocker.pid = ANY (pg_blocking_pids(own.pid)) AND strpos(blocker.query, %(owner)s) = 1)))"""


class StalledError(psycopg.OperationalError):
    """The server did not answer in time, and the connection was closed."""


class WatchedConnection(psycopg.Connection[Any]):
    """A connection on which any operation may raise StalledError."""

    _options: Mapping[str, Any] | None = None  # None for the second connection, which asks no third
    _owner = _tag = ""

    @classmethod
    def to(cls, options: Mapping[str, Any], owner: str | None = None) -> Self:
        """Connect with libpq's `options`. The connections of one `owner` replace each other. Raises psycopg.Error."""
        # No prepared statements and no session state: a pooler may give each transaction another server connection.
        connection = cls.connect(
            autocommit=True, prepare_threshold=None, cursor_factory=psycopg.ClientCursor, **options
        )
        if owner is not None:
            connection.identify(options, owner)
        return connection

    def identify(self, options: Mapping[str, Any], owner: str) -> None:
        """Prepare for the second connection, which connects with `options` and looks for this one's statement."""
        self._options = options
        self._owner = f"/* pyplay {owner} "
        self._tag = f"{self._owner}{os.urandom(4).hex()} */ "

    def execute(self, query: Any, params: Any = None, **options: Any) -> Any:
        """Run `query` with a comment that identifies it on the server. Behind a pooler, the process id does not."""
        tagged: Any = self._tag + query
        return super().execute(tagged, params, **options)

    def wait(self, gen: Any, *arguments: Any, **options: Any) -> Any:
        """Wait for the operation `gen`, as long as the server has not stalled."""
        try:
            return super().wait(self._watched(gen), *arguments, **options)
        except StalledError:
            self.close()
            raise

    def _watched(self, operation: Generator[Any, Any, Any]) -> Generator[Any, Any, Any]:
        heard_at = checked_at = time.monotonic()
        problem = ""
        try:
            events = next(operation)
            while True:
                ready = yield events
                now = time.monotonic()
                if ready:
                    heard_at = checked_at = now
                    problem = ""
                elif problem:  # only now, because the answer may have arrived during the check
                    raise StalledError(problem)
                elif now - checked_at > SILENCE:
                    problem = self._problem(now - heard_at)
                    checked_at = time.monotonic()
                events = operation.send(ready)
        except StopIteration as end:
            return end.value

    def _problem(self, silence: float) -> str:
        """Return why the statement must be abandoned after `silence` seconds, or "" to wait longer."""
        if silence > LONGEST_SILENCE:
            return f"a statement has been running or waiting for a lock for {LONGEST_SILENCE:.0f} s"
        if self._options is None or not self._is_working(self._options):
            return f"the server has stopped responding: no answer for {SILENCE:.0f} s"
        return ""

    def _is_working(self, options: Mapping[str, Any]) -> bool:
        """Whether the server is running the current statement, or is alive and cannot say."""
        parameters = {"pid": self.info.backend_pid, "tag": self._tag, "owner": self._owner}
        try:
            with closing(self.to(options)) as second:
                return second.execute(_IS_WORKING, parameters).fetchone()[0]
        except StalledError, psycopg.errors.ConnectionTimeout:
            return False
        except psycopg.Error:  # for example, it allows no further connection
            return psycopg.pq.PGconn.ping(make_conninfo(**options).encode()) != psycopg.pq.Ping.NO_RESPONSE
