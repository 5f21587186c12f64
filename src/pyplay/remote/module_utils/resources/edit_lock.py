"""A lock that keeps two module calls of the same user from editing files in one directory at the same time.

`part.PartSurvey` takes the lock. Any user who can open a file can also lock it, and could block the edits that way. The
lock is therefore not on the directory itself. It is on a private file, named after the directory's device and inode
numbers.
"""

import fcntl
import os
import time

_TIMEOUT = 10  # seconds; the process that holds the lock may have been suspended
_LOCK_DIRECTORIES = ("/run", "/run/user/{uid}", "/tmp")  # tried in order, until the lock file is our own


class EditLock:
    """Waits for the lock of `directory` and takes it. If that fails or times out, the edit proceeds without a lock."""

    def __init__(self, directory):
        self._path, self._fd = None, None
        try:
            file_stat = os.stat(directory)
            self._wait(".pyplay-edit-%d-%d-%d" % (os.geteuid(), file_stat.st_dev, file_stat.st_ino))
        except OSError:  # the directory is missing, or the file system has no locks
            self._close()

    def _wait(self, name):
        deadline = time.monotonic() + _TIMEOUT
        while time.monotonic() < deadline and self._open(name):
            try:
                fcntl.flock(self._fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
                if os.fstat(self._fd).st_nlink:  # otherwise the previous holder has just removed the file
                    return
            except BlockingIOError:
                time.sleep(0.01)
            self._close()

    def _open(self, name):
        """Open the lock file in the first lock directory in which it is private to this user.

        Returns True on success.
        """
        for directory in _LOCK_DIRECTORIES:
            self._path = os.path.join(directory.format(uid=os.geteuid()), name)
            try:
                self._fd = os.open(self._path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600)
            except OSError:
                continue
            file_stat = os.fstat(self._fd)
            if file_stat.st_uid == os.geteuid() and not file_stat.st_mode & 0o077:
                return True
            self._close()
        return False

    def _close(self):
        if self._fd is not None:
            os.close(self._fd)
        self._fd = None

    def release(self):
        """Release the lock and remove the lock file."""
        if self._fd is not None:
            try:
                os.unlink(self._path)
            except OSError:
                pass
        self._close()
