"""Tell who can read a file. That decides whether a plan shows its text, and whether a removal restores its mode.

What keeps users from a file is its *barrier*: the file's own mode, or the nearest directory that they cannot enter.
"""

import os
import stat

from pyplay.remote.module_utils import modes

BARRIERS = "_barriers"
"""The result key with the barrier of each file that a call writes."""

OWN_MODE = "mode"
ACCESS = ("owner", "group", "mode")


def _directory_barriers(path: str) -> list:
    """Return the directories above the absolute `path` that not every user can enter, nearest first."""
    barriers = []
    while path != os.path.dirname(path):
        path = os.path.dirname(path)
        try:
            status = os.stat(path)
        except OSError:
            continue
        if not status.st_mode & stat.S_IXOTH:
            barriers.append("%s:%d:%d" % (os.uname()[1], status.st_dev, status.st_ino))
    return barriers


def keeps_readable(new_mode: object, mode: int = 0o644) -> bool:
    """Whether every user can read a file with `mode` once a task has applied its option `new_mode`."""
    try:
        return bool((mode if new_mode is None else modes.parse_mode(new_mode, mode, False)) & stat.S_IROTH)
    except modes.ModeError:
        return False


def adds_readers(new: "dict[str, str]", old: "dict[str, str]") -> bool:
    """Whether the owner, group and mode in `new` let somebody read a file whom those in `old` do not."""
    new_mode, old_mode = int(new["mode"], 8), int(old["mode"], 8)
    if old_mode & stat.S_IROTH:
        return False
    had_group = new["group"] == old["group"] and old_mode & stat.S_IRGRP
    has_new_group = new_mode & stat.S_IRGRP and not had_group
    return bool(new_mode & stat.S_IROTH or has_new_group or new["owner"] not in (old["owner"], "root"))


def barrier_of(path: str, new_mode: object = None) -> str:
    """Return the barrier of a file, or "" if it is world-readable both now and with the option `new_mode`."""
    if not os.path.isabs(path):  # such as the crontab of a user
        return OWN_MODE
    try:
        exists = os.path.exists(path)
        mode = os.stat(path).st_mode if exists else 0o666 & ~modes.current_umask()
    except OSError:
        return OWN_MODE
    if not keeps_readable(new_mode, mode) or (exists and not mode & stat.S_IROTH):
        return OWN_MODE
    return next(iter(_directory_barriers(os.path.realpath(path))), "")


def barriers_of(files: list, args: dict, result: dict) -> dict:
    """Return the barrier of each of the `files` of a call that has `args` and `result`.

    If the call does not know its files, they are those that its diff or its arguments name.
    """
    if not files:
        diffs = result.get("diff")
        diffs = diffs if isinstance(diffs, list) else [diffs]
        names = [diff.get("before_header") for diff in diffs if isinstance(diff, dict)]
        names += [args.get("path"), args.get("dest")]
        paths = [os.path.expanduser(name.split(" (content)")[0]) for name in names if isinstance(name, str)]
        files = [path for path in paths if os.path.isabs(path) and not os.path.isdir(path)]
    mode = args.get("mode")
    if mode is None and result.get("failed"):  # a missing file may yet come from a package, with any mode
        return {path: barrier_of(path) if os.path.exists(path) else OWN_MODE for path in files}
    return {path: barrier_of(path, mode) for path in files}


def is_public(barrier: object) -> bool:
    """On the controller, whether the text of a file with this `barrier` may be shown.

    The directories around the working directory do not count, so that a project in a private home shows its own files.
    """
    return barrier == "" or barrier in _directory_barriers(os.path.join(os.getcwd(), "."))
