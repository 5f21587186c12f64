"""The options, services and download helpers for fetching both roles and collections.

A `position` argument is a pair such as (2, 5), for the progress message "fetching 2 of 5".
"""

from __future__ import annotations

import re
import shutil
from collections.abc import Callable, Generator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import field
from pathlib import Path
from typing import Protocol
from urllib.parse import urlsplit

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import LockEntry, mirror_name, mirror_versions
from pyplay.galaxy.metadata import sha256_of
from pyplay.galaxy.names import ContentAddress, ContentKind, Requirement, SourceType
from pyplay.galaxy.network.urls import display_url
from pyplay.galaxy.repository import clone
from pyplay.galaxy.signatures import SignatureOptions
lazy from pyplay.galaxy.network.watcher import DownloadReporter
lazy from pyplay.galaxy.network.web import Web
lazy from pyplay.galaxy.server import ContentServer, Progress, Release
lazy from pyplay.galaxy.sources import Sources

_URL_CREDENTIALS = re.compile(r"^(https?://)[^/]*@")
_MAX_NAME_BYTES = 128
MAX_CONCURRENT_DOWNLOADS = 4
"""How many downloads run concurrently."""


@dataclass(frozen=True, slots=True)
class InstallOptions:
    """The command line options for choosing and fetching content.

    If `frozen` is true, exactly the versions in the lock file are used, and dependencies are not looked up again. If
    `locked` is true, versions are chosen as usual, but the result must match the lock file. `shared_lock` means that
    the lock file also has the pins of other requirements files. `upgrade_only` limits `upgrade` to these names.

    `force` reinstalls what the requirements or their lock name, and `force_dependencies` all that those need, too.
    `as_galaxy` chooses as `ansible-galaxy` does, where `pyplay install` is stricter.
    """

    force: bool = False
    force_dependencies: bool = False
    as_galaxy: bool = False
    keeps_repository: bool = False
    upgrade: bool = False
    upgrade_only: frozenset[str] = frozenset()
    dependencies: bool = True
    pre: bool = False
    offline: bool = False
    frozen: bool = False
    locked: bool = False
    shared_lock: bool = False
    keys: SignatureOptions = SignatureOptions()

    def upgrades(self, name: str) -> bool:
        """Whether the role, collection or provider `name` gets its newest version, instead of the locked one."""
        return self.upgrade and (not self.upgrade_only or name in self.upgrade_only)


@dataclass(frozen=True, slots=True)
class Commit:
    """Where a role stands in the history of its source.

    `branch` is the version that was asked for, or "". `depth` is the number of commits up to this one, and 0 outside a
    repository. `is_tip` is false for a commit that the lock has chosen.
    """

    branch: str
    depth: int
    is_tip: bool


@dataclass(frozen=True, slots=True)
class StagedContent:
    """A role or collection that has been unpacked and verified in `directory`, but is not installed yet.

    `locked` is its entry for the lock file. `served_as` is a role's name on its server. That name differs from
    `locked.name` if the requirement renames the role.
    """

    locked: LockEntry
    directory: Path
    archive: Path | None = None
    dependencies: Mapping[str, str] = field(default_factory=dict[str, str])
    signatures: tuple[str, ...] = ()
    served_as: str = ""
    commit: Commit | None = None


class ArchiveStore(Protocol):
    """Storage that keeps archives from one run to the next. It is implemented by the mirror that is being built."""

    def archive(self, kind: ContentKind, address: ContentAddress, version: str, content_hash: str = "") -> Path | None:
        """Return the archive of a version, or None if it is missing or has another `content_hash`."""
        ...

    def download_path(self, url: str, name: str) -> Path:
        """Return the path to which `url` should be downloaded, so that a later run can resume the download.

        `name` is the archive's file name.
        """
        ...


