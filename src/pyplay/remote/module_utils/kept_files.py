"""Restore the files that release 0.8.0 reassigned when it removed a user or group.

That release gave them a spare id, and wrote a record on the host: `{"id": SPARE_ID, "paths": [...]}`. Nothing writes
such a record any more. When the module `user` or `group` finds one, the account gets those files back.

A `kind` is "user" or "group".
"""

import itertools
import json
import os
import stat

from pyplay.remote.module_utils import files, walks
from pyplay.remote.module_utils.mounts import LOCAL_FILE_SYSTEMS, mount_table

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any, Iterator

RECORDS = "/var/lib/pyplay/kept"
_SET_ID = stat.S_ISUID | stat.S_ISGID


def record_path(kind: str, name: str) -> str:
    """Return where the record of an account is. It exists only while files are kept for it."""
    return os.path.join(RECORDS, "%s.%s" % (kind, name.replace("/", "_")))


def _has_id(kind: str, file_stat: os.stat_result, number: int) -> bool:
    """Whether a file belongs to the user or the group `number`."""
    return number == (file_stat.st_uid if kind == "user" else file_stat.st_gid)


def _shared_devices() -> "set[int]":
    """Return the file systems that other hosts may use, too. The account may still exist there."""
    return {device for _, file_system, device in mount_table() if file_system not in LOCAL_FILE_SYSTEMS}


def give_back(kind: str, name: str, number: int, check_mode: bool) -> bool:
    """Give an account, which now has the id `number`, the files that were kept for it. Return whether there are any."""
    path = record_path(kind, name)
    if not os.path.exists(path):
        return False
    if not check_mode:
        try:
            record = json.loads(files.read_bytes(path).decode())
            _change_id(kind, record["paths"], record["id"], number)
            os.unlink(path)
        except (OSError, ValueError, KeyError) as error:
            files.fail(path, "cannot give %s the files back that %s lists: %s" % (name, path, error))
    return True


def _change_id(kind: str, paths: "list[str]", old: int, new: int) -> None:
    owners = (new, -1) if kind == "user" else (-1, new)
    shared = _shared_devices()
    for handle in _open_all(paths):
        with handle:
            mode = handle.file_stat.st_mode
            if _has_id(kind, handle.file_stat, old) and handle.file_stat.st_dev not in shared:
                # Below /proc, the name stands for the link itself. Elsewhere, it would be followed.
                is_pinned = handle.name.startswith("/proc/")
                os.chown(handle.name, *owners, follow_symlinks=is_pinned)
                if mode & _SET_ID and is_pinned:  # chown has cleared those
                    os.chmod(handle.name, stat.S_IMODE(mode))


def _open_all(paths: "list[str]") -> "Iterator[files.FileHandle]":
    """Yield each of `paths` and all below it, without following a link."""
    for top in paths:
        below: Any = walks.entries(top)
        for path, name, directory in itertools.chain([(top, top, None)], below):
            try:
                yield files.FileHandle(name, directory, path)
            except FileNotFoundError:
                continue
