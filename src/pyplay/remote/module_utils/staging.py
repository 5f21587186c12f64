"""Unpack into a staging directory and move complete files into place, so that none is ever half written."""

import errno
import fcntl
import os
import stat
import tempfile

from pyplay.remote.module_utils import directories, files, trees

PREFIX = ".pyplay-unpacked-"
_ENTER = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
_ELSEWHERE = (errno.EACCES, errno.EPERM, errno.EROFS)


def remove_abandoned(directory: int) -> None:
    """Remove the unlocked stages that killed runs left in a directory."""
    for name in os.listdir(directory):
        if not name.startswith(PREFIX):
            continue
        try:
            held = os.open(name, _ENTER, dir_fd=directory)
        except OSError:
            continue
        try:
            if os.fstat(held).st_uid == os.geteuid():
                fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
                _remove(name, directory)
        except OSError:
            continue
        finally:
            os.close(held)


def _remove(name: str, directory: int) -> None:
    for attempt in range(20):
        try:
            trees.remove(name, directory)
        except FileNotFoundError:
            return
        except OSError as error:  # a program of the run that was killed still writes there
            if error.errno != errno.ENOTEMPTY or attempt == 19:
                raise
        else:
            return


class Stage:
    """A private directory that mirrors the directories of a tree; a context manager.

    Programs unpack into `path`. The directories and links that lead to the unpacked names are recreated there
    (`mirror`), so programs behave as they would in the tree. `move` then moves their output into the tree.
    """

    def __init__(self, tree: trees.Tree) -> None:
        """Create the stage inside the tree, so that files need not be copied; elsewhere if the tree is read-only."""
        self.tree = tree
        self.kept = {}  # mirrored non-directories: {(device, inode): (size, times)}
        self.directories = {}  # mirrored ones: {relative path: status}
        self.foreign = None  # a descriptor of another directory that has the stage
        self.outer = -1
        self.top = os.fstat(tree.descriptor)  # its times are applied to the tree at the end
        try:
            self.name = self._make(tree.descriptor)
        except OSError as error:
            if error.errno not in _ELSEWHERE:
                raise
            self.foreign = os.open(tempfile.gettempdir(), os.O_RDONLY | os.O_DIRECTORY)
            self.name = self._make(self.foreign)
        os.mkdir("d", 0o700, dir_fd=self.outer)
        self.descriptor = os.open("d", _ENTER, dir_fd=self.outer)
        above = tree.path if self.foreign is None else tempfile.gettempdir()
        self.path = files.descriptor_path(self.descriptor, os.path.join(above, self.name, "d"))
        self.directories["."] = None

    def _make(self, place: int) -> str:
        while True:
            name = PREFIX + os.urandom(6).hex()
            self.outer = directories.make_private(name, place)
            try:
                fcntl.flock(self.outer, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                pass  # a file system without locks
            if os.fstat(self.outer).st_nlink:
                return name
            os.close(self.outer)  # another run swept it between making and locking

    def __enter__(self) -> "Stage":
        return self

    def __exit__(self, *about: object) -> None:
        self.close()

    def close(self) -> None:
        """Remove the stage with all that was not moved."""
        place = self.tree.descriptor if self.foreign is None else self.foreign
        try:
            _remove(self.name, place)
            os.utime(self.tree.descriptor, ns=(self.top.st_atime_ns, self.top.st_mtime_ns))
        except OSError:
            pass  # the next run removes it
        for descriptor in (self.descriptor, self.outer, self.foreign):
            if descriptor is not None:
                os.close(descriptor)

    # Mirroring

    def mirror(self, path: str, whole: bool = False) -> None:
        """Recreate the directories and links that lead to `path`, which is relative to the tree.

        With `whole`, a file at the path is also mirrored, as an empty file of the same age. Raises OSError.
        """
        held, trail = [os.dup(self.tree.descriptor)], []
        parts, links = _parts(path), 0
        try:
            while parts:
                part = parts.pop(0)
                if part == "..":
                    if not trail:
                        raise OSError(errno.EXDEV, "%s points outside it" % path)
                    os.close(held.pop())
                    trail.pop()
                    continue
                status = files.lstat(part, held[-1])
                if status is None:
                    return
                inner = os.path.join(*trail, part)
                if stat.S_ISDIR(status.st_mode):
                    held.append(os.open(part, _ENTER, dir_fd=held[-1]))
                    trail.append(part)
                    self._mirror_directory(inner)
                    continue
                if not stat.S_ISLNK(status.st_mode) or (whole and not parts):
                    if parts or whole:
                        self._place(inner, status)
                    return
                text = self._mirror_link(part, held[-1], inner, len(trail), bool(parts))
                links += 1
                if text is None or links > trees.MAX_LINKS:
                    return
                parts = _parts(text) + parts
        finally:
            for descriptor in held:
                os.close(descriptor)

    def _mirror_directory(self, inner: str) -> None:
        if inner not in self.directories:
            os.mkdir(inner, 0o700, dir_fd=self.descriptor)
            self.directories[inner] = None

    def _place(self, inner: str, status: object) -> None:
        """Put an empty file in the stage, for one that is in the tree."""
        try:
            os.close(os.open(inner, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600, dir_fd=self.descriptor))
        except FileExistsError:
            return
        os.utime(inner, ns=(status.st_atime_ns, status.st_mtime_ns), dir_fd=self.descriptor)
        self._keep(inner)

    def _mirror_link(self, name: str, place: int, inner: str, depth: int, passed: bool) -> object:
        """Recreate a link and return its target, or None if it will be replaced rather than followed."""
        text = os.readlink(name, dir_fd=place)
        inside = self.tree.inside(text)
        if inside is not None:
            text = os.path.join("../" * depth, inside) or "."
        text = os.path.normpath(text)  # `a/..` could lead anywhere once `a` has become a link, too
        if os.path.isabs(text) or not self.tree.stays(text, depth):
            if passed:
                raise OSError(errno.EXDEV, "its link %s points outside it" % inner)
            return None
        try:
            os.symlink(text, inner, dir_fd=self.descriptor)
        except FileExistsError:
            pass
        else:
            self._keep(inner)
        return text

    def mirror_file(self, path: str) -> None:
        """If possible, link a tree file into the stage, so that new hard links can refer to it."""
        above, name = os.path.split(path)
        try:
            self.mirror(path)
            place = self.tree.enter(above)
        except OSError:
            return  # the program will report the missing file
        try:
            status = files.lstat(name, place)
            if status is not None and stat.S_ISREG(status.st_mode):
                os.link(name, path, src_dir_fd=place, dst_dir_fd=self.descriptor, follow_symlinks=False)
                self._keep(path)
        except OSError:
            return  # as above
        finally:
            os.close(place)

    def copy(self, path: str) -> bool:
        """Copy a file or link of the tree into the stage, for a program to edit; return whether there is one.

        The path must have been mirrored. Raises OSError.
        """
        above, name = os.path.split(path)
        stage = trees.Tree(self.path, True, self.descriptor)
        try:
            with stage, trees.Subdirectory(stage, above) as target, trees.Subdirectory(self.tree, above) as source:
                _copy(name, source, target)
        except FileNotFoundError:
            return False
        return True

    def _keep(self, inner: str) -> None:
        status = os.lstat(inner, dir_fd=self.descriptor)
        self.kept[status.st_dev, status.st_ino] = _print(status)

    def copy_attributes(self, occupied: bool = False) -> None:
        """Copy the tree's directory attributes to their mirrors, because new files inherit from them.

        With `occupied`, non-empty directories get non-empty mirrors, which matters to some tar options.
        """
        for inner in sorted(self.directories, key=len, reverse=True):
            with trees.Subdirectory(self.tree, inner) as real:
                status = os.fstat(real)
                copy = os.open(inner, _ENTER, dir_fd=self.descriptor)
                try:
                    if occupied and inner != "." and os.listdir(real):
                        self._place(os.path.join(inner, PREFIX), status)
                    files.copy_attributes(real, copy, status)
                    self.directories[inner] = os.fstat(copy)
                finally:
                    os.close(copy)

    # Moving

    def move(self) -> None:
        """Rename the new files into the tree. Raises OSError, if possible before moving any."""
        for work in (self._check, self._merge):
            self._walk(self.descriptor, self.tree.descriptor, ".", work)

    def _walk(self, source: int, target: int, inner: str, work: object) -> None:
        now = os.fstat(source)
        if work == self._merge and os.geteuid() != 0:
            os.fchmod(source, 0o700)  # the archive's mode may forbid moving files out of it
        for name in sorted(os.listdir(source)):
            status = os.lstat(name, dir_fd=source)
            if self.kept.get((status.st_dev, status.st_ino)) == _print(status):
                continue
            work(name, status, source, target, os.path.normpath(os.path.join(inner, name)))
        if work == self._merge:
            self._give_attributes(now, target, inner)

    def _into(self, name: str, source: int, target: int, inner: str, work: object) -> None:
        from_here = os.open(name, _ENTER, dir_fd=source)
        try:
            to_there = os.open(name, _ENTER, dir_fd=target)
            try:
                self._walk(from_here, to_there, inner, work)
            finally:
                os.close(to_there)
        finally:
            os.close(from_here)

    def _check(self, name: str, status: object, source: int, target: int, inner: str) -> None:
        """Raise OSError if a file would replace a directory that is not empty."""
        there = files.lstat(name, target)
        if there is None or not stat.S_ISDIR(there.st_mode):
            return
        if stat.S_ISDIR(status.st_mode):
            self._into(name, source, target, inner, self._check)
            return
        held = os.open(name, _ENTER, dir_fd=target)
        try:
            if os.listdir(held):
                raise OSError(errno.EISDIR, "%s is a non-empty directory" % inner)
        finally:
            os.close(held)

    def _merge(self, name: str, status: object, source: int, target: int, inner: str) -> None:
        there = files.lstat(name, target)
        if there is not None and stat.S_ISDIR(there.st_mode):
            if stat.S_ISDIR(status.st_mode):
                self._into(name, source, target, inner, self._merge)
                return
            os.rmdir(name, dir_fd=target)
        elif there is not None and stat.S_ISDIR(status.st_mode):
            os.unlink(name, dir_fd=target)
        try:
            _rename(name, status, source, target)
        except OSError as error:
            if error.errno != errno.EXDEV:
                raise
            self._carry(name, status, source, target)

    def _carry(self, name: str, status: object, source: int, target: int) -> None:
        """Copy to another file system, beside the target, and rename it there."""
        if stat.S_ISDIR(status.st_mode):
            os.mkdir(name, 0o700, dir_fd=target)
            self._into(name, source, target, "/", self._merge)
            with trees.Subdirectory(source, name) as old, trees.Subdirectory(target, name) as new:
                files.copy_attributes(old, new, status)
            return
        if stat.S_ISREG(status.st_mode):
            _copy(name, source, target)
            return
        beside = files.temporary_prefix(name) + os.urandom(6).hex()
        if stat.S_ISLNK(status.st_mode):
            os.symlink(os.readlink(name, dir_fd=source), beside, dir_fd=target)
        else:
            os.mknod(beside, status.st_mode, status.st_rdev, dir_fd=target)
        if os.geteuid() == 0:
            os.chown(beside, status.st_uid, status.st_gid, dir_fd=target, follow_symlinks=False)
        os.rename(beside, name, src_dir_fd=target, dst_dir_fd=target)

    def _give_attributes(self, now: object, target: int, inner: str) -> None:
        """Apply to a tree directory the attribute changes that the program made to its mirror."""
        was = self.directories.get(inner)
        if was is None:
            return
        if (was.st_uid, was.st_gid) != (now.st_uid, now.st_gid):
            os.fchown(target, now.st_uid, now.st_gid)
        if was.st_mode != now.st_mode:
            os.fchmod(target, stat.S_IMODE(now.st_mode))
        if was.st_mtime_ns != now.st_mtime_ns:
            if inner == ".":
                self.top = now
            try:
                os.utime(target, ns=(now.st_atime_ns, now.st_mtime_ns))
            except PermissionError:
                pass


def _copy(name: str, source: int, target: int) -> None:
    """Copy a file with its attributes, or a link, from one held directory to another. Raises OSError."""
    if stat.S_ISLNK(os.lstat(name, dir_fd=source).st_mode):
        os.symlink(os.readlink(name, dir_fd=source), name, dir_fd=target)
        return
    held = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=source)
    try:
        status = os.fstat(held)
        if not stat.S_ISREG(status.st_mode):
            raise OSError(errno.EINVAL, "%s is not a regular file" % name)
        beside = files.Replacement(name, follow=False, directory=target)
        with open(held, "rb", buffering=0, closefd=False) as stream, beside as new:
            files.copy_stream(stream, new)
            new.commit_as(files.descriptor_path(held, ""), status)
    finally:
        os.close(held)


def _rename(name: str, status: object, source: int, target: int) -> None:
    """Rename into another directory. A read-only directory needs write permission to be moved."""
    mode = stat.S_IMODE(status.st_mode)
    if not stat.S_ISDIR(status.st_mode) or mode & 0o200 or os.geteuid() == 0:
        os.rename(name, name, src_dir_fd=source, dst_dir_fd=target)
        return
    held = os.open(name, _ENTER, dir_fd=source)
    try:
        os.fchmod(held, mode | 0o200)
        os.rename(name, name, src_dir_fd=source, dst_dir_fd=target)
    finally:
        os.fchmod(held, mode)
        os.close(held)


def _print(status: object) -> tuple:
    """Return a fingerprint that detects writes to a file, even with coarse change times."""
    return status.st_ctime_ns, status.st_mtime_ns, status.st_size


def _parts(path: str) -> list:
    return [part for part in path.split("/") if part not in ("", ".")]
