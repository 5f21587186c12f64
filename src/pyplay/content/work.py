"""What choosing and fetching roles and collections have in common."""

from __future__ import annotations

import shutil
from contextlib import contextmanager
from types import MappingProxyType
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.content.names import Origins
from pyplay.content.signatures import Keys
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Mapping
    from pathlib import Path

    from pyplay.content.lock import Locked
    from pyplay.content.names import Address, Kind, Wanted
    from pyplay.content.server import Progress, Release, Server
    from pyplay.content.sources import Sources
    from pyplay.content.watcher import Watcher
    from pyplay.content.web import Web

    Locks = Mapping[tuple[Kind, str], Locked]
    """What a lock holds, by kind and name."""

FROM_GIT, COMMIT = "git+", "@commit:"


@dataclass(frozen=True, slots=True)
class Options:
    """How it is installed."""

    force: bool = False
    upgrade: bool = False
    dependencies: bool = True
    pre: bool = False
    offline: bool = False
    keys: Keys = Keys()


@dataclass(frozen=True, slots=True)
class Ready:
    """A collection or role that stands in whole in `directory`, packed in `archive`, and what the lock says of it.

    `dependencies` and `signatures` are what a mirror tells of a collection beside.
    """

    locked: Locked
    directory: Path
    shown_version: str
    archive: Path | None = None
    dependencies: Mapping[str, str] = MappingProxyType({})
    signatures: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Work:
    """What is worked with. `watcher` is told of each step; `archive` returns an archive that need not be fetched."""

    sources: Sources
    web: Web
    options: Options
    watcher: Watcher
    archive: Callable[[Kind, Address, str], Path | None] = lambda _kind, _address, _version: None

    def say(self, line: str) -> None:
        """Tell of a step."""
        self.watcher.say(line)

    def fetch(self, release: Release, server: Server, target: Path, *, number: int = 1, count: int = 1) -> None:
        """Fetch the archive of a release from its server, `number` of `count`, to `target`."""
        with self._watched(f"{release.name} {release.version} from {server.url}", number, count) as progress:
            server.fetch(release, target, progress)

    def get(self, wanted: Wanted, archive: Path) -> None:
        """Write the archive that a URL or path names to `archive`."""
        if wanted.type is Origins.URL:
            self.check_online(wanted)
            with self._watched(wanted.place) as progress:
                self.web.download(wanted.place, archive, progress=progress)
            return
        try:
            shutil.copyfile(wanted.place, archive)
        except (FileNotFoundError, IsADirectoryError, PermissionError) as error:
            message = f"{wanted.place} cannot be read: {error.strerror}"
            raise ContentError.of("no-file", message, wanted.origin, help="correct the path") from error

    @contextmanager
    def _watched(self, name: str, number: int = 1, count: int = 1) -> Generator[Progress]:
        """Yield what is to be told how far the fetching of `name` is."""
        self.watcher.begin(name, number, count)
        try:
            yield lambda done, total: self.watcher.progress(name, done, total)
        finally:
            self.watcher.end(name)

    def check_online(self, wanted: Wanted) -> None:
        """Raise ContentError if no server may be asked for what is wanted."""
        if self.options.offline:
            message = f"{wanted.place} is elsewhere, and --offline asks no server"
            raise ContentError.of("offline", message, wanted.origin, help="install it without --offline")


def check_announced(ready: Ready, release: Release) -> None:
    """Raise ContentError unless every hash that was announced, of a scheme that is known, is that of what came."""
    known = {each.partition(":")[0] for each in ready.locked.hashes}
    for each in release.hashes:
        if each.partition(":")[0] in known and each not in ready.locked.hashes:
            message = f"{release.name} {release.version} from {release.url} is not what was announced"
            raise ContentError.of("wrong-hash", message, help="tell who keeps the server; nothing was installed")
