"""Move unpacked directories into place atomically.

Source: renameat2(2), RENAME_EXCHANGE.
"""

import ctypes
import fcntl
import os
import shutil
from collections.abc import Generator, Mapping
from contextlib import ExitStack, contextmanager
lazy from pathlib import Path

from pyplay.galaxy.errors import ContentError

_STAGE_PREFIX, _LOCK_FILE = ".pyplay-install-", ".pyplay-install.lock"
_AT_FDCWD, _EXCHANGE = -100, 2


@contextmanager
def stage(root: Path) -> Generator[Path]:
    """Lock `root` against other installers, and yield an empty staging directory on the same file system.

    A concurrent installer waits for the lock. Staging directories left by a killed installer are removed.
    """
    try:
        root.mkdir(parents=True, exist_ok=True)
        fd = os.open(root / _LOCK_FILE, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    except OSError as error:
        message = f"cannot install into {root}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="choose a writable directory with -p") from error
    try:
        fcntl.flock(fd, fcntl.LOCK_EX)
        for old in root.glob(_STAGE_PREFIX + "*/"):
            shutil.rmtree(old, ignore_errors=True)
        directory = root / f"{_STAGE_PREFIX}{os.getpid()}"
        try:
            directory.mkdir(mode=0o700)
            yield directory
        except OSError as error:
            message = f"cannot install into {root}: {error.strerror or error}"
            raise ContentError.of(
                "unwritable", message, help="free some space, or choose another directory with -p"
            ) from error
        finally:
            shutil.rmtree(directory, ignore_errors=True)
    finally:
        os.close(fd)


def publish(staged: Path, target: Path) -> None:
    """Move the directory `staged` to `target` atomically.

    If `target` exists, the two are swapped, and the caller must remove the old content, which is now at `staged`.
    """
    target.parent.mkdir(parents=True, exist_ok=True)
    if not os.path.lexists(target):
        staged.rename(target)
    elif target.is_symlink():
        raise ContentError.of("linked", f"{target} is a link", help="remove it, or install elsewhere with -p")
    elif not _try_exchange(staged, target):
        backup = staged.with_name(staged.name + ".old")
        target.rename(backup)
        staged.rename(target)
        backup.rename(staged)


def publish_all(targets: Mapping[Path, Path]) -> None:
    """Move each staged directory to its target. If one move fails, the earlier ones are reverted."""
    with ExitStack() as undo:
        for staged, target in targets.items():
            publish(staged, target)
            if staged.exists():
                undo.callback(publish, staged, target)
            else:
                undo.callback(target.rename, staged)
        undo.pop_all()


def _try_exchange(one: Path, other: Path) -> bool:
    """Swap two directories atomically. Return False if the system does not support that."""
    try:
        rename = ctypes.CDLL(None, use_errno=True).renameat2
    except AttributeError, OSError:
        return False
    return rename(_AT_FDCWD, os.fsencode(one), _AT_FDCWD, os.fsencode(other), _EXCHANGE) == 0
