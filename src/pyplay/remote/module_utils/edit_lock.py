"""A lock that keeps two module calls of the same user from editing one file at the same time.

Without it, hosts that delegate to one machine would overwrite each other's edits. Any user who can open a file can also
lock it, and could block the edits that way. The lock is therefore on a private file, named after the edited one.
"""

import fcntl
import os
import time

_TIMEOUT = 10  # seconds for each holder, which may have been suspended
_LOCK_DIRECTORIES = ("/run", "/run/user/{uid}", "/tmp")  # tried in order, until the lock file is our own
_PRIME = 2**64 - 59  # a path modulo this is its hash, for which no module has to be loaded
_held = {}  # the path, descriptor and owning process of each lock file, by its name


def hold(path: str) -> None:
    """Wait for the lock of the file `path`, which need not exist, and keep it until `release_all`.

    If that fails or times out, the edit proceeds without a lock.
    """
    name = ".pyplay-edit-%d-%x" % (os.geteuid(), int.from_bytes(os.fsencode(os.path.realpath(path)), "big") % _PRIME)
    while name not in _held:
        opened = _open_private(name)
        if opened is None:
            return
        lock_path, fd = opened
        if _wait(fd):
            _held[name] = lock_path, fd, os.getpid()
        else:
            os.close(fd)


def release_all() -> None:
    """Release the locks of this process, and remove their files. Those that it inherited stay with its parent."""
    while _held:
        lock_path, fd, owner = _held.popitem()[1]
        try:
            if owner == os.getpid() and os.fstat(fd).st_nlink:
                os.unlink(lock_path)
        except OSError:
            pass
        os.close(fd)


def _wait(fd: int) -> bool:
    """Wait for the holder of a lock file. Return False if it has removed the file, so that another is needed."""
    deadline = time.monotonic() + _TIMEOUT
    while time.monotonic() < deadline:
        try:
            fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
            break
        except BlockingIOError:
            time.sleep(0.01)
        except OSError:  # the file system has no locks
            break
    return os.fstat(fd).st_nlink > 0


def _open_private(name: str) -> "tuple[str, int] | None":
    """Open the lock file in the first directory in which it is private to this user."""
    for directory in _LOCK_DIRECTORIES:
        path = os.path.join(directory.format(uid=os.geteuid()), name)
        try:
            fd = os.open(path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600)
        except OSError:
            continue
        file_stat = os.fstat(fd)
        if file_stat.st_uid == os.geteuid() and not file_stat.st_mode & 0o077:
            return path, fd
        os.close(fd)
    return None
