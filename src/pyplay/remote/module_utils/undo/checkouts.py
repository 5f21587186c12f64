"""Remove a working copy that has no local changes."""

import os
import stat

from pyplay.remote.module_utils import pinning
from pyplay.remote.module_utils.undo.host_state import CHANGED, DONE, GONE, LeftError, Place

_LOCAL_WORK = ("commit", "merge", "rebase", "cherry-pick", "revert", "am:")
"""The prefixes of the reflog entries that create commits."""


def take_back(world, item):
    """Return DONE or GONE. Raises LeftError, OSError and ModuleFailed."""
    with Place(world, item["id"]) as place:
        if place.status is not None and not stat.S_ISDIR(place.status.st_mode):
            raise LeftError(CHANGED)
        if place.status is None or not place.members():
            return GONE
        if item["kept"].get("directory") == "used":
            raise LeftError("its directory already contained files")
        strays = _strays_of_git(place, item["applied"]) if "commit" in item["applied"] else _strays_of_svn(place)
        strays = [name for name in strays if place.path + "/" + name not in world.gone]
        if strays:
            raise LeftError("the working copy is not clean: " + ", ".join(strays[:3]))
        place.clear()
        if "directory" not in item["kept"]:
            place.remove()
    return DONE


def _ask(place, name, *words):
    module = place.world.module
    program, pin = module.find_program(name), pinning.Pin(place.path)
    if not os.path.samestat(os.fstat(pin.descriptor), place.status):
        raise LeftError(CHANGED)
    if program is not None and "." + name in place.members():
        how = {"cwd": place.path, "environment": {"GIT_OPTIONAL_LOCKS": "0"}, "prepare": pinning.enforcer([pin])}
        rc, out, _ = module.run_command([program, *words], **how)
        if rc == 0:
            return out
    raise LeftError("%s cannot tell whether the working copy is clean" % name)


def _strays_of_git(place, applied):
    """Return the files that are changed, new or ignored. Raises LeftError for commits that exist only here."""
    log = _ask(place, "git", "log", "-g", "--all", "--format=%gs").splitlines()
    moved = _ask(place, "git", "rev-parse", "HEAD").strip() != applied["commit"]
    if moved or any(line.startswith(_LOCAL_WORK) for line in log) or _ask(place, "git", "stash", "list"):
        raise LeftError("the working copy has local commits")
    status = ["status", "--porcelain", "-z", "--ignored", "-uall", "--ignore-submodules=none"]
    out = _ask(place, "git", *status)
    if ".gitmodules" in place.members():
        out += _ask(place, "git", "submodule", "--quiet", "foreach", "--recursive", "git " + " ".join(status))
    return [line[3:] for line in out.split("\0") if line]


def _strays_of_svn(place):
    return [line[8:] for line in _ask(place, "svn", "status", "--no-ignore").splitlines() if line]
