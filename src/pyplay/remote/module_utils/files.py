"""Open, read and describe files for modules.

Modules often run as root in directories that another user controls. That user could swap a file for a symlink between
two system calls, and so redirect root to any file. The code for files therefore opens a file or its directory once, and
then works through the file descriptor.

Paths are strings. Bytes that are not UTF-8 are represented as surrogates, as by `os.fsdecode`.
"""

import errno
import grp
import os
import pwd
import stat
import sys

from pyplay.remote.module_utils import labels
from pyplay.remote.module_utils.modes import format_mode
from pyplay.remote.module_utils.module import ModuleFailed, with_lacks

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any, NoReturn

CHUNK = 1 << 18
SMALL_DIGEST = 1 << 13
"""Data below this size is hashed with Python's built-in SHA-1, because loading OpenSSL takes 2 ms on a host."""


def open_to_read(path: str) -> object:
    """Open a file for reading bytes, unbuffered. Raises OSError, also for a pipe or a character device.

    Whoever owns the directory could put one there, and the task would never end.
    """
    try:
        stream = open(path, "rb", buffering=0, opener=lambda name, flags: os.open(name, flags | os.O_NONBLOCK))  # noqa: SIM115
    except BlockingIOError:  # a file server holds a lease, which it has to give up within a time limit
        stream = open(path, "rb", buffering=0)  # noqa: SIM115
    status = os.fstat(stream.fileno())
    if stat.S_ISFIFO(status.st_mode) or (
        stat.S_ISCHR(status.st_mode) and status.st_rdev != os.stat(os.devnull).st_rdev
    ):
        stream.close()
        raise OSError(errno.EINVAL, "it is a pipe or a device, not a file", path)
    os.set_blocking(stream.fileno(), True)
    return stream


def checksum(path: str, algorithm: str = "sha1") -> str:
    """Return the hex digest of a file's content. Raises OSError, or ValueError for an unknown algorithm."""
    with open_to_read(path) as stream:
        digest = new_digest(algorithm, os.fstat(stream.fileno()).st_size)
        for block in iter(lambda: stream.read(CHUNK), b""):
            digest.update(block)
    return digest.hexdigest()


def digest_of(data: bytes, algorithm: str = "sha1") -> str:
    """Return the digest of bytes in hexadecimal."""
    digest = new_digest(algorithm, len(data))
    digest.update(data)
    return digest.hexdigest()


def new_digest(algorithm: str, size: int) -> "Any":
    """Return the fastest hash object for about `size` bytes of data. Raises ValueError for an unknown algorithm."""
    if algorithm == "sha1" and size < SMALL_DIGEST and "hashlib" not in sys.modules:
        try:
            from _sha1 import sha1  # noqa: PLC0415  # see SMALL_DIGEST
        except ImportError:
            pass
        else:
            return sha1()
    import hashlib  # noqa: PLC0415  # loads OpenSSL

    return hashlib.new(algorithm)


def md5_of(data: bytes) -> object:
    """Return the MD5 of bytes, or None if the host's policy (FIPS) forbids it."""
    try:
        return digest_of(data, "md5")
    except ValueError:
        return None


def md5_or_none(path: str) -> object:
    """Return a file's MD5, or None if the file's mode or the host's policy (FIPS) forbids it."""
    try:
        return checksum(path, "md5")
    except (ValueError, PermissionError):
        return None


def lstat(path: str, directory: object = None) -> object:
    """Like `os.lstat`, but return None if `path` does not exist.

    If the file descriptor `directory` is given, a relative path is resolved against it.
    """
    try:
        return os.lstat(path, dir_fd=directory)
    except (FileNotFoundError, NotADirectoryError):
        return None


def absolute(path: str) -> str:
    """Like `os.path.abspath`, but as in the kernel, `..` after a symlink leads to the parent of the link's target."""
    head, up, tail = (path + "/").rpartition("/../")
    return os.path.abspath(os.path.realpath(head + up).rstrip("/") + "/" + tail if up else path)


