"""The history's SQLite database: its schema, how journals enter it, and how old runs leave it."""

from __future__ import annotations

import os
import sqlite3
import time
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.history.journal import is_open, journal_paths, read_journal

if TYPE_CHECKING:
    from collections.abc import Generator

SCHEMA_VERSION = 2
_SCHEMA = (
    """CREATE TABLE runs (
        run INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, kind TEXT, command TEXT, playbooks TEXT, directory TEXT,
        user TEXT, revision TEXT, check_mode INTEGER, began REAL, ended REAL, outcome TEXT, exit_code INTEGER,
        summary TEXT)""",
    "CREATE INDEX runs_by_time ON runs (began)",
    """CREATE TABLE tasks (
        run INTEGER, task INTEGER, play TEXT, name TEXT, address TEXT, action TEXT, place TEXT, handler INTEGER,
        PRIMARY KEY (run, task)) WITHOUT ROWID""",
    """CREATE TABLE results (
        run INTEGER, result INTEGER, task INTEGER, host TEXT, status TEXT, start_ms INTEGER, duration_ms INTEGER,
        note TEXT, PRIMARY KEY (run, result)) WITHOUT ROWID""",
    """CREATE TABLE changes (
        run INTEGER, result INTEGER, host TEXT, kind TEXT, name TEXT, predicted INTEGER,
        PRIMARY KEY (run, result, host, kind, name)) WITHOUT ROWID""",
    """CREATE TABLE hosts (
        run INTEGER, host TEXT, ok INTEGER, changed INTEGER, unreachable INTEGER, failed INTEGER, skipped INTEGER,
        rescued INTEGER, ignored INTEGER, PRIMARY KEY (run, host)) WITHOUT ROWID""",
    "CREATE TABLE outputs (run INTEGER, result INTEGER, sealed TEXT, PRIMARY KEY (run, result))",
)
"""`changes.host` is the delegate, if the task had one, and a change is `predicted` in check mode and in a plan.

`outputs.result` is 0 for an error of the whole run.
"""

_TO_SCHEMA_2 = (
    """UPDATE results SET status = 'rescued' WHERE status = 'failed' AND EXISTS (
        SELECT 1 FROM hosts WHERE hosts.run = results.run AND hosts.host = results.host AND rescued AND NOT failed)""",
    "PRAGMA user_version = 2",
)
"""Schema 1 has no status `rescued`. Where the recap says that all of a host's failures were rescued, they get it."""

_WIDTHS = {"tasks": 8, "results": 8, "changes": 6, "hosts": 9, "outputs": 3}
"""The number of columns of each table that holds parts of a run."""

COUNTS = ("ok", "changed", "unreachable", "failed", "skipped", "rescued", "ignored")
_WRITER_WAIT_SECONDS = 0.5
_READER_WAIT_SECONDS = 10.0
_MAX_WAITING_JOURNALS = 100
_DAY = 86400


def database_path(state: str) -> Path:
    """Return the path of the database in the state directory `state`."""
    return Path(state, "history.db")


def store_journals(state: str, *, max_days: int, max_bytes: int) -> None:
    """Move the journals of ended runs into the database, and drop old runs. A limit of 0 is no limit.

    Raises AuthorError. The newest journals then wait for the next run or reader.
    """
    try:
        with (
            _explaining(state),
            closing(_connect(state, _WRITER_WAIT_SECONDS)) as database,
            _storing(database, state, running=False),
        ):
            _drop_old_runs(database, max_days, max_bytes)
    except AuthorError:
        for path in journal_paths(state)[:-_MAX_WAITING_JOURNALS]:
            if not is_open(path):
                _remove(path)
        raise


@contextmanager
def reading(state: str) -> Generator[sqlite3.Connection]:
    """Yield the history, with the runs that are still running. Creates nothing if there is none. Raises AuthorError."""
    with _explaining(state):
        has_journals = bool(journal_paths(state))
        exists = has_journals or os.path.lexists(database_path(state))
        with closing(_connect(state, _READER_WAIT_SECONDS) if exists else _empty()) as database:
            version = _version(database, state)
            if has_journals or (version and (version < SCHEMA_VERSION or _has_running(database))):
                # If the disk is full or read-only, the stored runs can still be read.
                with suppress(sqlite3.OperationalError), _storing(database, state, running=True):
                    pass
            with closing(database if _version(database, state) else _empty()) as readable:
                readable.row_factory = sqlite3.Row
                readable.execute("BEGIN")  # all queries see the same runs
                yield readable


@contextmanager
def _explaining(state: str) -> Generator[None]:
    try:
        yield
    except (OSError, sqlite3.Error) as error:
        is_damaged = type(error) is sqlite3.DatabaseError
        hint = "move the file away to start a new history" if is_damaged else "check the file, its directory and disk"
        reason = error.strerror if isinstance(error, OSError) else error
        raise AuthorError.of(
            "history", f"cannot use the history {database_path(state)}: {reason}", help=hint
        ) from error


def _connect(state: str, wait: float) -> sqlite3.Connection:
    path = database_path(state)
    with suppress(FileExistsError):  # SQLite would make the file readable for all
        os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600))
    return sqlite3.connect(path, timeout=wait, isolation_level=None)


