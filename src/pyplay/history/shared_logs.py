"""The part of a run's log that a team shares, as compressed JSON.

`_COLUMNS` lists all that leaves the machine. The entries for `resume`, which hold variables and facts, are not among
them. Any `pull` host can write such a log, so one that is read is checked, and its texts are escaped again.
"""

import json
import zlib
from collections.abc import Callable
from types import NoneType
from typing import Any

from pyplay.base.source.shapes import is_list
from pyplay.history.schema import OUTCOMES, STATUSES
from pyplay.report.shown import one_line
lazy from pyplay.history.journal import Tables

_TIME = (int, float)
_COLUMNS: dict[str, tuple[Any, ...]] = {
    "run": (str, str, str, str, str, str, str, int, _TIME),
    "version": (int,),
    "attempts": (str, str, str),
    "notes": (str, str, str, str, str, str, int),
    "scope": (int, str, str),
    "playbooks": (str, str, str),
    "starts": (str, int),
    "members": (str, str),
    "addresses": (str, str),
    "tasks": (int, str, str, str, str, str, int),
    "results": (int, int, str, str, int, int, str),
    "changes": (int, str, str, str, int),
    "reverted": (int, int, str, str),
    "outputs": (int, str),
    "handlers": (str, str, str, str, int),
    "errors": (str, str, int),
    "drift": (str, str, int),
    "hosts": (str, int, int, int, int, int, int, int),
    "unfinished": (str,),
    "unreached": (str,),
    "concluded": (),
    "unrefreshed": (),
    "undoes": (str,),
    "end": (_TIME, str, (int, NoneType), str),
}
_MAX_BYTES = 256 * 1024 * 1024
_MAX_NUMBER = 10**11  # as seconds, it is still a date


def pack(tables: Tables) -> bytes:
    """Return the shared part of a log."""
    shared = {name: tables[name] for name in _COLUMNS if name in tables}
    return zlib.compress(json.dumps(shared, separators=(",", ":")).encode())


def unpack(run_id: str, data: bytes) -> Tables | None:
    """Return the tables that `pack` was given, or None unless `data` is a valid log of the run `run_id`."""
    try:
        stored = json.loads(zlib.decompressobj().decompress(data, _MAX_BYTES))
        tables = {
            name: [[_checked(value, kind) for value, kind in zip(row, kinds, strict=True)] for row in stored[name]]
            for name, kinds in _COLUMNS.items()
            if name in stored
        }
        return tables if _is_consistent(run_id, tables) else None
    except zlib.error, ValueError, TypeError, LookupError, RecursionError:
        return None


def edited(log: bytes, edit: Callable[[str], str]) -> bytes:
    """Return `log` with `edit` applied to its JSON text. A damaged log stays as it is."""
    decompressor = zlib.decompressobj()
    try:
        text = decompressor.decompress(log, _MAX_BYTES).decode()
    except zlib.error, ValueError:
        return log
    new_text = edit(text) if decompressor.eof else text
    return log if new_text == text else zlib.compress(new_text.encode())


def _checked(value: Any, kind: Any) -> Any:
    if not isinstance(value, kind) or (isinstance(value, _TIME) and not 0 <= value < _MAX_NUMBER):
        raise ValueError
    return one_line(value) if isinstance(value, str) else value


def _is_consistent(run_id: str, tables: Tables) -> bool:
    (head,), (end,), (_,) = tables["run"], tables["end"], tables["scope"]
    tasks, results = ({row[0] for row in tables.get(name, ())} for name in ("tasks", "results"))
    paths = json.loads(head[3])
    return (
        head[0] == run_id
        and end[1] in OUTCOMES
        and is_list(paths)
        and all(path == _checked(path, str) for path in paths)
        and all(row[1] in tasks and row[3] in STATUSES for row in tables.get("results", ()))
        and all(row[0] in results for row in tables.get("changes", ()))
        and all(row[0] in results or row[0] == 0 for row in tables.get("outputs", ()))
    )
