"""Work on directory trees through descriptors, so that another user's symlink cannot redirect the operations."""

import errno
import os
import stat

from pyplay.remote.module_utils import files

MAX_LINKS = 40
"""As in Linux, more links than this in one path count as a loop."""
_ENTER = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW


def remove(path: str, directory: object = None) -> None:
    """Remove `path` recursively, without following symlinks. Raises OSError.

    A relative path is resolved against the descriptor `directory`, if that is given.
    """
    parent, name = os.path.split(path.rstrip("/"))
    directory_fd = files.open_directory(parent, directory)
    try:
        _remove(name, directory_fd)
    finally:
        os.close(directory_fd)


def _remove(name: str, directory_fd: int) -> None:
    if not stat.S_ISDIR(os.lstat(name, dir_fd=directory_fd).st_mode):
        os.unlink(name, dir_fd=directory_fd)
        return
    try:
        inner = os.open(name, _ENTER, dir_fd=directory_fd)
    except PermissionError:
        os.rmdir(name, dir_fd=directory_fd)  # an empty directory can be removed without read permission
        return
    try:
        for entry in os.listdir(inner):
            try:
                _remove(entry, inner)
            except FileNotFoundError:
                continue  # another process removed it first
    finally:
        os.close(inner)
    os.rmdir(name, dir_fd=directory_fd)


class Tree:
    """A context manager for an open directory below which files are changed.

    A symlink in the tree is followed only if it stays inside the tree, or if it belongs to root or the current user.
    Otherwise anyone with write access to the tree could redirect changes to any directory. With `strict`, symlinks that
    lead outside are never followed.
    """

    def __init__(self, path: str, strict: bool = False, held: object = None) -> None:
        """Open the directory at `path`, or duplicate its descriptor `held` if that is given. Raises OSError."""
        self.path = path
        self.strict = strict
        self.descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY) if held is None else os.dup(held)

    def __enter__(self) -> "Tree":
        return self

    def __exit__(self, *about: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the directory."""
        if self.descriptor >= 0:
            os.close(self.descriptor)
            self.descriptor = -1

    def enter(self, path: str) -> int:
        """Open the directory at `path`, relative to the tree. The caller must close the descriptor. Raises OSError."""
        open_directories = [os.dup(self.descriptor)]  # from the top of the tree down to the current directory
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
                    open_directories.append(os.open(part, _ENTER, dir_fd=open_directories[-1]))
                    continue
                except OSError as error:
                    if error.errno not in (errno.ELOOP, errno.ENOTDIR):
                        raise
                links += 1
                if links > MAX_LINKS:
                    raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
                text = _read_link(part, open_directories[-1])
                inside = self.inside(text)
                if inside is not None:
                    parts = _parts(inside) + parts
                    while len(open_directories) > 1:
                        os.close(open_directories.pop())
                elif not os.path.isabs(text) and self.stays(text, len(open_directories) - 1):
                    parts = _parts(text) + parts
                else:
                    open_directories.append(self._follow_outside(part, open_directories[-1]))
            return open_directories.pop()
        finally:
            for descriptor in open_directories:
                os.close(descriptor)

    def inside(self, text: str) -> object:
        """Convert the absolute path `text` to a path relative to the tree.

        Returns None if it is relative or outside.
        """
        if not os.path.isabs(text):
            return None
        top, real = os.path.realpath(self.path).rstrip("/") + "/", os.path.normpath(text)
        return real[len(top) :] if (real + "/").startswith(top) else None

    @staticmethod
    def stays(text: str, depth: int) -> bool:
        """Whether a relative path stays inside the tree, starting `depth` levels below its top."""
        for part in _parts(text):
            depth += -1 if part == ".." else 1
            if depth < 0:
                return False
        return True

    def _follow_outside(self, name: str, directory_fd: int) -> int:
        with files.FileHandle(name, directory_fd) as link:
            if self.strict or link.status.st_uid not in (0, os.geteuid()):
                raise OSError(errno.EXDEV, "its link %s points outside it and belongs to another user" % name)
            link_location = ("", link.descriptor) if link.descriptor >= 0 else (name, directory_fd)
            return os.open(
                os.readlink(link_location[0], dir_fd=link_location[1]),
                os.O_RDONLY | os.O_DIRECTORY,
                dir_fd=directory_fd,
            )


class Subdirectory:
    """A context manager that opens a directory below a Tree or a descriptor, and yields its descriptor."""

    def __init__(self, parent: object, path: str) -> None:
        """Open the directory at `path`, relative to `parent`. Raises OSError."""
        if isinstance(parent, Tree):
            self.descriptor = parent.enter(path)
        else:
            self.descriptor = os.open(path, _ENTER, dir_fd=parent)

    def __enter__(self) -> int:
        return self.descriptor

    def __exit__(self, *about: object) -> None:
        os.close(self.descriptor)


def _read_link(name: str, directory_fd: int) -> str:
    try:
        return os.readlink(name, dir_fd=directory_fd)
    except OSError as error:
        if error.errno == errno.EINVAL:
            raise NotADirectoryError(errno.ENOTDIR, "%s is not a directory" % name) from None
        raise


def _parts(path: str) -> list:
    return [part for part in path.split("/") if part not in ("", ".")]
