"""Collection and role metadata: `MANIFEST.json` and `FILES.json`, `galaxy.yml`, `meta/main.yml`.

Source: the Ansible documentation, "Collection Galaxy metadata structure", "Role dependencies"; the archives that
Galaxy serves.
"""

from __future__ import annotations

import hashlib
import json
import os
from base64 import b64encode
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.as_typed import in_requirements
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.names import Requirement, SourceType, is_collection_name
from pyplay.galaxy.requirements import parse_role, role_source_and_name
from pyplay.galaxy.versions import ANY, Version

MANIFEST, FILES, GALAXY = "MANIFEST.json", "FILES.json", "galaxy.yml"
_META_FILES = ("main.yml", "main.yaml")


@dataclass(frozen=True, slots=True)
class CollectionInfo:
    """The name and version of a collection. `dependencies` maps collection names to version ranges."""

    name: str
    version: str
    dependencies: dict[str, str]


def read_collection(directory: Path) -> CollectionInfo:
    """Return the metadata of the collection in `directory`. Raises ContentError if it is missing or invalid."""
    if (directory / MANIFEST).is_file():
        info = _read_json(directory / MANIFEST).get("collection_info")
    elif (directory / GALAXY).is_file():
        info = load_file(directory / GALAXY, as_text=in_requirements)
    else:
        raise ContentError.of(
            "no-collection", f"{directory} is not a collection: it has neither {MANIFEST} nor {GALAXY}",
            help="specify the directory that contains one of them",
        )  # fmt: skip
    return _parse_info(info, directory)


def _parse_info(info: Any, directory: Path) -> CollectionInfo:
    table: dict[Any, Any] = info if is_map(info) else {}
    name = f"{table.get('namespace')}.{table.get('name')}"
    version = str(table.get("version") or ANY)  # some projects fill it in only for a release
    dependencies: Any = table.get("dependencies") or {}
    if not is_collection_name(name):
        raise ContentError.of("bad-collection", f"{directory}: '{name}' is not a valid collection name")
    try:
        Version(version)
    except ValueError as error:
        raise ContentError.of("bad-collection", f"{name} in {directory}: {error}") from error
    if not is_map(dependencies):
        raise ContentError.of("bad-collection", f"{name} in {directory}: its dependencies are not a mapping")
    return CollectionInfo(name, version, {str(key): str(value) for key, value in dependencies.items()})


def requires_ansible(directory: Path) -> str | None:
    """Return the range of ansible-core versions that the collection in `directory` declares, or None."""
    path = directory / "meta" / "runtime.yml"
    data = load_file(path, as_text=in_requirements) if path.is_file() else None
    return str(data["requires_ansible"]) if is_map(data) and data.get("requires_ansible") else None


def _read_file_list(directory: Path) -> list[dict[str, Any]]:
    """Return the entries of `FILES.json`."""
    entries: Any = _read_json(directory / FILES).get("files")
    return [entry for entry in entries if is_map(entry)] if is_list(entries) else []


def check_files(directory: Path) -> list[str]:
    """Return the differences between the unpacked collection in `directory` and its own list of checksums."""
    manifest = _read_json(directory / MANIFEST)
    listed: Any = manifest.get("file_manifest_file")
    if not is_map(listed) or sha256_of(directory / FILES) != listed.get("chksum_sha256"):
        return [f"{FILES} does not match its checksum in {MANIFEST}"]
    problems: list[str] = []
    listed_names = {MANIFEST, FILES}
    for entry in _read_file_list(directory):
        name = str(entry.get("name"))
        path = directory / name
        listed_names.add(name)
        if name.startswith("/") or ".." in name.split("/"):
            problems.append(f"{name} is listed, but is outside the collection")
        elif entry.get("ftype") != "file":
            continue
        elif not path.is_file():
            problems.append(f"{name} is missing")
        elif sha256_of(path) != entry.get("chksum_sha256"):
            problems.append(f"{name} was changed")
    return problems + [
        f"{name} is not listed" for name in list_files(directory) if name not in listed_names and not _is_bytecode(name)
    ]


def remove_unlisted(directory: Path) -> None:
    """Remove the files of an unpacked collection that `FILES.json` does not list. ansible-galaxy omits them too."""
    listed = {MANIFEST, FILES, *(str(entry.get("name")) for entry in _read_file_list(directory))}
    for name in list_files(directory):
        if name not in listed:
            (directory / name).unlink()


