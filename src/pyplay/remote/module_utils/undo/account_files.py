"""Deal with the files that stay when a user or group is removed. See `kept_files`.

An `item` has the account's `id` (its name), its kind as `account`, its `number`, and the `paths` at which to look.
"""

import os
import pwd
from typing import Any, Iterator

from pyplay.remote.module_utils import accounts, files, kept_files
from pyplay.remote.module_utils.undo.context import GONE

_KEPT = "its files in homes, /tmp and managed directories go to an id that no account gets, until it returns"
_SHARED = "its files on a shared file system keep its id, which the next account may get"


def undo(context: Any, item: dict) -> str:
    """Keep the account's files for it. Return what the plan says about them, or GONE if it has none."""
    kind, name, number = item["account"], item["id"], item["number"]
    if _has_other_name(kind, name, number):
        return GONE
    owned = {path: found for path, found in _find(context, item) if kept_files.has_id(kind, found, number)}
    if not owned:
        return GONE
    shared = kept_files.shared_devices()
    local = [path for path in owned if owned[path].st_dev not in shared]
    outermost = [path for path in local if os.path.dirname(path) not in owned]
    if outermost and not context.check:
        kept_files.keep(kind, name, number, outermost)
    return _KEPT if len(local) == len(owned) else _SHARED


def _has_other_name(kind: str, name: str, number: int) -> bool:
    """Whether another account shares the id, as `toor` does with root. The files are then its files, too."""
    if kind == "group":
        return any(group.gr_gid == number and group.gr_name != name for group in accounts.all_groups())
    return any(user.pw_uid == number and user.pw_name != name for user in pwd.getpwall())


def _find(context: Any, item: dict) -> "Iterator[tuple[str, Any]]":
    """Yield the item's paths that stay, and what is directly in them. The home of an SFTP account belongs to root."""
    for top in map(os.path.realpath, item["paths"]):
        names = os.listdir(top) if os.path.isdir(top) else []
        for path in (top, *(os.path.join(top, name) for name in names)):
            found = files.lstat(path)
            if found and path not in context.gone and top not in context.gone:
                yield path, found
