"""Code shared by choosing and fetching roles and collections."""

from __future__ import annotations

import re
import shutil
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from types import MappingProxyType
from typing import TYPE_CHECKING, Protocol, TypeVar

from pyplay.content.faults import ContentError
from pyplay.content.metadata import sha256_of
from pyplay.content.mirror_names import mirror_name, mirror_versions
from pyplay.content.names import Origins
from pyplay.content.network.urls import shown
from pyplay.content.repository import clone
from pyplay.content.signatures import Keys
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Mapping, Sequence

    from pyplay.content.lock import Locked
    from pyplay.content.names import Address, Kind, Requirement
    from pyplay.content.network.watcher import Watcher
    from pyplay.content.network.web import Web
    from pyplay.content.server import Progress, Release, Server
    from pyplay.content.sources import Sources

_Item = TypeVar("_Item")
_Result = TypeVar("_Result")
_LOGIN = re.compile(r"^(https?://)[^/]*@")
AT_ONCE = 4
"""How many downloads run concurrently."""


@dataclass(frozen=True, slots=True)
class Options:
    """The options of the command line. With `frozen` only the lock counts; with `locked` it must not change."""

    force: bool = False
    upgrade: bool = False
    dependencies: bool = True
    pre: bool = False
    offline: bool = False
    frozen: bool = False
    locked: bool = False
    keys: Keys = Keys()


@dataclass(frozen=True, slots=True)
class Staged:
    """A role or collection that is unpacked and checked in `directory`, with its lock entry.

    `served_as` is a role's name on its server, which a requirement may install under another.
    """

    locked: Locked
    directory: Path
    archive: Path | None = None
    dependencies: Mapping[str, str] = MappingProxyType({})
    signatures: tuple[str, ...] = ()
    served_as: str = ""


class ArchiveStore(Protocol):
    """Keeps archives from one run to the next: the mirror that is being built."""

    def archive(self, kind: Kind, address: Address, version: str, content_hash: str = "") -> Path | None:
        """Return the archive of a version, or None if it is missing or has another `content_hash`."""
        ...

    def download_path(self, url: str, name: str) -> Path:
        """Return where to download `url` as the file `name`, so that a later run can resume."""
        ...


@dataclass(frozen=True, slots=True)
class FetchContext:
    """The services for fetching. `project` is the directory of the lock, or None if no lock is used."""

    sources: Sources
    web: Web
    options: Options
    watcher: Watcher
    project: Path | None = None
    store: ArchiveStore | None = None

    def say(self, line: str) -> None:
        """Report a step."""
        self.watcher.say(line)

    def warn_if_edited(self, entry: Locked, installed_hash: str) -> None:
        """Warn if installed files differ from the entry that is about to be locked for them."""
        if installed_hash not in entry.hashes:
            self.say(f"warning: the installed {entry} differs from its source; the next install will replace it")

    def source_of(self, wanted: Requirement) -> str:
        """Return the place of `wanted` as the lock names it: paths relative to the project, and no passwords."""
        place = _LOGIN.sub(r"\1", wanted.place).rstrip("/")
        path = Path(place).absolute()
        if ":" not in place and self.project and path.is_relative_to(self.project):
            place = f"./{path.relative_to(self.project)}"
        if wanted.type is not Origins.GIT:
            return place
        subdirectory = f"#{wanted.subdirectory}" if wanted.subdirectory else ""
        return f"{wanted.scm}+{place}{subdirectory}" + (f",{wanted.version}" if wanted.version else "")

    def stored(self, kind: Kind, name: str, version: str, content_hash: str = "") -> Path | None:
        """Return the archive of a version if the store has it."""
        address = self.sources.address(mirror_name(name))
        return self.store.archive(kind, address, version, content_hash) if self.store else None

    def mirrored(self, entry: Locked, target: Path, position: tuple[int, int]) -> Path | None:
        """Return an archive with the content of `entry` from the store or a mirror, or None if neither has one."""
        if entry.is_local:
            return None
        for version in mirror_versions(entry):
            if archive := self.stored(entry.kind, entry.name, version, entry.content_hash):
                return archive
        copy = self.sources.copy_of(entry)
        return self.fetch(*copy, target, position) if copy else None

    def fetch(self, server: Server, release: Release, target: Path, position: tuple[int, int]) -> Path:
        """Return the archive of a release, downloaded to the store or to `target`. `position` is (number, count)."""
        target = self.store.download_path(release.url, target.name) if self.store else target
        if f"zh:{sha256_of(target)}" not in release.hashes:
            with self._watched(f"{release.name} {release.version} from {server.url}", *position) as progress:
                server.fetch(release, target, progress)
        return target

    def get(self, wanted: Requirement, target: Path, position: tuple[int, int]) -> Path:
        """Return the archive that a URL or path names, copied to the store or to `target`."""
        if wanted.type is Origins.URL:
            self._check_online(wanted)
            target = self.store.download_path(wanted.place, target.name) if self.store else target
            with self._watched(shown(wanted.place), *position) as progress:
                self.web.download(wanted.place, target, progress=progress)
            return target
        try:
            return shutil.copyfile(wanted.place, target)
        except (FileNotFoundError, IsADirectoryError, PermissionError) as error:
            message = f"{wanted.place} cannot be read: {error.strerror}"
            raise ContentError.of("no-file", message, wanted.origin, help="correct the path") from error

    def clone(self, wanted: Requirement, commit: str, target: Path) -> str:
        """Clone the repository of `wanted` at `commit`, or else at the wanted version; return the commit."""
        self._check_online(wanted)
        self.say(f"cloning {shown(wanted.place)}")
        return clone(wanted.scm, wanted.place, commit or wanted.version, target)

    @contextmanager
    def _watched(self, name: str, number: int, count: int) -> Generator[Progress]:
        """Yield the progress callback for downloading `name`."""
        self.watcher.begin(name, number, count)
        try:
            yield lambda done, total: self.watcher.progress(name, done, total)
        finally:
            self.watcher.end(name)

    def _check_online(self, wanted: Requirement) -> None:
        """Raise ContentError if fetching `wanted` is impossible because the install is offline."""
        if self.options.offline:
            message = f"{shown(wanted.place)} is remote, and --offline prevents downloading it"
            raise ContentError.of("offline", message, wanted.origin, help="install it without --offline")


def check_announced(ready: Staged, release: Release) -> None:
    """Raise ContentError unless the download matches every announced hash of a known scheme."""
    known = {each.partition(":")[0] for each in ready.locked.hashes}
    for each in release.hashes:
        if each.partition(":")[0] in known and each not in ready.locked.hashes:
            message = f"{release.name} {release.version} from {shown(release.url)} does not match its listed checksum"
            raise ContentError.of(
                "wrong-hash", message, help="report this to the server's maintainer; nothing was installed"
            )


def side_by_side(function: Callable[[_Item, tuple[int, int]], _Result], items: Sequence[_Item]) -> list[_Result]:
    """Return `function(item, (number, count))` for each item, called in threads."""
    with ThreadPoolExecutor(AT_ONCE) as pool:
        return list(pool.map(function, items, [(number + 1, len(items)) for number in range(len(items))]))
