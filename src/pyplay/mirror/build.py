"""Bringing providers into a mirror: fetched side by side, checked, and published version by version.

Archives come first, then their `VERSION.json`, then `index.json`. What is published is not asked for again; what was
fetched in part by a build that ended early is gone on with.
"""

from __future__ import annotations

import hashlib
import shutil
from concurrent.futures import ThreadPoolExecutor
from threading import Event
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.mirror.address import ArchiveName
from pyplay.mirror.layout import Source, check_archive
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence
    from concurrent.futures import Future
    from pathlib import Path

    from pyplay.content.watcher import Watcher
    from pyplay.mirror.address import Address
    from pyplay.mirror.layout import Layout
    from pyplay.mirror.provider_source import ProviderSource
    from pyplay.mirror.requirements import WantedProvider

_AT_ONCE = 4
_DOWNLOADS = ".pyplay-downloads"


@dataclass(frozen=True, slots=True)
class Job:
    """One archive that is wanted and not there yet."""

    address: Address
    version: str
    platform: str
    source: ProviderSource

    def __str__(self) -> str:
        return f"{self.address} {self.version} {self.platform}"


class ProviderBuild:
    """Publishes providers in `layout`; `make` returns the source of an entry."""

    def __init__(
        self, layout: Layout, make: Callable[[WantedProvider], ProviderSource], watcher: Watcher, *,
        at_once: int = _AT_ONCE,
    ) -> None:  # fmt: skip
        self._layout, self._make, self._watcher, self._at_once = layout, make, watcher, at_once
        self._stopped = Event()
        self._there: dict[Address, list[str]] = {}

    def publish(self, wanted: Iterable[WantedProvider]) -> None:
        """Fetch what is wanted and not there, and publish it. Raise ContentError where something cannot be had.

        What was fetched before that is published nevertheless, version by version.
        """
        with self._layout.alone():
            jobs = list(dict.fromkeys(job for each in wanted for job in self._jobs(each)))
            for address, versions in self._there.items():
                self._layout.list_versions(address, versions)
            by_address: dict[Address, list[Job]] = {}
            for job in jobs:
                by_address.setdefault(job.address, []).append(job)
            numbers = {job: number for number, job in enumerate(jobs, 1)}
            for address, group in by_address.items():
                self._one(address, group, numbers)
            shutil.rmtree(self._layout.root / _DOWNLOADS, ignore_errors=True)

    def _jobs(self, wanted: WantedProvider) -> list[Job]:
        source, address = self._make(wanted), wanted.address
        try:
            return self._chosen(wanted, source, source.versions(address))
        except ContentError as error:
            raise error.placed(wanted.origin) from error

    def _chosen(self, wanted: WantedProvider, source: ProviderSource, known: Sequence[str]) -> list[Job]:
        address, jobs = wanted.address, list[Job]()
        for constraint in wanted.versions:
            versions = constraint.among(known)[: wanted.newest]
            if not versions:
                raise _no_version(address, str(constraint), known, source.shown)
            for version in versions:
                there = self._layout.published(address, version)
                if there:  # an index may not list it yet, after a build that was killed
                    self._there.setdefault(address, []).append(version)
                platforms = wanted.platforms or source.platforms(address, version)
                jobs += [Job(address, version, each, source) for each in platforms if each not in there]
        return jobs

    def _one(self, address: Address, jobs: Sequence[Job], numbers: dict[Job, int]) -> None:
        """Fetch the archives of one provider; a version is published when the last of its archives is there."""
        published: list[str] = []
        with ThreadPoolExecutor(self._at_once) as pool:
            fetches: dict[str, list[Future[Source]]] = {}
            for job in jobs:
                fetches.setdefault(job.version, []).append(pool.submit(self._fetch, job, numbers))
            try:
                while fetches:
                    version, group = next(iter(fetches.items()))
                    self._layout.add_version(address, [each.result() for each in group], self._watcher.say)
                    published.append(version)
                    del fetches[version]
            except BaseException:
                self._stopped.set()
                pool.shutdown(cancel_futures=True)
                for version, group in fetches.items():
                    if all(not each.cancelled() and each.exception() is None for each in group):
                        self._layout.add_version(address, [each.result() for each in group], self._watcher.say)
                        published.append(version)
                raise
            finally:
                self._layout.list_versions(address, published)

    def _fetch(self, job: Job, numbers: dict[Job, int]) -> Source:
        if self._stopped.is_set():
            raise ContentError.of("stopped", f"{job} was not fetched, since another archive failed")
        name = ArchiveName(job.address.type, job.version, job.platform)
        target = self._downloads() / f"{hashlib.sha256(f'{job} {job.source.shown}'.encode()).hexdigest()[:16]}-{name}"
        self._watcher.begin(str(job), numbers[job], len(numbers))

        def progress(done: int, total: int | None) -> None:
            if self._stopped.is_set():
                raise ContentError.of("stopped", f"{job} was not fetched to its end, since another archive failed")
            self._watcher.progress(str(job), done, total)

        try:
            job.source.fetch(job.address, job.version, job.platform, target, progress)
        finally:
            self._watcher.end(str(job))
        try:
            check_archive(target, job.address.type, self._watcher.say)
        except ContentError:
            target.unlink(missing_ok=True)
            raise
        return Source(job.address, name, target)

    def _downloads(self) -> Path:
        path = self._layout.root / _DOWNLOADS
        path.mkdir(mode=0o700, exist_ok=True)
        return path


def _no_version(address: Address, constraint: str, known: Sequence[str], place: str) -> ContentError:
    newest = ", ".join(known[-5:]) or "none"
    return ContentError.of(
        "no-version",
        f"{place} has no version of {address} that meets {constraint}",
        help=f"there is, for example, {newest}",
    )