def kind_of(file_stat: object) -> str:
    """Return `absent`, `link`, `directory`, `hard` (a file with several hard links) or `file` for an lstat result."""
    if file_stat is None:
        return "absent"
    if stat.S_ISLNK(file_stat.st_mode):
        return "link"
    if stat.S_ISDIR(file_stat.st_mode):
        return "directory"
    return "hard" if file_stat.st_nlink > 1 else "file"


def user_name(uid: int) -> str:
    """Return the name of a user, or the uid as a string if there is no such user."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def group_name(gid: int) -> str:
    """Return the name of a group, or the gid as a string if there is no such group."""
    try:
        return grp.getgrgid(gid).gr_name
    except KeyError:
        return str(gid)


def describe(path: str) -> dict:
    """Return the result fields that describe a file: uid, gid, owner, group, mode, state, size and secontext.

    A path that cannot be reached for lack of permission is reported as absent.
    """
    try:
        file_stat = lstat(path)
    except PermissionError:
        file_stat = None
    if file_stat is None:
        return {"state": "absent"}
    facts = {
        "uid": file_stat.st_uid,
        "gid": file_stat.st_gid,
        "owner": user_name(file_stat.st_uid),
        "group": group_name(file_stat.st_gid),
        "mode": format_mode(file_stat.st_mode),
        "state": kind_of(file_stat),
        "size": file_stat.st_size,
    }
    if labels.selinux_enabled():
        facts["secontext"] = ":".join(labels.read_context(path) or ())
    return facts


def fail(path: str, msg: str, lacks: object = None, **result: object) -> "NoReturn":
    """Raise ModuleFailed, with the attributes of `path` in the result.

    `lacks` names what is missing on the host, such as `("user", "bob")`. See `module.Module.fail`.
    """
    raise ModuleFailed(msg, with_lacks(lacks, dict(describe(path), path=path, **result)))


class FileHandle:
    """A context manager that keeps a file open with O_PATH, so that it cannot be swapped for another file.

    A symlink is not followed. `file_stat` is the file's lstat result. `name` is a path below /proc/self/fd that always
    refers to this file, for use with functions such as `os.chmod`. On systems without O_PATH or /proc, `name` is the
    ordinary path.
    Raises OSError, such as FileNotFoundError.
    """

    __slots__ = ("fd", "file_stat", "name")

    def __init__(self, path: str, directory: object = None, full_path: str = "") -> None:
        """Open `path`.

        If the file descriptor `directory` is given, `path` is relative to it, and `full_path` must be the file's whole
        path.
        """
        self.name = path if directory is None else full_path
        self.fd = -1
        if not hasattr(os, "O_PATH"):
            self.file_stat = os.lstat(path, dir_fd=directory)
            return
        self.fd = os.open(path, os.O_PATH | os.O_NOFOLLOW, dir_fd=directory)
        self.file_stat = os.fstat(self.fd)
        self.name = descriptor_path(self.fd, self.name)

    def __enter__(self) -> "FileHandle":
        return self

    def __exit__(self, *exc_info: object) -> None:
        if self.fd >= 0:
            os.close(self.fd)


def descriptor_path(fd: int, path: str) -> str:
    """Return a path below /proc that refers to the open file `fd`. If there is no /proc, return `path`."""
    name = "%s%d" % (labels.PROC_FD, fd)
    return name if os.path.lexists(name) else path


def read_bytes(path: str) -> bytes:
    """Return a file's content; raises OSError."""
    with open_to_read(path) as stream:
        return stream.read()


def open_directory(path: str, directory: object = None) -> int:
    """Return a file descriptor for a directory, for use as `dir_fd`. Raises OSError."""
    return os.open(path or ".", getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY, dir_fd=directory)


def has_same_content(source: int, name: str, directory: int) -> bool:
    """Whether the regular file `name` in the open `directory` can be read, and has the bytes of the open `source`."""
    try:
        fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
    except OSError:
        return False
    try:
        while True:
            block = os.read(source, 1 << 16)
            if block != os.read(fd, len(block) or 1):
                return False
            if not block:
                return True
    finally:
        os.close(fd)


def lines_of(text: str) -> "list[str]":
    """Return the lines of a file without their LF. `str.splitlines` would also break one at a form feed or U+2028."""
    lines = text.split("\n")
    return lines if lines[-1] else lines[:-1]
