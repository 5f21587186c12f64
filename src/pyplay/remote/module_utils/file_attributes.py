"""Give a file the owner, group, mode, flags and SELinux context that a task asks for.

The file is changed through a descriptor; `files` explains why.
"""

import grp
import os
import pwd
import stat

from pyplay.remote.module_utils import files, labels, phrases, xattrs
from pyplay.remote.module_utils.modes import ModeError, format_mode, parse_mode
from pyplay.remote.module_utils.module import special_file_systems

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any


class WantedAttributes:
    """The file attributes that a task asks for. None means that the attribute is left alone."""

    __slots__ = ("attributes", "context", "group", "mode", "owner", "unsafe")

    def __init__(
        self,
        owner: "Any" = None,
        group: "Any" = None,
        mode: "Any" = None,
        attributes: "Any" = None,
        context: "Any" = (None, None, None, None),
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

    def copy_with(self, **changes: "Any") -> "WantedAttributes":
        """Return a copy with some attributes changed."""
        values = {name: getattr(self, name) for name in self.__slots__}
        values.update(changes)
        return WantedAttributes(**values)


def user_id(owner: "Any", path: str, lenient: bool) -> "Any":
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
        return files.fail(path, phrases.NO_OWNER % text + " on the host", lacks=("user", text))


def group_id(group: "Any", path: str, lenient: bool) -> "Any":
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
        return files.fail(path, phrases.NO_FILE_GROUP % text + " on the host", lacks=("group", text))


def unknown_names(wanted: "Any") -> list:
    """Return the owner and group in `wanted` that do not exist on the host, such as `[("user", "bob")]`."""
    requested = (("user", wanted.owner, pwd.getpwnam), ("group", wanted.group, grp.getgrnam))
    return [(kind, str(name)) for kind, name, find in requested if name is not None and not _exists_in(find, str(name))]


def _exists_in(find: "Any", name: str) -> bool:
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
        self.validation: Any = None

    def add(self, name: str, before: "Any", after: "Any") -> None:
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
    path: str, wanted: WantedAttributes, check: bool, display_path: str = "", directory: "int | None" = None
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
        with files.FileHandle(path, directory, display_path) as handle:
            apply_all(handle.name, handle.file_stat, wanted, changes, check, display_path)
    except (FileNotFoundError, NotADirectoryError):
        return changes
    except OSError as error:
        files.fail(display_path, "cannot change the attributes of %s: %s" % (display_path, error.strerror or error))
    return changes


def apply_all(
    name: str, file_stat: os.stat_result, wanted: WantedAttributes, changes: Changes, check: bool, display_path: str
) -> None:
    """Apply the wanted attributes to the file `name`, and note them in `changes`. Raises OSError, ModuleFailed."""
    apply_owner(name, wanted, file_stat, changes, check, display_path)
    apply_mode(name, wanted, file_stat, changes, check, display_path)
    if wanted.attributes:
        _apply_flags(name, wanted.attributes, changes, check, display_path)
    if any(wanted.context) and labels.selinux_enabled():
        apply_context(name, wanted.context, changes, check, display_path)


def predict(file_stat: os.stat_result, wanted: WantedAttributes, path: str) -> Changes:
    """Return the changes that `apply` would make to a file that does not exist yet.

    `file_stat` is the stat result that the new file would start with.
    """
    changes = Changes()
    apply_owner(path, wanted, file_stat, changes, True, path, lenient=True)
    apply_mode(path, wanted, file_stat, changes, True, path)
    return changes


def apply_owner(
    path: str,
    wanted: WantedAttributes,
    file_stat: os.stat_result,
    changes: Changes,
    check: bool,
    display_path: str,
    lenient: bool = False,
) -> None:
    """Like `apply_all`, for the owner and group. For `lenient`, see `user_id`."""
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
        os.chown(path, uid, gid, follow_symlinks=path.startswith(labels.PROC_FD))


def apply_mode(
    path: str, wanted: WantedAttributes, file_stat: os.stat_result, changes: Changes, check: bool, display_path: str
) -> None:
    """Like `apply_all`, for the mode."""
    if wanted.mode is None or stat.S_ISLNK(file_stat.st_mode):
        return
    mode = final_mode(wanted, file_stat, changes, display_path)
    old_mode = stat.S_IMODE(file_stat.st_mode)
    if mode != old_mode:
        changes.add("mode", format_mode(old_mode), format_mode(mode))
    # chown clears the setuid and setgid bits, so they must be set again even if the mode is otherwise unchanged.
    setid_cleared = mode & (stat.S_ISUID | stat.S_ISGID) and set(changes.after) & {"owner", "group"}
    if not check and (mode != old_mode or setid_cleared):
        os.chmod(path, mode)
        if stat.S_IMODE(_stat_now(path).st_mode) == old_mode:  # the file system has no modes, or ignores a bit
            changes.drop("mode")


def _stat_now(path: str) -> os.stat_result:
    return os.stat(path) if path.startswith(labels.PROC_FD) else os.lstat(path)


def mode_after_chown(mode: int) -> int:
    """Return the bits that a file keeps when it gets another owner or group. Source: chown(2)."""
    return mode & ~(stat.S_ISUID | (stat.S_ISGID if mode & stat.S_IXGRP else 0))


def final_mode(wanted: WantedAttributes, file_stat: os.stat_result, changes: Changes, display_path: str) -> int:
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
        return files.fail(display_path, str(error), details=str(error))


def _apply_flags(path: str, text: str, changes: Changes, check: bool, display_path: str) -> None:
    from pyplay.remote.module_utils import flags  # noqa: PLC0415  # rarely asked for

    current: Any = flags.read_flags(path)
    try:
        want = flags.wanted_flags(text, current or 0)
    except ValueError as error:
        files.fail(display_path, str(error), details=str(error))
    if current is None or want != current:
        changes.add("attributes", flags.letters(current or 0), text)
        if not check:
            try:
                flags.write_flags(path, want)
            except OSError as error:
                reason = str(error.strerror).replace(path, display_path)
                files.fail(
                    display_path, "cannot change the attributes of %s: %s" % (display_path, reason), details=reason
                )


def apply_context(path: str, context: tuple, changes: Changes, check: bool, display_path: str) -> None:
    """Like `apply_all`, for the SELinux context."""
    current: Any = labels.read_context(path)
    if current is None:
        return
    policy: Any = labels.default_context(display_path) if "_default" in context else None
    want = list(current)
    for index, part in enumerate(context):
        if part == "_default":
            part = policy[index] if policy and index < len(policy) else None  # noqa: PLW2901
        if part and index < len(want):
            want[index] = part
    if want != current and not labels.is_on(display_path, special_file_systems):
        changes.add("secontext", current, want)
        if not check:
            text = ":".join(want).encode()
            os.setxattr(path, labels.XATTR, text, follow_symlinks=path.startswith(labels.PROC_FD))


def try_chown(fd: int, uid: int, gid: int) -> None:
    """Change a file's owner and group. If that is not permitted, try to change only the group, and ignore a refusal."""
    for user in (uid, -1):
        try:
            os.fchown(fd, user, gid)
        except PermissionError:
            continue
        return


def copy_attributes(source: int, target: int, file_stat: os.stat_result) -> None:
    """Copy the owner, mode, times and extended attributes between the file descriptors `source` and `target`.

    `file_stat` is the stat result of `source`. Raises OSError.
    """
    target_stat = os.fstat(target)
    xattrs.drop_inherited_acls(target)
    if (target_stat.st_uid, target_stat.st_gid) != (file_stat.st_uid, file_stat.st_gid):
        try_chown(target, file_stat.st_uid, file_stat.st_gid)
    mode = stat.S_IMODE(file_stat.st_mode)
    xattrs.write_xattrs(
        files.descriptor_path(target, "."), xattrs.read_xattrs(files.descriptor_path(source, "."), label=True), mode
    )
    os.fchmod(target, mode)
    os.utime(target, ns=(file_stat.st_atime_ns, file_stat.st_mtime_ns))
