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
    """A place that has providers. `shown` is what messages call it.

    All methods raise NotThereError for a provider that it does not have, and another ContentError where it cannot tell
    or tells what cannot be.
    """

    shown: str

    def versions(self, address: Address) -> list[str]:
        """Return the versions that there are."""
        ...

    def platforms(self, address: Address, version: str) -> list[str]:
        """Return the platforms of one of these versions."""
        ...

    def fetch(self, address: Address, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Write an archive to `target`, checked against what the place tells of it.

        Raise ContentError if it is not that; then there is nothing at `target`.
        """
        ...


def no_platform(address: Address, version: str, platform: str, known: Iterable[str], place: str) -> ContentError:
    """Return the fault that a version has no archive for a platform."""
    there = ", ".join(sorted(known)) or "none"
    return ContentError.of(
        "no-platform", f"{place} has no archive of {address} {version} for {platform}", help=f"there is {there}"
    )
