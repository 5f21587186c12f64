"""The interface of role and collection sources: Galaxy servers and mirrors."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from pyplay.content.names import ContentAddress

    Progress = Callable[[int, int | None], None]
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
