"""Let a program write into a staging directory, then move the finished files into place.

The modules `unarchive` and `patch` use this, so that no file is ever seen half written.

The *tree* is the real destination directory. The *stage* is a private directory in which the program runs. The tree's
relevant directories and symlinks are recreated in the stage, so that the program behaves as it would in the tree. These
copies are called *mirrors*.
"""

import errno
import fcntl
import os
import stat

from pyplay.remote.module_utils import directories, file_attributes, files, replacing, scratch, temporaries, trees
from pyplay.remote.module_utils.module import ModuleFailed

PREFIX = ".pyplay-unpacked-"
_OPEN_DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
_NOT_WRITABLE = (errno.EACCES, errno.EPERM, errno.EROFS)


def remove_abandoned(directory: int) -> None:
    """Remove the stages that killed runs left in a directory. A locked stage is still in use, so it is kept."""
    for name in temporaries.names_in(directory):
        if not name.startswith(PREFIX):
            continue
        try:
            fd = os.open(name, _OPEN_DIRECTORY, dir_fd=directory)
        except OSError:
            continue
        try:
            if os.fstat(fd).st_uid == os.geteuid():
                fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
                _remove(name, directory)
        except OSError:
            continue
        finally:
            os.close(fd)


def _remove(name: str, directory: int) -> None:
    for attempt in range(20):
        try:
            trees.remove(name, directory, unlock=True)
        except FileNotFoundError:
            return
        except OSError as error:  # a killed run may have left a program that still writes there
            if error.errno != errno.ENOTEMPTY or attempt == 19:
                raise
        else:
            return


