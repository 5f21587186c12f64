"""Name the temporary files that lie beside their target, and remove those that killed runs have left."""

import fcntl
import os
import stat
import sys

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any


def temporary_prefix(base: str) -> str:
    """Return the name prefix for temporary files that will replace the file `base`.

    Random digits are appended to it.
    """
    return ".%s.pyplay-" % shortened(base)


def shortened(name: str) -> str:
    """Return the start of a name, in whole characters. Two such parts fit into the 255 bytes of a temporary name."""
    return os.fsencode(name)[:100].decode(sys.getfilesystemencoding(), "ignore")


def has_leftovers(directory: "Any") -> bool:
    """Whether a directory may hold temporary files. Whoever replaces many of its files needs to list it only once."""
    try:
        return any(".pyplay-" in name for name in os.listdir(directory))
    except OSError:
        return True


def names_in(directory: int) -> "list[str]":
    """Return the names in a directory from `files.open_directory`, or none if the user may only write to it."""
    try:
        fd = os.open(".", os.O_RDONLY | os.O_DIRECTORY, dir_fd=directory)
    except PermissionError:
        return []
    try:
        return os.listdir(fd)
    finally:
        os.close(fd)


def remove_abandoned(directory: int, prefix: str) -> None:
    """Remove the temporary files that killed runs left behind, which are the files whose names start with `prefix`.

    A locked file is still in use by another run, so it is kept.
    """
    for name in names_in(directory):
        if not name.startswith(prefix):
            continue
        fd = -1
        try:
            file_stat = os.lstat(name, dir_fd=directory)
            # root removes any user's file, because the killed run may have changed the owner
            if os.geteuid() not in (0, file_stat.st_uid):
                continue
            if stat.S_ISREG(file_stat.st_mode):
                fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
                fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
            os.unlink(name, dir_fd=directory)
        except OSError:
            continue
        finally:
            if fd >= 0:
                os.close(fd)
