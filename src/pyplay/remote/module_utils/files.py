"""Files on the host, for all modules: atomic replacement, owner, group, mode, flags, context, checksums, backups.

Every function works on text paths (bytes that are not UTF-8 as surrogates, as from `os.fsdecode`).
"""

import errno
import fcntl
import grp
import os
import pwd
import stat
import sys
import time

from pyplay.remote.module_utils.modes import ModeError, current_umask, format_mode, parse_mode
from pyplay.remote.module_utils.module import ModuleFailed, lacking

CHUNK = 1 << 18
LITTLE = 1 << 13
"""Below this many bytes, a digest is not worth loading OpenSSL, which takes a host 2 ms."""
_SELINUX = "security.selinux"
_ACL = "system.posix_acl_access"
_DESCRIPTORS = "/proc/self/fd/"  # such a path refers to the open file itself, even if it is a link
_IN_PLACE = (errno.EACCES, errno.EPERM, errno.EROFS, errno.EBUSY, errno.EXDEV, errno.ETXTBSY)


def checksum(path: str, algorithm: str = "sha1") -> str:
    """Return the digest of a file's content in hexadecimal. Raises OSError, ValueError for an unknown algorithm."""
    with open(path, "rb", buffering=0) as stream:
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
    """Return a hash object suited to about `size` bytes. Raises ValueError for an unknown algorithm."""
    if algorithm == "sha1" and size < LITTLE and "hashlib" not in sys.modules:
        try:
            from _sha1 import sha1  # noqa: PLC0415  # as above
        except ImportError:
            pass
        else:
            return sha1()
    import hashlib  # noqa: PLC0415  # as above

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
    """Return the status of `path` itself, without following a link; None if it is missing. Raises other OSErrors.

    A relative path counts from the descriptor `directory`, if given.
    """
    try:
        return os.lstat(path, dir_fd=directory)
    except (FileNotFoundError, NotADirectoryError):
        return None


def kind_of(status: object) -> str:
    """Return the file kind for a status: absent, link, directory, hard (a file with several names) or file."""
    if status is None:
        return "absent"
    if stat.S_ISLNK(status.st_mode):
        return "link"
    if stat.S_ISDIR(status.st_mode):
        return "directory"
    return "hard" if status.st_nlink > 1 else "file"


def user_name(uid: int) -> str:
    """Return a user's name, the number as text if it has none."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def group_name(gid: int) -> str:
    """Return a group's name, the number as text if it has none."""
    try:
        return grp.getgrgid(gid).gr_name
    except KeyError:
        return str(gid)


def describe(path: str) -> dict:
    """Return a file's result fields: uid, gid, owner, group, mode, state, size, secontext (with SELinux).

    A path below a directory that may not be searched counts as absent.
    """
    try:
        status = lstat(path)
    except PermissionError:
        status = None
    if status is None:
        return {"state": "absent"}
    facts = {
        "uid": status.st_uid,
        "gid": status.st_gid,
        "owner": user_name(status.st_uid),
        "group": group_name(status.st_gid),
        "mode": format_mode(status.st_mode),
        "state": kind_of(status),
        "size": status.st_size,
    }
    if selinux_enabled():
        facts["secontext"] = ":".join(read_context(path) or ())
    return facts


def fail(path: str, msg: str, lacks: object = None, **result: object) -> None:
    """Raise ModuleFailed, with the attributes of `path` in the result.

    `lacks`, (kind, name), names an object missing on the host: see `module.LACKS`.
    """
    raise ModuleFailed(msg, lacking(lacks, dict(describe(path), path=path, **result)))


# SELinux, through the extended attribute: the host need not have libselinux's Python bindings


def selinux_enabled() -> bool:
    """Whether the kernel enforces or logs SELinux labels."""
    return os.path.exists("/sys/fs/selinux/enforce")


def read_context(path: str) -> object:
    """Return the parts of a file's SELinux context (user, role, type, level), or None if it has none."""
    try:
        text = (
            os.getxattr(path, _SELINUX, follow_symlinks=path.startswith(_DESCRIPTORS))
            .rstrip(b"\0")
            .decode("utf-8", "replace")
        )
    except OSError:
        return None
    return text.split(":", 3)


