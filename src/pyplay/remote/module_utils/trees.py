"""Work on directory trees through file descriptors, so that another user's symlink cannot redirect an operation."""

import errno
import os
import stat

from pyplay.remote.module_utils import files, walks

MAX_LINKS = 40
"""A path with more symlinks than this counts as a loop, as it does in Linux."""
_OPEN_DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW


def remove(path: str, directory: object = None, unlock: bool = False) -> None:
    """Remove `path` recursively, without following symlinks. Raises OSError.

    If the file descriptor `directory` is given, a relative path is resolved against it. With `unlock`, the user's own
    directories below `path` are made writable first.
    """
    parent, name = os.path.split(path.rstrip("/"))
    with walks.Descent(files.open_directory(parent, directory)) as descent:
        names = _remove_or_enter(name, descent)
        levels = [] if names is None else [(name, names)]  # for each directory on the way: its name, the names left
        while levels:
            name, names = levels[-1]
            if not names:
                levels.pop()
                descent.up()
            try:
                if names:
                    name = names.pop()
                    inner_names = _remove_or_enter(name, descent, unlock)
                    if inner_names is not None:
                        levels.append((name, inner_names))
                else:
                    os.rmdir(name, dir_fd=descent.fd)
            except FileNotFoundError:
                continue  # another process removed it first


def _remove_or_enter(name: str, descent: walks.Descent, unlock: bool = False) -> object:
    """Remove `name` and return None. If it is a directory, enter it instead, and return the names in it."""
    file_stat = os.lstat(name, dir_fd=descent.fd)
    if not stat.S_ISDIR(file_stat.st_mode):
        os.unlink(name, dir_fd=descent.fd)
        return None
    if unlock and file_stat.st_uid == os.geteuid() != 0 and ~file_stat.st_mode & stat.S_IRWXU:
        os.chmod(name, stat.S_IRWXU, dir_fd=descent.fd)
    try:
        return descent.down(name)
    except PermissionError:
        os.rmdir(name, dir_fd=descent.fd)  # an empty directory can be removed without read permission
        return None


class Tree:
    """A context manager that keeps a directory open while the files below it are changed.

    A symlink in the tree is followed only if it stays inside the tree, or if it belongs to root or the current user.
    Otherwise anyone with write access to the tree could redirect changes to any directory. If `strict` is true,
    symlinks that lead outside are never followed.
    """

    def __init__(self, path: str, strict: bool = False, directory_fd: object = None) -> None:
        """Open the directory at `path`. If it is already open, pass its file descriptor. Raises OSError."""
        self.path = path
        self.strict = strict
        self.fd = open_for_entries(path, os.O_RDONLY | os.O_DIRECTORY) if directory_fd is None else os.dup(directory_fd)

    def __enter__(self) -> "Tree":
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the directory."""
        if self.fd >= 0:
            os.close(self.fd)
            self.fd = -1

    def enter(self, path: str) -> int:
        """Open the directory at `path`, relative to the tree, and return a new file descriptor. Raises OSError."""
        open_directories = [os.dup(self.fd)]  # from the top of the tree down to the current directory
        try:
            parts, links = _parts(path), 0
            while parts:
                part = parts.pop(0)
                if part == "..":
                    if len(open_directories) == 1:
                        raise OSError(errno.EXDEV, "%s points outside it" % path)
                    os.close(open_directories.pop())
                    continue
                try:
                    open_directories.append(open_for_entries(part, _OPEN_DIRECTORY, open_directories[-1]))
                    continue
                except OSError as error:
                    if error.errno not in (errno.ELOOP, errno.ENOTDIR):
                        raise
                links += 1
                if links > MAX_LINKS:
                    raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
                link_target = _read_link(part, open_directories[-1])
                inside = self.inside(link_target)
                if inside is not None:
                    parts = _parts(inside) + parts
                    while len(open_directories) > 1:
                        os.close(open_directories.pop())
                elif not os.path.isabs(link_target) and self.stays(link_target, len(open_directories) - 1):
                    parts = _parts(link_target) + parts
                else:
                    open_directories.append(self._follow_outside(part, open_directories[-1]))
            return open_directories.pop()
        finally:
            for fd in open_directories:
                os.close(fd)

    def follow(self, link: str, directory_fd: int) -> object:
        """Return the real path behind `link`, and a new file descriptor of that path's directory. Raises OSError.

        `directory_fd` is the directory of the link. Returns None if another user may have led it out of the tree.
        """
        real = os.path.realpath(link)
        inside = self.inside(os.path.dirname(real))
        if inside is not None:
            return real, self.enter(inside)
        owners = {os.fstat(directory_fd).st_uid, os.lstat(os.path.basename(link), dir_fd=directory_fd).st_uid}
        return (real, files.open_directory(os.path.dirname(real))) if owners <= {0, os.geteuid()} else None

    def inside(self, path: str) -> object:
        """Convert an absolute path to a path relative to the tree.

        Returns None if `path` is not absolute, or is outside the tree.
        """
        if not os.path.isabs(path):
            return None
        top, real = os.path.realpath(self.path).rstrip("/") + "/", files.absolute(path)
        return real[len(top) :] if (real + "/").startswith(top) else None

    @staticmethod
    def stays(path: str, depth: int) -> bool:
        """Whether a relative path stays inside the tree, starting `depth` levels below its top."""
        for part in _parts(path):
            depth += -1 if part == ".." else 1
            if depth < 0:
                return False
        return True

    def _follow_outside(self, name: str, directory_fd: int) -> int:
        """Open the directory that the symlink `name` points to, outside the tree.

        Raises OSError if it is not trusted.
        """
        with files.FileHandle(name, directory_fd) as link:
            if self.strict or link.file_stat.st_uid not in (0, os.geteuid()):
                raise OSError(errno.EXDEV, "its link %s points outside it and belongs to another user" % name)
            link_location = ("", link.fd) if link.fd >= 0 else (name, directory_fd)
            return os.open(
                os.readlink(link_location[0], dir_fd=link_location[1]),
                os.O_RDONLY | os.O_DIRECTORY,
                dir_fd=directory_fd,
            )


class Subdirectory:
    """A context manager that opens a subdirectory and yields its file descriptor."""

    def __init__(self, parent: object, path: str) -> None:
        """Open the directory at `path`, relative to `parent`, which is a Tree or a file descriptor. Raises OSError."""
        if isinstance(parent, Tree):
            self.fd = parent.enter(path)
        else:
            self.fd = os.open(path, _OPEN_DIRECTORY, dir_fd=parent)

    def __enter__(self) -> int:
        return self.fd

    def __exit__(self, *exc_info: object) -> None:
        os.close(self.fd)


def open_for_entries(path: str, flags: int, directory_fd: object = None) -> int:
    """Open a directory. If the user may not list it, the file descriptor only serves to reach its entries."""
    try:
        return os.open(path, flags, dir_fd=directory_fd)
    except PermissionError:
        return os.open(path, flags | getattr(os, "O_PATH", 0), dir_fd=directory_fd)


def _read_link(name: str, directory_fd: int) -> str:
    try:
        return os.readlink(name, dir_fd=directory_fd)
    except OSError as error:
        if error.errno == errno.EINVAL:
            raise NotADirectoryError(errno.ENOTDIR, "%s is not a directory" % name) from None
        raise


def _parts(path: str) -> list:
    return [part for part in path.split("/") if part not in ("", ".")]
