"""Change a mirror's files atomically, so that the mirror can be served while it is being updated."""

import fcntl
import hashlib
import json
import os
import shutil
import tempfile
from collections.abc import Generator, Iterable
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from pyplay.galaxy.errors import ContentError

_LOCK_FILE, _STAGE_PREFIX, _DOWNLOADS_PREFIX = ".pyplay-mirror.lock", ".pyplay-stage-", ".pyplay-downloads"


@contextmanager
def lock_mirror(root: Path) -> Generator[None]:
    """Lock the mirror at `root` for writing, and remove partial files left by a killed process."""
    try:
        root.mkdir(parents=True, exist_ok=True)
        fd = os.open(root / _LOCK_FILE, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    except OSError as error:
        raise _unwritable_error(root, error) from error
    try:
        fcntl.flock(fd, fcntl.LOCK_EX)
        for old in root.rglob(f"{_STAGE_PREFIX}*"):
            old.unlink(missing_ok=True)
        yield
    except OSError as error:
        raise _unwritable_error(root, error) from error
    finally:
        os.close(fd)


def download_path(root: Path, group: str, source: str, name: str) -> Path:
    """Return the path to which the file `name` from `source` is downloaded.

    The file stays there until `remove_downloads` is called for its `group`, so that a later build can resume.
    """
    directory = root / f"{_DOWNLOADS_PREFIX}-{group}"
    directory.mkdir(mode=0o700, exist_ok=True)
    return directory / f"{hashlib.sha256(source.encode()).hexdigest()[:16]}-{name}"


def remove_files(paths: Iterable[Path], *, dry_run: bool) -> int:
    """Remove those of `paths` that exist, in order, unless this is a `dry_run`. Return their size in bytes."""
    size = 0
    for path in (path for path in paths if path.is_file()):
        size += path.stat().st_size
        if not dry_run:
            path.unlink()
    return size


def remove_downloads(root: Path, group: str) -> None:
    """Remove the downloads of `group`, which is `providers` or `content`. Call this after publishing all of them."""
    shutil.rmtree(root / f"{_DOWNLOADS_PREFIX}-{group}", ignore_errors=True)


def read_document(path: Path) -> Any:
    """Return the JSON document at `path`. Raises ContentError if the file cannot be read or parsed."""
    try:
        return json.loads(path.read_bytes())
    except (OSError, ValueError, RecursionError) as error:
        raise ContentError.of("bad-mirror", f"{path} cannot be read: {error}", help="rebuild the mirror") from error


def write_document(path: Path, document: Any) -> None:
    """Write a JSON document to `path` atomically, unless the file already has that content."""
    write_text(path, json.dumps(document, indent=1) + "\n")


def write_text(path: Path, text: str) -> None:
    """Write `text` to `path` atomically, unless the file already has that content."""
    if path.is_file() and path.read_bytes() == text.encode():
        return
    with _replacing(path) as stage:
        stage.write_text(text)


def copy_file(source: Path, target: Path) -> None:
    """Copy a file to `target` atomically."""
    with _replacing(target) as stage:
        shutil.copyfile(source, stage)


def move_file(source: Path, target: Path) -> None:
    """Move a file to `target` atomically. Both must be on the same file system."""
    target.parent.mkdir(parents=True, exist_ok=True)
    with source.open("rb") as stream:
        os.fsync(stream.fileno())
    source.chmod(0o644)
    source.replace(target)


@contextmanager
def _replacing(target: Path) -> Generator[Path]:
    """Yield a temporary file. If the block succeeds, the file replaces `target`. Otherwise it is removed."""
    target.parent.mkdir(parents=True, exist_ok=True)
    fd, name = tempfile.mkstemp(prefix=_STAGE_PREFIX, dir=target.parent)
    stage = Path(name)
    try:
        yield stage
        os.fsync(fd)
        stage.chmod(0o644)
        stage.replace(target)
    finally:
        os.close(fd)
        stage.unlink(missing_ok=True)


def _unwritable_error(root: Path, error: OSError) -> ContentError:
    message = f"cannot write the mirror {root}: {error.strerror} ({error.filename2 or error.filename or 'file'})"
    return ContentError.of("unwritable", message, help="free some space, or choose a writable directory")