def _is_bytecode(name: str) -> bool:
    return "__pycache__" in name.split("/")


def list_files(directory: Path) -> list[str]:
    """Return the sorted relative paths of all files and symbolic links below `directory`."""
    names: list[str] = []
    for parent, directories, files in os.walk(directory):
        links = [name for name in directories if Path(parent, name).is_symlink()]
        prefix = "".join(f"{part}/" for part in Path(parent).relative_to(directory).parts)
        names += [prefix + name for name in (*files, *links)]
    return sorted(names)


def sha256_of(path: Path) -> str:
    """Return the hexadecimal SHA-256 of a file, or "" if the file does not exist."""
    if not path.is_file():
        return ""
    with path.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()


def tree_hash(directory: Path, *, leave_out: str = "") -> str:
    """Return the `h1:` hash of the files below `directory`. It covers only their names and contents."""
    names = (name for name in list_files(directory) if not _is_bytecode(name) and name != leave_out)
    lines = [f"{_entry_hash(directory / name)}  {name}\n" for name in names]
    return "h1:" + b64encode(hashlib.sha256(os.fsencode("".join(lines))).digest()).decode()


def _entry_hash(path: Path) -> str:
    if path.is_symlink():
        return hashlib.sha256(os.fsencode(os.readlink(path))).hexdigest()  # noqa: PTH115  # Path would normalise the target
    return sha256_of(path)


def remove_bytecode(directory: Path) -> None:
    """Remove the files in `__pycache__` directories.

    `tree_hash` does not cover those files, so Python would otherwise run code that was never verified.
    """
    for name in filter(_is_bytecode, list_files(directory)):
        (directory / name).unlink()


def role_root(directory: Path) -> Path:
    """Return the role's directory within an unpacked archive.

    That is the outermost directory that contains `meta/main.yml` or `tasks/main.yml`.
    """
    for depth in range(3):
        for marker in (*(f"meta/{name}" for name in _META_FILES), "tasks/main.yml", "tasks/main.yaml"):
            matches = sorted(directory.glob("*/" * depth + marker))
            if matches:
                return matches[0].parent.parent
    raise ContentError.of(
        "no-role",
        f"{directory.name} is not a role: it has neither meta/main.yml nor tasks/main.yml",
        help="use another src",
    )


def role_dependencies(directory: Path) -> list[Requirement]:
    """Return the roles that the role in `directory` names in `meta/main.yml` and `meta/requirements.yml`."""
    requirements: list[Requirement] = []
    for name in (*_META_FILES, "requirements.yml", "requirements.yaml"):
        path = directory / "meta" / name
        data = load_file(path, as_text=in_requirements) if path.is_file() else None
        entries: Any = data.get("dependencies") if is_map(data) else data
        for entry in entries if is_list(entries) else ():
            requirements += _parse_dependency(entry, directory)
    return requirements


def _parse_dependency(entry: Any, base: Path) -> list[Requirement]:
    if isinstance(entry, str):
        text = entry
    elif is_map(entry):
        src, name = role_source_and_name(entry)
        scm = f"{entry['scm']}+" if entry.get("scm") in ("git", "hg") and not src.startswith(("git+", "hg+")) else ""
        text = f"{scm}{src},{entry.get('version') or ''},{name}" if src else ""
    else:
        text = ""
    role = parse_role(text, base) if text else None
    # A plain name is a role in the same project, and a three-part name is a role in a collection. Neither is fetched.
    if role is None or (role.type is SourceType.GALAXY and (role.location or role.name).count(".") != 1):
        return []
    # Paths are not fetched either. Otherwise a downloaded role could have local files copied into a mirror.
    return [] if role.type in {SourceType.FILE, SourceType.DIR} else [role]


def _read_json(path: Path) -> dict[str, Any]:
    try:
        data = json.loads(path.read_bytes())
    except (OSError, ValueError, RecursionError) as error:
        raise ContentError.of("bad-collection", f"{path} cannot be read: {error}", help="install it again") from error
    if not is_map(data):
        raise ContentError.of("bad-collection", f"{path} is not a JSON object", help="install it again")
    return data
