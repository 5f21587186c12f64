"""Choose an ID that owns no left home, and warn about who owns which home, for a user that gets a UID.

A removed user's home keeps its numeric owner, and useradd hands that number out again. Only the owners of directories
are read, and only in a bounded number of locations.
"""

import grp
import itertools
import os
import pwd
import re
import stat

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.mounts import Mounts

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Iterable, Iterator

_USUAL_PARENTS = ("/home", "/opt", "/srv", "/var/lib", "/var/www")
_MAX_ENTRIES = 10000  # that are read in one parent directory
_MAX_SHOWN = 5


def safe_id(option: str, args: dict, left_homes: "dict[str, str]") -> "int | None":
    """Return the `option` "uid" or "gid" for the new account of `args`, or None if the host's own choice is safe.

    It is the next one in useradd's order that owns no left home. An account that returns gets that of its own home.
    """
    order = _id_order(option, args)
    # A user's own group gets the user's number if that is free. Otherwise it might get that of a left home.
    options = ("uid", "gid") if option == "uid" and args["group"] is None else (option,)
    own, foreign = [], set()
    mounts = Mounts()
    for home, name in sorted(left_homes.items()):
        if mounts.blocking(home):
            continue
        for each in options:
            number = _owner(os.path.realpath(home), each)
            if number is None or number not in order or not _is_free(each, number):
                continue
            if name != args["name"]:
                foreign.add(number)
            elif each == option:
                own.append(number)
    if not (own or foreign):
        return None
    used = [entry[2] for entry in (pwd.getpwall() if option == "uid" else grp.getgrall())]
    after_last = max([order.index(number) + 1 for number in used if number in order], default=0)
    free = (n for n in itertools.chain(order[after_last:], order) if all(_is_free(each, n) for each in options))
    return next((number for number in itertools.chain(own, free) if number not in foreign), None)


def _id_order(option: str, args: dict) -> range:
    """Return the values of `option` in the order in which useradd or groupadd tries them. Source: login.defs(5)."""
    try:
        text = files.read_bytes("/etc/login.defs").decode("utf-8", "replace")
    except OSError:
        text = ""
    limits = {"MIN": 1000, "MAX": 60000, "SYS_MIN": 101}
    for system, end, value in re.findall(r"(?m)^\s*(SYS_)?%s_(MIN|MAX)\s+(\d+)" % option.upper(), text):
        limits[system + end] = int(value)
    for end in ("min", "max"):
        if args[option + "_" + end] is not None:
            limits[end.upper()] = args[option + "_" + end]
    if args["system"]:
        return range(limits.get("SYS_MAX", limits["MIN"] - 1), limits["SYS_MIN"] - 1, -1)
    return range(limits["MIN"], limits["MAX"] + 1)


def _is_free(option: str, number: int) -> bool:
    name_of = files.user_name if option == "uid" else files.group_name
    return name_of(number) == str(number)


def inherited_directories(name: str, uid: int, homes: "list[str]", recorded: "dict[str, str]") -> str:
    """Return a warning if `uid` owns directories that were not made for the user `name`, or else "".

    `homes` has the user's home and its default home; their siblings are checked too. `recorded` has the owner's name
    for each directory in the ledger.
    """
    if files.user_name(uid) not in (name, str(uid)):  # an alias, as `toor` is of root
        return ""
    mounts = Mounts()

    def responding(paths: "Iterable[str]") -> "Iterator[str]":
        return (path for path in paths if not mounts.blocking(path))

    own = set(map(os.path.realpath, responding(homes)))
    own.update(path for path, owner in recorded.items() if owner == name)
    parents = set(map(os.path.realpath, responding((*_USUAL_PARENTS, *map(os.path.dirname, homes)))))
    # In a parent that responds, only a mount point can block.
    children = (path for path in _children(parents) if not (path in mounts.doubtful and mounts.blocking(path)))
    candidates = {*responding(recorded), *children} - own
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
    mounts = Mounts()
    if mounts.blocking(home):
        return ""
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
    is_shared = holder and not mounts.blocking(holder.pw_dir) and os.path.realpath(holder.pw_dir) == real_home
    if (owner == 0 or is_shared) and recorded.get(real_home) != name:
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


def _owner(path: str, option: str = "uid") -> "int | None":
    """Return the "uid" or "gid" of the directory `path`, or None if there is no directory that can be seen."""
    try:
        path_stat = os.lstat(path)
    except OSError:
        return None
    return getattr(path_stat, "st_" + option) if stat.S_ISDIR(path_stat.st_mode) else None
