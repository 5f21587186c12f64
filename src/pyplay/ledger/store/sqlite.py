"""The embedded ledger: one SQLite file with a write-ahead log."""

import errno
import os
import shutil
import sqlite3
import time
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from pyplay.ledger.errors import LedgerError
from pyplay.ledger.store.database import FULL_DISK, ROWS, Database, Row, Statement, conflict

_BUSY_TIMEOUT = 60.0  # seconds that a write waits for another one
_MIN_FREE_BYTES = 1 << 16
_NETWORK_FILE_SYSTEMS = frozenset({
    "nfs", "nfs4", "cifs", "smb3", "smbfs", "afs", "ceph", "lustre", "gpfs", "9p", "vboxsf",
    "fuse.sshfs", "fuse.glusterfs", "fuse.s3fs", "fuse.rclone", "fuse.gcsfuse",
})  # fmt: skip


class Sqlite(Database):
    """The file at `location`. It is created on the first write, readable only by its owner."""

    NOW = "((julianday('now') - 2440587.5) * 86400.0)"
    BYTES = "BLOB"
    CLUSTERED = "WITHOUT ROWID"
    ERRORS = (sqlite3.Error, OSError, UnicodeEncodeError)

    def exists(self) -> bool:
        """Whether the file exists, or may exist."""
        try:
            return Path(self.location).exists()
        except OSError:
            return True

    def has_schema(self) -> bool:
        """Whether the ledger's tables exist."""
        return bool(self.query("SELECT 1 FROM sqlite_master WHERE name = 'pyplay_schema'"))

    def erase_deleted(self) -> None:
        """Rebuild the file without its free pages, and empty the write-ahead log."""
        self.execute("VACUUM")
        [(is_busy, *_)] = self.query("PRAGMA wal_checkpoint(TRUNCATE)")
        if is_busy:
            message = f"the files of the ledger {self.shown} still hold deleted data, because a process is reading them"
            raise LedgerError.of("ledger", message, help="run the command again when that process has ended")

    def _connect(self) -> sqlite3.Connection:
        path = Path(self.location).resolve()
        mounts = Path("/proc/self/mounts")
        if mounts.exists():
            check_local(path, mounts.read_text(errors="replace"))
        if not path.exists():
            _create(path)
        connect = partial(sqlite3.connect, timeout=_BUSY_TIMEOUT, isolation_level=None, check_same_thread=False)
        if not _is_writable(path):
            # Even a reader creates the log's files. If they are missing, no writer is at work, and none are needed.
            has_log = path.with_name(f"{path.name}-wal").exists()
            return connect(f"{path.as_uri()}?{'mode=ro' if has_log else 'immutable=1'}", uri=True)
        connection = connect(path)
        try:
            connection.execute("PRAGMA page_size = 8192")  # a typical entry then needs no overflow page
            connection.execute("PRAGMA secure_delete = FAST")  # wipe old values, which may turn out to be secret
            _enable_wal(connection)
        except sqlite3.Error:
            connection.close()
            raise
        return connection

    def _begin(self, workspace: str | None, *, durable: bool) -> Iterable[str]:
        del workspace  # SQLite has one writer at a time
        return f"PRAGMA synchronous = {'FULL' if durable else 'NORMAL'}", "BEGIN IMMEDIATE"

    def _select(self, statements: Sequence[Statement]) -> list[list[Row]]:
        results: list[list[Row]] = []
        with self._connected() as connection:
            for text, values in map(_row_by_row, statements):
                results.append([row for parameters in values for row in connection.execute(text, parameters)])
        return results

    def _write(self, workspace: str, statements: Sequence[Statement], *, durable: bool) -> None:
        with self.transaction(workspace, durable=durable):
            self._run(statements)

    def _run(self, statements: Sequence[Statement]) -> None:
        with self._connected() as connection:
            for statement in statements:
                if statement.text.startswith("SELECT"):
                    count = len(self._select([statement])[0])
                else:
                    count = connection.executemany(*_row_by_row(statement)).rowcount
                if statement.row_count not in (None, count):
                    raise conflict()

    def _hint(self, error: Exception) -> str:
        if isinstance(error, UnicodeEncodeError):
            return "the name of the workspace, stack or host is not valid UTF-8; choose another"
        path = Path(self.location)
        if _is_disk_full(error, path.parent):
            return FULL_DISK
        if os.access(path, os.R_OK) and not _is_writable(path):
            return "the ledger or its directory is read-only, and this command has to write"
        return super()._hint(error)


def _row_by_row(statement: Statement) -> tuple[str, list[Sequence[Any]]]:
    """Return the text of `statement` for one row, and the parameters of each execution."""
    if not statement.rows:
        return statement.text, [statement.parameters]
    one_row = f"({', '.join('?' * len(statement.rows[0]))})"
    text = statement.text.replace(f"IN {ROWS}", f"= {one_row}").replace(ROWS, one_row)
    return text, [(*statement.parameters, *row) for row in statement.rows]


def _is_disk_full(error: Exception, directory: Path) -> bool:
    if isinstance(error, OSError):
        return error.errno in (errno.ENOSPC, errno.EDQUOT)
    if getattr(error, "sqlite_errorcode", None) == sqlite3.SQLITE_FULL:
        return True
    # If SQLite cannot create or extend the files of its log, it reports only an I/O error.
    try:
        return shutil.disk_usage(directory).free < _MIN_FREE_BYTES
    except OSError:
        return False


def _is_writable(path: Path) -> bool:
    return os.access(path, os.W_OK) and os.access(path.parent, os.W_OK)


def check_local(path: Path, mounts: str) -> None:
    """Raise LedgerError if the mount table puts `path` on a network file system.

    The write-ahead log needs shared memory. Source: https://sqlite.org/wal.html
    """
    types = {fields[1].replace("\\040", " "): fields[2] for fields in map(str.split, mounts.splitlines())}
    kind = next((types[str(ancestor)] for ancestor in (path, *path.parents) if str(ancestor) in types), "")
    if kind in _NETWORK_FILE_SYSTEMS:
        message = f"the ledger {path} is on a network file system ({kind}), where SQLite's locks are unreliable"
        raise LedgerError.of("ledger-network", message, help="set `ledger_url` to a local file or to postgresql://…")


def _create(path: Path) -> None:
    if not path.parent.exists():
        path.parent.mkdir(0o700, parents=True, exist_ok=True)
        (path.parent / ".gitignore").write_text("*\n")
    os.close(os.open(path, os.O_CREAT | os.O_WRONLY, 0o600))


def _enable_wal(connection: sqlite3.Connection) -> None:
    """Switch to the write-ahead log, with retries. SQLite itself does not retry if two processes switch at once."""
    deadline = time.monotonic() + _BUSY_TIMEOUT
    while True:
        try:
            connection.execute("PRAGMA journal_mode = WAL")
        except sqlite3.OperationalError as error:
            if error.sqlite_errorcode != sqlite3.SQLITE_BUSY or time.monotonic() > deadline:
                raise
            time.sleep(0.01)
        else:
            return
