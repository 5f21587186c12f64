"""A directory of zips as a provider source."""

import shutil
from collections.abc import Callable
from functools import cache
lazy from pathlib import Path

from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.mirror.address import ProviderAddress, read_archive_name
from pyplay.galaxy.mirror.provider_source import no_platform_error
lazy from pyplay.galaxy.server import Progress


class ZipDirectory:
    """The provider archives directly in `root`, or in `HOSTNAME/NAMESPACE/TYPE/` below it.

    They have no checksums to verify, and are trusted as they are. `on_warning` is told of a zip that is skipped.
    """

    def __init__(self, root: Path, on_warning: Callable[[str], None] = lambda _: None) -> None:
        self._on_warning = on_warning
        self.root, self.shown = root, str(root)
        self._archives_of = cache(self._scan)

    def versions(self, address: ProviderAddress) -> list[str]:
        """Return the versions that have archives. Raises NotFoundError if there is none."""
        versions = list(self._archives_of(address))
        if not versions:
            message = f"no zip of {address} was found in {self.root} or {self.root / str(address)}"
            raise NotFoundError.of(
                "no-archives", message, help="name the files terraform-provider-TYPE_VERSION_OS_ARCH.zip"
            )
        return versions

    def platforms(self, address: ProviderAddress, version: str) -> list[str]:
        """Return the platforms of a version."""
        return sorted(self._archives_of(address)[version])

    def fetch(self, address: ProviderAddress, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Copy an archive to `target`."""
        path = self._archives_of(address)[version].get(platform)
        if path is None:
            raise no_platform_error(address, version, platform, self.platforms(address, version), self.shown)
        try:
            size = path.stat().st_size
            shutil.copyfile(path, target)
        except OSError as error:
            message = f"{path} cannot be copied to {target}: {error.strerror}"
            raise ContentError.of("unreadable", message, help="check its permissions and the free space") from error
        progress(size, size)

    def _scan(self, address: ProviderAddress) -> dict[str, dict[str, Path]]:
        """Return a provider's archives by version and platform.

        If the provider has its own subdirectory, only that is searched. Otherwise `root` is searched.
        """
        provider_directory = self.root / str(address)
        archives: dict[str, dict[str, Path]] = {}
        directory = provider_directory if provider_directory.is_dir() else self.root
        for path in sorted(directory.glob("*.[zZ][iI][pP]")):
            name = read_archive_name(path.name)
            if name and name.type == address.type:
                archives.setdefault(name.version, {})[name.platform] = path
            elif directory == provider_directory or (name is None and address.type in path.name.lower()):
                self._on_warning(f"{path} is skipped: name it terraform-provider-{address.type}_VERSION_OS_ARCH.zip")
        return archives
