"""List, describe, verify and remove installed roles and collections."""

from __future__ import annotations

import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.as_typed import in_requirements
from pyplay.base.source.shapes import is_map
from pyplay.base.source.yaml import load_file
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import FILES, MANIFEST, check_files, list_files, read_collection, sha256_of
from pyplay.galaxy.names import ContentKind, is_collection_name
from pyplay.galaxy.place import publish, stage

COLLECTIONS_DIRECTORY = "ansible_collections"
ROLE_INFO_FILE = Path("meta", ".galaxy_install_info")


@dataclass(frozen=True, slots=True)
class InstalledContent:
    """An installed collection or role. `root` is the search directory it was found in. `version` is "" if unknown."""

    kind: ContentKind
    name: str
    version: str
    path: Path
    root: Path


def collections(roots: Sequence[Path]) -> Iterator[InstalledContent]:
    """Yield the collections installed below each of `roots`, sorted by name within a root."""
    for root in roots:
        for path in sorted((root / COLLECTIONS_DIRECTORY).glob("*/*")):
            name = f"{path.parent.name}.{path.name}"
            if path.is_dir() and is_collection_name(name):
                yield InstalledContent(ContentKind.COLLECTION, name, _version(path), path, root)


def roles(roots: Sequence[Path]) -> Iterator[InstalledContent]:
    """Yield the roles installed in each of `roots`, sorted by name within a root."""
    for root in roots:
        nested = (file.parents[1] for depth in ("*/*", "*/*/*") for file in root.glob(f"{depth}/{ROLE_INFO_FILE}"))
        for path in sorted((*root.glob("*"), *nested)):
            name = path.relative_to(root).as_posix()
            if "/." not in f"/{name}" and any((path / part).is_dir() for part in ("tasks", "meta")):
                info_file = path / ROLE_INFO_FILE
                data = load_file(info_file, as_text=in_requirements) if info_file.is_file() else None
                version = str(data.get("version") or "") if is_map(data) else ""
                yield InstalledContent(ContentKind.ROLE, name, version, path, root)


def _version(path: Path) -> str:
    try:
        return read_collection(path).version
    except ContentError:
        return ""


def find(name: str, kind: ContentKind, roots: Sequence[Path]) -> InstalledContent:
    """Return the first installed role or collection called `name`. Raises ContentError if there is none."""
    candidates = list(collections(roots) if kind is ContentKind.COLLECTION else roles(roots))
    for content in candidates:
        if content.name == name:
            return content
    option = " --role" if kind is ContentKind.ROLE else ""
    message = f"the {kind} {name} is not installed"
    help_ = did_you_mean(name, [content.name for content in candidates]) or f"pyplay install{option} {name}"
    raise ContentError.of("not-installed", message, help=help_)


def remove(content: InstalledContent) -> None:
    """Remove an installed role or collection atomically."""
    if content.path.is_symlink():
        content.path.unlink()
        return
    with stage(content.root) as scratch:
        publish(content.path, scratch / "gone")
    if content.kind is ContentKind.COLLECTION:
        for info in content.path.parent.parent.glob(f"{content.name}-*.info"):
            shutil.rmtree(info, ignore_errors=True)
        if not any(content.path.parent.iterdir()):
            content.path.parent.rmdir()


def differences(collection: InstalledContent, other: Path) -> list[str]:
    """Return a message for each file that differs between the installed `collection` and the directory `other`."""
    names = sorted({*list_files(collection.path), *list_files(other)})
    pairs = (
        (name, sha256_of(collection.path / name), sha256_of(other / name))
        for name in names
        if "__pycache__" not in name
    )
    return [
        f"{name} differs from the server's copy"
        for name, installed_hash, other_hash in pairs
        if installed_hash != other_hash
    ]


def verify(collection: InstalledContent) -> list[str]:
    """Return a message for each file of `collection` that no longer matches the checksums it was packed with."""
    if not (collection.path / MANIFEST).is_file() or not (collection.path / FILES).is_file():
        return [f"it has no {MANIFEST} with checksums: it was not installed from an archive"]
    return check_files(collection.path)
