"""The lock that makes one user's recorded edits in a directory run one at a time.

Anyone who can open a file can lock it. So the lock is not on the directory, but on a private file named after it.
"""

import fcntl
import os
import time

_PATIENCE = 10  # seconds; the holder may have been stopped
_PLACES = ("/run", "/run/user/{uid}", "/tmp")  # another user's file there is not used


class EditLock:
    """Waits for the lock of `directory`. If it cannot be had, the edit goes on without it."""

    def __init__(self, directory):
        self._path, self._descriptor = None, None
        try:
            status = os.stat(directory)
            self._wait(".pyplay-edit-%d-%d-%d" % (os.geteuid(), status.st_dev, status.st_ino))
        except OSError:  # the directory is missing, or the file system has no locks
            self._close()

    def _wait(self, name):
        end = time.monotonic() + _PATIENCE
        while time.monotonic() < end and self._open(name):
            try:
                fcntl.flock(self._descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                if os.fstat(self._descriptor).st_nlink:  # else its last holder has just removed it
                    return
            except BlockingIOError:
                time.sleep(0.01)
            self._close()

    def _open(self, name):
        """Open the lock file in the first place where it is ours alone. Return whether there is one."""
        for place in _PLACES:
            self._path = os.path.join(place.format(uid=os.geteuid()), name)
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
        """Let the next call edit, and leave no file behind."""
        if self._descriptor is not None:
            try:
                os.unlink(self._path)
            except OSError:
                pass
        self._close()
