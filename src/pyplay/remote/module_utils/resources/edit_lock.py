"""The lock that makes a user's calls edit the files in one directory one at a time. `part.PartSurvey` takes it.

Any user who can open a file can also lock it, and so could block these edits. The lock is therefore not on the
directory itself, but on a private file whose name is made from the directory's device and inode numbers.
"""

import fcntl
import os
import time

_TIMEOUT = 10  # seconds; the process that holds the lock may have been suspended
_LOCK_DIRECTORIES = ("/run", "/run/user/{uid}", "/tmp")  # tried in order, skipping a lock file of another user


class EditLock:
    """Waits for the lock of `directory` and takes it. If that fails or times out, the edit proceeds without a lock."""

    def __init__(self, directory):
        self._path, self._descriptor = None, None
        try:
            status = os.stat(directory)
            self._wait(".pyplay-edit-%d-%d-%d" % (os.geteuid(), status.st_dev, status.st_ino))
        except OSError:  # the directory is missing, or the file system has no locks
            self._close()

    def _wait(self, name):
        end = time.monotonic() + _TIMEOUT
        while time.monotonic() < end and self._open(name):
            try:
                fcntl.flock(self._descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                if os.fstat(self._descriptor).st_nlink:  # otherwise the previous holder has just removed the file
                    return
            except BlockingIOError:
                time.sleep(0.01)
            self._close()

    def _open(self, name):
        """Open the lock file in the first directory where only this user can access it. Returns whether that worked."""
        for directory in _LOCK_DIRECTORIES:
            self._path = os.path.join(directory.format(uid=os.geteuid()), name)
            try:
                self._descriptor = os.open(self._path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600)
            except OSError:
                continue
            status = os.fstat(self._descriptor)
            if status.st_uid == os.geteuid() and not status.st_mode & 0o077:
                return True
            self._close()
        return False

    def _close(self):
        if self._descriptor is not None:
            os.close(self._descriptor)
        self._descriptor = None

    def release(self):
        """Release the lock and remove the lock file."""
        if self._descriptor is not None:
            try:
                os.unlink(self._path)
            except OSError:
                pass
        self._close()
