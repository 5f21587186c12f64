"""Places that providers come from: another mirror, the registry of their address, a directory of zips."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

from pyplay.content.faults import ContentError

if TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path

    from pyplay.content.server import Progress
    from pyplay.mirror.address import Address


class ProviderSource(Protocol):
    """A source of providers; `shown` is its name in messages.

    All methods raise NotFoundError for a missing provider, and another ContentError if the source fails or returns
    invalid data.
    """

    shown: str

    def versions(self, address: Address) -> list[str]:
        """Return the versions that there are."""
        ...

    def platforms(self, address: Address, version: str) -> list[str]:
        """Return the platforms of one of these versions."""
        ...

    def fetch(self, address: Address, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Write an archive to `target`, verified against the source's metadata.

        On a mismatch, raises ContentError and leaves nothing at `target`.
        """
        ...


def no_platform(address: Address, version: str, platform: str, known: Iterable[str], place: str) -> ContentError:
    """Return the error for a version without an archive for a platform."""
    there = ", ".join(sorted(known)) or "none"
    return ContentError.of(
        "no-platform", f"{place} has no archive of {address} {version} for {platform}", help=f"available: {there}"
    )
