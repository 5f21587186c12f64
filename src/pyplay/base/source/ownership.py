"""Check who controls a path. Files that pyplay picks up by itself, like ./ansible.cfg, must not be another user's."""

import os
import stat
from collections.abc import Mapping
lazy import pwd

from pyplay.base.source import inputs


def is_world_writable(path: str) -> bool:
    """Whether every user of this system may write to the file or directory at `path`."""
    try:
        return bool(inputs.stat(path).st_mode & stat.S_IWOTH)
    except OSError:
        return False


def other_owner(path: str, environ: Mapping[str, str]) -> str | None:
    """Return the name of the owner of `path` if that is another user, else None.

    Root and the user who ran sudo do not count as other users.
    """
    try:
        owner = inputs.stat(path).st_uid
    except OSError:
        return None
    own_uid = os.geteuid()
    sudo_uid = environ.get("SUDO_UID", "") if own_uid == 0 else ""
    return None if owner in (0, own_uid) or str(owner) == sudo_uid else _user_name(owner)


def _user_name(uid: int) -> str:
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)
