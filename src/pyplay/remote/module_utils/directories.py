"""Opening and making directories in places where another user may swap names or plant links."""

import errno
import os
import stat

from pyplay.remote.module_utils import files, trees


def make_private(name: str, parent: object = None) -> int:
    """Make a directory that only this user can write to, and return a descriptor of it. Raises OSError.

    No system call makes and opens a directory in one step, so the owner of the parent can swap in another one.
    """
    os.mkdir(name, 0o700, dir_fd=parent)
    held = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)
    try:
        if _is_private(held) and not os.listdir(held):
            return os.dup(held)
    finally:
        os.close(held)
    raise OSError(errno.EBUSY, "another process replaced the new directory %s" % name)


def _is_private(directory: int) -> bool:
    status = os.fstat(directory)
    if status.st_uid == os.geteuid() and not status.st_mode & 0o022:
        return True
    # NFS with root_squash, vfat and shared folders choose owner and mode themselves: compare with a new file's.
    name = ".pyplay-" + os.urandom(6).hex()
    held = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600, dir_fd=directory)
    probe = os.fstat(held)
    os.close(held)
    os.unlink(name, dir_fd=directory)
    return probe.st_uid == status.st_uid and (not status.st_mode & 0o022 or stat.S_IMODE(probe.st_mode) != 0o600)


class UserDirectory:
    """A directory in which root makes files for a user, such as ~/.ssh; a context manager that yields its descriptor.

    A link on the way that a user owns, or could have moved there, must lead to a directory of that user. Otherwise
    `ln -s /root/.ssh ~/.ssh` would make root hand over its own keys. The descriptor is None if there is no directory.
    """

    def __init__(self, path: str, create: object = None) -> None:
        """Open `path`; with `create`, a `files.WantedAttributes`, create any missing directories.

        Raises OSError, ModuleFailed.
        """
        self._links = {}  # {user who controls a link that was followed: its path}
        self._path = "/" if os.path.isabs(path) else "."
        self.descriptor = files.open_directory(self._path)
        try:
            self._walk(path.split("/"), create)
        except BaseException as error:
            self.close()
            if create is not None or not isinstance(error, FileNotFoundError):
                raise

    def __enter__(self) -> object:
        return self.descriptor

    def __exit__(self, *about: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the descriptor."""
        if self.descriptor is not None:
            os.close(self.descriptor)
            self.descriptor = None

    def _walk(self, parts: list, create: object) -> None:
        followed = 0
        while parts:
            part = parts.pop(0) or "."
            status = files.lstat(part, self.descriptor)
            if status is None and create is not None:
                self._check()
                files.make_directories(
                    os.path.join(files.descriptor_path(self.descriptor, self._path), part), 0o700, create
                )
            if status is None or not stat.S_ISLNK(status.st_mode):
                self._enter(part)
                continue
            followed += 1
            if followed > trees.MAX_LINKS:
                raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
            for user in {status.st_uid, os.fstat(self.descriptor).st_uid} - {0}:
                self._links[user] = os.path.normpath(os.path.join(self._path, part))
            target = os.readlink(part, dir_fd=self.descriptor)
            parts[:0] = (["/"] if os.path.isabs(target) else []) + target.split("/")
        self._check()

    def _enter(self, name: str) -> None:
        flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
        inner = os.open(name, flags, dir_fd=self.descriptor)
        self.close()
        self.descriptor, self._path = inner, os.path.join(self._path, name)

    def _check(self) -> None:
        for user, link in self._links.items():
            if os.geteuid() == 0 and user != os.fstat(self.descriptor).st_uid:
                text = "user %s controls the link %s, which points to another user's directory"
                raise OSError(errno.EPERM, text % (files.user_name(user), link))


def _read_as(entry: object, path: str) -> bytes:
    """Return a file's content, read with the rights of the user with passwd `entry` if we are root. Raises OSError."""
    if os.geteuid() != 0 or entry is None:
        return files.read_bytes(path)
    group, groups = os.getegid(), os.getgroups()
    try:
        os.initgroups(entry.pw_name, entry.pw_gid)
        os.setegid(entry.pw_gid)
        os.seteuid(entry.pw_uid)
        return files.read_bytes(path)
    finally:
        os.seteuid(0)
        os.setegid(group)
        os.setgroups(groups)


def read_for(entry: object, path: str, directory: int) -> tuple:
    """Return (`files.Original`, content) of a user's file in an open directory; the content is None if there is none.

    The user may have made a link, symbolic or hard, to a file that only root may read. Those are read with the user's
    rights, and have no `Original`. Raises OSError.
    """
    try:
        original = files.Original(path, False, directory)
    except OSError as error:
        if error.errno != errno.ELOOP:
            raise
    else:
        if original.data is None or os.fstat(original.descriptor).st_nlink <= 1:
            return original, original.data
    try:
        return None, _read_as(entry, path)
    except FileNotFoundError:
        return None, None
