"""Read and write a mirror's two kinds of JSON document.

`index.json` lists the versions of a package, and `VERSION.json` lists the archives of one version by platform.
Source: the provider network mirror protocol.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any
from urllib.parse import unquote
lazy from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.address import is_platform
from pyplay.galaxy.versions import is_tag, is_version
lazy from pyplay.galaxy.mirror.history import History


@dataclass(frozen=True, slots=True)
class Package:
    """The entry of one archive in a `VERSION.json`. `url` is relative to that document."""

    url: str
    hashes: tuple[str, ...]

    def file_in(self, directory: Path) -> Path | None:
        """Return the archive's path in `directory`, the directory of its `VERSION.json`.

        Return None if `url` points anywhere else.
        """
        name = unquote(self.url)
        return None if set(name) & set("/:\0") or name.startswith(".") else directory / name


def read_index(data: Any, location: str, *, any_version: bool = False) -> list[str]:
    """Return the valid versions in the index `data`. Raises ContentError if the index is malformed.

    If `any_version` is true, any valid tag name counts as a version. `location` names the index in errors.
    """
    is_valid = is_tag if any_version else is_version
    return [str(key) for key in _object(data, "versions", location) if is_valid(str(key))]


def read_packages(data: Any, location: str) -> dict[str, Package]:
    """Return the archives in a `VERSION.json` by platform. Raises ContentError if the document is malformed."""
    return {key: parse_package(entry, key, location) for key, entry in read_archives(data, location).items()}


def read_archives(data: Any, location: str) -> dict[str, Any]:
    """Return the entries of a `VERSION.json` by platform, for `parse_package`. Raises ContentError."""
    return {str(key): entry for key, entry in _object(data, "archives", location).items() if is_platform(str(key))}


def _object(data: Any, key: str, location: str) -> dict[Any, Any]:
    value: Any = data.get(key, False) if is_map(data) else False
    if not is_map(value) and value is not None:  # a server in Go writes an empty object as null
        raise _document_error(location, f"has no `{key}` object")
    return value or {}


def parse_package(entry: Any, platform: str, location: str) -> Package:
    """Return the archive that an entry of a `VERSION.json` describes. Raises ContentError."""
    url: Any = entry.get("url") if is_map(entry) else None
    if not isinstance(url, str) or not url:
        raise _document_error(location, f"has no `url` for {platform}")
    hashes: Any = entry.get("hashes")
    if hashes is None:
        hashes = []
    if not is_list(hashes) or not all(isinstance(digest, str) for digest in hashes):
        raise _document_error(location, f"has `hashes` for {platform} that are not a list of strings")
    return Package(url, tuple(hashes))


def index_document(versions: Iterable[str], history: History | None = None) -> dict[str, Any]:
    """Return the content of an `index.json` that lists `versions`. Only a role has a `history`."""
    places = {version: place._asdict() for version, place in (history or {}).items()}
    return {"versions": {version: places.get(version, {}) for version in versions}}


def packages_document(packages: Mapping[str, Package]) -> dict[str, Any]:
    """Return the content of a `VERSION.json` that lists `packages`, which are keyed by platform."""
    archives = {key: {"url": package.url, "hashes": list(package.hashes)} for key, package in sorted(packages.items())}
    return {"archives": archives}


def _document_error(location: str, problem: str) -> ContentError:
    return ContentError.of("bad-mirror", f"{location} {problem}", help="rebuild the mirror, or contact its maintainer")
