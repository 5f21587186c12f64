"""Operate on directory trees through descriptors, so that a link cannot redirect them."""

import errno
import os
import stat

from pyplay.remote.module_utils import files

MAX_LINKS = 40
"""As in Linux, more links than this in one path count as a loop."""
_ENTER = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW


def remove(path: str, directory: object = None) -> None:
    """Remove `path` recursively, without following links. Raises OSError.

    A relative path counts from the descriptor `directory`, if given.
    """
    above, name = os.path.split(path.rstrip("/"))
    place = files.open_directory(above, directory)
    try:
        _remove(name, place)
    finally:
        os.close(place)


def _remove(name: str, place: int) -> None:
    if not stat.S_ISDIR(os.lstat(name, dir_fd=place).st_mode):
        os.unlink(name, dir_fd=place)
        return
    try:
        inner = os.open(name, _ENTER, dir_fd=place)
    except PermissionError:
        os.rmdir(name, dir_fd=place)  # an empty one need not be read
        return
    try:
        for entry in os.listdir(inner):
            try:
                _remove(entry, inner)
            except FileNotFoundError:
                continue  # another process created it first
    finally:
        os.close(inner)
    os.rmdir(name, dir_fd=place)


class Tree:
    """An open directory below which files are changed; a context manager.

    Links in it are followed only if they stay inside it, or if root or this user created them. Otherwise anyone with
    write access could redirect changes to any directory. With `strict`, links to the outside are never followed.
    """

    def __init__(self, path: str, strict: bool = False, held: object = None) -> None:
        """Hold the directory at `path`; `held` is a descriptor of it, if there is one already. Raises OSError."""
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
        """Return a descriptor of the directory at `path`, relative to the tree. Raises OSError; close it."""
        held = [os.dup(self.descriptor)]  # from the top down to where we are
        try:
            parts, links = _parts(path), 0
            while parts:
                part = parts.pop(0)
                if part == "..":
                    if len(held) == 1:
                        raise OSError(errno.EXDEV, "%s points outside it" % path)
                    os.close(held.pop())
                    continue
                try:
                    held.append(os.open(part, _ENTER, dir_fd=held[-1]))
                    continue
                except OSError as error:
                    if error.errno not in (errno.ELOOP, errno.ENOTDIR):
                        raise
                links += 1
                if links > MAX_LINKS:
                    raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
                text = _read_link(part, held[-1])
                inside = self.inside(text)
                if inside is not None:
                    parts = _parts(inside) + parts
                    while len(held) > 1:
                        os.close(held.pop())
                elif not os.path.isabs(text) and self.stays(text, len(held) - 1):
                    parts = _parts(text) + parts
                else:
                    held.append(self._outside(part, held[-1]))
            return held.pop()
        finally:
            for descriptor in held:
                os.close(descriptor)

    def inside(self, text: str) -> object:
        """Return an absolute path relative to the tree, or None if it is outside."""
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

    def _outside(self, name: str, place: int) -> int:
        with files.FileHandle(name, place) as link:
            if self.strict or link.status.st_uid not in (0, os.geteuid()):
                raise OSError(errno.EXDEV, "its link %s points outside it and belongs to another user" % name)
            this = ("", link.descriptor) if link.descriptor >= 0 else (name, place)
            return os.open(os.readlink(this[0], dir_fd=this[1]), os.O_RDONLY | os.O_DIRECTORY, dir_fd=place)


class Subdirectory:
    """The descriptor of a directory below a tree, or below a descriptor; a context manager. Raises OSError."""

    def __init__(self, above: object, path: str) -> None:
        """Enter the directory at `path`."""
        if isinstance(above, Tree):
            self.descriptor = above.enter(path)
        else:
            self.descriptor = os.open(path, _ENTER, dir_fd=above)

    def __enter__(self) -> int:
        return self.descriptor

    def __exit__(self, *about: object) -> None:
        os.close(self.descriptor)


def _read_link(name: str, place: int) -> str:
    try:
        return os.readlink(name, dir_fd=place)
    except OSError as error:
        if error.errno == errno.EINVAL:
            raise NotADirectoryError(errno.ENOTDIR, "%s is not a directory" % name) from None
        raise


def _parts(path: str) -> list:
    return [part for part in path.split("/") if part not in ("", ".")]
