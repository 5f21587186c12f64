"""The journal of one run: a file of JSON lines that holds the run until it is in the database.

Each line is a list of entries, and an entry is a table's name followed by a row. The run holds a lock on the file, so a
journal that is unlocked and has no `end` entry belongs to a run that was killed.
"""

from __future__ import annotations

import fcntl
import json
import os
from contextlib import suppress
from pathlib import Path
from typing import Any

_SUFFIX = ".v2.jsonl"
_READABLE = (".v1.jsonl", _SUFFIX)  # version 2 adds the status `rescued`


def journal_directory(state: str) -> Path:
    """Return the directory of the journals below the state directory `state`."""
    return Path(state, "history-journals")


def journal_paths(state: str) -> list[Path]:
    """Return the journals, oldest first."""
    try:
        return sorted(path for path in journal_directory(state).iterdir() if path.name.endswith(_READABLE))
    except OSError:
        return []


class JournalFile:
    """Writes the journal of the run `run_id`. After the first error, which is kept in `error`, it writes nothing."""

    def __init__(self, state: str, run_id: str) -> None:
        self._state, self._path = state, journal_directory(state) / f"{run_id}{_SUFFIX}"
        self._file: int | None = None
        self._entries: list[tuple[Any, ...]] = []
        self.error: OSError | None = None

    def add(self, *entry: Any) -> None:
        """Add an entry for the next `flush`."""
        self._entries.append(entry)

    def flush(self) -> None:
        """Write the entries that were added."""
        entries, self._entries = self._entries, []
        if not entries or self.error is not None:
            return
        data = json.dumps(entries, separators=(",", ":")).encode() + b"\n"
        try:
            if self._file is None:
                self._file = self._create()
            while data:
                data = data[os.write(self._file, data) :]
        except OSError as error:
            self.error = error

    def _create(self) -> int:
        Path(self._state).mkdir(mode=0o700, parents=True, exist_ok=True)
        self._path.parent.mkdir(mode=0o700, exist_ok=True)
        file = os.open(self._path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, 0o600)
        with suppress(OSError):  # without locks, a running run is listed as killed
            fcntl.flock(file, fcntl.LOCK_EX)
        return file

    def close(self, *, keep: bool = True) -> None:
        """Write the remaining entries and release the file. Delete it if a write has failed, or unless `keep`."""
        if keep:
            self.flush()
        if self._file is None:
            return
        file, self._file = self._file, None
        if self.error is not None or not keep:
            with suppress(OSError):
                self._path.unlink()
        with suppress(OSError):
            fcntl.flock(file, fcntl.LOCK_UN)  # a forked process may share the lock
        with suppress(OSError):
            os.close(file)


def is_open(path: Path) -> bool:
    """Whether a run is still writing the journal at `path`, or is about to."""
    try:
        with path.open("rb") as file:
            if not file.read(1):  # a run locks its journal before the first write
                return True
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


def read_journal(path: Path) -> dict[str, list[list[Any]]]:
    """Return the rows of a journal by table, up to the first line that is incomplete."""
    tables: dict[str, list[list[Any]]] = {}
    with suppress(FileNotFoundError, ValueError, TypeError), path.open("rb") as file:
        for line in file:
            for table, *row in json.loads(line):
                tables.setdefault(table, []).append(row)
    return tables
