"""The interface of provider sources. It is implemented for other mirrors, registries and directories of zips."""

from collections.abc import Iterable
from typing import Protocol
lazy from pathlib import Path

from pyplay.galaxy.errors import ContentError
lazy from pyplay.galaxy.mirror.address import ProviderAddress
lazy from pyplay.galaxy.server import Progress


class ProviderSource(Protocol):
    """A source of providers; `shown` is its name in messages.

    All methods raise NotFoundError for a missing provider, and another ContentError if the source fails or returns
    invalid data.
    """

    shown: str

    def versions(self, address: ProviderAddress) -> list[str]:
        """Return the available versions of a provider."""
        ...

    def platforms(self, address: ProviderAddress, version: str) -> list[str]:
        """Return the platforms for which `version` is available."""
        ...

    def fetch(self, address: ProviderAddress, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Write an archive to `target`, verified against the source's metadata.

        On a mismatch, raises ContentError and leaves nothing at `target`.
        """
        ...


def no_platform_error(
    address: ProviderAddress, version: str, platform: str, platforms: Iterable[str], source_name: str
) -> ContentError:
    """Return the error for a version without an archive for a platform."""
    available = ", ".join(sorted(platforms)) or "none are listed"
    return ContentError.of(
        "no-platform",
        f"{source_name} has no archive of {address} {version} for {platform}",
        help=f"available: {available}",
    )
