"""File operations for modules: atomic replacement, owner, group, mode, flags, SELinux context, checksums and backups.

Modules often run as root in directories that another user controls. That user could swap a file for a symlink between
two system calls, and so redirect root to any file. The code here therefore opens a file or its directory once, and then
works through the file descriptor.

Paths are strings. Bytes that are not UTF-8 are represented as surrogates, as by `os.fsdecode`.
"""

import errno
import fcntl
import grp
import os
import pwd
import stat
import sys
import time

from pyplay.remote.module_utils import phrases, scratch
from pyplay.remote.module_utils.modes import ModeError, current_umask, format_mode, parse_mode
from pyplay.remote.module_utils.module import ModuleFailed, special_file_systems, with_lacks

CHUNK = 1 << 18
SMALL_DIGEST = 1 << 13
"""Data below this size is hashed with Python's built-in SHA-1, because loading OpenSSL takes 2 ms on a host."""
_SELINUX = "security.selinux"
POLICY_CONTEXT = ("_default",) * 4
"""As a wanted context: the one that the SELinux policy has for the path."""
_ACL = "system.posix_acl_access"
_PROC_FD = "/proc/self/fd/"  # a path in this directory refers to the open file itself, even if that is a symlink
_CANNOT_RENAME = (errno.EACCES, errno.EPERM, errno.EROFS, errno.EBUSY, errno.EXDEV, errno.ETXTBSY)


def open_to_read(path: str) -> object:
    """Open a file for reading bytes, unbuffered. Raises OSError, also for a pipe or a character device.

    Whoever owns the directory could put one there, and the task would never end.
    """
    try:
        stream = open(path, "rb", buffering=0, opener=lambda name, flags: os.open(name, flags | os.O_NONBLOCK))  # noqa: SIM115
    except BlockingIOError:  # a file server holds a lease, which it has to give up within a time limit
        stream = open(path, "rb", buffering=0)  # noqa: SIM115
    status = os.fstat(stream.fileno())
    if stat.S_ISFIFO(status.st_mode) or (
        stat.S_ISCHR(status.st_mode) and status.st_rdev != os.stat(os.devnull).st_rdev
    ):
        stream.close()
        raise OSError(errno.EINVAL, "it is a pipe or a device, not a file", path)
    os.set_blocking(stream.fileno(), True)
    return stream


def checksum(path: str, algorithm: str = "sha1") -> str:
    """Return the hex digest of a file's content. Raises OSError, or ValueError for an unknown algorithm."""
    with open_to_read(path) as stream:
        digest = _new_digest(algorithm, os.fstat(stream.fileno()).st_size)
        for block in iter(lambda: stream.read(CHUNK), b""):
            digest.update(block)
    return digest.hexdigest()


def digest_of(data: bytes, algorithm: str = "sha1") -> str:
    """Return the digest of bytes in hexadecimal."""
    digest = _new_digest(algorithm, len(data))
    digest.update(data)
    return digest.hexdigest()


def _new_digest(algorithm: str, size: int) -> object:
    """Return the fastest hash object for about `size` bytes of data. Raises ValueError for an unknown algorithm."""
    if algorithm == "sha1" and size < SMALL_DIGEST and "hashlib" not in sys.modules:
        try:
            from _sha1 import sha1  # noqa: PLC0415  # see SMALL_DIGEST
        except ImportError:
            pass
        else:
            return sha1()
    import hashlib  # noqa: PLC0415  # loads OpenSSL

    return hashlib.new(algorithm)


def md5_of(data: bytes) -> object:
    """Return the MD5 of bytes, or None if the host's policy (FIPS) forbids it."""
    try:
        return digest_of(data, "md5")
    except ValueError:
        return None


def md5_or_none(path: str) -> object:
    """Return a file's MD5, or None if the host's policy (FIPS) forbids it."""
    try:
        return checksum(path, "md5")
    except ValueError:
        return None


def lstat(path: str, directory: object = None) -> object:
    """Like `os.lstat`, but return None if `path` does not exist.

    If the file descriptor `directory` is given, a relative path is resolved against it.
    """
    try:
        return os.lstat(path, dir_fd=directory)
    except (FileNotFoundError, NotADirectoryError):
        return None


def kind_of(file_stat: object) -> str:
    """Return `absent`, `link`, `directory`, `hard` (a file with several hard links) or `file` for an lstat result."""
    if file_stat is None:
        return "absent"
    if stat.S_ISLNK(file_stat.st_mode):
        return "link"
    if stat.S_ISDIR(file_stat.st_mode):
        return "directory"
    return "hard" if file_stat.st_nlink > 1 else "file"


