"""Copy a file on the host, also as a backup."""

import errno
import os
import time

from pyplay.remote.module_utils import files, labels, replacing, xattrs
from pyplay.remote.module_utils.replacing import Replacement

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any


def backup(path: str) -> str:
    """Make a backup in the file's directory, with its owner, mode and times. Raises ModuleFailed.

    Returns the path of the backup, or "" if the file does not exist.
    """
    if not os.path.exists(path):
        return ""
    try:
        return _make_backup(path)
    except OSError as error:
        files.fail(path, "cannot back up %s: %s" % (path, error.strerror or error))


def _make_backup(path: str) -> str:
    number, now = os.getpid(), time.strftime("%Y-%m-%d@%H:%M:%S", time.localtime())
    while os.path.lexists("%s.%d.%s~" % (path, number, now)):  # this process made another backup in the same second
        number += 1
    copy = "%s.%d.%s~" % (path, number, now)
    copy_with_attributes(path, copy, os.path.basename(path), os.path.dirname(path))
    return copy


def copy_with_attributes(source: str, target: str, temporary_base: str = "", moved_from: "str | None" = None) -> None:
    """Copy a file with its owner, mode, times and extended attributes. Raises OSError or ModuleFailed.

    A symlink at `source` is followed, and a symlink at `target` is replaced. For the other arguments, see
    `Replacement`.
    """
    real = source
    try:
        handle = os.open(real, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    except OSError as error:
        if error.errno != errno.ELOOP:
            raise
        real = os.path.realpath(source)
        handle = os.open(real, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    with open(handle, "rb", buffering=0) as old:
        file_stat = os.fstat(old.fileno())
        with Replacement(target, follow=False, temporary_base=temporary_base, moved_from=moved_from) as new:
            replacing.copy_stream(old, new)
            new.commit_as(files.descriptor_path(old.fileno(), real), file_stat)


def copy_into(source: str, new: "Replacement") -> None:
    """Write the content of `source` into a replacement; raises OSError."""
    with open(source, "rb", buffering=0) as stream:
        replacing.copy_stream(stream, new)


def create_copy(source: int, name: str, directory: int, ids: "tuple[int, int]", mode: int, times: "Any") -> bool:
    """Copy the open file `source` to the new file `name` in the open `directory`, and return whether that worked.

    The file gets its name only when it is complete, with its (uid, gid), mode and times, so nothing is ever left over.
    With `times`, it also gets the extended attributes of `source`.
    This costs a fraction of a `Replacement`, but needs Linux and a file system with O_TMPFILE, and sets no label.
    """
    try:
        fd = os.open(".", os.O_WRONLY | os.O_TMPFILE, 0o600, dir_fd=directory)
    except (AttributeError, OSError):
        return False
    try:
        while os.sendfile(fd, source, None, 1 << 24):
            pass
        if times:
            xattrs.write_xattrs(fd, xattrs.read_xattrs(source), 0o600)
            os.utime(fd, ns=times)
        if ids != (-1, -1) and any(new not in (-1, old) for new, old in zip(ids, os.fstat(fd)[4:6])):
            os.fchown(fd, *ids)  # which ends capabilities
        os.fchmod(fd, mode)
        os.link(labels.PROC_FD + str(fd), name, dst_dir_fd=directory)
    except OSError:
        return False
    finally:
        os.close(fd)
    return True
