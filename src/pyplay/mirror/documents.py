"""The two documents of a mirror: the versions of a provider, and the archives of one version.

Source: the provider network mirror protocol.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any
from urllib.parse import unquote

from pyplay.content.faults import ContentError
from pyplay.content.versions import is_tag, is_version
from pyplay.mirror.address import is_platform
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping
    from pathlib import Path


@dataclass(frozen=True, slots=True)
class Package:
    """One archive of a version: `url` is relative to its document."""

    url: str
    hashes: tuple[str, ...]

    def file_in(self, directory: Path) -> Path | None:
        """Return the archive in the directory of its document, or None if the URL leads elsewhere."""
        name = unquote(self.url)
        return None if set(name) & set("/:\0") or name.startswith(".") else directory / name


def read_index(data: Any, place: str, *, any_version: bool = False) -> list[str]:
    """Return the valid versions in an index. Raises ContentError if it is malformed.

    With `any_version`, any valid tag name counts as a version.
    """
    versions: Any = data.get("versions") if is_map(data) else None
    if not is_map(versions):
        raise _fault(place, "has no `versions` object")
    for key, value in versions.items():
        if not is_map(value):
            raise _fault(place, f"has no object for the version {key!r}")
    fits = is_tag if any_version else is_version
    return [str(key) for key in versions if fits(str(key))]


def read_packages(data: Any, place: str) -> dict[str, Package]:
    """Return the archives of a version by platform. Raises ContentError for another shape."""
    archives: Any = data.get("archives") if is_map(data) else None
    if not is_map(archives):
        raise _fault(place, "has no `archives` object")
    return {str(key): _package(entry, str(key), place) for key, entry in archives.items() if is_platform(str(key))}


def _package(entry: Any, platform: str, place: str) -> Package:
    url: Any = entry.get("url") if is_map(entry) else None
    if not isinstance(url, str) or not url:
        raise _fault(place, f"has no `url` for {platform}")
    hashes: Any = entry.get("hashes")
    if hashes is None:
        hashes = []
    if not is_list(hashes) or not all(isinstance(each, str) for each in hashes):
        raise _fault(place, f"has `hashes` for {platform} that are not a list of strings")
    return Package(url, tuple(hashes))


def index_document(versions: Iterable[str]) -> dict[str, Any]:
    """Return the index of these versions."""
    return {"versions": {version: {} for version in versions}}


def packages_document(packages: Mapping[str, Package]) -> dict[str, Any]:
    """Return the document of one version."""
    made = {key: {"url": each.url, "hashes": list(each.hashes)} for key, each in sorted(packages.items())}
    return {"archives": made}


def _fault(place: str, what: str) -> ContentError:
    return ContentError.of("bad-mirror", f"{place} {what}", help="rebuild the mirror, or contact its maintainer")
