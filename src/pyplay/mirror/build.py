"""Add providers to a mirror: fetch them concurrently, check them, and publish them version by version.

Archives come first, then their `VERSION.json`, then `index.json`. Published archives are not downloaded again, and
partial downloads of an earlier build are resumed.
"""

from __future__ import annotations

from collections import deque
from concurrent.futures import Future, ThreadPoolExecutor
from itertools import count
from threading import Event
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.content.work import AT_ONCE
from pyplay.mirror.address import Address, ArchiveName
from pyplay.mirror.hashes import archive_hashes
from pyplay.mirror.layout import Source, check_archive
from pyplay.mirror.provider_lock import ProviderLock
from pyplay.mirror.provider_source import ProviderSource
from pyplay.mirror.staging import alone, download_path, remove_downloads

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from pyplay.content.network.watcher import Watcher
    from pyplay.mirror.layout import Layout
    from pyplay.mirror.requirements import WantedProvider

_VERSIONS_AHEAD = 4 * AT_ONCE
_DOWNLOADS = "providers"
_Plan = dict[tuple[Address, str], dict[str, ProviderSource]]
"""For each wanted address and version, the source of every platform that is not published yet."""
_Fetch = Future[tuple[Source, tuple[str, ...]]]


class ProviderBuild:
    """Publishes providers in `layout`, following `lock`. `source_of` returns where a requirement comes from."""

    def __init__(
        self,
        layout: Layout,
        source_of: Callable[[WantedProvider], ProviderSource],
        watcher: Watcher,
        lock: ProviderLock | None = None,
    ) -> None:
        self._layout, self._source_of, self._watcher = layout, source_of, watcher
        self._lock = lock or ProviderLock()
        self._stopped = Event()

    def publish(self, wanted: Iterable[WantedProvider], *, frozen: bool = False) -> None:
        """Fetch and publish the missing providers; with `frozen`, exactly the locked platforms.

        Raises ContentError if an archive cannot be fetched; the versions that are complete by then are published.
        """
        with alone(self._layout.root):
            plan: _Plan = {}
            for each in wanted:
                try:
                    self._add_to_plan(plan, each, frozen=frozen)
                except ContentError as error:
                    raise error.with_origin(each.origin) from error
            try:
                self._download(plan)
            finally:
                self._write_indexes(plan)
            remove_downloads(self._layout.root, _DOWNLOADS)

    def _add_to_plan(self, plan: _Plan, wanted: WantedProvider, *, frozen: bool) -> None:
        source, address = self._source_of(wanted), wanted.address
        for version in self._lock.choose_versions(wanted, source):
            published, missing = self._layout.published(address, version), plan.setdefault((address, version), {})
            locked = self._lock.archives(address, version)
            for platform in locked if frozen else wanted.platforms or source.platforms(address, version):
                if platform in published:
                    self._lock.check_hashes(address, version, platform, published[platform].hashes)
                else:
                    missing.setdefault(platform, source)

    def _download(self, plan: _Plan) -> None:
        """Publish each version when its last archive has arrived; only a few are queued, however long the plan is."""
        numbers, total = count(1), sum(map(len, plan.values()))
        queue: deque[tuple[Address, str, list[_Fetch]]] = deque()
        with ThreadPoolExecutor(AT_ONCE) as pool:
            try:
                for (address, version), missing in plan.items():
                    names = {ArchiveName(address.type, version, platform): each for platform, each in missing.items()}
                    fetches = [
                        pool.submit(self._fetch, address, *each, (next(numbers), total)) for each in names.items()
                    ]
                    if fetches:
                        queue.append((address, version, fetches))
                    if len(queue) > _VERSIONS_AHEAD:
                        self._add(*queue.popleft())
                while queue:
                    self._add(*queue.popleft())
            except BaseException:
                self._stopped.set()
                pool.shutdown(cancel_futures=True)
                for address, version, fetches in queue:
                    if all(not each.cancelled() and each.exception() is None for each in fetches):
                        self._add(address, version, fetches)
                raise

    def _add(self, address: Address, version: str, fetches: list[_Fetch]) -> None:
        self._layout.add_version(address, version, dict(each.result() for each in fetches), self._watcher.say)

    def _write_indexes(self, plan: _Plan) -> None:
        """List the planned versions that are published, including ones from a build killed before this step."""
        versions: dict[Address, list[str]] = {}
        for address, version in plan:
            if self._layout.published(address, version):
                versions.setdefault(address, []).append(version)
        for address, published in versions.items():
            self._layout.list_versions(address, published)

    def _fetch(
        self, address: Address, name: ArchiveName, source: ProviderSource, position: tuple[int, int]
    ) -> tuple[Source, tuple[str, ...]]:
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
            check_archive(target, address.type, self._watcher.say)
            hashes = archive_hashes(target)
            self._lock.check_hashes(address, name.version, name.platform, hashes)
        except ContentError:
            target.unlink(missing_ok=True)
            raise
        return Source(address, name, target), hashes