def user_name(uid: int) -> str:
    """Return the name of a user, or the uid as a string if there is no such user."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def group_name(gid: int) -> str:
    """Return the name of a group, or the gid as a string if there is no such group."""
    try:
        return grp.getgrgid(gid).gr_name
    except KeyError:
        return str(gid)


def describe(path: str) -> dict:
    """Return the result fields that describe a file: uid, gid, owner, group, mode, state, size and secontext.

    A path that cannot be reached for lack of permission is reported as absent.
    """
    try:
        file_stat = lstat(path)
    except PermissionError:
        file_stat = None
    if file_stat is None:
        return {"state": "absent"}
    facts = {
        "uid": file_stat.st_uid,
        "gid": file_stat.st_gid,
        "owner": user_name(file_stat.st_uid),
        "group": group_name(file_stat.st_gid),
        "mode": format_mode(file_stat.st_mode),
        "state": kind_of(file_stat),
        "size": file_stat.st_size,
    }
    if selinux_enabled():
        facts["secontext"] = ":".join(read_context(path) or ())
    return facts


def fail(path: str, msg: str, lacks: object = None, **result: object) -> None:
    """Raise ModuleFailed, with the attributes of `path` in the result.

    `lacks` names what is missing on the host, such as `("user", "bob")`. See `module.Module.fail`.
    """
    raise ModuleFailed(msg, with_lacks(lacks, dict(describe(path), path=path, **result)))


# SELinux. This uses the extended attribute, so that the host does not need libselinux's Python bindings.


def selinux_enabled() -> bool:
    """Whether the kernel enforces or logs SELinux labels."""
    return os.path.exists("/sys/fs/selinux/enforce")


def is_on(path: str, file_systems: list) -> bool:
    """Whether the type of the file system that holds `path` contains one of these names, as nfs4 contains `nfs`."""
    place, kind, longest = os.path.realpath(path) + "/", "", -1
    with open("/proc/mounts", encoding="utf-8", errors="surrogateescape") as mounts:
        for _, mount, name in (line.split()[:3] for line in mounts):
            top = mount.replace("\\040", " ").rstrip("/") + "/"
            if place.startswith(top) and len(top) >= longest:
                kind, longest = name, len(top)
    return any(name in kind for name in file_systems)


def read_context(path: str) -> object:
    """Return the parts of a file's SELinux context (user, role, type, level), or None if it has none."""
    try:
        text = (
            os.getxattr(path, _SELINUX, follow_symlinks=path.startswith(_PROC_FD))
            .rstrip(b"\0")
            .decode("utf-8", "replace")
        )
    except (AttributeError, OSError):  # Python offers extended attributes only on Linux
        return None
    return text.split(":", 3)


def default_context(path: str) -> object:
    """Return the parts of the context that the policy has for `path`, or None if there is none."""
    from pyplay.remote.module_utils import process  # noqa: PLC0415  # only with SELinux

    program = process.find("matchpathcon")
    if program is None:
        return None
    parent, name = os.path.split(path.rstrip("/") or "/")  # the parent may be one of our own file descriptors
    rc, out, _ = process.run([program, "-n", "-N", os.path.join(os.path.realpath(parent), name)])
    parts = out.strip().split(":", 3)
    return parts if rc == 0 and len(parts) > 2 else None


# Keeping files open


class FileHandle:
    """A context manager that keeps a file open with O_PATH, so that it cannot be swapped for another file.

    A symlink is not followed. `file_stat` is the file's lstat result. `name` is a path below /proc/self/fd that always
    refers to this file, for use with functions such as `os.chmod`. On systems without O_PATH or /proc, `name` is the
    ordinary path.
    Raises OSError, such as FileNotFoundError.
    """

    __slots__ = ("fd", "file_stat", "name")

    def __init__(self, path: str, directory: object = None, full_path: str = "") -> None:
        """Open `path`.

        If the file descriptor `directory` is given, `path` is relative to it, and `full_path` must be the file's whole
        path.
        """
        self.name = path if directory is None else full_path
        self.fd = -1
        if not hasattr(os, "O_PATH"):
            self.file_stat = os.lstat(path, dir_fd=directory)
            return
        self.fd = os.open(path, os.O_PATH | os.O_NOFOLLOW, dir_fd=directory)
        self.file_stat = os.fstat(self.fd)
        self.name = descriptor_path(self.fd, self.name)

    def __enter__(self) -> "FileHandle":
        return self

    def __exit__(self, *exc_info: object) -> None:
        if self.fd >= 0:
            os.close(self.fd)


def descriptor_path(fd: int, path: str) -> str:
    """Return a path below /proc that refers to the open file `fd`. If there is no /proc, return `path`."""
    name = "%s%d" % (_PROC_FD, fd)
    return name if os.path.lexists(name) else path


class Original:
    """The current version of a file that is about to be edited. `data` is its content, or None if it does not exist.

    The file and its directory stay open. A `Replacement` can then take its attributes from the same file, and be
    written to the same directory. Otherwise the directory's owner could swap names in between. That could make root
    overwrite another file, or copy secret content into a file that the user can read.

    Symlinks are resolved once, when the file is opened. If `follow` is false, a symlink raises OSError instead.
    """

    __slots__ = ("base", "data", "directory_fd", "fd", "is_link", "target")

    def __init__(self, path: str, follow: bool = True, directory: object = None) -> None:
        """Read the file at `path`. Raises OSError.

        `directory` is a file descriptor of the file's directory, if the caller already has one.
        """
        self.data = None
        self.directory_fd = self.fd = -1
        self.is_link = os.path.islink(path)
        self.target = os.path.realpath(path) if follow else os.path.abspath(path)
        parent, self.base = os.path.split(self.target)
        try:
            self.directory_fd = open_directory(parent) if directory is None else os.dup(directory)
            flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
            self.fd = os.open(self.base or ".", flags, dir_fd=self.directory_fd)
        except FileNotFoundError:
            return
        with open(self.fd, "rb", closefd=False) as stream:
            self.data = stream.read()

    def __del__(self) -> None:
        """Close the file and its directory."""
        self.close()

    def close(self) -> None:
        """Close the file and its directory."""
        for fd in (self.directory_fd, self.fd):
            if fd >= 0:
                os.close(fd)
        self.directory_fd = self.fd = -1

    def text(self) -> str:
        """Return the content as text, with undecodable bytes as surrogates; "" if there is no file."""
        return (self.data or b"").decode("utf-8", "surrogateescape")

    def apply(self, path: str, wanted: "WantedAttributes", check: bool) -> "Changes":
        """Apply the wanted attributes to this file, like the function `apply`. `path` is used only in messages."""
        if self.directory_fd < 0:
            return apply(self.target, wanted, check, path)
        return apply(self.base, wanted, check, path, self.directory_fd)


# Attributes


