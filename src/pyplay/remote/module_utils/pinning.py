"""Keep a path pointing at the same directory while root runs a program such as git or useradd.

Modules protect themselves by working through file descriptors, but external programs work with paths. A user who can
write to one of the directories along the path could swap in a symlink at any moment, and so redirect the program.

A `Pin` resolves the path once and records what it found. `enforcer` then runs the program in its own mount namespace.
There, each directory that other users can write to is replaced by a snapshot of its entries, which those users cannot
change. The program sees the same paths as before.

This protection is used only if the module runs as root and another user can write to a directory along the path.
"""

import errno
import os
import stat

from pyplay.remote.module_utils import directories, files
from pyplay.remote.module_utils.module import ModuleFailed

_MAX_LINKS = 40  # as many as Linux follows in one path
_NEW_NAMESPACE = 0x20000  # CLONE_NEWNS of unshare(2)
_READ_ONLY, _REMOUNT, _NO_LINKS, _BIND, _RECURSIVE, _SLAVE = 0x1, 0x20, 0x100, 0x1000, 0x4000, 0x80000  # mount(2)
_KEPT_FLAGS = 0xF  # ro, nosuid, nodev and noexec have the same bits in statvfs(3) and mount(2)
_CANNOT_START = 126


def is_shared(file_stat: object) -> bool:
    """Whether a user other than root may be able to write to a directory, given the directory's stat result."""
    return file_stat.st_uid != 0 or bool(file_stat.st_mode & 0o022)


def _may_swap(directory: object, entry: object) -> bool:
    """Whether another user may be able to replace an entry of a directory. Both arguments are stat results."""
    protected = directory.st_uid == 0 and directory.st_mode & stat.S_ISVTX and entry.st_uid == 0
    return is_shared(directory) and not protected


class Pin:
    """A directory whose path is resolved once, and which is then kept open.

    If the requested directory does not exist, the pin holds its nearest existing ancestor instead.

    Attributes:
        path: The directory's real path, without symlinks.
        name: A path that always leads to the directory, even if something is renamed.
        complete: Whether this is the requested directory, and not an ancestor.
        missing: If `complete` is false, the first path component that could not be entered.
        shared: Whether we are root and another user can write to the directory.
        swappable: Whether we are root and another user can redirect the path.
        blocks_links: Whether the program is prevented from following symlinks inside the directory. It is
            initially equal to `shared`.
        links: The symlinks of other users that were followed, as {uid: path of one such symlink}.
        steps: One tuple for each path component, with these items:
            - the path of the directory that contains the component;
            - the component's own path;
            - its identity, which is (device, inode) for a directory and the target for a symlink;
            - whether another user can swap it.
    """

    fd = -1

    def __init__(self, path: str) -> None:
        """Resolve `path`. Raises ModuleFailed if another user's link points outside that user's directories."""
        self.fd, self.path, self.steps = files.open_directory("/"), "/", []
        self.missing, self.links = "", {}
        # The owners of the directories from / down to the current one. Another user's symlink is accepted only if that
        # user is among them, which means that the path ends inside one of the user's own directories.
        self._ancestor_uids = set()
        try:
            self._walk(os.path.join(os.getcwd(), path) if not os.path.isabs(path) else path)
            self.complete = True
        except OSError:
            self.complete = False
        is_root = os.geteuid() == 0
        self.name = files.descriptor_path(self.fd, self.path)
        self.blocks_links = self.shared = is_root and self.path != "/" and is_shared(os.fstat(self.fd))
        self.swappable = is_root and any(step[-1] for step in self.steps)
        for user, link in self.links.items():
            if is_root and user not in self._ancestor_uids:
                text = "root does not follow the link %s: it belongs to %s, and points outside that user's directories"
                hint = ". Name the real path, or run the task as that user"
                raise ModuleFailed(text % (link, files.user_name(user)) + hint, {})

    def __del__(self) -> None:
        """Close the directory."""
        if self.fd >= 0:
            os.close(self.fd)

    def _walk(self, path: str) -> None:
        """Resolve `path` one component at a time. Raises OSError at the first component that cannot be entered.

        `..` restarts from the root directory, so that `_ancestor_uids` stays correct.
        """
        parts, followed = path.split("/"), 0
        while parts:
            name = parts.pop(0)
            if name == "..":
                parts[:0] = ["/"] + os.path.dirname(self.path).split("/")
            elif name == "/":
                self._enter(name)
                self._ancestor_uids.clear()
            elif name not in ("", "."):
                self.missing = name
                target = self._step(name)
                followed += target is not None
                if followed > _MAX_LINKS:
                    raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
                if target is not None:
                    parts[:0] = (["/"] if os.path.isabs(target) else []) + target.split("/")

    def _step(self, name: str) -> object:
        """Enter the directory `name` and return None. If `name` is a symlink, return its target instead."""
        directory, directory_stat, path = self.path, os.fstat(self.fd), os.path.join(self.path, name)
        with files.FileHandle(name, self.fd, path) as handle:
            file_stat, target = handle.file_stat, None
            if stat.S_ISLNK(file_stat.st_mode):
                # Reading through the file descriptor ensures that the owner and the target belong to the same link.
                is_open = handle.fd >= 0
                target = os.readlink("" if is_open else name, dir_fd=handle.fd if is_open else self.fd)
                if file_stat.st_uid != 0:
                    self.links[file_stat.st_uid] = path
            else:
                file_stat = self._enter(name)
                self._ancestor_uids.add(file_stat.st_uid)
        identity = (file_stat.st_dev, file_stat.st_ino) if target is None else target
        self.steps.append((directory, path, identity, directory != "/" and _may_swap(directory_stat, file_stat)))
        return target

    def _enter(self, name: str) -> object:
        flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
        inner = os.open(name, flags, dir_fd=self.fd)
        os.close(self.fd)
        self.fd, self.path = inner, os.path.join(self.path, name)
        return os.fstat(inner)

    def is_shared_below(self) -> bool:
        """Whether we are root and another user can write to a directory inside this one."""
        pending = [self.name] if os.geteuid() == 0 else []
        while pending:
            try:
                for entry in list(os.scandir(pending.pop())):
                    if entry.is_dir(follow_symlinks=False):
                        if is_shared(entry.stat(follow_symlinks=False)):
                            return True
                        pending.append(entry.path)
            except OSError:
                return True
        return False


