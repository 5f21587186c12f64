"""Move unpacked directories into place atomically.

Source: renameat2(2), RENAME_EXCHANGE.
"""

from __future__ import annotations

import ctypes
import fcntl
import os
import shutil
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError

if TYPE_CHECKING:
    from collections.abc import Generator, Mapping
    from pathlib import Path

_STAGE, _LOCK = ".pyplay-install-", ".pyplay-install.lock"
_AT_FDCWD, _EXCHANGE = -100, 2


@contextmanager
def stage(root: Path) -> Generator[Path]:
    """Lock `root` for installing, and yield an empty directory on its file system.

    Concurrent installers wait. Leftovers of a killed installation are removed.
    """
    try:
        root.mkdir(parents=True, exist_ok=True)
        descriptor = os.open(root / _LOCK, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    except OSError as error:
        message = f"cannot install into {root}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="choose a writable directory with -p") from error
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        for old in root.glob(_STAGE + "*/"):
            shutil.rmtree(old, ignore_errors=True)
        directory = root / f"{_STAGE}{os.getpid()}"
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
        os.close(descriptor)


def publish(fresh: Path, target: Path) -> None:
    """Atomically move the directory `fresh` to `target`. Any old directory ends up at `fresh`, to be removed."""
    target.parent.mkdir(parents=True, exist_ok=True)
    if not os.path.lexists(target):
        fresh.rename(target)
    elif target.is_symlink():
        raise ContentError.of("linked", f"{target} is a link", help="remove it, or install elsewhere with -p")
    elif not _exchanged(fresh, target):
        aside = fresh.with_name(fresh.name + ".old")
        target.rename(aside)
        fresh.rename(target)
        aside.rename(fresh)


def publish_all(targets: Mapping[Path, Path]) -> None:
    """Put each fresh directory at its target; if one fails, restore the targets that were already changed."""
    with ExitStack() as undo:
        for fresh, target in targets.items():
            publish(fresh, target)
            if fresh.exists():
                undo.callback(publish, fresh, target)
            else:
                undo.callback(target.rename, fresh)
        undo.pop_all()


def _exchanged(one: Path, other: Path) -> bool:
    """Exchange two directories; return whether the system supports that."""
    try:
        rename = ctypes.CDLL(None, use_errno=True).renameat2
    except (AttributeError, OSError):
        return False
    return rename(_AT_FDCWD, os.fsencode(one), _AT_FDCWD, os.fsencode(other), _EXCHANGE) == 0
