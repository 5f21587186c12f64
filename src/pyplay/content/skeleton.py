"""The files of a new role and of a new collection."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.content.errors import ContentError
from pyplay.content.names import is_collection_name, is_role_name

if TYPE_CHECKING:
    from collections.abc import Mapping
    from pathlib import Path

_ROLE_FILES: dict[str, str] = {
    "README.md": "# {name}\n\nWhat this role does, the variables that it takes, and an example play.\n",
    "defaults/main.yml": "---\n# defaults of {name}\n",
    "files/.keep": "",
    "handlers/main.yml": "---\n# handlers of {name}\n",
    "meta/main.yml": (
        "---\ngalaxy_info:\n  author: your name\n  description: what it does\n  license: the licence\n"
        '  min_ansible_version: "2.15"\n  galaxy_tags: []\n\ndependencies: []\n'
    ),
    "tasks/main.yml": "---\n# tasks of {name}\n",
    "templates/.keep": "",
    "tests/inventory": "localhost\n",
    "tests/test.yml": "---\n- hosts: localhost\n  remote_user: root\n  roles:\n    - {name}\n",
    "vars/main.yml": "---\n# variables of {name}\n",
}
_COLLECTION_FILES: dict[str, str] = {
    "README.md": "# {name}\n\nWhat this collection contains.\n",
    "docs/.keep": "",
    "galaxy.yml": (
        "---\nnamespace: {namespace}\nname: {short}\nversion: 1.0.0\nreadme: README.md\nauthors:\n"
        "  - your name <you@example.com>\ndescription: what it holds\nlicense:\n  - GPL-2.0-or-later\ntags: []\n"
        "dependencies: {{}}\nrepository: https://example.com/repository\nbuild_ignore: []\n"
    ),
    "meta/runtime.yml": "---\nrequires_ansible: '>=2.15.0'\n",
    "plugins/README.md": "# Plugins\n\nEach kind has its directory: `modules`, `filter`, `lookup`, `inventory` …\n",
    "roles/.keep": "",
}


def new_role(name: str, parent: Path, *, force: bool) -> Path:
    """Write the files of a new role into `parent`/NAME; return that directory. `name` may be a path."""
    directory = parent / name
    name = name.rstrip("/").rpartition("/")[2]
    if not is_role_name(name):
        raise ContentError.of(
            "name", f"'{name}' is not a valid role name", help="use letters and digits, with _ . + - allowed inside"
        )
    return _write(directory, _ROLE_FILES, {"name": name}, force=force)


def new_collection(name: str, parent: Path, *, force: bool) -> Path:
    """Write the files of a new collection into `parent`/NAMESPACE/NAME; return that directory."""
    if not is_collection_name(name):
        message = f"'{name}' is not a valid collection name"
        raise ContentError.of("name", message, help="write NAMESPACE.NAME in lowercase letters, digits and underscores")
    namespace, short = name.split(".")
    substitutions = {"name": name, "namespace": namespace, "short": short}
    return _write(parent / namespace / short, _COLLECTION_FILES, substitutions, force=force)


def _write(directory: Path, files: Mapping[str, str], substitutions: Mapping[str, str], *, force: bool) -> Path:
    if directory.exists() and not force:
        raise ContentError.of(
            "exists", f"{directory} already exists", help="use --force to overwrite its files with the skeleton's"
        )
    try:
        for name, text in files.items():
            path = directory / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text.format_map(substitutions), encoding="utf-8")
    except OSError as error:
        message = f"cannot write {error.filename}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="choose another directory with --init-path") from error
    return directory
