"""How runs leave the history: because they are old, or because the user deletes them."""

# ruff: noqa: S608  # statements are made only of constants

from __future__ import annotations

import time
from typing import TYPE_CHECKING

from pyplay.history.schema import DETAILS, UPDATE_LATEST

if TYPE_CHECKING:
    import sqlite3

_DAY = 86400
_NOT_NEWEST = "began < (SELECT max(began) FROM runs)"
_NOT_LAST_OF_A_HOST = "id NOT IN (SELECT id FROM latest WHERE aspect = 'run')"


def drop(database: sqlite3.Connection, condition: str, *values: object) -> int:
    """Remove the runs that meet `condition`, and return their number. The hosts' status stays as it is."""
    runs = [(row[0],) for row in database.execute(f"SELECT run FROM runs WHERE {condition}", values)]
    for table in (*DETAILS, "hosts", "findings", "outbox", "runs") if runs else ():
        database.executemany(f"DELETE FROM {table} WHERE run = ?", runs)
    return len(runs)


def drop_before(database: sqlite3.Connection, before: float) -> int:
    """Remove the runs that began `before`, but the newest of each host and playbook. Return their number."""
    return drop(database, f"began < ? AND outcome != 'running' AND {_NOT_LAST_OF_A_HOST}", before)


def delete(database: sqlite3.Connection, run_id: str) -> None:
    """Remove a run as if it had not happened. The status of its hosts falls back to the remaining runs."""
    drop(database, "id = ?", run_id)
    if database.execute("DELETE FROM latest WHERE id = ?", (run_id,)).rowcount:
        database.execute(UPDATE_LATEST.format(condition="true"))


def trim(database: sqlite3.Connection, max_days: int, max_bytes: int) -> None:
    """Drop the runs that are too old, and then the oldest ones until the rest fits. A limit of 0 is no limit.

    The newest run stays, and so does the newest of each host and playbook. If those alone are too large, the older
    ones keep only their head and recap.
    """
    spare = f"{_NOT_NEWEST} AND {_NOT_LAST_OF_A_HOST}"
    if max_days > 0:
        drop(database, f"began < ? AND {spare}", time.time() - min(max_days, 10**6) * _DAY)
    if not 0 < max_bytes < _used_bytes(database):
        return
    query = f"SELECT run, {spare} FROM runs WHERE {_NOT_NEWEST} ORDER BY 2 DESC, began"
    for run, is_spare in database.execute(query).fetchall():
        if is_spare:
            drop(database, "run = ?", run)
        else:
            for table in DETAILS:
                database.execute(f"DELETE FROM {table} WHERE run = ?", (run,))
        if _used_bytes(database) <= max_bytes:
            return


def _used_bytes(database: sqlite3.Connection) -> int:
    pages, free, size = (
        database.execute(f"PRAGMA {name}").fetchone()[0] for name in ("page_count", "freelist_count", "page_size")
    )
    return (pages - free) * size
