"""Find the requirements files that share a lock, which belongs to their directory."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

_SECTIONS = ("collections", "roles", "providers")
_ROLE_KEYS = frozenset({"name", "role", "src", "scm", "version"})
_MAX_BYTES = 1 << 20


def other_requirements_files(files: Sequence[Path]) -> list[Path]:
    """Return the other requirements files in the directory of `files`.

    The lock does not say which file a pin is for. In doubt a file counts, because that only keeps a pin too long.
    """
    given = {file.resolve() for file in files}
    candidates = sorted(path for pattern in ("*.yml", "*.yaml", "*.json") for path in files[0].parent.glob(pattern))
    return [path for path in candidates if path.is_file() and path.resolve() not in given and _lists_content(path)]


def _lists_content(path: Path) -> bool:
    if "requirements" in path.name:
        return True
    try:
        data = load_file(path) if path.stat().st_size <= _MAX_BYTES else None
    except AuthorError:
        return False
    if is_map(data):
        return any(is_list(data.get(section)) for section in _SECTIONS)
    return is_list(data) and any(map(_is_role_entry, data))


def _is_role_entry(entry: Any) -> bool:
    return ("src" in entry or entry.keys() <= _ROLE_KEYS) if is_map(entry) else isinstance(entry, str)
