"""Fetching one collection from a server, URL, path or repository: it is unpacked and checked in a scratch directory."""

from __future__ import annotations

import re
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.content.lock import COMMIT, Locked
from pyplay.content.metadata import (
    FILES,
    GALAXY,
    MANIFEST,
    check_files,
    read_collection,
    remove_unlisted,
    sha256_of,
    tree_hash,
)
from pyplay.content.names import Kind, Origins, Requirement
from pyplay.content.pack import pack_collection
from pyplay.content.signatures import check
from pyplay.content.unpack import unpack
from pyplay.content.versions import Range
from pyplay.content.work import Staged, check_announced
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.content.work import FetchContext

_ARCHIVE_NAME = re.compile(r"(\w+)-(\w+)-([\w.+-]+)\.tar\.gz", re.ASCII)


class CollectionFetcher:
    """Fetches collections into `scratch`. Its methods may run in several threads; `position` is for progress."""

    def __init__(self, work: FetchContext, scratch: Path) -> None:
        self._work, self._scratch = work, scratch

    def by_name(self, name: str, version: str, signatures: Sequence[str], position: tuple[int, int]) -> Staged:
        """Return a version from the first source that has the collection."""
        work = self._work
        release, server = work.sources.release(name, version), work.sources.server(name)
        target = self._new_path(f"{name}-{version}.tar.gz")
        archive = work.stored(Kind.COLLECTION, name, version) or work.fetch(server, release, target, position)
        ready = self._unpacked(archive, server.url)
        if (ready.locked.name, ready.locked.version) != (name, version):
            message = f"{target.name} contains {ready.locked.name} {ready.locked.version}"
            raise ContentError.of("wrong-content", message, help="report this to the server's maintainer")
        check_announced(ready, release)
        check(name, ready.directory, signatures, release.signatures, keys=work.options.keys, web=work.web)
        return replace(ready, signatures=release.signatures)

    def by_place(self, wanted: Requirement, locked: Sequence[Locked], position: tuple[int, int]) -> list[Staged]:
        """Return the collections at the place that `wanted` names; `locked` are the lock's entries for that place."""
        collections = self._mirrored(locked, position)
        if not collections and wanted.type in {Origins.FILE, Origins.URL}:
            collections = [self._unpacked(self._archive(wanted, position), self._work.source_of(wanted))]
        elif not collections:
            collections = self._built(wanted, locked[0].commit if locked else "")
        for each in collections:
            check_requirement(wanted, each.locked)
            check(
                each.locked.name,
                each.directory,
                wanted.signatures,
                (),
                keys=self._work.options.keys,
                web=self._work.web,
            )
        return collections

    def _mirrored(self, locked: Sequence[Locked], position: tuple[int, int]) -> list[Staged]:
        """Return the locked collections from mirrors; none unless mirrors have all of them."""
        collections: list[Staged] = []
        for entry in locked:
            archive = self._work.mirrored(entry, self._new_path(f"{entry.name}.tar.gz"), position)
            if archive is None:
                return []
            collections.append(self._unpacked(archive, entry.source))
            if collections[-1].locked.content_hash != entry.content_hash:
                message = f"the mirror's copy of the {entry} does not match the lock"
                raise ContentError.of("wrong-hash", message, help="run `pyplay mirror verify` on the mirror")
        return collections

    def _archive(self, wanted: Requirement, position: tuple[int, int]) -> Path:
        match = _ARCHIVE_NAME.fullmatch(wanted.place.rpartition("/")[2])
        stored = None
        if match and wanted.type is Origins.URL:
            stored = self._work.stored(Kind.COLLECTION, f"{match[1]}.{match[2]}", match[3])
        return stored or self._work.get(wanted, self._new_path(match[0] if match else "collection.tar.gz"), position)

    def _built(self, wanted: Requirement, commit: str) -> list[Staged]:
        source, root = self._work.source_of(wanted), Path(wanted.place)
        if wanted.type is Origins.GIT:
            clone = self._new_path("clone")
            source += COMMIT + self._work.clone(wanted, commit, clone)
            root = clone / wanted.subdirectory
            if not root.resolve().is_relative_to(clone.resolve()):
                raise ContentError.of("bad-url", f"{wanted.subdirectory} is outside {wanted.place}", wanted.origin)
        for depth in ("", "*/", "*/*/"):
            roots = sorted({path.parent for name in (GALAXY, MANIFEST) for path in root.glob(depth + name)})
            if roots:
                return [self._unpacked(pack_collection(each, self._new_path("built")), source) for each in roots]
        raise ContentError.of(
            "no-collection", f"{wanted.place} contains no collection: {GALAXY} is missing", wanted.origin,
            help="specify the directory that contains it; for a repository, add #/DIRECTORY to the URL",
        )  # fmt: skip

    def _unpacked(self, archive: Path, source: str) -> Staged:
        directory = self._new_path("unpacked")
        unpack(archive, directory)
        if not (directory / MANIFEST).is_file() or not (directory / FILES).is_file():
            message = f"{archive.name} is not a collection: it has no {MANIFEST} and {FILES}"
            raise ContentError.of("no-collection", message, help="build one with `pyplay install build DIRECTORY`")
        remove_unlisted(directory)
        if faults := check_files(directory):
            message = f"{archive.name} does not match its own checksums: {'; '.join(faults[:5])}"
            raise ContentError.of("wrong-hash", message, help="download or build it again")
        info, hashes = read_collection(directory), (tree_hash(directory), f"zh:{sha256_of(archive)}")
        return Staged(
            Locked(Kind.COLLECTION, info.name, info.version, source, hashes), directory, archive, info.dependencies
        )

    def _new_path(self, name: str) -> Path:
        return Path(tempfile.mkdtemp(dir=self._scratch), name)


def check_requirement(wanted: Requirement, entry: Locked) -> None:
    """Raise ContentError if the collection at the place of `wanted` has another name or version than it requires."""
    if wanted.name and wanted.name != entry.name:
        message = f"{wanted.place} contains {entry.name}, not {wanted.name}"
        raise ContentError.of("wrong-content", message, wanted.origin, help="correct the name or the source")
    try:
        fits = wanted.type is Origins.GIT or entry.version in Range(wanted.version)
    except ValueError as error:
        raise ContentError.of("requirements", f"{wanted.place}: {error}", wanted.origin) from error
    if not fits:
        message = f"{wanted.place} contains version {entry.version}, not {wanted.version}"
        raise ContentError.of("wrong-content", message, wanted.origin, help="correct the version or the source")