def default_context(path: str) -> object:
    """Return the parts of the context that the policy has for `path`, or None if there is none."""
    from pyplay.remote.module_utils import process  # noqa: PLC0415  # only with SELinux

    program = process.find("matchpathcon")
    if program is None:
        return None
    rc, out, _ = process.run([program, "-n", path])
    parts = out.strip().split(":", 3)
    return parts if rc == 0 and len(parts) > 2 else None


# Holding


class FileHandle:
    """A file held by a descriptor, so that it cannot be swapped for another; a context manager.

    A link is held itself, not followed. `status` is its lstat, and `name` is the path to pass to calls that change it.
    The ordinary path is unsafe in another user's directory, because they could redirect root to any file. Without such
    descriptors or /proc, `name` is the ordinary path. Raises OSError, or FileNotFoundError if it is missing.
    """

    __slots__ = ("descriptor", "name", "status")

    def __init__(self, path: str, directory: object = None, full_path: str = "") -> None:
        """Hold `path`. With `directory`, a descriptor, it is relative to that, and `full_path` is its whole path."""
        self.name = path if directory is None else full_path
        self.descriptor = -1
        if not hasattr(os, "O_PATH"):
            self.status = os.lstat(path, dir_fd=directory)
            return
        self.descriptor = os.open(path, os.O_PATH | os.O_NOFOLLOW, dir_fd=directory)
        self.status = os.fstat(self.descriptor)
        self.name = descriptor_path(self.descriptor, self.name)

    def __enter__(self) -> "FileHandle":
        return self

    def __exit__(self, *about: object) -> None:
        if self.descriptor >= 0:
            os.close(self.descriptor)


def descriptor_path(descriptor: int, path: str) -> str:
    """Return a path that refers to the open `descriptor`, or `path` if there is no /proc."""
    name = "%s%d" % (_DESCRIPTORS, descriptor)
    return name if os.path.lexists(name) else path


class Original:
    """A file to be edited. `data` is its content, or None if `path` does not exist.

    The file and its directory stay open, so that its `Replacement` copies this very file's attributes and goes into
    this very directory. Otherwise the directory's owner could make root overwrite another file, or copy root-only
    content into a file of theirs. By default a link is followed, once. Raises OSError, also for a link if `follow` is
    off.
    """

    __slots__ = ("base", "data", "descriptor", "place", "target")

    def __init__(self, path: str, follow: bool = True, directory: object = None) -> None:
        """Read the file at `path`; `directory` is a descriptor of the path's directory, if that is held already."""
        self.data = None
        self.place = self.descriptor = -1
        self.target = os.path.realpath(path) if follow else os.path.abspath(path)
        parent, self.base = os.path.split(self.target)
        try:
            self.place = open_directory(parent) if directory is None else os.dup(directory)
            flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
            self.descriptor = os.open(self.base or ".", flags, dir_fd=self.place)
        except FileNotFoundError:
            return
        with open(self.descriptor, "rb", closefd=False) as stream:
            self.data = stream.read()

    def __del__(self) -> None:
        """Close the file and its directory."""
        self.close()

    def close(self) -> None:
        """Close the file and its directory."""
        for descriptor in (self.place, self.descriptor):
            if descriptor >= 0:
                os.close(descriptor)
        self.place = self.descriptor = -1

    def text(self) -> str:
        """Return the content as text, with undecodable bytes as surrogates; "" if there is no file."""
        return (self.data or b"").decode("utf-8", "surrogateescape")

    def apply(self, path: str, wanted: "WantedAttributes", check: bool) -> "Changes":
        """Apply the wanted attributes to the file; `path` is its name in messages. See `apply`."""
        if self.place < 0:
            return apply(self.target, wanted, check, path)
        return apply(self.base, wanted, check, path, self.place)


# Attributes


class WantedAttributes:
    """The attributes that a task asks for; None if it does not care."""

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
        """Initialize with owner and group (name or number), mode, chattr's letters, and the four parts of a context."""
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

    def copy_with(self, **changes: object) -> "WantedAttributes":
        """Return a copy with some attributes changed."""
        values = {name: getattr(self, name) for name in self.__slots__}
        values.update(changes)
        return WantedAttributes(**values)


