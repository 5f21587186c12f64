"""Safely open and create directories in places where another user could rename entries or plant symlinks.

This matters when a module runs as root and works in a directory such as a user's home.
"""

import errno
import os
import stat

from pyplay.remote.module_utils import files, parents, replacing, trees


def make_private(name: str, parent: object = None) -> int:
    """Create a directory that only the current user can write to, and return a file descriptor for it. Raises OSError.

    No system call creates and opens a directory in one step, so the owner of the parent could swap in another directory
    in between. This function therefore checks that the directory it opened is private and empty.
    """
    os.mkdir(name, 0o700, dir_fd=parent)
    fd = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)
    try:
        if _is_private(fd) and not os.listdir(fd):
            return os.dup(fd)
    finally:
        os.close(fd)
    raise OSError(errno.EBUSY, "another process replaced the new directory %s" % name)


def _is_private(directory: int) -> bool:
    file_stat = os.fstat(directory)
    if file_stat.st_uid == os.geteuid() and not file_stat.st_mode & 0o022:
        return True
    # Some file systems (NFS with root_squash, vfat, shared folders) choose the owner and mode themselves. Create a file
    # to see what they choose, and compare the directory with that.
    name = ".pyplay-" + os.urandom(6).hex()
    fd = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600, dir_fd=directory)
    probe = os.fstat(fd)
    os.close(fd)
    os.unlink(name, dir_fd=directory)
    return probe.st_uid == file_stat.st_uid and (not file_stat.st_mode & 0o022 or stat.S_IMODE(probe.st_mode) != 0o600)


class UserDirectory:
    """A context manager that opens a directory in which root creates files for a user, such as ~/.ssh.

    It yields the directory's file descriptor, or None if the directory does not exist.

    A user *controls* a symlink if the user owns the link or the directory that contains it. If the path goes through a
    link that a user controls, the path must end in a directory of that same user. Otherwise, `ln -s /root/.ssh ~/.ssh`
    would trick root into handing over its own keys.
    """

    def __init__(self, path: str, create: object = None) -> None:
        """Open `path`. If `create` is a `WantedAttributes`, create missing directories with those attributes.

        Raises OSError or ModuleFailed.
        """
        self._links = {}  # the links followed so far, as {uid of the controlling user: path of the link}
        self._path = "/" if os.path.isabs(path) else "."
        self.fd = files.open_directory(self._path)
        try:
            self._walk(path.split("/"), create)
        except BaseException as error:
            self.close()
            if create is not None or not isinstance(error, FileNotFoundError):
                raise

    def __enter__(self) -> object:
        return self.fd

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the descriptor."""
        if self.fd is not None:
            os.close(self.fd)
            self.fd = None

    def _walk(self, parts: list, create: object) -> None:
        """Open the path components in `parts` one by one. Symlinks are resolved here, to record who controls them."""
        followed = 0
        while parts:
            part = parts.pop(0) or "."
            file_stat = files.lstat(part, self.fd)
            if file_stat is None and create is not None:
                self._check_link_owners()
                parents.make_directories(os.path.join(files.descriptor_path(self.fd, self._path), part), 0o700, create)
            if file_stat is None or not stat.S_ISLNK(file_stat.st_mode):
                self._enter(part)
                continue
            followed += 1
            if followed > trees.MAX_LINKS:
                raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
            for user in {file_stat.st_uid, os.fstat(self.fd).st_uid} - {0}:
                self._links[user] = os.path.normpath(os.path.join(self._path, part))
            target = os.readlink(part, dir_fd=self.fd)
            parts[:0] = (["/"] if os.path.isabs(target) else []) + target.split("/")
        self._check_link_owners()

    def _enter(self, name: str) -> None:
        flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
        inner = os.open(name, flags, dir_fd=self.fd)
        self.close()
        self.fd, self._path = inner, os.path.join(self._path, name)

    def _check_link_owners(self) -> None:
        """Raise OSError if a user who controls one of the followed links does not own the open directory.

        The check applies only if we are root.
        """
        for user, link in self._links.items():
            if os.geteuid() == 0 and user != os.fstat(self.fd).st_uid:
                text = "user %s controls the link %s, which points to another user's directory"
                raise OSError(errno.EPERM, text % (files.user_name(user), link))


def _read_as_user(entry: object, path: str) -> bytes:
    """Return a file's content. If we are root, read it with the rights of the user whose passwd entry is `entry`.

    Raises OSError.
    """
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
    """Read the file at `path` on behalf of a user, and return (`replacing.Original`, content). Raises OSError.

    `entry` is the user's passwd entry, and `directory` is a file descriptor of the file's directory. The content is
    None if the file does not exist.

    The user may have made the file a symlink or hard link to a file that only root may read. A link is therefore read
    with the user's rights, and None is returned in place of the `Original`.
    """
    try:
        original = replacing.Original(path, False, directory)
    except OSError as error:
        if error.errno != errno.ELOOP:
            raise
    else:
        if original.data is None or os.fstat(original.fd).st_nlink <= 1:
            return original, original.data
    try:
        return None, _read_as_user(entry, path)
    except FileNotFoundError:
        return None, None
