"""Find the release of ansible-core that a project pins, in the files of Python's package tools."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from pyplay.commands.doctor.plugin_imports import source_of

NATIVE_VALUES = 19
"""The first release whose templates give native values, and whose conditions must be boolean."""
_FILES = (
    "uv.lock", "poetry.lock", "*requirements*.txt", "requirements/*.txt", "pyproject.toml", "Pipfile", ".tool-versions",
    "*mise.toml",
)  # fmt: skip
_REQUIREMENT = re.compile(
    r"""(?m)(?:^|["'])[ \t]*ansible([-_]core)?["']?(?:\nversion)?(?:[ \t]*=[ \t]*(?:\{ *version *= *)?["']|[ \t(]*)"""
    r"(?=[<>=~^\d])([<>=!~^, \d.*]+)"
)
_CLAUSE = re.compile(r"([<>=!~^]*) *(\d{1,3}(?:\.\d{1,3})*)")
_PACKAGE_OFFSET = 7  # the package ansible 9 holds ansible-core 2.16


class Pin(NamedTuple):
    """A project runs with ansible-core 2.`minor`, according to `file`."""

    minor: int
    file: str


def project_folders(directories: Iterable[str]) -> list[Path]:
    """Return the working directory and `directories`, each with its parents inside the git checkout."""
    starts = [Path(path).absolute() for path in (".", *directories)]
    top = next((path for path in (starts[0], *starts[0].parents) if (path / ".git").exists()), starts[0])
    paths = (path for start in starts for path in (start, *start.parents) if path == start or path.is_relative_to(top))
    return list(dict.fromkeys(paths))


def find_pin(folders: Iterable[Path]) -> Pin | None:
    """Return the pin of the first folder that has one. A lock file comes before the ranges that it was made from."""
    files = (file for folder in folders for pattern in _FILES for file in sorted(folder.glob(pattern)))
    return next((Pin(minor, str(file)) for file in files if (minor := pinned_minor(source_of(file)))), None)


def pinned_minor(text: str) -> int | None:
    """Return the newest release that the requirements in `text` allow.

    Without an upper bound, return the oldest, but only if that decides about `NATIVE_VALUES`.
    """
    highest: list[int] = []
    lowest = 0
    for is_core, clauses in _REQUIREMENT.findall(re.sub("#.*", "", text)):
        for operator, version in _CLAUSE.findall(clauses):
            numbers = [*map(int, version.split("."))]
            is_minor = numbers[0] == 2 and len(numbers) > 1
            if operator == "!=" or (not is_minor and (is_core or numbers[0] < 3)):
                continue
            minor, rest = (numbers[1], numbers[2:]) if is_minor else (numbers[0] + _PACKAGE_OFFSET, numbers[1:])
            if operator.startswith(">") or (is_minor and (operator == "^" or (operator == "~=" and not rest))):
                lowest = max(lowest, minor)
            else:
                highest.append(minor - (operator == "<" and not any(rest)))
    return min(highest, default=lowest if lowest >= NATIVE_VALUES else None)