def user_id(owner: object, path: str, lenient: bool) -> object:
    """Return the number of a user given by name or number.

    If it does not exist, `lenient` returns the name, since an earlier task may create it. Otherwise raises ModuleFailed
    about `path`.
    """
    text = str(owner)
    if text.isdigit():
        return int(text)
    try:
        return pwd.getpwnam(text).pw_uid
    except KeyError:
        if lenient:
            return text
        return fail(path, "cannot make %r the owner: there is no such user on the host" % text, lacks=("user", text))


def group_id(group: object, path: str, lenient: bool) -> object:
    """Return the number of a group given by name or number.

    If it does not exist, `lenient` returns the name, since an earlier task may create it. Otherwise raises ModuleFailed
    about `path`.
    """
    text = str(group)
    if text.isdigit():
        return int(text)
    try:
        return grp.getgrnam(text).gr_gid
    except KeyError:
        if lenient:
            return text
        return fail(path, "cannot make %r the group: there is no such group on the host" % text, lacks=("group", text))


def unknown_names(wanted: object) -> list:
    """Return which of the wanted owner and group the host does not know, as (kind, name)."""
    asked = (("user", wanted.owner, pwd.getpwnam), ("group", wanted.group, grp.getgrnam))
    return [(kind, str(name)) for kind, name, find in asked if name is not None and not _knows(find, str(name))]


def _knows(find: object, name: str) -> bool:
    if name.isdigit():
        return True
    try:
        find(name)
    except KeyError:
        return False
    return True


class Changes:
    """The differences in a file's attributes, as the two sides of a diff. True if there are any.

    `validation` is the (rc, stdout, stderr) of the program that validated the new content, or None.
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


def apply(path: str, wanted: WantedAttributes, check: bool, shown: str = "", directory: object = None) -> Changes:
    """Apply the wanted attributes to a file and return the changes.

    `path` itself is changed, not a link's target; a link's mode is left alone. With `check` nothing is written; if the
    file does not exist yet, nothing is compared. `shown` is its name in messages; with `directory`, a descriptor, a
    relative path counts from there. Raises ModuleFailed.
    """
    changes = Changes()
    shown = shown or path
    try:
        with FileHandle(path, directory, shown) as held:
            _apply_all(held.name, held.status, wanted, changes, check, shown)
    except (FileNotFoundError, NotADirectoryError):
        return changes
    except OSError as error:
        fail(shown, "cannot change the attributes of %s: %s" % (shown, error.strerror or error))
    return changes


def _apply_all(name: str, status: object, wanted: WantedAttributes, changes: Changes, check: bool, shown: str) -> None:
    _apply_owner(name, wanted, status, changes, check, shown)
    _apply_mode(name, wanted, status, changes, check, shown)
    if wanted.attributes:
        _apply_flags(name, wanted.attributes, changes, check, shown)
    if any(wanted.context) and selinux_enabled():
        _apply_context(name, wanted.context, changes, check, shown)


def predict(status: object, wanted: WantedAttributes, path: str) -> Changes:
    """Return the changes that `apply` would make to a new file that starts with the mode of `status`."""
    changes = Changes()
    _apply_owner(path, wanted, status, changes, True, path, lenient=True)
    _apply_mode(path, wanted, status, changes, True, path)
    return changes


def _apply_owner(
    path: str,
    wanted: WantedAttributes,
    status: object,
    changes: Changes,
    check: bool,
    shown: str,
    lenient: bool = False,
) -> None:
    uid = gid = -1
    if wanted.owner is not None:
        uid = user_id(wanted.owner, shown, lenient)
        if uid != status.st_uid:
            changes.add("owner", status.st_uid, uid)
    if wanted.group is not None:
        gid = group_id(wanted.group, shown, lenient)
        if gid != status.st_gid:
            changes.add("group", status.st_gid, gid)
    if not check and ("owner" in changes.after or "group" in changes.after):
        os.chown(path, uid, gid, follow_symlinks=path.startswith(_DESCRIPTORS))


def _apply_mode(path: str, wanted: WantedAttributes, status: object, changes: Changes, check: bool, shown: str) -> None:
    if wanted.mode is None or stat.S_ISLNK(status.st_mode):
        return
    mode = _mode(wanted, status, shown)
    had = stat.S_IMODE(status.st_mode)
    if mode != had:
        changes.add("mode", format_mode(had), format_mode(mode))
    lost = mode & (stat.S_ISUID | stat.S_ISGID) and set(changes.after) & {"owner", "group"}  # chown clears them
    if not check and (mode != had or lost):
        os.chmod(path, mode)
        if stat.S_IMODE(_status_now(path).st_mode) == had:  # the file system has no modes, or ignores a bit
            changes.drop("mode")


def _status_now(path: str) -> object:
    return os.stat(path) if path.startswith(_DESCRIPTORS) else os.lstat(path)


def _mode(wanted: WantedAttributes, status: object, shown: str) -> int:
    """Return the wanted permissions for a file with `status`, or else its current ones. Raises ModuleFailed."""
    if wanted.mode is None:
        return stat.S_IMODE(status.st_mode)
    try:
        return parse_mode(wanted.mode, status.st_mode, stat.S_ISDIR(status.st_mode))
    except ModeError as error:
        return fail(shown, str(error), details=str(error))


def _apply_flags(path: str, text: str, changes: Changes, check: bool, shown: str) -> None:
    from pyplay.remote.module_utils import flags  # noqa: PLC0415  # rarely asked for

    have = flags.read_flags(path)
    try:
        want = flags.wanted_flags(text, have or 0)
    except ValueError as error:
        fail(shown, str(error), details=str(error))
    if have is None or want != have:
        changes.add("attributes", flags.letters(have or 0), text)
        if not check:
            flags.write_flags(path, want)


def _apply_context(path: str, context: tuple, changes: Changes, check: bool, shown: str) -> None:
    have = read_context(path)
    if have is None:
        return
    policy = default_context(shown) if "_default" in context else None
    want = list(have)
    for index, part in enumerate(context):
        if part == "_default":
            part = policy[index] if policy and index < len(policy) else None  # noqa: PLW2901
        if part and index < len(want):
            want[index] = part
    if want != have:
        changes.add("secontext", have, want)
        if not check:
            text = ":".join(want).encode()
            os.setxattr(path, _SELINUX, text, follow_symlinks=path.startswith(_DESCRIPTORS))


# Replacing


def read_bytes(path: str) -> bytes:
    """Return a file's content; raises OSError."""
    with open(path, "rb") as stream:
        return stream.read()