def _empty() -> sqlite3.Connection:
    database = sqlite3.connect(":memory:", isolation_level=None)
    _create_tables(database)
    return database


def _create_tables(database: sqlite3.Connection) -> None:
    for statement in (*_SCHEMA, f"PRAGMA user_version = {SCHEMA_VERSION}"):
        database.execute(statement)


def _version(database: sqlite3.Connection, state: str) -> int:
    """Return the schema's version, which is 0 for a new file. Raises AuthorError if it is newer than ours."""
    version: int = database.execute("PRAGMA user_version").fetchone()[0]
    if version > SCHEMA_VERSION:
        message = f"the history {database_path(state)} has schema {version}, and this pyplay knows {SCHEMA_VERSION}"
        raise AuthorError.of("history", message, help="upgrade pyplay, or choose another XDG_STATE_HOME")
    return version


def _has_running(database: sqlite3.Connection) -> bool:
    return database.execute("SELECT 1 FROM runs WHERE outcome = 'running'").fetchone() is not None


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
        if not _version(database, state):
            _create_tables(database)
        if running:
            _delete(database, "outcome = 'running'")
        for path in journal_paths(state):
            is_running = is_open(path)
            if running or not is_running:
                _insert(database, read_journal(path), is_running=is_running)
            if not is_running:
                ended.append(path)
        for statement in _TO_SCHEMA_2 if _version(database, state) == 1 else ():
            database.execute(statement)
        yield
    for path in ended:
        _remove(path)


def _remove(journal: Path) -> None:
    with suppress(OSError):
        journal.unlink()


def _insert(database: sqlite3.Connection, tables: dict[str, list[list[Any]]], *, is_running: bool) -> None:
    if "run" not in tables:
        return
    head = tables["run"][0]
    began = head[-1]
    last = began + max((row[4] + row[5] for row in tables.get("results", ())), default=0) / 1000
    # A second signal may end the process between the recap and the `end` entry.
    unfinished = "running" if is_running else "interrupted" if "hosts" in tables else "killed"
    summary = f"The last task to begin was '{tables['tasks'][-1][2]}'." if "tasks" in tables else ""
    end = tables["end"][0] if "end" in tables else (last, unfinished, None, summary)
    if unfinished == "killed":
        _add_unfinished_loops(tables)
    _delete(database, "id = ?", head[0])
    run = database.execute(f"INSERT INTO runs VALUES (NULL{', ?' * 13})", (*head, *end)).lastrowid  # noqa: S608  # no data
    uncounted = tables.get("reverted" if "hosts" in tables else "results", [])  # a prune follows the recap
    rows = {**tables, "hosts": _count_results(uncounted, tables.get("hosts", []))}
    for table, width in _WIDTHS.items():
        statement = f"INSERT OR IGNORE INTO {table} VALUES ({run}{', ?' * (width - 1)})"  # noqa: S608  # no data
        database.executemany(statement, rows.get(table, ()))


def _add_unfinished_loops(tables: dict[str, list[list[Any]]]) -> None:
    """Add a result and a change for each loop in which an item changed something, but which has no result."""
    results, changes = tables.setdefault("results", []), tables.setdefault("changes", [])
    latest = {(task, host): number for number, task, host, *_ in results}
    for task, host, target, earlier_results, start, predicted in tables.get("items", ()):
        if latest.get((task, host), 0) <= earlier_results:
            number = latest[task, host] = len(results) + 1
            results.append([number, task, host, "interrupted", start, 0, "killed after an item changed something"])
            changes.append([number, target, "", "", predicted])


def _count_results(results: list[list[Any]], recap: list[list[Any]]) -> list[list[Any]]:
    """Return the rows of `hosts`: those of the `recap`, plus the `results` that it has not counted."""
    hosts = {host: dict(zip(COUNTS, counts, strict=True)) for host, *counts in reversed(recap)}
    for _, _, host, status, *_ in results:
        counts = hosts.setdefault(host, dict.fromkeys(COUNTS, 0))
        for name in counts.keys() & {status, "ok" if status in ("changed", "ignored") else ""}:
            counts[name] += 1
    return [[host, *counts.values()] for host, counts in hosts.items()]


def _delete(database: sqlite3.Connection, condition: str, *values: object) -> None:
    runs = database.execute(f"SELECT run FROM runs WHERE {condition}", values).fetchall()  # noqa: S608  # no data
    for table in (*_WIDTHS, "runs") if runs else ():
        database.executemany(f"DELETE FROM {table} WHERE run = ?", runs)  # noqa: S608  # no data


def _drop_old_runs(database: sqlite3.Connection, max_days: int, max_bytes: int) -> None:
    """Delete the runs that are too old, and then the oldest ones until the rest fits. The newest run always stays."""
    older = "began < (SELECT max(began) FROM runs)"
    if max_days > 0:
        _delete(database, f"began < ? AND {older}", time.time() - min(max_days, 10**6) * _DAY)
    while 0 < max_bytes < _used_bytes(database):
        before = database.total_changes
        _delete(database, f"{older} ORDER BY began LIMIT 1")
        if database.total_changes == before:
            return


def _used_bytes(database: sqlite3.Connection) -> int:
    pages, free, size = (
        database.execute(f"PRAGMA {name}").fetchone()[0] for name in ("page_count", "freelist_count", "page_size")
    )
    return (pages - free) * size
