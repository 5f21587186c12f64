"""Recognize the stand-ins that a checkout has for the files of Git LFS, if git-lfs has not fetched them.

Source: the specification of Git LFS, "The Pointer".
"""

import os
import re
from pathlib import Path

_POINTER = re.compile(rb"version https://git-lfs\.github\.com/spec/v1\n(ext-.*\n)*oid \w+:\w+\nsize \d+\n")
_MAX_BYTES = 1024


def is_pointer(content: bytes) -> bool:
    """Whether `content` only points to the real file."""
    return _POINTER.fullmatch(content) is not None


def find_pointer(directory: Path) -> str | None:
    """Return the relative path of a pointer below `directory`, if there is one. Raises OSError."""
    for parent, _, names in os.walk(directory):
        for path in (Path(parent, name) for name in sorted(names)):
            if not path.is_symlink() and path.stat().st_size < _MAX_BYTES and is_pointer(path.read_bytes()):
                return path.relative_to(directory).as_posix()
    return None
