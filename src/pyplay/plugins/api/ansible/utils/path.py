"""Paths on the controller."""

import os
from pathlib import Path
from typing import Any


def unfrackpath(path: Any, follow: bool = True, basedir: Any = None) -> str:
    """Return the absolute form of `path`, with `~` and environment variables expanded. `follow` resolves links."""
    text = os.path.expanduser(os.path.expandvars(os.fsdecode(path)))  # noqa: PTH111
    if not os.path.isabs(text):  # noqa: PTH117
        text = os.path.join(str(basedir or os.getcwd()), text)  # noqa: PTH109, PTH118
    return os.path.realpath(text) if follow else os.path.normpath(text)


def makedirs_safe(path: Any, mode: int | None = None) -> None:
    """Make a directory and those above it, if they are missing."""
    os.makedirs(unfrackpath(path), mode=0o777 if mode is None else mode, exist_ok=True)  # noqa: PTH103


def is_subpath(child: str, parent: str, real: bool = False) -> bool:
    """Whether `child` is `parent`, or below it."""
    absolute = os.path.realpath if real else os.path.abspath
    return Path(absolute(child)).is_relative_to(absolute(parent))


basedir = os.path.dirname