class Stage:
    """A context manager for a stage.

    First call `mirror` for each file that the program will write. Then run the program in the directory `self.path`,
    and finally call `move`.
    """

    def __init__(self, tree: trees.Tree) -> None:
        """Create the stage inside the tree, so that files can be renamed into place.

        If the tree is not writable, the stage goes into the temporary directory instead.
        """
        self.tree = tree
        # {(device, inode): fingerprint} of the mirrored files, to distinguish them from the program's output
        self.mirrored_files = {}
        self.directories = {}  # the mirrored directories: {relative path: stat result}
        self.fallback_directory = None  # the file descriptor of the stage's parent, if that is not the tree
        # A private, locked directory. The stage is its subdirectory "d", so it stays private even if its own mode
        # changes.
        self.private_fd = -1
        self._has_moved = False  # whether `move` has changed the tree
        self._current = "."  # the entry that `move` works on
        self.tree_stat = os.fstat(tree.fd)  # `close` restores the tree's times from this
        try:
            self.name = self._make(tree.fd)
        except OSError as error:
            if error.errno not in _NOT_WRITABLE:
                raise
            self.fallback_directory = os.open(scratch.directory(), os.O_RDONLY | os.O_DIRECTORY)
            self.name = self._make(self.fallback_directory)
        os.mkdir("d", 0o700, dir_fd=self.private_fd)
        self.fd = os.open("d", _OPEN_DIRECTORY, dir_fd=self.private_fd)
        parent_path = tree.path if self.fallback_directory is None else scratch.directory()
        self.path = files.descriptor_path(self.fd, os.path.join(parent_path, self.name, "d"))
        self.directories["."] = None
        # Whether all that is mirrored so far can be listed, and filled by renaming. Otherwise `move` has to copy.
        self.is_near = self.fallback_directory is None and self._reaches(tree.fd)

    def _reaches(self, directory_fd: int) -> bool:
        """Whether a directory is readable and on the stage's mount. Linux compares mounts before it looks for names."""
        try:
            os.rename(PREFIX + "none", PREFIX + "none", src_dir_fd=self.private_fd, dst_dir_fd=directory_fd)
        except OSError as error:
            if error.errno == errno.EXDEV:
                return False
        return os.fstat(directory_fd).st_dev == os.fstat(self.fd).st_dev and os.access(
            ".", os.R_OK, dir_fd=directory_fd
        )

    def _make(self, directory_fd: int) -> str:
        """Create a private directory in `directory_fd`, open and lock it as `self.private_fd`, and return its name."""
        while True:
            name = PREFIX + os.urandom(6).hex()
            self.private_fd = directories.make_private(name, directory_fd)
            try:
                fcntl.flock(self.private_fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                pass  # a file system without locks
            if os.fstat(self.private_fd).st_nlink:
                return name
            os.close(self.private_fd)  # another run removed it as abandoned before it was locked

    def __enter__(self) -> "Stage":
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def close(self) -> None:
        """Remove the stage, including any files that were not moved."""
        directory_fd = self.tree.fd if self.fallback_directory is None else self.fallback_directory
        try:
            _remove(self.name, directory_fd)
            os.utime(self.tree.fd, ns=(self.tree_stat.st_atime_ns, self.tree_stat.st_mtime_ns))
        except OSError:
            pass  # the next run removes it
        for fd in (self.fd, self.private_fd, self.fallback_directory):
            if fd is not None:
                os.close(fd)

    # Mirroring

    def mirror(self, path: str, include_file: bool = False) -> None:
        """Recreate in the stage the directories and symlinks that lead to `path`, which is relative to the tree.

        If `include_file` is true, an existing file at `path` is mirrored too, as an empty file with the same times.
        Raises OSError.
        """
        open_directories, walked_parts = [os.dup(self.tree.fd)], []
        parts, links = _parts(path), 0
        try:
            while parts:
                part = parts.pop(0)
                if part == "..":
                    if not walked_parts:
                        raise OSError(errno.EXDEV, "%s points outside it" % path)
                    os.close(open_directories.pop())
                    walked_parts.pop()
                    continue
                file_stat = files.lstat(part, open_directories[-1])
                if file_stat is None:
                    return
                relative_path = os.path.join(*walked_parts, part)
                if stat.S_ISDIR(file_stat.st_mode):
                    open_directories.append(trees.open_for_entries(part, _OPEN_DIRECTORY, open_directories[-1]))
                    walked_parts.append(part)
                    self._mirror_directory(relative_path, open_directories[-1])
                    continue
                if not stat.S_ISLNK(file_stat.st_mode) or (include_file and not parts):
                    if parts or include_file:
                        self._add_placeholder(relative_path, file_stat)
                    return
                link_target = self._mirror_link(part, open_directories[-1], relative_path, bool(parts))
                links += 1
                if link_target is None or links > trees.MAX_LINKS:
                    return
                parts = _parts(link_target) + parts
        finally:
            for fd in open_directories:
                os.close(fd)

    def _mirror_directory(self, relative_path: str, real_fd: int) -> None:
        if relative_path not in self.directories:
            os.mkdir(relative_path, 0o700, dir_fd=self.fd)
            self.directories[relative_path] = None
            self.is_near = self.is_near and self._reaches(real_fd)

    def _add_placeholder(self, relative_path: str, file_stat: object) -> None:
        """Create an empty file in the stage that stands for a file in the tree, and has the same times."""
        try:
            os.close(os.open(relative_path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600, dir_fd=self.fd))
        except FileExistsError:
            return
        os.utime(relative_path, ns=(file_stat.st_atime_ns, file_stat.st_mtime_ns), dir_fd=self.fd)
        self._remember_mirrored(relative_path)

    def _mirror_link(self, name: str, directory_fd: int, relative_path: str, is_traversed: bool) -> object:
        """Recreate a symlink of the tree in the stage, and return its target.

        A link that points outside the tree is not mirrored. If the path continues through that link (`is_traversed`),
        this raises OSError. Otherwise it returns None, because the program will replace the link and not follow it.
        """
        parent = os.path.join(os.path.realpath(self.tree.path), os.path.dirname(relative_path))
        inside = self.tree.inside(os.path.join(parent, os.readlink(name, dir_fd=directory_fd)))
        if inside is None:
            if is_traversed:
                raise OSError(errno.EXDEV, "its link %s points outside it" % relative_path)
            return None
        # This has no `a/..`, which could lead anywhere if the program turns `a` into a symlink.
        link_target = os.path.relpath("/" + inside, "/" + os.path.dirname(relative_path))
        try:
            os.symlink(link_target, relative_path, dir_fd=self.fd)
        except FileExistsError:
            pass
        else:
            self._remember_mirrored(relative_path)
        return link_target

    def mirror_file(self, path: str) -> None:
        """Hard-link a file of the tree into the stage if possible, so that the program can make more links to it."""
        parent_path, name = os.path.split(path)
        try:
            self.mirror(path)
            directory_fd = self.tree.enter(parent_path)
        except OSError:
            return  # the program will report the missing file
        try:
            file_stat = files.lstat(name, directory_fd)
            if file_stat is not None and stat.S_ISREG(file_stat.st_mode):
                os.link(name, path, src_dir_fd=directory_fd, dst_dir_fd=self.fd, follow_symlinks=False)
                self._remember_mirrored(path)
        except OSError:
            return  # the program will report the missing file
        finally:
            os.close(directory_fd)

    def copy(self, path: str) -> bool:
        """Copy a file or symlink from the tree into the stage, for a program to edit. Returns False if it is missing.

        `mirror` must have been called for the path. Raises OSError.
        """
        parent_path, name = os.path.split(path)
        stage = trees.Tree(self.path, True, self.fd)
        try:
            with stage, trees.Subdirectory(stage, parent_path) as target, trees.Subdirectory(
                self.tree, parent_path
            ) as source:
                _copy(name, source, target)
        except FileNotFoundError:
            return False
        return True

    def _remember_mirrored(self, relative_path: str) -> None:
        file_stat = os.lstat(relative_path, dir_fd=self.fd)
        self.mirrored_files[file_stat.st_dev, file_stat.st_ino] = _fingerprint(file_stat)

    def copy_attributes(self, keep_nonempty: bool = False) -> None:
        """Copy the attributes of the tree's directories to their mirrors, because new files inherit from them.

        If `keep_nonempty` is true, the mirror of a non-empty directory gets a placeholder file. Some tar options treat
        empty directories differently.
        """
        for relative_path in sorted(self.directories, key=len, reverse=True):
            with trees.Subdirectory(self.tree, relative_path) as real:
                file_stat = os.fstat(real)
                copy = os.open(relative_path, _OPEN_DIRECTORY, dir_fd=self.fd)
                try:
                    if keep_nonempty and relative_path != "." and os.listdir(real):
                        self._add_placeholder(os.path.join(relative_path, PREFIX), file_stat)
                    file_attributes.copy_attributes(real, copy, file_stat)
                    self.directories[relative_path] = os.fstat(copy)
                finally:
                    os.close(copy)

    # Moving

    def move(self) -> None:
        """Rename the new files into the tree. Raises ModuleFailed, with `changed` if some files have moved.

        A first pass looks for conflicts, so that most errors are raised before any file has moved.
        """
        try:
            for visit in (self._check, self._merge):
                self._walk(self.fd, self.tree.fd, ".", visit)
        except OSError as error:
            path = files.absolute(os.path.join(self.tree.path, self._current))
            text = "cannot change %s: %s" % (path, error.strerror or error)
            raise ModuleFailed(text, {"changed": self._has_moved}) from None

    def _walk(self, source: int, target: int, relative_path: str, visit: object) -> None:
        """Call `visit` for each entry that the program wrote in the stage's directory `relative_path`.

        `source` and `target` are the file descriptors of that directory in the stage and in the tree.
        """
        mirror_stat = os.fstat(source)
        if visit == self._merge and os.geteuid() != 0:
            os.fchmod(source, 0o700)  # the program may have made this directory read-only
        for name in sorted(os.listdir(source)):
            file_stat = os.lstat(name, dir_fd=source)
            if self.mirrored_files.get((file_stat.st_dev, file_stat.st_ino)) == _fingerprint(file_stat):
                continue
            self._current = os.path.normpath(os.path.join(relative_path, name))
            visit(name, file_stat, source, target, self._current)
        self._current = relative_path
        if visit == self._merge:
            self._apply_attribute_changes(mirror_stat, target, relative_path)
        else:
            self._check_mode(mirror_stat, target, relative_path)

    def _descend(self, name: str, source: int, target: int, relative_path: str, visit: object) -> None:
        inner_source = os.open(name, _OPEN_DIRECTORY, dir_fd=source)
        try:
            inner_target = os.open(name, _OPEN_DIRECTORY, dir_fd=target)
            try:
                self._walk(inner_source, inner_target, relative_path, visit)
            finally:
                os.close(inner_target)
        finally:
            os.close(inner_source)

    def _check(self, name: str, file_stat: object, source: int, target: int, relative_path: str) -> None:
        """Raise OSError if a file would go into a read-only directory, or replace a directory that is not empty."""
        existing = files.lstat(name, target)
        is_over_directory = existing is not None and stat.S_ISDIR(existing.st_mode)
        if is_over_directory and stat.S_ISDIR(file_stat.st_mode):
            self._descend(name, source, target, relative_path, self._check)
            return
        if not os.access(".", os.W_OK, dir_fd=target):
            raise OSError(errno.EACCES, "Permission denied: its directory cannot be written to")
        if not is_over_directory:
            return
        fd = os.open(name, _OPEN_DIRECTORY, dir_fd=target)
        try:
            if os.listdir(fd):
                raise OSError(errno.EISDIR, "%s is a non-empty directory" % relative_path)
        finally:
            os.close(fd)

    def _check_mode(self, mirror_stat: object, target: int, relative_path: str) -> None:
        """Raise OSError if the program has changed the mode of a mirror whose real directory is another user's."""
        before, owner = self.directories.get(relative_path), os.fstat(target).st_uid
        if before is not None and before.st_mode != mirror_stat.st_mode and os.geteuid() not in (0, owner):
            text = "Operation not permitted: only its owner %s can give it the mode %04o"
            raise OSError(errno.EPERM, text % (files.user_name(owner), stat.S_IMODE(mirror_stat.st_mode)))

    def _merge(self, name: str, file_stat: object, source: int, target: int, relative_path: str) -> None:
        existing = files.lstat(name, target)
        if existing is not None and stat.S_ISDIR(existing.st_mode):
            if stat.S_ISDIR(file_stat.st_mode):
                self._descend(name, source, target, relative_path, self._merge)
                return
            os.rmdir(name, dir_fd=target)
        elif existing is not None and stat.S_ISDIR(file_stat.st_mode):
            os.unlink(name, dir_fd=target)
        try:
            _rename(name, file_stat, source, target)
        except OSError as error:
            if error.errno != errno.EXDEV:
                raise
            self._copy_across(name, file_stat, source, target)
        self._has_moved = True

    def _copy_across(self, name: str, file_stat: object, source: int, target: int) -> None:
        """Move an entry to another file system, by copying it to a temporary name there and renaming it."""
        if stat.S_ISDIR(file_stat.st_mode):
            os.mkdir(name, 0o700, dir_fd=target)
            self._descend(name, source, target, "/", self._merge)
            with trees.Subdirectory(source, name) as old, trees.Subdirectory(target, name) as new:
                file_attributes.copy_attributes(old, new, file_stat)
            return
        if stat.S_ISREG(file_stat.st_mode):
            _copy(name, source, target)
            return
        temporary = temporaries.temporary_prefix(name) + os.urandom(6).hex()
        if stat.S_ISLNK(file_stat.st_mode):
            os.symlink(os.readlink(name, dir_fd=source), temporary, dir_fd=target)
        else:
            os.mknod(temporary, file_stat.st_mode, file_stat.st_rdev, dir_fd=target)
        if os.geteuid() == 0:
            os.chown(temporary, file_stat.st_uid, file_stat.st_gid, dir_fd=target, follow_symlinks=False)
        os.rename(temporary, name, src_dir_fd=target, dst_dir_fd=target)

    def _apply_attribute_changes(self, mirror_stat: object, target: int, relative_path: str) -> None:
        """If the program changed a mirror's owner, mode or times, make the same change to the real directory."""
        before = self.directories.get(relative_path)
        if before is None:
            return
        if (before.st_uid, before.st_gid) != (mirror_stat.st_uid, mirror_stat.st_gid):
            os.fchown(target, mirror_stat.st_uid, mirror_stat.st_gid)
        if before.st_mode != mirror_stat.st_mode:
            os.fchmod(target, stat.S_IMODE(mirror_stat.st_mode))
        if before.st_mtime_ns != mirror_stat.st_mtime_ns:
            if relative_path == ".":
                self.tree_stat = mirror_stat
            try:
                os.utime(target, ns=(mirror_stat.st_atime_ns, mirror_stat.st_mtime_ns))
            except PermissionError:
                pass


def _copy(name: str, source: int, target: int) -> None:
    """Copy a file with its attributes, or a symlink. `source` and `target` are open directories. Raises OSError."""
    if stat.S_ISLNK(os.lstat(name, dir_fd=source).st_mode):
        os.symlink(os.readlink(name, dir_fd=source), name, dir_fd=target)
        return
    fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=source)
    try:
        file_stat = os.fstat(fd)
        if not stat.S_ISREG(file_stat.st_mode):
            raise OSError(errno.EINVAL, "%s is not a regular file" % name)
        replacement = replacing.Replacement(name, follow=False, directory=target)
        with open(fd, "rb", buffering=0, closefd=False) as stream, replacement as new:
            replacing.copy_stream(stream, new)
            new.commit_as(files.descriptor_path(fd, ""), file_stat)
    finally:
        os.close(fd)


def _rename(name: str, file_stat: object, source: int, target: int) -> None:
    """Move an entry to another directory. A read-only directory is made writable meanwhile, as rename requires."""
    mode = stat.S_IMODE(file_stat.st_mode)
    if not stat.S_ISDIR(file_stat.st_mode) or mode & 0o200 or os.geteuid() == 0:
        os.rename(name, name, src_dir_fd=source, dst_dir_fd=target)
        return
    fd = os.open(name, _OPEN_DIRECTORY, dir_fd=source)
    try:
        os.fchmod(fd, mode | 0o200)
        os.rename(name, name, src_dir_fd=source, dst_dir_fd=target)
    finally:
        os.fchmod(fd, mode)
        os.close(fd)


def _fingerprint(file_stat: object) -> tuple:
    """Return a value that changes when the file is written to, even on a file system with coarse timestamps."""
    return file_stat.st_ctime_ns, file_stat.st_mtime_ns, file_stat.st_size


def _parts(path: str) -> list:
    return [part for part in path.split("/") if part not in ("", ".")]
