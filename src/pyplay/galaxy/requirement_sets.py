"""Read requirements files together with their locks."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import NAME, Lock, read_lock
from pyplay.galaxy.mirror.requirements import ProviderRequirement, read_all
from pyplay.galaxy.names import Requirement

_SECTIONS = ("collections", "roles", "providers")
_ROLE_KEYS = frozenset({"name", "role", "src", "scm", "version"})
_MAX_BYTES = 1 << 20


@dataclass(frozen=True, slots=True)
class RequirementSet:
    """What the given requirements files of one directory ask for, and the lock that they share.

    `path` is None, and `lock` is empty, if no lock is used. `others` are the directory's other requirements files. If
    there are any, the lock keeps the pins that this set does not need. `upgrade_only` are the full names to upgrade.
    """

    content: Sequence[Requirement]
    providers: Sequence[ProviderRequirement] = ()
    path: Path | None = None
    lock: Lock = Lock({})
    others: Sequence[Path] = ()
    upgrade_only: frozenset[str] = frozenset()

    @property
    def written_line(self) -> str:
        """The message for a lock that has changed."""
        names = ", ".join(other.name for other in self.others)
        return f"wrote {self.path}" + f", and kept the pins that {names} may need" * bool(names)


def read_requirement_sets(
    paths: Sequence[str],
    warn: Callable[[Diagnostic], None],
    *,
    platforms: Sequence[str],
    uses_lock: bool,
    needs_lock: bool,
    upgraded: Sequence[str],
) -> list[RequirementSet]:
    """Return one set for each directory of the files `paths`. `upgraded` names entries. Raises ContentError."""
    by_lock: dict[Path, list[Path]] = {}
    for file in map(Path, dict.fromkeys(paths)):
        by_lock.setdefault(Path(os.path.abspath(file.parent), NAME), []).append(file)  # noqa: PTH100  # keeps links
    sets: list[RequirementSet] = []
    for path, files in by_lock.items():
        parts = [read_all(file, warn, platforms) for file in files]
        content, providers = [item for part in parts for item in part[0]], [item for part in parts for item in part[1]]
        if uses_lock:
            lock = read_lock(path, required=needs_lock)
            sets.append(RequirementSet(content, providers, path, lock, other_requirements_files(files)))
        else:
            sets.append(RequirementSet(content, providers))
    names = _full_names(upgraded, sets)
    return [replace(wanted, upgrade_only=names) for wanted in sets]


def _full_names(names: Sequence[str], sets: Sequence[RequirementSet]) -> frozenset[str]:
    """Return the entries that `names` select. The host and namespace of a provider may be left out.

    The collections of one repository share a commit, so each of them selects all.
    """
    entries = [entry for wanted in sets for entry in wanted.lock.content.values()]
    known = {entry.name for entry in entries}
    for wanted in sets:
        known.update(filter(None, (requirement.name for requirement in wanted.content)))
        known.update(str(requirement.address) for requirement in wanted.providers)
    selected: set[str] = set()
    for name in names:
        if not (matches := {other for other in known if f"/{other}".endswith(f"/{name}")}):
            hint = did_you_mean(name, known) or "`pyplay install outdated -r FILE` lists what can be upgraded"
            raise ContentError.of("not-locked", f"{name} is neither required nor locked", help=hint)
        selected |= matches
    sources = {entry.source for entry in entries if entry.name in selected and entry.commit}
    return frozenset(selected.union(entry.name for entry in entries if entry.source in sources))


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
