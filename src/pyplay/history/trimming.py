"""How runs leave the history: because they are old, or because the user deletes them."""

# ruff: noqa: S608  # statements are made only of constants

import time
lazy import sqlite3

from pyplay.history.schema import DETAILS, UPDATE_LATEST

_DAY = 86400
_NOT_NEWEST = "began < (SELECT max(began) FROM runs)"
_NOT_LAST_OF_A_HOST = "id NOT IN (SELECT id FROM latest WHERE aspect IN ('run', 'start'))"


def drop(database: sqlite3.Connection, condition: str, *values: object) -> int:
    """Remove the runs that meet `condition`, and return their number. The hosts' status stays as it is."""
    runs = [(row[0],) for row in database.execute(f"SELECT run FROM runs WHERE {condition}", values)]
    for table in (*DETAILS, "hosts", "findings", "outbox", "runs") if runs else ():
        database.executemany(f"DELETE FROM {table} WHERE run = ?", runs)
    return len(runs)


def drop_running(database: sqlite3.Connection, condition: str, *values: object) -> None:
    """Remove the unended runs that meet `condition`, with their mark on the status, to make way for newer logs."""
    if drop(database, f"outcome = 'running' AND {condition}", *values):
        running = "FROM runs WHERE outcome = 'running'"
        database.execute(f"DELETE FROM latest WHERE aspect = 'start' AND id NOT IN (SELECT id {running})")
        database.execute(UPDATE_LATEST.format(condition=f"run IN (SELECT run {running})"))


def drop_before(database: sqlite3.Connection, before: float) -> int:
    """Remove the runs that began `before`, but the newest of each host and playbook. Return their number."""
    return drop(database, f"began < ? AND NOT (outcome = 'running' AND is_own) AND {_NOT_LAST_OF_A_HOST}", before)


def delete(database: sqlite3.Connection, run_id: str) -> None:
    """Remove a run as if it had not happened. The status of its hosts falls back to the remaining runs."""
    drop(database, "id = ?", run_id)
    if database.execute("DELETE FROM latest WHERE id = ?", (run_id,)).rowcount:
        database.execute(UPDATE_LATEST.format(condition="true"))


def set_limits(database: sqlite3.Connection, run_id: str, max_days: int, max_bytes: int) -> None:
    """Set the limits for all runs from the directory of the run `run_id`, whose `ansible.cfg` has chosen them."""
    statement = "INSERT OR REPLACE INTO limits SELECT directory, ?, ? FROM runs WHERE id = ?"
    database.execute(statement, (*(min(max(limit, 0), 10**13) for limit in (max_days, max_bytes)), run_id))


def trim(database: sqlite3.Connection) -> None:
    """Drop the runs that are too old, and then the oldest ones while the file is larger than their limit. 0 is none.

    The newest run stays, and so does the newest of each host and playbook. If those alone are too large, the older
    ones keep only their head and recap.
    """
    spare = f"{_NOT_NEWEST} AND {_NOT_LAST_OF_A_HOST}"
    max_days = "(SELECT nullif(max_days, 0) FROM limits WHERE limits.directory = runs.directory)"
    drop(database, f"began < ? - {max_days} * {_DAY} AND {spare}", time.time())
    drop(database, "kind = 'idle' AND id NOT IN (SELECT id FROM latest WHERE aspect = 'idle')")
    query = (
        f"SELECT run, {spare}, max_bytes FROM runs JOIN limits USING (directory) "
        f"WHERE max_bytes BETWEEN 1 AND ? AND {_NOT_NEWEST} ORDER BY 2 DESC, began"
    )
    for run, is_spare, max_bytes in database.execute(query, (_used_bytes(database),)).fetchall():
        if _used_bytes(database) <= max_bytes:
            continue
        if is_spare:
            drop(database, "run = ?", run)
        else:
            for table in DETAILS:
                database.execute(f"DELETE FROM {table} WHERE run = ?", (run,))


def _used_bytes(database: sqlite3.Connection) -> int:
    pages, free, size = (
        database.execute(f"PRAGMA {name}").fetchone()[0] for name in ("page_count", "freelist_count", "page_size")
    )
    return (pages - free) * size
