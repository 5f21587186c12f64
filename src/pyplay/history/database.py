"""Open the history's SQLite database, and move the logs of ended runs into it."""

import os
import sqlite3
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager, closing, contextmanager, suppress
from functools import partial
from pathlib import Path

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.history.importing import add_missing_findings, import_log
from pyplay.history.journal import is_open, journal_paths, read_journal
from pyplay.history.schema import MIGRATIONS, SCHEMA_VERSION
from pyplay.history.trimming import drop_running, set_limits, trim

type Writing = Callable[[], AbstractContextManager[sqlite3.Connection]]

_WRITER_WAIT_SECONDS = 0.5
_READER_WAIT_SECONDS = 10.0
_MAX_WAITING_JOURNALS = 100
_FIRST_WITH_FINDINGS = 3


def database_path(state: str) -> Path:
    """Return the path of the database in the state directory `state`."""
    return Path(state, "history.db")


def store_journals(state: str, run_id: str, *, max_days: int, max_bytes: int) -> None:
    """Move the journals of ended runs into the database, and drop old runs. The limits are those of `run_id`.

    Raises AuthorError. The newest journals then wait for the next run or reader.
    """
    try:
        with (
            _explaining(state),
            closing(_connect(state, _WRITER_WAIT_SECONDS)) as database,
            _storing(database, state, running=False),
        ):
            set_limits(database, run_id, max_days, max_bytes)
            trim(database)
    except AuthorError:
        for path in journal_paths(state)[:-_MAX_WAITING_JOURNALS]:
            if not is_open(path):
                _remove(path)
        raise


@contextmanager
def reading(state: str, update: Callable[[Writing], None] | None = None) -> Generator[sqlite3.Connection]:
    """Yield the history, with the runs that are still running. Raises AuthorError.

    `update` may add to it first. Without that, no file is created. A file of an older schema is read through a copy,
    and stays as it is for the release that wrote it.
    """
    with _explaining(state):
        exists = bool(journal_paths(state)) or os.path.lexists(database_path(state))
        if update is not None:
            Path(state).mkdir(mode=0o700, parents=True, exist_ok=True)
        with closing(_connect(state, _READER_WAIT_SECONDS) if exists or update else _in_memory()) as file:
            if not _version(file, state):
                with suppress(sqlite3.OperationalError), _storing(file, state, running=False):
                    pass
            with closing(_up_to_date(file, state)) as database:
                if update is not None:
                    update(partial(_transaction, database, state))
                with closing(_with_journals(database, state)) as readable:
                    readable.row_factory = sqlite3.Row
                    readable.execute("BEGIN")  # all queries see the same runs
                    yield readable


def _with_journals(database: sqlite3.Connection, state: str) -> sqlite3.Connection:
    """Return `database` with the waiting journals in it, or a copy if it is locked, read-only or on a full disk."""
    if not (journal_paths(state) or _has_running(database)):
        return database
    with suppress(sqlite3.OperationalError), _storing(database, state, running=True):
        return database
    with _storing(copy := _copy(database), state, running=True):
        return copy


@contextmanager
def _transaction(database: sqlite3.Connection, state: str) -> Generator[sqlite3.Connection]:
    with _explaining(state), _storing(database, state, running=False):
        yield database


@contextmanager
def writing(state: str) -> Generator[sqlite3.Connection]:
    """Yield the history, with all runs that have ended, for one transaction. Raises AuthorError."""
    with _explaining(state):
        Path(state).mkdir(mode=0o700, parents=True, exist_ok=True)
        with closing(_connect(state, _READER_WAIT_SECONDS)) as database, _storing(database, state, running=False):
            yield database


@contextmanager
def _explaining(state: str) -> Generator[None]:
    try:
        yield
    except (OSError, sqlite3.Error) as error:
        is_damaged = type(error) is sqlite3.DatabaseError
        hint = (
            "move the file away to start a new history"
            if is_damaged
            else "check the permissions of the file and its directory, and the free disk space"
        )
        reason = error.strerror if isinstance(error, OSError) else error
        raise AuthorError.of(
            "history", f"cannot use the history {database_path(state)}: {reason}", help=hint
        ) from error


def _connect(state: str, wait: float) -> sqlite3.Connection:
    path = database_path(state)
    with suppress(FileExistsError):  # SQLite would make the file readable for all
        os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600))
    return sqlite3.connect(path, timeout=wait, isolation_level=None)


def _in_memory() -> sqlite3.Connection:
    return sqlite3.connect(":memory:", isolation_level=None)


def _copy(database: sqlite3.Connection) -> sqlite3.Connection:
    copy = _in_memory()
    with database:
        database.execute("BEGIN")
        database.execute("SELECT 1 FROM sqlite_master").fetchall()  # `backup` would wait for the lock forever
        database.backup(copy)
    return copy


def _up_to_date(database: sqlite3.Connection, state: str) -> sqlite3.Connection:
    """Return `database`, or a migrated copy if its schema is older."""
    if (version := _version(database, state)) == SCHEMA_VERSION:
        return database
    copy = _copy(database)
    _migrate(copy, version)
    return copy


def _migrate(database: sqlite3.Connection, version: int) -> None:
    for statements in MIGRATIONS[version:]:
        for statement in statements:
            database.execute(statement)
    if version < _FIRST_WITH_FINDINGS:
        add_missing_findings(database)
    database.execute(f"PRAGMA user_version = {SCHEMA_VERSION}")


def _version(database: sqlite3.Connection, state: str) -> int:
    """Return the schema's version, which is 0 for a new file. Raises AuthorError if it is newer than ours."""
    version: int = database.execute("PRAGMA user_version").fetchone()[0]
    if version > SCHEMA_VERSION:
        message = (
            f"the history {database_path(state)} has schema version {version}, "
            f"but this pyplay supports only up to {SCHEMA_VERSION}"
        )
        raise AuthorError.of("history", message, help="upgrade pyplay, or choose another XDG_STATE_HOME")
    return version


def _has_running(database: sqlite3.Connection) -> bool:
    return database.execute("SELECT 1 FROM runs WHERE outcome = 'running' AND is_own").fetchone() is not None


@contextmanager
def _storing(database: sqlite3.Connection, state: str, *, running: bool) -> Generator[None]:
    """Store the journals, and run the block, in one transaction. `running` includes those of running runs.

    Journals are read under the database's lock, so an older copy of a run never replaces a newer one.
    """
    if not _version(database, state):
        database.execute("PRAGMA auto_vacuum = FULL")
    database.execute("PRAGMA synchronous = NORMAL")
    database.execute("BEGIN IMMEDIATE")
    ended: list[Path] = []
    with database:
        if (version := _version(database, state)) < SCHEMA_VERSION:
            _migrate(database, version)
        if running:
            drop_running(database, "is_own")
        for path in journal_paths(state):
            is_running = is_open(path)
            if running or not is_running:
                import_log(database, read_journal(path), is_running=is_running)
            if not is_running:
                ended.append(path)
        yield
    if database.execute("PRAGMA database_list").fetchone()[2]:  # it is the file, and no copy
        for path in ended:
            _remove(path)


def _remove(journal: Path) -> None:
    with suppress(OSError):
        journal.unlink()
