"""Decide whether a path may be used implicitly, which is unsafe if other users control it."""

from __future__ import annotations

import os
import stat
from typing import TYPE_CHECKING

from pyplay.source import outside

if TYPE_CHECKING:
    from collections.abc import Mapping


def is_world_writable(path: str) -> bool:
    """Whether every user of this system may write to the file or directory at `path`."""
    try:
        return bool(outside.stat(path).st_mode & stat.S_IWOTH)
    except OSError:
        return False


def other_owner(path: str, environ: Mapping[str, str]) -> str | None:
    """Return the name of the owner of `path`, or None if it is us, root, or the user who ran sudo."""
    try:
        owner = outside.stat(path).st_uid
    except OSError:
        return None
    us = os.geteuid()
    caller = environ.get("SUDO_UID", "") if us == 0 else ""
    return None if owner in (0, us) or str(owner) == caller else _name(owner)


def _name(number: int) -> str:
    import pwd  # noqa: PLC0415  # seldom needed

    try:
        return pwd.getpwuid(number).pw_name
    except KeyError:
        return str(number)
