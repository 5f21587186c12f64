"""What a place that roles and collections come from is asked: a Galaxy server, a mirror."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from pyplay.content.names import Address

    Progress = Callable[[int, int | None], None]
    """Is told how many bytes are there, and of how many if that is known."""


@dataclass(frozen=True, slots=True)
class Release:
    """One version of a collection, or of a role. `hashes` are those that its place announces, each with its scheme."""

    name: str
    version: str
    url: str
    hashes: tuple[str, ...]
    dependencies: dict[str, str]
    signatures: tuple[str, ...] = ()


class Server(Protocol):
    """A place that has roles and collections; `url` is what messages and locks call it.

    All methods raise NotThereError for what the place does not have, and another ContentError where it cannot tell.
    """

    name: str
    url: str

    def versions(self, address: Address) -> list[str]:
        """Return the versions of a collection."""
        ...

    def release(self, address: Address, version: str) -> Release:
        """Return what is known of one version of a collection."""
        ...

    def role(self, address: Address, version: str) -> Release:
        """Return a role in `version`, "" for its newest."""
        ...

    def fetch(self, release: Release, target: Path, progress: Progress) -> None:
        """Write the archive to `target`. Raise ContentError if it is not what was announced."""
        ...