class ScratchDirectory(Pin):
    """A context manager for a new private directory inside a pinned directory.

    On exit, the content of the private directory is moved into the pinned directory.
    """

    def __init__(self, outer: Pin) -> None:
        """Create the directory inside `outer`, and pin it. Raises OSError."""
        self._outer, self._base = outer, ".pyplay-" + os.urandom(6).hex()
        private = directories.make_private(self._base, outer.fd)
        try:
            super().__init__(os.path.join(outer.path, self._base))
            if not os.path.samestat(os.fstat(private), os.fstat(self.fd)):
                raise OSError("%s was replaced while the task ran" % outer.path)
        finally:
            os.close(private)

    def __enter__(self) -> "ScratchDirectory":
        return self

    def __exit__(self, *exc_info: object) -> None:
        for name in os.listdir(self.name):
            os.rename(name, name, src_dir_fd=self.fd, dst_dir_fd=self._outer.fd)
        remove_if_empty(self._base, self._outer.fd)


def remove_if_empty(path: str, directory: object = None) -> None:
    """Remove the directory at `path` unless it has content."""
    try:
        os.rmdir(path, dir_fd=directory)
    except OSError:
        pass


def pin_or_create(path: str) -> Pin:
    """Return a Pin for `path`. Raises ModuleFailed.

    If the directory is missing and another user could put a symlink in its place, the directory is created first.
    """
    pin = Pin(path)
    if pin.complete or not (pin.shared or pin.swappable):
        return pin
    for _ in os.path.realpath(path).split("/"):
        if pin.complete:
            break
        try:
            os.mkdir(pin.missing, dir_fd=pin.fd)
        except FileExistsError:
            pass
        except OSError as error:
            raise ModuleFailed("cannot create the directory %s: %s" % (path, error.strerror), {}) from None
        pin = Pin(path)
    if not pin.complete:
        raise ModuleFailed("cannot create the directory %s: something else is in its place" % path, {})
    return pin


def enforcer(pins: list) -> object:
    """Return a function that enforces `pins`, to be passed to `process.run` as `prepare`.

    Returns None if the pins need no protection, or if this host cannot provide it.

    Raises ModuleFailed if another user's symlink leads back to a directory along the path. The program must write to
    that directory, so the directory cannot be replaced by a snapshot. The user could then still swap names in it.
    """
    pins = [pin for pin in pins if pin.swappable or pin.blocks_links]
    snapshotted = {directory for pin in pins for directory, _, _, swappable in pin.steps if swappable}
    for pin in pins:
        if pin.links and pin.path in snapshotted:
            text = "root does not follow the link %s: it leads back to %s. Name the real path"
            raise ModuleFailed(text % (min(pin.links.values()), pin.path), {})
    if not pins or os.uname().sysname != "Linux" or pins[0].name == pins[0].path:  # the last case: there is no /proc
        return None
    try:
        import ctypes  # noqa: PLC0415  # most tasks need no namespace
    except ImportError:
        return None
    return _Enforcer(pins, ctypes)