class WantedAttributes:
    """The file attributes that a task asks for. None means that the attribute is left alone."""

    __slots__ = ("attributes", "context", "group", "mode", "owner", "unsafe")

    def __init__(
        self,
        owner: object = None,
        group: object = None,
        mode: object = None,
        attributes: object = None,
        context: object = (None, None, None, None),
        unsafe: bool = False,
    ) -> None:
        """Store the attributes.

        `owner` and `group` are names or IDs. `attributes` holds chattr flags, such as `+i`. `context` is the SELinux
        context, as (user, role, type, level). If `unsafe` is true, a file that cannot be replaced atomically may be
        written in place.
        """
        self.owner = owner
        self.group = group
        self.mode = mode
        self.attributes = attributes
        self.context = context
        self.unsafe = unsafe

    @classmethod
    def from_args(cls, args: dict) -> "WantedAttributes":
        """Take the common file options from a module's arguments."""
        return cls(
            args.get("owner"),
            args.get("group"),
            args.get("mode"),
            args.get("attributes"),
            tuple(args.get(name) for name in ("seuser", "serole", "setype", "selevel")),
            bool(args.get("unsafe_writes")),
        )

    def is_empty(self) -> bool:
        """Whether every attribute is left alone."""
        return self.owner is self.group is self.mode is None and not self.attributes and not any(self.context)

    def copy_with(self, **changes: object) -> "WantedAttributes":
        """Return a copy with some attributes changed."""
        values = {name: getattr(self, name) for name in self.__slots__}
        values.update(changes)
        return WantedAttributes(**values)


def user_id(owner: object, path: str, lenient: bool) -> object:
    """Return the uid of a user, given by name or ID.

    If there is no such user, this raises ModuleFailed about `path`. If `lenient` is true, it returns the name instead.
    Check mode needs that, because in a real run an earlier task might have created the user.
    """
    text = str(owner)
    if text.isdigit():
        return int(text)
    try:
        return pwd.getpwnam(text).pw_uid
    except KeyError:
        if lenient:
            return text
        return fail(path, phrases.NO_OWNER % text + " on the host", lacks=("user", text))


def group_id(group: object, path: str, lenient: bool) -> object:
    """Return the gid of a group, given by name or ID.

    If there is no such group, this raises ModuleFailed about `path`. If `lenient` is true, it returns the name instead.
    Check mode needs that, because in a real run an earlier task might have created the group.
    """
    text = str(group)
    if text.isdigit():
        return int(text)
    try:
        return grp.getgrnam(text).gr_gid
    except KeyError:
        if lenient:
            return text
        return fail(path, phrases.NO_FILE_GROUP % text + " on the host", lacks=("group", text))


def unknown_names(wanted: object) -> list:
    """Return the owner and group in `wanted` that do not exist on the host, such as `[("user", "bob")]`."""
    requested = (("user", wanted.owner, pwd.getpwnam), ("group", wanted.group, grp.getgrnam))
    return [(kind, str(name)) for kind, name, find in requested if name is not None and not _exists_in(find, str(name))]


def _exists_in(find: object, name: str) -> bool:
    if name.isdigit():
        return True
    try:
        find(name)
    except KeyError:
        return False
    return True


class Changes:
    """The changes to a file's attributes, as the `before` and `after` of a diff. The object is falsy if there are none.

    If a program validated the new content, `validation` holds its rc, stdout and stderr.
    """

    __slots__ = ("after", "before", "validation")

    def __init__(self) -> None:
        """Begin with no difference."""
        self.before = {}
        self.after = {}
        self.validation = None

    def add(self, name: str, before: object, after: object) -> None:
        """Note one difference."""
        self.before[name] = before
        self.after[name] = after

    def drop(self, name: str) -> None:
        """Forget a difference that could not be applied."""
        self.before.pop(name, None)
        self.after.pop(name, None)

    def __bool__(self) -> bool:
        return bool(self.after)


def apply(
    path: str, wanted: WantedAttributes, check: bool, display_path: str = "", directory: object = None
) -> Changes:
    """Apply the wanted attributes to a file, and return the changes. Raises ModuleFailed.

    For a symlink, the link itself is changed, and the mode is ignored. If the file does not exist, there are no
    changes.

    If `check` is true, the changes are only computed. `display_path` is the path to use in messages. If the file
    descriptor `directory` is given, a relative `path` is resolved against it.
    """
    changes = Changes()
    display_path = display_path or path
    try:
        with FileHandle(path, directory, display_path) as handle:
            _apply_all(handle.name, handle.file_stat, wanted, changes, check, display_path)
    except (FileNotFoundError, NotADirectoryError):
        return changes
    except OSError as error:
        fail(display_path, "cannot change the attributes of %s: %s" % (display_path, error.strerror or error))
    return changes


def _apply_all(
    name: str, file_stat: object, wanted: WantedAttributes, changes: Changes, check: bool, display_path: str
) -> None:
    _apply_owner(name, wanted, file_stat, changes, check, display_path)
    _apply_mode(name, wanted, file_stat, changes, check, display_path)
    if wanted.attributes:
        _apply_flags(name, wanted.attributes, changes, check, display_path)
    if any(wanted.context) and selinux_enabled():
        _apply_context(name, wanted.context, changes, check, display_path)


def predict(file_stat: object, wanted: WantedAttributes, path: str) -> Changes:
    """Return the changes that `apply` would make to a file that does not exist yet.

    `file_stat` is the stat result that the new file would start with.
    """
    changes = Changes()
    _apply_owner(path, wanted, file_stat, changes, True, path, lenient=True)
    _apply_mode(path, wanted, file_stat, changes, True, path)
    return changes


