"""Add providers to a mirror: download them concurrently, verify them, and publish them version by version.

Each version's archives are written first, then its `VERSION.json`, and `index.json` last, so that clients never see a
link to a missing file. Published archives are not downloaded again, and partial downloads of an earlier build are
resumed.
"""

from collections import deque
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from itertools import count
from threading import Event

from pyplay.galaxy.context import MAX_CONCURRENT_DOWNLOADS
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.address import ArchiveName, ProviderAddress
from pyplay.galaxy.mirror.hashes import archive_hashes
from pyplay.galaxy.mirror.layout import MirrorLayout, ProviderArchive, check_archive
from pyplay.galaxy.mirror.provider_lock import ProviderLock
from pyplay.galaxy.mirror.provider_source import ProviderSource
from pyplay.galaxy.mirror.staging import download_path, lock_mirror, remove_downloads
lazy from pyplay.galaxy.mirror.requirements import ProviderRequirement
lazy from pyplay.galaxy.network.watcher import DownloadReporter

_VERSIONS_AHEAD = 4 * MAX_CONCURRENT_DOWNLOADS
_DOWNLOADS = "providers"
_Plan = dict[tuple[ProviderAddress, str], dict[str, ProviderSource]]
"""For each wanted address and version, the source of every platform that is not published yet."""
_Fetch = Future[tuple[ProviderArchive, tuple[str, ...]]]


class ProviderBuild:
    """Publishes providers in the mirror `layout`, preferring the versions in `lock`.

    `source_of` returns the source from which to download a requirement.
    """

    def __init__(
        self,
        layout: MirrorLayout,
        source_of: Callable[[ProviderRequirement], ProviderSource],
        watcher: DownloadReporter,
        lock: ProviderLock | None = None,
    ) -> None:
        self._layout, self._source_of, self._watcher = layout, source_of, watcher
        self._lock = lock or ProviderLock()
        self._stopped = Event()
        self._pins: dict[tuple[ProviderAddress, str], list[ProviderRequirement]] = {}  # from Terraform's lock files

    def publish(self, requirements: Iterable[ProviderRequirement], *, frozen: bool = False) -> None:
        """Fetch and publish the missing providers. If `frozen` is true, the platforms come from the lock file.

        Raises ContentError if an archive cannot be fetched. The versions that are complete by then are still published.
        """
        with lock_mirror(self._layout.root):
            plan: _Plan = {}
            for requirement in requirements:
                try:
                    self._add_to_plan(plan, requirement, frozen=frozen)
                except ContentError as error:
                    raise error.with_origin(requirement.origin) from error
            try:
                self._download(plan)
            finally:
                self._write_indexes(plan)
            remove_downloads(self._layout.root, _DOWNLOADS)

    def _add_to_plan(self, plan: _Plan, requirement: ProviderRequirement, *, frozen: bool) -> None:
        source, address = self._source_of(requirement), requirement.address
        versions = self._lock.choose_versions(requirement, source)
        if not (frozen or requirement.platforms or any(source.platforms(address, version) for version in versions)):
            message = f"{source.shown} lists no platforms for {address}"
            raise ContentError.of("no-platform", message, help="name them in `platforms`")
        for version in versions:
            published, missing = self._layout.published(address, version), plan.setdefault((address, version), {})
            locked = self._lock.archives(address, version)
            self._pins.setdefault((address, version), []).extend([requirement] if requirement.hashes else ())
            for platform in locked if frozen else requirement.platforms or source.platforms(address, version):
                if platform in published:
                    self._lock.check_hashes(address, version, platform, published[platform].hashes)
                    _check_pin(requirement, version, platform, published[platform].hashes)
                else:
                    missing.setdefault(platform, source)

    def _download(self, plan: _Plan) -> None:
        """Download the archives in `plan`, and publish each version as soon as all its archives have arrived.

        At most `_VERSIONS_AHEAD` versions are queued at a time, however long the plan is.
        """
        numbers, total = count(1), sum(map(len, plan.values()))
        queue: deque[tuple[ProviderAddress, str, list[_Fetch]]] = deque()
        with ThreadPoolExecutor(MAX_CONCURRENT_DOWNLOADS) as pool:
            try:
                for (address, version), missing in plan.items():
                    names = {
                        ArchiveName(address.type, version, platform): source for platform, source in missing.items()
                    }
                    fetches = [
                        pool.submit(self._fetch, address, *download, (next(numbers), total))
                        for download in names.items()
                    ]
                    if fetches:
                        queue.append((address, version, fetches))
                    if len(queue) > _VERSIONS_AHEAD:
                        self._publish_version(*queue.popleft())
                while queue:
                    self._publish_version(*queue.popleft())
            except BaseException:
                self._stopped.set()
                pool.shutdown(cancel_futures=True)
                for address, version, fetches in queue:
                    if all(not fetch.cancelled() and fetch.exception() is None for fetch in fetches):
                        self._publish_version(address, version, fetches)
                raise

    def _publish_version(self, address: ProviderAddress, version: str, fetches: list[_Fetch]) -> None:
        self._layout.add_version(address, version, dict(fetch.result() for fetch in fetches), self._watcher.print_line)

    def _write_indexes(self, plan: _Plan) -> None:
        """Add every published version in `plan` to its `index.json`.

        This includes versions that an earlier build published before it was killed.
        """
        versions: dict[ProviderAddress, list[str]] = {}
        for address, version in plan:
            if self._layout.published(address, version):
                versions.setdefault(address, []).append(version)
        for address, published in versions.items():
            self._layout.add_to_index(address, published)

    def _fetch(
        self, address: ProviderAddress, name: ArchiveName, source: ProviderSource, position: tuple[int, int]
    ) -> tuple[ProviderArchive, tuple[str, ...]]:
        """Return a downloaded and checked archive, and its hashes."""
        label = f"{address} {name.version} {name.platform}"
        target = download_path(self._layout.root, _DOWNLOADS, f"{address} {source.shown}", str(name))

        def progress(done: int, total: int | None) -> None:
            if self._stopped.is_set():
                raise ContentError.of("stopped", f"the download of {label} was stopped because another one failed")
            self._watcher.progress(label, done, total)

        self._watcher.begin(label, *position)
        try:
            source.fetch(address, name.version, name.platform, target, progress)
        finally:
            self._watcher.end(label)
        try:
            check_archive(target, address.type, self._watcher.print_line)
            hashes = archive_hashes(target)
            self._lock.check_hashes(address, name.version, name.platform, hashes)
            for requirement in self._pins[address, name.version]:
                _check_pin(requirement, name.version, name.platform, hashes)
        except ContentError:
            target.unlink(missing_ok=True)
            raise
        return ProviderArchive(address, name, target), hashes


def _check_pin(requirement: ProviderRequirement, version: str, platform: str, hashes: Iterable[str]) -> None:
    """Raise ContentError if `requirement` comes from Terraform's lock file, which would refuse this archive."""
    is_covered = requirement.hashes and platform in (requirement.platforms or (platform,))
    if is_covered and set(requirement.hashes).isdisjoint(hashes):
        message = f"{requirement.address} {version} {platform} has none of the hashes in the lock file"
        hint = (
            f"if the file lacks this platform, add it with `providers lock -platform={platform}` of terraform or tofu"
        )
        raise ContentError.of("wrong-hash", message, requirement.origin, help=hint)