class _Enforcer:
    """Sets up the mount namespace. It is called in the program's process, just before the program starts."""

    def __init__(self, pins: list, ctypes: object) -> None:
        self._pins, self._ctypes, self._libc = pins, ctypes, ctypes.CDLL(None, use_errno=True)

    def __call__(self, cwd: object) -> None:
        try:
            if self._libc.unshare(_NEW_NAMESPACE) != 0:
                # Namespaces are not permitted here, as in most containers. An attacker cannot cause this failure, so
                # the program is allowed to run without the protection.
                return
            self._mount("none", "/", _RECURSIVE | _SLAVE)
        except OSError:
            return
        try:
            self._enforce()
            os.chdir(cwd or os.getcwd())
        except OSError as error:
            os.write(2, os.fsencode("cannot keep other users from redirecting %s: %s\n" % (self._pins[0].path, error)))
            os._exit(_CANNOT_START)

    def _enforce(self) -> None:
        """Snapshot and verify each path from the top down, so that every component is safe by the time it is used."""
        pinned_paths, frozen = {pin.path for pin in self._pins}, set()
        for pin in self._pins:
            for directory, path, identity, swappable in pin.steps:
                if swappable and directory not in pinned_paths | frozen:
                    frozen.add(directory)
                    self._freeze(directory)
                if path in frozen:
                    continue  # it was verified before its snapshot was mounted
                file_stat = os.lstat(path)
                if identity != (
                    os.readlink(path) if stat.S_ISLNK(file_stat.st_mode) else (file_stat.st_dev, file_stat.st_ino)
                ):
                    raise OSError("%s was replaced while the task ran" % path)
            if pin.blocks_links:
                self._mount(pin.path, pin.path, _BIND | _RECURSIVE)
                self._restrict(pin.path, _NO_LINKS)

    def _freeze(self, directory: str) -> None:
        """Replace `directory` by a snapshot: mount a tmpfs over it, and bind-mount its current entries into that."""
        real = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
        file_stat = os.fstat(real)
        mode = stat.S_IMODE(file_stat.st_mode)
        try:  # keep the owner, because git would trust a repository that seems to belong to root
            self._mount("tmpfs", directory, 0, b"mode=%o,uid=%d" % (mode, file_stat.st_uid))
        except OSError as error:
            if error.errno != errno.EINVAL:  # the owner is outside of our user namespace
                raise
            self._mount("tmpfs", directory, 0, b"mode=%o" % mode)
        for name in os.listdir(real):
            try:
                self._copy_entry(name, real, os.path.join(directory, name))
            except OSError:
                continue  # The entry is gone or inaccessible. If the path needs it, the identity check will fail.
        os.close(real)
        # New files would be lost together with the tmpfs. That is acceptable only in a sticky directory such as /tmp,
        # so any other snapshot is made read-only.
        if not mode & stat.S_ISVTX:
            self._restrict(directory, _READ_ONLY)

    def _copy_entry(self, name: str, real: int, path: str) -> None:
        with files.FileHandle(name, real, path) as handle:
            if stat.S_ISLNK(handle.file_stat.st_mode):
                os.symlink(os.readlink("", dir_fd=handle.fd), path)
                os.lchown(path, handle.file_stat.st_uid, handle.file_stat.st_gid)
                return
            (os.mkdir if stat.S_ISDIR(handle.file_stat.st_mode) else os.mknod)(path)
            self._mount(handle.name, path, _BIND | _RECURSIVE)

    def _restrict(self, path: str, flag: int) -> None:
        try:
            self._mount("none", path, _REMOUNT | _BIND | flag | os.statvfs(path).f_flag & _KEPT_FLAGS)
        except PermissionError:
            pass  # a container's policy may allow mounts but forbid remounts

    def _mount(self, source: str, target: str, flags: int, options: object = None) -> None:
        arguments = os.fsencode(source), os.fsencode(target), b"tmpfs", self._ctypes.c_ulong(flags), options
        if self._libc.mount(*arguments) != 0:
            number = self._ctypes.get_errno()
            raise OSError(number, os.strerror(number), target)