def backup(path: str) -> str:
    """Copy a file (content, owner, mode, times) beside itself and return the copy's path; "" if there is no file.

    Raises ModuleFailed.
    """
    if not os.path.exists(path):
        return ""
    try:
        return _copied_beside(path)
    except OSError as error:
        fail(path, "cannot back up %s: %s" % (path, error.strerror or error))


def _copied_beside(path: str) -> str:
    number, now = os.getpid(), time.strftime("%Y-%m-%d@%H:%M:%S", time.localtime())
    while os.path.lexists("%s.%d.%s~" % (path, number, now)):  # this process made one a moment ago
        number += 1
    copy = "%s.%d.%s~" % (path, number, now)
    copy_with_attributes(path, copy, os.path.basename(path))
    return copy


def copy_with_attributes(source: str, target: str, beside: str = "") -> None:
    """Copy a file with its owner, mode, times and extended attributes, all taken from one descriptor.

    A link at `source` is followed, one at `target` is replaced. `beside` is the name of the file whose next change
    removes the leftovers if this process is killed; the target's if empty. Raises OSError, ModuleFailed.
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
        status = os.fstat(old.fileno())
        with Replacement(target, follow=False, beside=beside) as new:
            copy_stream(old, new)
            new.commit_as(descriptor_path(old.fileno(), real), status)


def copy_into(source: str, new: "Replacement") -> None:
    """Write the content of `source` into a replacement; raises OSError."""
    with open(source, "rb", buffering=0) as stream:
        copy_stream(stream, new)


def copy_stream(stream: object, new: "Replacement") -> None:
    """Copy a stream into a replacement. Raises OSError."""
    for block in iter(lambda: stream.read(CHUNK), b""):
        new.write(block)


def _copy_xattrs(source: str, target: str, mode: int) -> None:
    """Copy ACLs, the SELinux label and users' attributes, as far as the file system and this user's rights go.

    ACLs are adjusted to `mode`, as chmod does, so that they never grant more, even briefly.
    """
    try:
        names = os.listxattr(source)
    except OSError:
        return
    for name in names:
        if name.startswith(("user.", "system.posix_acl")) or name == _SELINUX:
            try:
                value = os.getxattr(source, name)
                os.setxattr(target, name, _fitted(value, mode) if name == _ACL else value)
            except OSError:
                continue


def copy_attributes(source: int, target: int, status: object) -> None:
    """Copy the owner, mode, times and extended attributes of `source`, with `status`, to the descriptor `target`.

    Raises OSError.
    """
    mine = os.fstat(target)
    if (mine.st_uid, mine.st_gid) != (status.st_uid, status.st_gid):
        _try_chown(target, status.st_uid, status.st_gid)
    mode = stat.S_IMODE(status.st_mode)
    _copy_xattrs(descriptor_path(source, "."), descriptor_path(target, "."), mode)
    os.fchmod(target, mode)
    os.utime(target, ns=(status.st_atime_ns, status.st_mtime_ns))


def _fitted(acl: bytes, mode: int) -> bytes:
    """Return an access control list, in the kernel's form, whose base entries are the permissions `mode`.

    Source: acl(5), the correspondence between ACL entries and file permission bits; linux/posix_acl_xattr.h.
    """
    entries = [acl[start : start + 8] for start in range(4, len(acl), 8)]
    tags = [int.from_bytes(entry[:2], "little") for entry in entries]
    bits = {1: mode >> 6 & 7, 0x10 if 0x10 in tags else 4: mode >> 3 & 7, 0x20: mode & 7}  # owner, mask or group, other
    return acl[:4] + b"".join(
        entry[:2] + bits[tag].to_bytes(2, "little") + entry[4:] if tag in bits else entry
        for tag, entry in zip(tags, entries)
    )


def _sweep(directory: int, prefix: str) -> None:
    """Remove the unlocked temporary files that killed runs left for the same target."""
    for name in os.listdir(directory):
        if not name.startswith(prefix):
            continue
        try:
            descriptor = -1
            status = os.lstat(name, dir_fd=directory)
            if os.geteuid() not in (0, status.st_uid):  # root may already have changed its owner
                continue
            if stat.S_ISREG(status.st_mode):
                descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            os.unlink(name, dir_fd=directory)
        except OSError:
            continue
        finally:
            if descriptor >= 0:
                os.close(descriptor)


def open_directory(path: str, directory: object = None) -> int:
    """Return a directory descriptor for use as `dir_fd`. Raises OSError."""
    return os.open(path or ".", getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY, dir_fd=directory)


def replace_with_link(path: str, make: object, source: str) -> None:
    """Put a link at `path`, made by `make` (`os.symlink`, `os.link`) of `source`.

    It replaces a file, a link or an empty directory. It is made under another name and renamed, so that the path never
    goes missing. Raises OSError.
    """
    above, base = os.path.split(path.rstrip("/"))
    place = os.open(above or ".", os.O_RDONLY | os.O_DIRECTORY)
    prefix = temporary_prefix(base)
    try:
        _sweep(place, prefix)
        for attempt in range(3):
            name = prefix + os.urandom(6).hex()
            make(source, name, dst_dir_fd=place) if make is os.link else make(source, name, dir_fd=place)
            try:
                _rename_over(name, base, place)
            except FileNotFoundError:  # another run removed it as a leftover
                if attempt == 2:
                    raise
                continue
            break
    finally:
        os.close(place)


def _rename_over(name: str, base: str, place: int) -> None:
    """Rename within a directory, over a file or an empty directory; removes `name` where that fails. Raises OSError."""
    try:
        if stat.S_ISDIR(os.lstat(base, dir_fd=place).st_mode):
            os.rmdir(base, dir_fd=place)
    except FileNotFoundError:
        pass
    except OSError:
        os.unlink(name, dir_fd=place)
        raise
    try:
        os.rename(name, base, src_dir_fd=place, dst_dir_fd=place)
    except FileNotFoundError:
        raise
    except OSError:
        os.unlink(name, dir_fd=place)
        raise
    try:
        os.unlink(name, dir_fd=place)  # two names of one file are not renamed over one another
    except FileNotFoundError:
        pass


def temporary_prefix(base: str) -> str:
    """Return the name prefix of the temporary files next to the file `base`; digits follow it."""
    return ".%s.pyplay-" % base[:200]


class Replacement:
    """New content for a file, written beside it and put in its place by `commit`; a context manager.

    A link is followed by default: its target is replaced. The temporary file is locked while it is written, so that the
    next run can tell a leftover (the host was killed) from one in use. It is not synced to disk: a sync per file costs
    more than all the rest of a task, and the rename keeps file systems from showing half of it.

    The directory, the old file and the new one are held by descriptors: whoever owns the directory may swap names at
    any moment, to make root read or give away another file.
    """

    def __init__(
        self,
        path: str,
        wanted: WantedAttributes = None,
        follow: bool = True,
        original: Original = None,
        directory: object = None,
        beside: str = "",
    ) -> None:
        """Begin a replacement for `path`, or for the link itself with `follow` off.

        `original` is the file that the new content is derived from, if any; `directory` a descriptor of the path's
        directory, if it is held already; `beside` the file whose temporary names are used, if it is another one. Raises
        ModuleFailed if the directory cannot be written.
        """
        self.path = path
        self.original = original
        self.held = original.place if original is not None else -1 if directory is None else directory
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
        self.descriptor = -1
        self.place = -1  # the directory of the temporary file
        self.beside = True  # it is the target's
        directory, self.base = os.path.split(self.target)
        prefix = temporary_prefix(beside or self.base)
        try:
            self._open(directory, prefix)
        except OSError as error:
            if not (self.wanted.unsafe and error.errno in _IN_PLACE):
                fail(path, "cannot write to the directory %s: %s" % (directory, error.strerror or error))
            self.beside = False
            self._open(os.environ.get("TMPDIR") or "/tmp", prefix)  # content only passes through it

    def _open(self, directory: str, prefix: str) -> None:
        self._close_place()
        if self.beside and self.held >= 0:
            self.place = os.open(".", os.O_RDONLY | os.O_DIRECTORY, dir_fd=self.held)
        elif not os.path.isdir(directory):
            raise OSError(errno.ENOENT, "it does not exist")
        else:
            self.place = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
        _sweep(self.place, prefix)
        while True:
            name = prefix + os.urandom(6).hex()
            flags = os.O_RDWR | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW
            self.descriptor = os.open(name, flags, 0o600, dir_fd=self.place)
            self.temporary = os.path.join(directory, name)
            try:
                fcntl.flock(self.descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                pass  # a file system without locks: then the next run also leaves such files in place
            if os.fstat(self.descriptor).st_nlink:
                return
            os.close(self.descriptor)  # another run swept it between open and lock

    def __enter__(self) -> "Replacement":
        return self

    def __exit__(self, *about: object) -> None:
        self.close()

    def close(self) -> None:
        """Discard the content unless it was committed."""
        if self.descriptor >= 0:
            os.close(self.descriptor)
            self.descriptor = -1
        if self.temporary:
            try:
                os.unlink(os.path.basename(self.temporary), dir_fd=self.place)
            except FileNotFoundError:
                pass
            self.temporary = ""
        self._close_place()

    def _close_place(self) -> None:
        if self.place >= 0:
            os.close(self.place)
            self.place = -1

    def write(self, data: bytes) -> None:
        """Add content; raises OSError (a full disk)."""
        if self.digest is None:
            self.digest = _new_digest("sha1", len(data))
        self.digest.update(data)
        self.size += len(data)
        view = memoryview(data)
        while view:
            view = view[os.write(self.descriptor, view) :]

    def pass_to(self, other: "Replacement") -> None:
        """Copy the content written so far into another replacement. Raises OSError."""
        os.lseek(self.descriptor, 0, os.SEEK_SET)
        with open(self.descriptor, "rb", buffering=0, closefd=False) as stream:
            copy_stream(stream, other)

    @property
    def checksum(self) -> str:
        """The SHA-1 of the content so far."""
        return self.digest.hexdigest() if self.digest is not None else digest_of(b"")

    def validate(self, command: object, owner: bool = True) -> object:
        """Validate the new content with `command`, in which %s is the path of the temporary file.

        Returns (rc, stdout, stderr), or None without a command. Raises ModuleFailed with exit_status, stdout and stderr
        if validation fails.
        """
        if not command:
            return None
        if "%s" not in command:
            raise ModuleFailed("validate must contain %%s: %s has no placeholder for the file" % command, {})
        import shlex  # noqa: PLC0415  # most tasks have no validate

        from pyplay.remote.module_utils import process  # noqa: PLC0415  # as above

        if owner:
            self._prepare(None, None, Changes())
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

    def _prepare(self, initial_mode: object, gid: object, changes: Changes) -> None:
        """Set the final attributes on the temporary file.

        They are the replaced file's, or a new file's, overridden by the wanted ones. The file never has other
        attributes, which might expose the new content.
        """
        if self.original is not None and self.original.data is not None:
            held = self.original.descriptor
            self._take_on(descriptor_path(held, self.target), os.fstat(held), initial_mode, changes)
            return
        try:
            with FileHandle(self.base, self.place, self.target) if self.beside else FileHandle(self.target) as old:
                if stat.S_ISREG(old.status.st_mode):
                    self._take_on(old.name, old.status, initial_mode, changes)
                    return
        except (FileNotFoundError, NotADirectoryError):
            pass
        mine = os.fstat(self.descriptor)
        mode = 0o666 & ~current_umask() if initial_mode is None else initial_mode
        group = mine.st_gid if gid is None else gid
        self._take_on("", os.stat_result((mode, 0, 0, 1, mine.st_uid, group, 0, 0, 0, 0)), initial_mode, changes)

    def _take_on(self, source: str, status: object, initial_mode: object, changes: Changes) -> None:
        """Copy extended attributes from `source`, and owner, group and mode from `status`; wanted values win."""
        wanted, mine = self.wanted, os.fstat(self.descriptor)
        mode = stat.S_IMODE(status.st_mode) if initial_mode is None else initial_mode
        before = os.stat_result((stat.S_IFREG | mode, 0, 0, 1, *self._owner_before(status, mine), 0, 0, 0, 0))
        _apply_owner(self.path, wanted, before, changes, True, self.path)
        _apply_mode(self.path, wanted, before, changes, True, self.path)
        mode = _mode(wanted, before, self.path)
        kept = [-1 if wanted.owner is not None else status.st_uid, -1 if wanted.group is not None else status.st_gid]
        if kept[0] not in (-1, mine.st_uid) or kept[1] not in (-1, mine.st_gid):
            _try_chown(self.descriptor, kept[0], kept[1])
        asked = [-1, -1]
        if wanted.owner is not None:
            asked[0] = user_id(wanted.owner, self.path, False)
        if wanted.group is not None:
            asked[1] = group_id(wanted.group, self.path, False)
        if asked[0] not in (-1, mine.st_uid) or asked[1] not in (-1, mine.st_gid):
            os.fchown(self.descriptor, *asked)
        name = descriptor_path(self.descriptor, self.temporary)
        if source:
            _copy_xattrs(source, name, mode)
        if any(wanted.context) and selinux_enabled():
            _apply_context(name, wanted.context, changes, False, self.path)
        os.fchmod(self.descriptor, mode)
        if stat.S_IMODE(os.fstat(self.descriptor).st_mode) == stat.S_IMODE(before.st_mode):
            changes.drop("mode")  # as in `_apply_mode`

    @staticmethod
    def _owner_before(status: object, mine: object) -> tuple:
        """Return the default user and group of the file. Only root can assign it to another user."""
        return (status.st_uid if mine.st_uid == 0 or os.geteuid() == 0 else mine.st_uid), status.st_gid

    def commit(self, mode: object = None, gid: object = None) -> Changes:
        """Put the new content in place, with the old file's attributes or the wanted ones; return the changes.

        `mode` is the mode to begin with in place of the old file's or the default, `gid` the group of a new file.
        Raises ModuleFailed.
        """
        changes = Changes()
        try:
            self._prepare(mode, gid, changes)
            if self.original is not None:
                self.original.close()  # file systems remove a replaced file faster if it is not open
            self._move()
            if self.wanted.attributes:
                self._attributes(
                    self.descriptor, self.target, WantedAttributes(attributes=self.wanted.attributes), changes
                )
        except OSError as error:
            fail(self.path, "cannot replace %s: %s" % (self.path, error.strerror or error))
        return changes

    def commit_as(self, source: str, status: object) -> None:
        """Put the new content in place as a copy of `source`, with the attributes and times of its `status`.

        Raises OSError.
        """
        self._take_on(source, status, None, Changes())
        os.utime(self.descriptor, ns=(status.st_atime_ns, status.st_mtime_ns))
        self._move()

    def _attributes(self, descriptor: int, path: str, wanted: WantedAttributes, changes: Changes) -> None:
        """Apply the wanted attributes to the open file `descriptor`, which is at `path`."""
        _apply_all(descriptor_path(descriptor, path), os.fstat(descriptor), wanted, changes, False, self.path)

    def _move(self) -> None:
        try:
            if self.beside:
                os.rename(os.path.basename(self.temporary), self.base, src_dir_fd=self.place, dst_dir_fd=self.place)
            else:
                os.rename(self.temporary, self.target)
        except OSError as error:
            if not (self.wanted.unsafe and error.errno in _IN_PLACE):
                raise
            self._write_in_place()
            os.unlink(self.temporary)
        self.temporary = ""

    def _write_in_place(self) -> None:
        """Copy over the target: for files that cannot be renamed over. Readers may see half of it."""
        flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW
        name, place = (self.base, self.place) if self.beside else (self.target, None)
        with open(os.open(name, flags, 0o666, dir_fd=place), "wb", buffering=0) as target:
            os.lseek(self.descriptor, 0, os.SEEK_SET)
            for block in iter(lambda: os.read(self.descriptor, CHUNK), b""):
                view = memoryview(block)
                while view:
                    view = view[target.write(view) :]
            self._attributes(target.fileno(), self.target, self.wanted.copy_with(attributes=None), Changes())


def _try_chown(descriptor: int, uid: int, gid: int) -> None:
    """Change a file's owner and group if permitted, or else only its group."""
    for user in (uid, -1):
        try:
            os.fchown(descriptor, user, gid)
        except PermissionError:
            continue
        return


