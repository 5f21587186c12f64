"""The log of one run: an append-only file of JSON lines.

Each line is a list of entries, and an entry is a table's name followed by a row. The run holds a lock on the file, so a
log that is unlocked and has no `end` entry belongs to a run that was killed.

The `PROGRESS` entries are encrypted, and only `resume` reads them. It gives the file a second name, so the log of a
killed run stays after the history has imported it and has removed the first.
"""

import fcntl
import json
import os
from contextlib import suppress
from pathlib import Path
from typing import Any

Tables = dict[str, list[list[Any]]]

VERSION = 6
"""Version 2 adds the status `rescued`. Version 3 adds the entries for `status` and for `resume`.

Version 4 has `attempts` and `notes`; see `old_logs`. Version 5 adds `unrefreshed` and `undoes`.
Version 6 adds `left_early`, and has other pending work among the handlers. It may have `mended`, which a reader can
skip.
"""
PROGRESS = "progress"
_PROGRESS_LINE = f'[["{PROGRESS}",'.encode()
_READABLE = tuple(f".v{version}.jsonl" for version in range(1, VERSION + 1))


def journal_directory(state: str) -> Path:
    """Return the directory of the journals below the state directory `state`."""
    return Path(state, "history-journals")


def journal_path(state: str, run_id: str) -> Path:
    """Return where the log of a new run waits for the history."""
    return journal_directory(state) / f"{run_id}{_READABLE[-1]}"


def journal_paths(state: str) -> list[Path]:
    """Return the journals, oldest first."""
    try:
        return sorted(path for path in journal_directory(state).iterdir() if path.name.endswith(_READABLE))
    except OSError:
        return []


class JournalFile:
    """Writes a log at `path`. After the first error, which is kept in `error`, it writes nothing."""

    def __init__(self, path: Path) -> None:
        self._path = path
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

    def add_progress(self, *row: Any) -> None:
        """Write a `PROGRESS` entry at once. It gets a line of its own, which the history need not parse."""
        self.flush()
        self.add(PROGRESS, *row)
        self.flush()

    def link(self, path: Path) -> None:
        """Give the file the second name `path`. Raises OSError."""
        self.flush()
        _make_directory_for(path)
        os.link(self._path, path)

    def _create(self) -> int:
        _make_directory_for(self._path)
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


def _make_directory_for(path: Path) -> None:
    """Create the state directory and the one of `path` below it, both for the user alone."""
    path.parent.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    path.parent.mkdir(mode=0o700, exist_ok=True)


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


def read_journal(path: Path) -> Tables:
    """Return the history's rows by table, up to the first line that is incomplete."""
    tables: Tables = {}
    with suppress(FileNotFoundError, ValueError, TypeError), path.open("rb") as file:
        for line in file:
            if not line.startswith(_PROGRESS_LINE):
                for table, *row in json.loads(line):
                    tables.setdefault(table, []).append(row)
    return tables


def results_by_playbook(tables: Tables) -> dict[str, list[list[Any]]]:
    """Return the results of each playbook. Those of a run without plays, such as a destroy, belong to all."""
    results, starts = tables.get("results", []), tables.get("starts", [])
    by_playbook = {path: [] if starts else results for path, *_ in tables.get("playbooks", ())}
    ends = [*(earlier for _, earlier in starts[1:]), len(results)]
    return by_playbook | {path: results[earlier:end] for (path, earlier), end in zip(starts, ends, strict=False)}


def progress_rows(log: bytes) -> list[list[Any]]:
    """Return the `PROGRESS` rows of a log, without a last line that was cut off. Raises ValueError."""
    return [json.loads(line)[0][1:] for line in log.split(b"\n")[:-1] if line.startswith(_PROGRESS_LINE)]
