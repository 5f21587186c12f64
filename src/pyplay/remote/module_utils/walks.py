"""Walk directory trees of any depth.

Any user can nest directories thousands deep. `os.walk`, `os.fwalk` and `shutil.rmtree` then exceed Python's recursion
limit, or the limit on open files.
"""

import errno
import os

_OPEN_DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
_MAX_OPEN_LEVELS = 32
_NO_DIRECTORY = (errno.ENOENT, errno.ENOTDIR, errno.ELOOP, errno.EMLINK)  # FreeBSD reports a symlink as EMLINK


class Descent:
    """A context manager for a position in a tree. `fd` is the current directory. No symlink is followed.

    Only the upper directories on the way stay open. A lower one is reopened as `..`, and checked to be the same.
    """

    def __init__(self, directory_fd: int) -> None:
        """Start at a directory. Its file descriptor is closed at the end."""
        self.fd = directory_fd
        self._above = []  # for each directory on the way, its file descriptor or, if it is closed, its stat

    def __enter__(self) -> "Descent":
        return self

    def __exit__(self, *exc_info: object) -> None:
        for fd in self._above[:_MAX_OPEN_LEVELS] + [self.fd]:
            os.close(fd)

    def down(self, name: str) -> list:
        """Enter the subdirectory `name`, and return the names in it. Raises OSError, without moving."""
        inner = os.open(name, _OPEN_DIRECTORY, dir_fd=self.fd)
        try:
            names = os.listdir(inner)
        except OSError:
            os.close(inner)
            raise
        if len(self._above) < _MAX_OPEN_LEVELS:
            self._above.append(self.fd)
        else:
            self._above.append(os.fstat(self.fd))
            os.close(self.fd)
        self.fd = inner
        return names

    def up(self) -> None:
        """Return to the previous directory. Raises OSError if the current one was moved out of it."""
        outer = self._above[-1]
        if not isinstance(outer, int):
            expected, outer = outer, os.open("..", _OPEN_DIRECTORY, dir_fd=self.fd)
            if not os.path.samestat(expected, os.fstat(outer)):
                os.close(outer)
                raise OSError(errno.ESTALE, "a directory was moved while its contents were being changed")
        self._above.pop()
        os.close(self.fd)
        self.fd = outer


def entries(top: str, skip_unreadable: bool = False) -> object:
    """Yield (path, name, file descriptor of the parent) for everything below `top`, a directory before its contents.

    Symlinks are not followed, not even `top`. Raises OSError, but not for a directory that disappears meanwhile.
    """
    tolerated = _NO_DIRECTORY + ((errno.EACCES, errno.EPERM) if skip_unreadable else ())
    try:
        top_fd = os.open(top, _OPEN_DIRECTORY)
    except OSError as error:
        if error.errno in tolerated:
            return
        raise
    with Descent(top_fd) as descent:
        path, levels = top, [(len(top), os.listdir(top_fd))]  # for each directory: its path's length, the names left
        while levels:
            length, names = levels[-1]
            if not names:
                levels.pop()
                if levels:
                    descent.up()
                continue
            name = names.pop()
            path = os.path.join(path[:length], name)
            yield path, name, descent.fd
            try:
                levels.append((len(path), descent.down(name)))
            except OSError as error:
                if error.errno not in tolerated:
                    raise


def by_path(top: str, onerror: object = None, follow: bool = False) -> object:
    """Yield the same as `os.walk`. A directory whose path is too long for the system counts as unreadable."""
    pending = [top]
    while pending:
        for base, directories, names in os.walk(pending.pop(), onerror=onerror):
            yield base, directories, names
            paths = [os.path.join(base, name) for name in reversed(directories)]
            pending += [path for path in paths if follow or not os.path.islink(path)]
            break  # take only the first level
