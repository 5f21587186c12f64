"""Which owners and modes an undo can give back. Both the plan and the undo ask here."""

import os
import stat
from contextlib import suppress

from pyplay.remote.module_utils import files, modes
from pyplay.remote.module_utils.undo.packing import MAX_BYTES

SET_ID = 0o6000


def content_of(path: str, data: "bytes | None" = None) -> str:
    """Return what identifies the content of a file: its digest, or the size and time of a large or unreadable one.

    `data` is the content, if the caller has it.
    """
    status = os.stat(path)
    if data is None and status.st_size <= MAX_BYTES:
        with suppress(OSError):
            data = files.read_bytes(path) if status.st_size else b""  # a file in /proc has no size, and may block
    return "%d:%d" % (status.st_size, status.st_mtime_ns) if data is None else files.digest_of(data)


def as_found(path: str, data: "bytes | None" = None) -> "dict[str, str]":
    """Return the undo data `found` for the regular file `path`, which is about to change."""
    status = os.stat(path)
    access = files.user_name(status.st_uid), files.group_name(status.st_gid), modes.format_mode(status.st_mode)
    return {"found": "\t".join(("%020d" % status.st_ctime_ns, content_of(path, data), *access))}


def only_root_can_set(attributes: "dict[str, str]") -> "dict[str, str]":
    """Return a text for the owner and for the group in `attributes`, unless this user can give them to a file."""
    if os.geteuid() == 0:
        return {}
    own = {"owner": [files.user_name(os.geteuid())], "group": map(files.group_name, [os.getegid(), *os.getgroups()])}
    foreign = (name for name in own if attributes.get(name) not in (None, *own[name]))
    return {name: "only root can restore its %s %s" % (name, attributes[name]) for name in foreign}


def may_get_mode(owner: str, mode: int) -> bool:
    """Whether a file of `owner` may get `mode` back. Another user could have edited a set-id program since."""
    return not mode & SET_ID or owner in (files.user_name(0), files.user_name(os.geteuid()))


def lost_attributes(before: "dict[str, str]", after: "dict[str, str]") -> str:
    """Return what no undo gives back to a path whose attributes change from `before` to `after`, or ""."""
    changed = {name: value for name, value in before.items() if after.get(name, value) != value}
    lost = list(only_root_can_set(changed).values())
    is_same_file = before.get("type") == "file" and not {"type", "content"} & set(changed)
    if changed and is_same_file and not may_get_mode(after.get("owner", before["owner"]), int(before["mode"], 8)):
        lost.append("its owner and mode are not restored, because another user can edit this setuid or setgid file")
    return "; ".join(lost)


def owners_after_rewrite(path: str, before: "dict[str, str]") -> "dict[str, str]":
    """Predict the owner and group that change when this user rewrites `path`, whose attributes are `before`."""
    directory = os.path.dirname(path)
    if not os.access(directory, os.W_OK):  # it can only be written in place
        return {}
    parent = os.stat(directory)
    group = parent.st_gid if parent.st_mode & stat.S_ISGID else os.getegid()
    new = {"owner": files.user_name(os.geteuid()), "group": files.group_name(group)}
    return {name: new[name] for name in only_root_can_set(before)}
