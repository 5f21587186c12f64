"""The lock file options that `pyplay install` and `pyplay mirror build` share."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from pyplay.cli import options as o
from pyplay.content.lock import NAME, Lock, read_lock

if TYPE_CHECKING:
    from collections.abc import Mapping

UPGRADE = o.option("-U", "--upgrade", is_flag=True, help="Use the newest matching versions instead of the locked ones.")
LOCK_OPTIONS = (
    UPGRADE,
    o.option("--frozen", is_flag=True, help="Use exactly the locked versions, or fail."),
    o.option("--locked", is_flag=True, help="Fail if the requirements and the lock file disagree."),
    o.option("--no-lock", is_flag=True, help="Do not read or write the lock file."),
)


def lock_path(requirements: str) -> Path:
    """Return the path of the lock that belongs to a requirements file."""
    return Path(requirements).absolute().with_name(NAME)


def open_lock(flags: Mapping[str, Any]) -> tuple[Path | None, Lock]:
    """Return the lock file's path and content, or None and an empty lock if the options disable the lock."""
    strict, uses_lock = flags["frozen"] or flags["locked"], flags["requirements"] and not flags["no_lock"]
    if strict and not uses_lock:
        raise click.UsageError("--frozen and --locked need -r, and a lock file beside the requirements file")
    if flags["frozen"] and flags["upgrade"]:
        raise click.UsageError("--frozen and --upgrade are mutually exclusive")
    if not uses_lock:
        return None, Lock({})
    path = lock_path(flags["requirements"])
    return path, read_lock(path, required=strict)
