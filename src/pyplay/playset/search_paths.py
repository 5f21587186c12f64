"""Find the directories with roles and collections that an application's own files provide."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pyplay.base.config.settings_load import read_config
from pyplay.playset.values import digest


class SearchPaths(NamedTuple):
    """The directories in which a run looks for roles and for collections, in order."""

    roles: Sequence[str]
    collections: Sequence[str]

    def environ(self) -> dict[str, str]:
        """Return the environment variables that give a child process these paths."""
        return {
            "ANSIBLE_ROLES_PATH": os.pathsep.join(self.roles),
            "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(self.collections),
        }


def requirements_directory(snapshot: Path, requirements: str) -> Path:
    """Return the directory into which the requirements file `requirements` of `snapshot` is installed."""
    return snapshot.with_suffix(f".{digest(requirements)}")


def search_paths(snapshot: Path, playbook: Path, requirements: str | None, inherited: SearchPaths) -> SearchPaths:
    """Return the search paths for `playbook`, a file in the directory `snapshot`. Raises AuthorError.

    The order is: the installed requirements, the paths in the `ansible.cfg` nearest to the playbook, the `inherited`
    paths of the controller, and the snapshot's own `roles` or `collections`.
    """
    directories = [directory for directory in playbook.parents if directory.is_relative_to(snapshot)]
    config = next(filter(Path.is_file, (directory / "ansible.cfg" for directory in directories)), None)
    settings = read_config(str(config)).get("defaults", {}) if config else {}
    top = config.parent if config else snapshot
    installed = [str(requirements_directory(snapshot, requirements))] if requirements else []

    def paths(kind: str, controller: Sequence[str]) -> list[str]:
        entries = settings.get(f"{kind}_path") or settings.get(f"{kind}_paths", "")
        configured = (_resolve(entry.strip(), top, snapshot) for entry in entries.strip("'\"").split(os.pathsep))
        usual = [str(top / kind)] if (top / kind).is_dir() else []
        return list(dict.fromkeys((*installed, *filter(None, configured), *controller, *usual)))

    return SearchPaths(paths("roles", inherited.roles), paths("collections", inherited.collections))


def _resolve(entry: str, top: Path, snapshot: Path) -> str:
    """Return an entry of a path setting in the directory `top`, or "" if it is relative and leaves the snapshot."""
    if not entry or entry.startswith(("/", "~", "$", "{{")):
        return entry  # the run expands it
    path = os.path.normpath(top / entry)
    return path if Path(path).is_relative_to(snapshot) else ""