@dataclass(frozen=True, slots=True)
class FetchContext:
    """The services for fetching. `project` is the directory of the lock, or None if no lock is used."""

    sources: Sources
    web: Web
    options: InstallOptions
    watcher: DownloadReporter
    project: Path | None = None
    store: ArchiveStore | None = None

    def print_line(self, line: str) -> None:
        """Print a progress message."""
        self.watcher.print_line(line)

    def warn(self, message: str) -> None:
        """Print a warning."""
        self.print_line(f"warning: {message}")

    def warn_if_edited(self, entry: LockEntry, installed_hash: str) -> None:
        """Warn if the installed files do not match `entry`, which is about to be written to the lock file."""
        if installed_hash not in entry.hashes:
            self.warn(f"the installed {entry} differs from its source; only --force will replace it")

    def source_of(self, requirement: Requirement) -> str:
        """Return the location of `requirement` in the form used in the lock.

        Paths inside the project become relative, and credentials are removed from URLs.
        """
        location = _URL_CREDENTIALS.sub(r"\1", requirement.location).rstrip("/")
        path = Path(location).absolute()
        if ":" not in location and self.project and path.is_relative_to(self.project):
            location = f"./{path.relative_to(self.project)}"
        if requirement.type is not SourceType.GIT:
            return location
        subdirectory = f"#{requirement.subdirectory}" if requirement.subdirectory else ""
        return f"{requirement.scm}+{location}{subdirectory}" + (
            f",{requirement.version}" if requirement.version else ""
        )

    def find_stored(self, kind: ContentKind, name: str, version: str, content_hash: str = "") -> Path | None:
        """Return the archive of a version if the store has it."""
        address = self.sources.address(mirror_name(name))
        return self.store.archive(kind, address, version, content_hash) if self.store else None

    def fetch_mirrored(self, entry: LockEntry, target: Path, position: tuple[int, int]) -> Path | None:
        """Return an archive with the content of `entry` from the store or a mirror, or None if neither has one."""
        if entry.is_local:
            return None
        for version in mirror_versions(entry):
            if archive := self.find_stored(entry.kind, entry.name, version, entry.content_hash):
                return archive
        copy = self.sources.find_mirrored(entry)
        return self.fetch(*copy, target, position) if copy else None

    def fetch(self, server: ContentServer, release: Release, target: Path, position: tuple[int, int]) -> Path:
        """Download the archive of `release` and return its path.

        It goes to the store, if there is one, or to `target`.
        """
        target = self.store.download_path(release.url, target.name) if self.store else target
        if f"zh:{sha256_of(target)}" not in release.hashes:
            with self._reporting_progress(f"{release.name} {release.version} from {server.url}", *position) as progress:
                server.fetch(release, target, progress)
        return target

    def get(self, requirement: Requirement, target: Path, position: tuple[int, int]) -> Path:
        """Download or copy the archive at the URL or path of `requirement`, and return the path of the copy.

        A download goes to the store, if there is one. Otherwise the archive is written to `target`.
        """
        if requirement.type is SourceType.URL:
            self._check_online(requirement)
            target = self.store.download_path(requirement.location, target.name) if self.store else target
            with self._reporting_progress(display_url(requirement.location), *position) as progress:
                self.web.download(requirement.location, target, progress=progress)
            return target
        try:
            return shutil.copyfile(requirement.location, target)
        except (FileNotFoundError, IsADirectoryError, PermissionError) as error:
            message = f"{requirement.location} cannot be read: {error.strerror}"
            raise ContentError.of("no-file", message, requirement.origin, help="correct the path") from error

    def clone(self, requirement: Requirement, commit: str, target: Path) -> tuple[str, int]:
        """Clone the repository of `requirement` into `target`. Return the commit's id and the size of its history.

        If `commit` is empty, the requirement's version is checked out.
        """
        self._check_online(requirement)
        self.print_line(f"cloning {display_url(requirement.location)}")
        cloned = clone(requirement.scm, requirement.location, commit or requirement.version, target)
        if not self.options.keeps_repository:
            shutil.rmtree(target / f".{requirement.scm}")
        return cloned

    @contextmanager
    def _reporting_progress(self, name: str, number: int, count: int) -> Generator[Progress]:
        """Yield the progress callback for downloading `name`."""
        self.watcher.begin(name, number, count)
        try:
            yield lambda done, total: self.watcher.progress(name, done, total)
        finally:
            self.watcher.end(name)

    def _check_online(self, requirement: Requirement) -> None:
        """Raise ContentError if fetching `requirement` is impossible because the install is offline."""
        if self.options.offline:
            message = f"{display_url(requirement.location)} is remote, and --offline prevents downloading it"
            raise ContentError.of("offline", message, requirement.origin, help="install it without --offline")


def check_listed_hashes(staged: StagedContent, release: Release) -> None:
    """Raise ContentError unless `staged` matches every hash that the server lists for `release`.

    Hashes of an unknown type are ignored.
    """
    schemes = {digest.partition(":")[0] for digest in staged.locked.hashes}
    for digest in release.hashes:
        if digest.partition(":")[0] in schemes and digest not in staged.locked.hashes:
            message = (
                f"{release.name} {release.version} from {display_url(release.url)} does not match its listed checksum"
            )
            raise ContentError.of(
                "wrong-hash", message, help="report this to the server's maintainer; nothing was installed"
            )


def map_in_threads[Item, Result](
    function: Callable[[Item, tuple[int, int]], Result], items: Sequence[Item]
) -> list[Result]:
    """Return `function(item, (number, count))` for each item, called in threads."""
    with ThreadPoolExecutor(MAX_CONCURRENT_DOWNLOADS) as pool:
        return list(pool.map(function, items, [(number + 1, len(items)) for number in range(len(items))]))


def archive_name(requirement: Requirement) -> str:
    """Return the file name of the archive of `requirement`, which messages show. A URL's query may hold a token."""
    is_url = requirement.type is SourceType.URL
    name = (urlsplit(requirement.location).path if is_url else requirement.location).rpartition("/")[2]
    return name if name.strip(".") and len(name.encode(errors="replace")) <= _MAX_NAME_BYTES else "archive.tar.gz"
