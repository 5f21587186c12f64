"""The contents that a node has got from controllers, each in a file that is named by its SHA-256.

All sessions of the node share them, across runs. They are only a cache, which may be cleaned away at any time: logind
empties /dev/shm when a user logs out.
"""

import errno
import fcntl
import hashlib
import os
import shutil
import time
from collections.abc import Generator, Iterable
from contextlib import contextmanager, suppress
from io import FileIO
from stat import S_ISDIR
lazy from pathlib import Path

_MAX_KEPT_BYTES = 256 << 20


class StoreError(OSError):
    """The node cannot keep files."""


class ContentStore:
    """The contents in `directory`, which is made whenever it is missing.

    If its file system is full, the contents that nobody has used since the time `needed_since` make room.
    """

    def __init__(self, directory: Path) -> None:
        self._directory, self.needed_since = directory, time.time()
        self._verified: dict[str, tuple[int, int, int]] = {}  # by digest: the file's inode, size and time of change

    def find(self, digest: str) -> str | None:
        """Return the path of a content, or None if it is not here or is damaged."""
        if not self._is_ours():
            return None
        path = self._directory / digest
        try:
            if digest not in self._verified:
                os.utime(path, (time.time(), time.time()))
            status = path.stat()
            version = status.st_ino, status.st_size, status.st_ctime_ns
            if self._verified.get(digest) != version:
                with path.open("rb") as file:
                    if hashlib.file_digest(file, "sha256").hexdigest() != digest:
                        return None
                self._verified[digest] = version
        except OSError:
            return None
        return str(path)

    def put(self, content: bytes) -> str:
        """Store `content`, and return its path. Raises OSError."""
        digest = hashlib.sha256(content).hexdigest()
        return self.find(digest) or self.receive(digest, [content])

    def receive(self, digest: str, pieces: Iterable[bytes]) -> str:
        """Store a content, unless another session or thread does so first, and return its path. Raises OSError."""
        partial, actual = self._directory / f"{digest}.part", hashlib.sha256()
        self.create()
        with self._writing():
            file = partial.open("ab+", buffering=0)
        with file:
            fcntl.flock(file, fcntl.LOCK_EX)
            if path := self.find(digest):
                partial.unlink(missing_ok=True)
                return path
            file.truncate(0)
            try:
                for piece in pieces:
                    actual.update(piece)
                    with self._writing():
                        self._write(file, piece)
                if actual.hexdigest() != digest:
                    raise OSError(errno.ESTALE, "it changed while it was sent to a worker")  # noqa: TRY301  # the same
            except BaseException:
                file.truncate(0)
                raise
            if not os.fstat(file.fileno()).st_nlink:  # it was cleaned away meanwhile, but can still be read
                file.seek(0)
                return self.receive(digest, iter(lambda: file.read(1 << 20), b""))
            with self._writing():
                os.utime(partial, (time.time(), time.time()))  # the system's own stamps lag
                return str(partial.rename(self._directory / digest))

    def _write(self, file: FileIO, data: bytes) -> None:
        while data:
            try:
                data = data[file.write(data) :]
            except OSError as error:
                if error.errno not in (errno.ENOSPC, errno.EDQUOT) or not self._make_room():
                    raise

    def _make_room(self) -> bool:
        """Remove the contents that no running session has used, and return whether there were any."""
        has_removed = False
        for path in self._directory.iterdir():
            with suppress(FileNotFoundError):  # another session makes room, too
                if not path.suffix and path.stat().st_mtime < self.needed_since:
                    has_removed = True
                    path.unlink()
        return has_removed

    def create(self) -> None:
        """Make the directory if it is missing. Raises OSError."""
        with self._writing():
            self._directory.mkdir(0o700, parents=True, exist_ok=True)
            if not self._is_ours():
                raise OSError(errno.EEXIST, "somebody else has taken its place")

    def trim(self) -> None:
        """Remove all contents if they take too much room. No session may be running."""
        with suppress(OSError):
            if sum(file.stat().st_size for file in self._directory.iterdir()) > _MAX_KEPT_BYTES:
                self.remove()

    def remove(self) -> None:
        """Remove the directory."""
        if self._is_ours():
            shutil.rmtree(self._directory, ignore_errors=True)

    def _is_ours(self) -> bool:
        """Once the directory has gone, any user may make one of the same name, and fill it with code."""
        with suppress(OSError):
            status = self._directory.lstat()
            return S_ISDIR(status.st_mode) and status.st_uid == os.geteuid()
        return False

    @contextmanager
    def _writing(self) -> Generator[None]:
        try:
            yield
        except OSError as error:
            message = f"a worker cannot keep files in {self._directory}: {error.strerror}; set PYPLAY_WORKER_FILES"
            raise StoreError(errno.EIO, message) from error
