"""Choose a UID that owns no left home, and warn about who owns which home, for a user that gets a UID.

A removed user's home keeps its numeric owner, and useradd hands that number out again. Only the owners of directories
are read, and only in a bounded number of locations.
"""

import itertools
import os
import pwd
import re
import stat

from pyplay.remote.module_utils import files

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Iterable, Iterator

_USUAL_PARENTS = ("/home", "/opt", "/srv", "/var/lib", "/var/www")
_MAX_ENTRIES = 10000  # that are read in one parent directory
_MAX_SHOWN = 5


def safe_uid(args: dict, left_homes: "dict[str, str]") -> "int | None":
    """Return the UID for the new user of `args`, or None if the host's own choice cannot be that of a left home.

    It is the next one in useradd's order that owns no such home. A user who returns gets the UID of the own home.
    """
    try:
        text = files.read_bytes("/etc/login.defs").decode("utf-8", "replace")
    except OSError:
        text = ""
    limits = {"UID_MIN": 1000, "UID_MAX": 60000, "SYS_UID_MIN": 101}  # Source: login.defs(5).
    limits.update((name, int(value)) for name, value in re.findall(r"(?m)^\s*(\w*UID_M..)\s+(\d+)", text))
    limits.update((name.upper(), args[name]) for name in ("uid_min", "uid_max") if args[name] is not None)
    if args["system"]:
        order = range(limits.get("SYS_UID_MAX", limits["UID_MIN"] - 1), limits["SYS_UID_MIN"] - 1, -1)
    else:
        order = range(limits["UID_MIN"], limits["UID_MAX"] + 1)
    owners = [(_owner(os.path.realpath(home)), name) for home, name in sorted(left_homes.items())]
    reserved = [(uid, name) for uid, name in owners if uid is not None and uid in order and _is_free(uid)]
    if not reserved:
        return None
    foreign = {uid for uid, name in reserved if name != args["name"]}
    own = [uid for uid, _ in reserved if uid not in foreign]
    after_last = max([order.index(user.pw_uid) + 1 for user in pwd.getpwall() if user.pw_uid in order], default=0)
    candidates = itertools.chain(own, order[after_last:], order)
    return next((uid for uid in candidates if uid not in foreign and _is_free(uid)), None)


def _is_free(uid: int) -> bool:
    return files.user_name(uid) == str(uid)


def inherited_directories(name: str, uid: int, homes: "list[str]", recorded: "dict[str, str]") -> str:
    """Return a warning if `uid` owns directories that were not made for the user `name`, or else "".

    `homes` has the user's home and its default home; their siblings are checked too. `recorded` has the owner's name
    for each directory in the ledger.
    """
    if files.user_name(uid) not in (name, str(uid)):  # an alias, as `toor` is of root
        return ""
    own = {os.path.realpath(home) for home in homes}
    own.update(path for path, owner in recorded.items() if owner == name)
    parents = {os.path.realpath(parent) for parent in (*_USUAL_PARENTS, *map(os.path.dirname, homes))}
    candidates = {*recorded, *_children(parents)} - own
    inherited = sorted(path for path in candidates if os.path.basename(path) != name and _owner(path) == uid)
    if not inherited:
        return ""
    shown = ", ".join(inherited[:_MAX_SHOWN])
    if len(inherited) > _MAX_SHOWN:
        shown += " and %d more" % (len(inherited) - _MAX_SHOWN)
    advice = "if those are a removed account's files, change their owner or give %s another uid" % name
    return "user %s gets UID %d, which already owns %s: %s" % (name, uid, shown, advice)


def foreign_home(name: str, uid: "int | None", home: str, recorded: "dict[str, str]") -> str:
    """Return a warning if `home` exists and the user `name` does not own it, or else "".

    `uid` is None if the host has yet to choose it.
    """
    real_home = os.path.realpath(home)
    owner = _owner(real_home)
    if owner is None or owner == uid:
        return ""
    try:
        holder = pwd.getpwuid(owner)
    except KeyError:
        holder = None
    if holder is None and uid is None:  # the user may get that very UID
        return ""
    # A home of root, as for an SFTP account, and a home shared with its owner are both common and deliberate.
    is_deliberate = owner == 0 or (holder is not None and os.path.realpath(holder.pw_dir) == real_home)
    if is_deliberate and recorded.get(real_home) != name:
        return ""
    described = "UID %d" % owner if holder is None else "UID %d (%s)" % (owner, holder.pw_name)
    advice = "if the files there are %s's, change their owner" % name
    return "user %s does not own its home %s, which belongs to %s: %s" % (name, home, described, advice)


def _children(parents: "Iterable[str]") -> "Iterator[str]":
    for parent in parents:
        try:
            with os.scandir(parent) as entries:
                yield from (entry.path for entry in itertools.islice(entries, _MAX_ENTRIES))
        except OSError:
            continue


def _owner(path: str) -> "int | None":
    """Return the UID that owns the directory `path`, or None if there is no directory that can be seen."""
    try:
        path_stat = os.lstat(path)
    except OSError:
        return None
    return path_stat.st_uid if stat.S_ISDIR(path_stat.st_mode) else None
