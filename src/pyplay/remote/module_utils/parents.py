"""Create a directory with its missing parents."""

import errno
import os

from pyplay.remote.module_utils import file_attributes, files
from pyplay.remote.module_utils.file_attributes import Changes, WantedAttributes

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any


def make_directories(
    path: str, mode: int = 0o777, wanted: "WantedAttributes | None" = None, last: "WantedAttributes | None" = None
) -> list:
    """Create a directory and its missing parents, and return the new directories, outermost first.

    The new directories get the attributes in `wanted`. If `last` is given, the innermost directory gets those
    attributes instead. Each directory is created through its parent's file descriptor, because the owner of an ancestor
    could swap in a symlink.

    Raises OSError or ModuleFailed.
    """
    missing = []
    current = path
    while current and not os.path.isdir(current):
        missing.append(current)
        parent = os.path.dirname(current)
        if parent == current:
            break
        current = parent
    created = []
    if not missing:
        return created
    directory_fd = files.open_directory(current)
    try:
        for directory in reversed(missing):
            name = os.path.basename(directory)
            if not name:  # a slash at the end
                continue
            try:
                os.mkdir(name, mode, dir_fd=directory_fd)
            except FileExistsError:
                inner = _inner_directory(name, directory_fd)
            else:
                created.append(directory)
                inner = _inner_directory(name, directory_fd)
                _apply_attributes(
                    inner, directory, last if last is not None and directory == path.rstrip("/") else wanted
                )
            os.close(directory_fd)
            directory_fd = inner
    finally:
        os.close(directory_fd)
    return created


def _inner_directory(name: str, directory_fd: int) -> int:
    flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
    try:
        return os.open(name, flags, dir_fd=directory_fd)
    except NotADirectoryError:
        raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST)) from None


def _apply_attributes(fd: int, path: str, wanted: "Any") -> None:
    """Apply the wanted attributes to a newly created directory."""
    if wanted is None:
        return
    try:
        file_attributes.apply_all(files.descriptor_path(fd, path), os.fstat(fd), wanted, Changes(), False, path)
    except OSError as error:
        files.fail(path, "cannot change the attributes of %s: %s" % (path, error.strerror or error))
