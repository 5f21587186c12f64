"""A directory of zips as a provider source."""

from __future__ import annotations

import shutil
from functools import cache
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError, NotFoundError
from pyplay.mirror.address import read_archive_name
from pyplay.mirror.provider_source import no_platform

if TYPE_CHECKING:
    from pathlib import Path

    from pyplay.content.server import Progress
    from pyplay.mirror.address import Address


class ZipDirectory:
    """The archives in `root`, flat, or in HOSTNAME/NAMESPACE/TYPE/ below it: they are trusted without verification."""

    def __init__(self, root: Path) -> None:
        self.root, self.shown = root, str(root)
        self._of = cache(self._scan)

    def versions(self, address: Address) -> list[str]:
        """Return the versions that have archives. Raises NotFoundError if there is none."""
        versions = list(self._of(address))
        if not versions:
            message = f"no zip of {address} was found in {self.root} or {self.root / str(address)}"
            raise NotFoundError.of(
                "no-archives", message, help="name the files terraform-provider-TYPE_VERSION_OS_ARCH.zip"
            )
        return versions

    def platforms(self, address: Address, version: str) -> list[str]:
        """Return the platforms of a version."""
        return sorted(self._of(address)[version])

    def fetch(self, address: Address, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Copy an archive to `target`."""
        path = self._of(address)[version].get(platform)
        if path is None:
            raise no_platform(address, version, platform, self.platforms(address, version), self.shown)
        try:
            size = path.stat().st_size
            shutil.copyfile(path, target)
        except OSError as error:
            message = f"{path} cannot be copied to {target}: {error.strerror}"
            raise ContentError.of("unreadable", message, help="check its permissions and the free space") from error
        progress(size, size)

    def _scan(self, address: Address) -> dict[str, dict[str, Path]]:
        """Return the archives of a provider by version and platform: from its own directory if it has one."""
        own = self.root / str(address)
        archives: dict[str, dict[str, Path]] = {}
        for path in (own if own.is_dir() else self.root).glob(f"terraform-provider-{address.type}_*.zip"):
            if name := read_archive_name(path.name):
                archives.setdefault(name.version, {})[name.platform] = path
        return archives