def _apply_owner(
    path: str,
    wanted: WantedAttributes,
    file_stat: object,
    changes: Changes,
    check: bool,
    display_path: str,
    lenient: bool = False,
) -> None:
    uid = gid = -1
    if wanted.owner is not None:
        uid = user_id(wanted.owner, display_path, lenient)
        if uid != file_stat.st_uid:
            changes.add("owner", file_stat.st_uid, uid)
    if wanted.group is not None:
        gid = group_id(wanted.group, display_path, lenient)
        if gid != file_stat.st_gid:
            changes.add("group", file_stat.st_gid, gid)
    if not check and ("owner" in changes.after or "group" in changes.after):
        os.chown(path, uid, gid, follow_symlinks=path.startswith(_PROC_FD))


def _apply_mode(
    path: str, wanted: WantedAttributes, file_stat: object, changes: Changes, check: bool, display_path: str
) -> None:
    if wanted.mode is None or stat.S_ISLNK(file_stat.st_mode):
        return
    mode = _mode(wanted, file_stat, changes, display_path)
    old_mode = stat.S_IMODE(file_stat.st_mode)
    if mode != old_mode:
        changes.add("mode", format_mode(old_mode), format_mode(mode))
    # chown clears the setuid and setgid bits, so they must be set again even if the mode is otherwise unchanged.
    setid_cleared = mode & (stat.S_ISUID | stat.S_ISGID) and set(changes.after) & {"owner", "group"}
    if not check and (mode != old_mode or setid_cleared):
        os.chmod(path, mode)
        if stat.S_IMODE(_stat_now(path).st_mode) == old_mode:  # the file system has no modes, or ignores a bit
            changes.drop("mode")


def _stat_now(path: str) -> object:
    return os.stat(path) if path.startswith(_PROC_FD) else os.lstat(path)


def mode_after_chown(mode: int) -> int:
    """Return the bits that a file keeps when it gets another owner or group. Source: chown(2)."""
    return mode & ~(stat.S_ISUID | (stat.S_ISGID if mode & stat.S_IXGRP else 0))


def _mode(wanted: WantedAttributes, file_stat: object, changes: Changes, display_path: str) -> int:
    """Return the permission bits that a file should get. `file_stat` is its stat result. Raises ModuleFailed.

    If no mode is wanted, the file keeps its current bits. But if `changes` has a new owner or group, only the wanted
    mode can set the setuid and setgid bits. Otherwise the former owner would get a program that runs as the new one.
    """
    mode, is_directory = stat.S_IMODE(file_stat.st_mode), stat.S_ISDIR(file_stat.st_mode)
    if not is_directory and ("owner" in changes.after or "group" in changes.after):
        mode = mode_after_chown(mode)
    if wanted.mode is None:
        return mode
    try:
        return parse_mode(wanted.mode, mode, is_directory)
    except ModeError as error:
        return fail(display_path, str(error), details=str(error))


def _apply_flags(path: str, text: str, changes: Changes, check: bool, display_path: str) -> None:
    from pyplay.remote.module_utils import flags  # noqa: PLC0415  # rarely asked for

    current = flags.read_flags(path)
    try:
        want = flags.wanted_flags(text, current or 0)
    except ValueError as error:
        fail(display_path, str(error), details=str(error))
    if current is None or want != current:
        changes.add("attributes", flags.letters(current or 0), text)
        if not check:
            try:
                flags.write_flags(path, want)
            except OSError as error:
                reason = str(error.strerror).replace(path, display_path)
                fail(display_path, "cannot change the attributes of %s: %s" % (display_path, reason), details=reason)


def _apply_context(path: str, context: tuple, changes: Changes, check: bool, display_path: str) -> None:
    current = read_context(path)
    if current is None:
        return
    policy = default_context(display_path) if "_default" in context else None
    want = list(current)
    for index, part in enumerate(context):
        if part == "_default":
            part = policy[index] if policy and index < len(policy) else None  # noqa: PLW2901
        if part and index < len(want):
            want[index] = part
    if want != current and not is_on(display_path, special_file_systems):
        changes.add("secontext", current, want)
        if not check:
            text = ":".join(want).encode()
            os.setxattr(path, _SELINUX, text, follow_symlinks=path.startswith(_PROC_FD))


# Replacing


def read_bytes(path: str) -> bytes:
    """Return a file's content; raises OSError."""
    with open_to_read(path) as stream:
        return stream.read()


def backup(path: str) -> str:
    """Make a backup in the file's directory, with its owner, mode and times. Raises ModuleFailed.

    Returns the path of the backup, or "" if the file does not exist.
    """
    if not os.path.exists(path):
        return ""
    try:
        return _make_backup(path)
    except OSError as error:
        fail(path, "cannot back up %s: %s" % (path, error.strerror or error))


def _make_backup(path: str) -> str:
    number, now = os.getpid(), time.strftime("%Y-%m-%d@%H:%M:%S", time.localtime())
    while os.path.lexists("%s.%d.%s~" % (path, number, now)):  # this process made another backup in the same second
        number += 1
    copy = "%s.%d.%s~" % (path, number, now)
    copy_with_attributes(path, copy, os.path.basename(path))
    return copy