def replace_content(
    path: str, data: bytes, wanted: WantedAttributes = None, validate: object = None, original: Original = None
) -> Changes:
    """Replace a file's whole content by `data` atomically; return the attribute changes. Raises ModuleFailed.

    `original` is the file that `data` is derived from, if any.
    """
    with Replacement(path, wanted, original=original) as new:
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
    """Create a directory and its missing parents; return the new ones, outermost first. Raises OSError, ModuleFailed.

    They get the attributes `wanted`, and the innermost gets `last` if given. Each is created through its parent's
    descriptor, because the owner of a directory above could swap in a link.
    """
    missing = []
    current = path
    while current and not os.path.isdir(current):
        missing.append(current)
        parent = os.path.dirname(current)
        if parent == current:
            break
        current = parent
    made = []
    if not missing:
        return made
    place = open_directory(current)
    try:
        for directory in reversed(missing):
            name = os.path.basename(directory)
            if not name:  # a slash at the end
                continue
            try:
                os.mkdir(name, mode, dir_fd=place)
            except FileExistsError:
                inner = _inner_directory(name, place)
            else:
                made.append(directory)
                inner = _inner_directory(name, place)
                _apply_attributes(
                    inner, directory, last if last is not None and directory == path.rstrip("/") else wanted
                )
            os.close(place)
            place = inner
    finally:
        os.close(place)
    return made


def _inner_directory(name: str, place: int) -> int:
    flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
    try:
        return os.open(name, flags, dir_fd=place)
    except NotADirectoryError:
        raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST)) from None


def _apply_attributes(descriptor: int, path: str, wanted: object) -> None:
    """Apply the wanted attributes to a newly created directory."""
    if wanted is None:
        return
    try:
        _apply_all(descriptor_path(descriptor, path), os.fstat(descriptor), wanted, Changes(), False, path)
    except OSError as error:
        fail(path, "cannot change the attributes of %s: %s" % (path, error.strerror or error))
