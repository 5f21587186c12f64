"""The interface of role and collection sources: Galaxy servers and mirrors."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Protocol
lazy from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.urls import display_url
lazy from pyplay.galaxy.names import ContentAddress
lazy from pyplay.galaxy.network.web import Web

type Progress = Callable[[int, int | None], None]
"""Receives the bytes so far, and the total if it is known."""


@dataclass(frozen=True, slots=True)
class Release:
    """One version of a collection or role on a server. `hashes` are those that the server lists, such as `zh:…`."""

    name: str
    version: str
    url: str
    hashes: tuple[str, ...]
    dependencies: dict[str, str]
    signatures: tuple[str, ...] = ()


class ContentServer(Protocol):
    """A source of roles and collections. `url` identifies the source in messages and in the lock file.

    All methods raise NotFoundError for a missing item, and another ContentError if the source fails.
    """

    name: str
    url: str

    def versions(self, address: ContentAddress) -> list[str]:
        """Return the versions of a collection."""
        ...

    def release(self, address: ContentAddress, version: str) -> Release:
        """Return the metadata of one version of a collection."""
        ...

    def role(self, address: ContentAddress, version: str) -> Release:
        """Return `version` of a role, or its newest version if `version` is ""."""
        ...

    def fetch(self, release: Release, target: Path, progress: Progress) -> None:
        """Download the archive to `target`.

        Raises ContentError if it does not match the hashes that the server lists.
        """
        ...


def download_release(web: Web, release: Release, target: Path, progress: Progress, *, source: str, kind: str) -> None:
    """Implement `ContentServer.fetch`. `source` is the URL of the `kind` of source: "server" or "mirror"."""
    sha256 = web.download(release.url, target, progress=progress)
    if any(digest.startswith("zh:") and digest != f"zh:{sha256}" for digest in release.hashes):
        target.unlink(missing_ok=True)
        archive = f"{release.name} {release.version} from {display_url(release.url)}"
        message = f"{archive} does not match the checksum that {source} lists"
        raise ContentError.of(
            "wrong-hash", message, help=f"report this to the {kind}'s maintainer; nothing was installed"
        )


def as_mapping(value: Any) -> dict[Any, Any]:
    """Return a part of a server's answer if it is a mapping, and else an empty one."""
    return value if is_map(value) else {}


def mappings_in(value: Any) -> list[dict[Any, Any]]:
    """Return the mappings in a part of a server's answer that may be a list."""
    return [item for item in value if is_map(item)] if is_list(value) else []