def copy_with_attributes(source: str, target: str, temporary_base: str = "") -> None:
    """Copy a file with its owner, mode, times and extended attributes. Raises OSError or ModuleFailed.

    A symlink at `source` is followed, and a symlink at `target` is replaced. For `temporary_base`, see `Replacement`.
    """
    real = source
    try:
        handle = os.open(real, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    except OSError as error:
        if error.errno != errno.ELOOP:
            raise
        real = os.path.realpath(source)
        handle = os.open(real, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    with open(handle, "rb", buffering=0) as old:
        file_stat = os.fstat(old.fileno())
        with Replacement(target, follow=False, temporary_base=temporary_base) as new:
            copy_stream(old, new)
            new.commit_as(descriptor_path(old.fileno(), real), file_stat)


def copy_into(source: str, new: "Replacement") -> None:
    """Write the content of `source` into a replacement; raises OSError."""
    with open(source, "rb", buffering=0) as stream:
        copy_stream(stream, new)


def copy_stream(stream: object, new: "Replacement") -> None:
    """Copy a stream into a replacement. Raises OSError."""
    for block in iter(lambda: stream.read(CHUNK), b""):
        new.write(block)


def _copy_xattrs(source: str, target: str, mode: int) -> None:
    """Copy ACLs, the SELinux label and `user.*` attributes, skipping any that cannot be set.

    The ACL is adjusted to `mode` first, as chmod would do. That way it never grants more than `mode`, even briefly.
    """
    try:
        names = os.listxattr(source)
    except (AttributeError, OSError):  # Python offers extended attributes only on Linux
        return
    for name in names:
        if name.startswith(("user.", "system.posix_acl")) or name == _SELINUX:
            try:
                value = os.getxattr(source, name)
                os.setxattr(target, name, _acl_with_mode(value, mode) if name == _ACL else value)
            except OSError:
                continue


def copy_attributes(source: int, target: int, file_stat: object) -> None:
    """Copy the owner, mode, times and extended attributes between the file descriptors `source` and `target`.

    `file_stat` is the stat result of `source`. Raises OSError.
    """
    target_stat = os.fstat(target)
    if (target_stat.st_uid, target_stat.st_gid) != (file_stat.st_uid, file_stat.st_gid):
        _try_chown(target, file_stat.st_uid, file_stat.st_gid)
    mode = stat.S_IMODE(file_stat.st_mode)
    _copy_xattrs(descriptor_path(source, "."), descriptor_path(target, "."), mode)
    os.fchmod(target, mode)
    os.utime(target, ns=(file_stat.st_atime_ns, file_stat.st_mtime_ns))


def _acl_with_mode(acl: bytes, mode: int) -> bytes:
    """Return an ACL, in the kernel's binary format, with its owner, group and other entries set from `mode`.

    Source: acl(5), the correspondence between ACL entries and file permission bits; linux/posix_acl_xattr.h.
    """
    entries = [acl[start : start + 8] for start in range(4, len(acl), 8)]
    tags = [int.from_bytes(entry[:2], "little") for entry in entries]
    bits = {1: mode >> 6 & 7, 0x10 if 0x10 in tags else 4: mode >> 3 & 7, 0x20: mode & 7}  # owner, mask or group, other
    return acl[:4] + b"".join(
        entry[:2] + bits[tag].to_bytes(2, "little") + entry[4:] if tag in bits else entry
        for tag, entry in zip(tags, entries)
    )


def _remove_abandoned(directory: int, prefix: str) -> None:
    """Remove the temporary files that killed runs left behind, which are the files whose names start with `prefix`.

    A locked file is still in use by another run, so it is kept.
    """
    for name in os.listdir(directory):
        if not name.startswith(prefix):
            continue
        try:
            fd = -1
            file_stat = os.lstat(name, dir_fd=directory)
            # root removes any user's file, because the killed run may have changed the owner
            if os.geteuid() not in (0, file_stat.st_uid):
                continue
            if stat.S_ISREG(file_stat.st_mode):
                fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
                fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
            os.unlink(name, dir_fd=directory)
        except OSError:
            continue
        finally:
            if fd >= 0:
                os.close(fd)


def open_directory(path: str, directory: object = None) -> int:
    """Return a file descriptor for a directory, for use as `dir_fd`. Raises OSError."""
    return os.open(path or ".", getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY, dir_fd=directory)


def replace_with_link(path: str, make: object, source: str) -> None:
    """Create a link at `path` that points to `source`. `make` is `os.symlink` or `os.link`. Raises OSError.

    An existing file, link or empty directory is replaced. The link is created under a temporary name and then renamed,
    so that an existing file never goes missing.
    """
    parent_path, base = os.path.split(path.rstrip("/"))
    directory_fd = os.open(parent_path or ".", os.O_RDONLY | os.O_DIRECTORY)
    prefix = temporary_prefix(base)
    try:
        _remove_abandoned(directory_fd, prefix)
        for attempt in range(3):
            name = prefix + os.urandom(6).hex()
            make(source, name, dst_dir_fd=directory_fd) if make is os.link else make(source, name, dir_fd=directory_fd)
            try:
                _rename_over(name, base, directory_fd)
            except FileNotFoundError:  # another run removed it as a leftover
                if attempt == 2:
                    raise
                continue
            break
    finally:
        os.close(directory_fd)


def _rename_over(name: str, base: str, directory_fd: int) -> None:
    """Rename `name` to `base` within a directory, replacing a file or an empty directory.

    If that fails, `name` is removed and OSError is raised.
    """
    try:
        if stat.S_ISDIR(os.lstat(base, dir_fd=directory_fd).st_mode):
            os.rmdir(base, dir_fd=directory_fd)
    except FileNotFoundError:
        pass
    except OSError:
        os.unlink(name, dir_fd=directory_fd)
        raise
    try:
        os.rename(name, base, src_dir_fd=directory_fd, dst_dir_fd=directory_fd)
    except FileNotFoundError:
        raise
    except OSError:
        os.unlink(name, dir_fd=directory_fd)
        raise
    try:
        os.unlink(name, dir_fd=directory_fd)  # rename does nothing if both names are hard links to the same file
    except FileNotFoundError:
        pass


def temporary_prefix(base: str) -> str:
    """Return the name prefix for temporary files that will replace the file `base`.

    Random digits are appended to it.
    """
    return ".%s.pyplay-" % base[:200]


def has_leftovers(directory: object) -> bool:
    """Whether a directory may hold temporary files. Whoever replaces many of its files needs to list it only once."""
    try:
        return any(".pyplay-" in name for name in os.listdir(directory))
    except OSError:
        return True


def create_copy(source: int, name: str, directory: int, ids: tuple, mode: int, times: object) -> bool:
    """Copy the open file `source` to the new file `name` in the open `directory`, and return whether that worked.

    The file gets its name only when it is complete, with its (uid, gid), mode and times, so nothing is ever left over.
    This costs a fraction of a `Replacement`, but needs Linux and a file system with O_TMPFILE, and sets no label.
    """
    try:
        fd = os.open(".", os.O_WRONLY | os.O_TMPFILE, 0o600, dir_fd=directory)
    except (AttributeError, OSError):
        return False
    try:
        while os.sendfile(fd, source, None, 1 << 24):
            pass
        if ids != (-1, -1):
            os.fchown(fd, *ids)
        os.fchmod(fd, mode)
        if times:
            os.utime(fd, ns=times)
        os.link(_PROC_FD + str(fd), name, dst_dir_fd=directory)
    except OSError:
        return False
    finally:
        os.close(fd)
    return True


def has_same_content(source: int, name: str, directory: int) -> bool:
    """Whether the regular file `name` in the open `directory` can be read, and has the bytes of the open `source`."""
    try:
        fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
    except OSError:
        return False
    try:
        while True:
            block = os.read(source, 1 << 16)
            if block != os.read(fd, len(block) or 1):
                return False
            if not block:
                return True
    finally:
        os.close(fd)


class Replacement:
    """A context manager that writes new content to a temporary file, which `commit` then renames over the target.

    By default, a symlink is followed and its target is replaced. The temporary file is locked while it is in use. If a
    later run finds an unlocked temporary file, that file is a leftover from a killed run and can be removed.

    The file is not synced to disk. Syncing would take longer than the rest of a task, and the rename already prevents
    readers from seeing partial content.

    The directory, the old file and the new file are all accessed through file descriptors. Otherwise the directory's
    owner could swap names to make root read or give away another file.
    """

    def __init__(
        self,
        path: str,
        wanted: WantedAttributes = None,
        follow: bool = True,
        original: Original = None,
        directory: object = None,
        temporary_base: str = "",
        tidy: bool = True,
    ) -> None:
        """Create the temporary file. Raises ModuleFailed if the directory is not writable.

        Args:
            path: The file to replace.
            wanted: The attributes that the file should get.
            follow: If false, a symlink at `path` is itself replaced.
            original: The file from which the new content is derived, if any.
            directory: A file descriptor of the file's directory, if the caller already has one.
            temporary_base: A file name from which to derive the temporary file's name, instead of from `path`. If
                this process is killed, the next replacement of the file with that name removes the leftover.
            tidy: If false, leftovers are not searched for, because `has_leftovers` has found none.
        """
        self.tidy = tidy
        self.path = path
        self.original = original
        self.given_directory_fd = (
            original.directory_fd if original is not None else -1 if directory is None else directory
        )
        if directory is not None:
            self.target = path
        elif original is None:
            self.target = os.path.realpath(path) if follow else os.path.abspath(path)
        else:
            self.target = original.target
        self.wanted = wanted or WantedAttributes()
        self.digest = None
        self.size = 0
        self.temporary = ""
        self.fd = -1
        self.directory_fd = -1  # the directory of the temporary file
        self.in_target_directory = True  # false if the temporary file had to go to `remote_tmp`
        directory, self.base = os.path.split(self.target)
        prefix = temporary_prefix(temporary_base or self.base)
        try:
            self._open(directory, prefix)
        except OSError as error:
            if not (self.wanted.unsafe and error.errno in _CANNOT_RENAME):
                fail(path, "cannot write to the directory %s: %s" % (directory, error.strerror or error))
            self.in_target_directory = False
            self._open(scratch.directory(), prefix)  # `commit` will copy the content from there

    def _open(self, directory: str, prefix: str) -> None:
        self._close_directory()
        if self.in_target_directory and self.given_directory_fd >= 0:
            self.directory_fd = os.open(".", os.O_RDONLY | os.O_DIRECTORY, dir_fd=self.given_directory_fd)
        elif not os.path.isdir(directory):
            raise OSError(errno.ENOENT, "it does not exist")
        else:
            self.directory_fd = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
        if self.tidy or not self.in_target_directory:
            _remove_abandoned(self.directory_fd, prefix)
        while True:
            name = prefix + os.urandom(6).hex()
            flags = os.O_RDWR | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW
            self.fd = os.open(name, flags, 0o600, dir_fd=self.directory_fd)
            self.temporary = os.path.join(directory, name)
            try:
                fcntl.flock(self.fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                # The file system has no locks. That is safe, because other runs remove only the files that they can
                # lock.
                pass
            if os.fstat(self.fd).st_nlink:
                return
            os.close(self.fd)  # another run removed it as a leftover before it was locked

    def __enter__(self) -> "Replacement":
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def close(self) -> None:
        """Discard the content unless it was committed."""
        if self.fd >= 0:
            os.close(self.fd)
            self.fd = -1
        if self.temporary:
            try:
                os.unlink(os.path.basename(self.temporary), dir_fd=self.directory_fd)
            except FileNotFoundError:
                pass
            self.temporary = ""
        self._close_directory()

    def _close_directory(self) -> None:
        if self.directory_fd >= 0:
            os.close(self.directory_fd)
            self.directory_fd = -1

    def write(self, data: bytes) -> None:
        """Append to the new content. Raises OSError, for example if the disk is full."""
        if self.digest is None:
            self.digest = _new_digest("sha1", len(data))
        self.digest.update(data)
        self.size += len(data)
        view = memoryview(data)
        while view:
            view = view[os.write(self.fd, view) :]

    def pass_to(self, other: "Replacement") -> None:
        """Copy the content written so far into another replacement. Raises OSError."""
        os.lseek(self.fd, 0, os.SEEK_SET)
        with open(self.fd, "rb", buffering=0, closefd=False) as stream:
            copy_stream(stream, other)

    @property
    def checksum(self) -> str:
        """The SHA-1 of the content so far."""
        return self.digest.hexdigest() if self.digest is not None else digest_of(b"")

    def validate(self, command: object, owner: bool = True) -> object:
        """Validate the new content with `command`, in which %s stands for the path of the temporary file.

        If `owner` is true, the file first gets its final owner, mode and other attributes. Returns a dictionary with
        `rc`, `stdout` and `stderr`, or None if there is no command. Raises ModuleFailed if validation fails.
        """
        if not command:
            return None
        if "%s" not in command:
            raise ModuleFailed("validate must contain %%s: %s has no placeholder for the file" % command, {})
        import shlex  # noqa: PLC0415  # most tasks have no validate

        from pyplay.remote.module_utils import process  # noqa: PLC0415  # most tasks have no validate

        if owner:
            self._set_final_attributes(None, None, Changes())
        try:
            argv = [word.replace("%s", self.temporary) for word in shlex.split(command)]
        except ValueError as error:
            text = "Invalid command syntax in validate: %s: %s" % (error, command)
            raise ModuleFailed(text, {}) from None
        try:
            rc, out, err = process.run(argv)
        except OSError as error:
            rc, out, err = error.errno or 1, "", "cannot run %s: %s" % (argv[0], error.strerror or error)
        if rc != 0:
            detail = (err or out).strip()
            raise ModuleFailed(
                "failed to validate: rc:%d while checking the new content of %s%s"
                % (rc, self.path, ": " + detail if detail else ""),
                {"exit_status": rc, "stdout": out, "stderr": err},
            )
        return {"rc": rc, "stdout": out, "stderr": err}

    def _set_final_attributes(self, initial_mode: object, gid: object, changes: Changes) -> None:
        """Give the temporary file its final attributes.

        The starting point is the attributes of the old file, or the defaults if the file is new. The wanted attributes
        override them. No intermediate state exposes the new content to other users.
        """
        if self.original is not None and self.original.data is not None:
            original_fd = self.original.fd
            self._set_attributes(
                descriptor_path(original_fd, self.target), os.fstat(original_fd), initial_mode, changes
            )
            return
        try:
            with (
                FileHandle(self.base, self.directory_fd, self.target)
                if self.in_target_directory
                else FileHandle(self.target)
            ) as old:
                if stat.S_ISREG(old.file_stat.st_mode):
                    self._set_attributes(old.name, old.file_stat, initial_mode, changes)
                    return
        except (FileNotFoundError, NotADirectoryError):
            pass
        temporary_stat = os.fstat(self.fd)
        mode = 0o666 & ~current_umask() if initial_mode is None else initial_mode
        group = temporary_stat.st_gid if gid is None else gid
        if selinux_enabled():
            self._label_new_file()
        self._set_attributes(
            "", os.stat_result((mode, 0, 0, 1, temporary_stat.st_uid, group, 0, 0, 0, 0)), initial_mode, changes
        )

    def _label_new_file(self) -> None:
        """Give the temporary file the context that the policy has for the target. It has inherited its directory's."""
        try:
            _apply_context(descriptor_path(self.fd, self.temporary), POLICY_CONTEXT, Changes(), False, self.target)
        except OSError as error:
            if error.errno != errno.EOPNOTSUPP:  # the mount decides the context
                raise

    def _set_attributes(self, source: str, file_stat: object, initial_mode: object, changes: Changes) -> None:
        """Set the temporary file's attributes: those in `self.wanted`, and for the rest those of another file.

        `source` is the path from which extended attributes are copied, or "" for none. `file_stat` supplies the owner,
        group and mode. If `initial_mode` is given, it replaces that mode.
        """
        wanted, temporary_stat = self.wanted, os.fstat(self.fd)
        mode = stat.S_IMODE(file_stat.st_mode) if initial_mode is None else initial_mode
        before = os.stat_result(
            (stat.S_IFREG | mode, 0, 0, 1, *self._owner_before(file_stat, temporary_stat), 0, 0, 0, 0)
        )
        _apply_owner(self.path, wanted, before, changes, True, self.path)
        _apply_mode(self.path, wanted, before, changes, True, self.path)
        mode = _mode(wanted, before, changes, self.path)
        inherited_ids = [
            -1 if wanted.owner is not None else file_stat.st_uid,
            -1 if wanted.group is not None else file_stat.st_gid,
        ]
        if inherited_ids[0] not in (-1, temporary_stat.st_uid) or inherited_ids[1] not in (
            -1,
            temporary_stat.st_gid,
        ):
            _try_chown(self.fd, inherited_ids[0], inherited_ids[1])
        requested = [-1, -1]
        if wanted.owner is not None:
            requested[0] = user_id(wanted.owner, self.path, False)
        if wanted.group is not None:
            requested[1] = group_id(wanted.group, self.path, False)
        if requested[0] not in (-1, temporary_stat.st_uid) or requested[1] not in (-1, temporary_stat.st_gid):
            os.fchown(self.fd, *requested)
        name = descriptor_path(self.fd, self.temporary)
        if source:
            _copy_xattrs(source, name, mode)
        if any(wanted.context) and selinux_enabled():
            _apply_context(name, wanted.context, changes, False, self.path)
        os.fchmod(self.fd, mode)
        if stat.S_IMODE(os.fstat(self.fd).st_mode) == stat.S_IMODE(before.st_mode):
            changes.drop("mode")  # the file system has no modes, or ignores a bit

    @staticmethod
    def _owner_before(file_stat: object, temporary_stat: object) -> tuple:
        """Return the uid and gid that the file gets if the task asks for no owner or group.

        They are those of the old file, except that only root can keep another user's uid.
        """
        return (
            file_stat.st_uid if temporary_stat.st_uid == 0 or os.geteuid() == 0 else temporary_stat.st_uid
        ), file_stat.st_gid

    def commit(self, mode: object = None, gid: object = None) -> Changes:
        """Put the new content in place, and return the changes to the attributes. Raises ModuleFailed.

        The file keeps the old file's attributes, except those that `self.wanted` sets. If `mode` is given, it is used
        instead of the old or default mode. `gid` is the group for a file that did not exist.
        """
        changes = Changes()
        try:
            self._set_final_attributes(mode, gid, changes)
            if self.original is not None:
                self.original.close()  # file systems remove a replaced file faster if it is not open
            self._move()
            if self.wanted.attributes:
                self._apply_to_open_file(
                    self.fd, self.target, WantedAttributes(attributes=self.wanted.attributes), changes
                )
        except OSError as error:
            fail(self.path, "cannot replace %s: %s" % (self.path, error.strerror or error))
        return changes

    def commit_as(self, source: str, file_stat: object) -> None:
        """Put the new content in place, with the attributes and times of the file at `source`. Raises OSError.

        `file_stat` is the stat result of `source`.
        """
        self._set_attributes(source, file_stat, None, Changes())
        os.utime(self.fd, ns=(file_stat.st_atime_ns, file_stat.st_mtime_ns))
        self._move()

    def _apply_to_open_file(self, fd: int, path: str, wanted: WantedAttributes, changes: Changes) -> None:
        """Apply the wanted attributes to the open file `fd`, which is at `path`."""
        _apply_all(descriptor_path(fd, path), os.fstat(fd), wanted, changes, False, self.path)

    def _move(self) -> None:
        try:
            if self.in_target_directory:
                os.rename(
                    os.path.basename(self.temporary),
                    self.base,
                    src_dir_fd=self.directory_fd,
                    dst_dir_fd=self.directory_fd,
                )
            else:
                os.rename(self.temporary, self.target)
        except OSError as error:
            if not (self.wanted.unsafe and error.errno in _CANNOT_RENAME):
                raise
            self._write_in_place()
            os.unlink(self.temporary)
        self.temporary = ""

    def _write_in_place(self) -> None:
        """Copy the content into the target, for a file that cannot be replaced by a rename. This is not atomic."""
        flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW
        name, directory_fd = (self.base, self.directory_fd) if self.in_target_directory else (self.target, None)
        with open(os.open(name, flags, 0o666, dir_fd=directory_fd), "wb", buffering=0) as target:
            os.lseek(self.fd, 0, os.SEEK_SET)
            for block in iter(lambda: os.read(self.fd, CHUNK), b""):
                view = memoryview(block)
                while view:
                    view = view[target.write(view) :]
            self._apply_to_open_file(target.fileno(), self.target, self.wanted.copy_with(attributes=None), Changes())


def _try_chown(fd: int, uid: int, gid: int) -> None:
    """Change a file's owner and group. If that is not permitted, try to change only the group, and ignore a refusal."""
    for user in (uid, -1):
        try:
            os.fchown(fd, user, gid)
        except PermissionError:
            continue
        return


def replace_content(
    path: str,
    data: bytes,
    wanted: WantedAttributes = None,
    validate: object = None,
    original: Original = None,
    follow: bool = True,
) -> Changes:
    """Replace a file's whole content by `data` atomically; return the attribute changes. Raises ModuleFailed.

    `original` is the file that `data` is derived from, if any. If `follow` is false, a link at `path` is replaced.
    """
    with Replacement(path, wanted, follow, original) as new:
        try:
            new.write(data)
        except OSError as error:
            fail(path, "cannot write %s: %s" % (path, error.strerror or error))
        validation = new.validate(validate)
        changes = new.commit()
    changes.validation = validation
    return changes


def make_directories(
    path: str, mode: int = 0o777, wanted: WantedAttributes = None, last: WantedAttributes = None
) -> list:
    """Create a directory and its missing parents, and return the new directories, outermost first.

    The new directories get the attributes in `wanted`. If `last` is given, the innermost directory gets those
    attributes instead. Each directory is created through its parent's file descriptor, because the owner of an ancestor
    could swap in a symlink.

    Raises OSError or ModuleFailed.
    """
    missing = []
    current = path
    while current and not os.path.isdir(current):
        missing.append(current)
        parent = os.path.dirname(current)
        if parent == current:
            break
        current = parent
    created = []
    if not missing:
        return created
    directory_fd = open_directory(current)
    try:
        for directory in reversed(missing):
            name = os.path.basename(directory)
            if not name:  # a slash at the end
                continue
            try:
                os.mkdir(name, mode, dir_fd=directory_fd)
            except FileExistsError:
                inner = _inner_directory(name, directory_fd)
            else:
                created.append(directory)
                inner = _inner_directory(name, directory_fd)
                _apply_attributes(
                    inner, directory, last if last is not None and directory == path.rstrip("/") else wanted
                )
            os.close(directory_fd)
            directory_fd = inner
    finally:
        os.close(directory_fd)
    return created


def _inner_directory(name: str, directory_fd: int) -> int:
    flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
    try:
        return os.open(name, flags, dir_fd=directory_fd)
    except NotADirectoryError:
        raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST)) from None


def _apply_attributes(fd: int, path: str, wanted: object) -> None:
    """Apply the wanted attributes to a newly created directory."""
    if wanted is None:
        return
    try:
        _apply_all(descriptor_path(fd, path), os.fstat(fd), wanted, Changes(), False, path)
    except OSError as error:
        fail(path, "cannot change the attributes of %s: %s" % (path, error.strerror or error))
