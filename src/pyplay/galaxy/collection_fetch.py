"""Fetch one collection from a server, URL, path or repository, then unpack and verify it in a scratch directory."""

import os
import re
import tempfile
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path

from pyplay.base.dataclass import replace
from pyplay.galaxy.checkouts import copy_outer_links, refuse_lfs_pointers
from pyplay.galaxy.context import FetchContext, StagedContent, archive_name, check_listed_hashes
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import COMMIT_SEPARATOR, LockEntry
from pyplay.galaxy.metadata import (
    FILES,
    GALAXY,
    MANIFEST,
    check_files,
    read_collection,
    remove_unlisted,
    sha256_of,
    tree_hash,
)
from pyplay.galaxy.names import ContentKind, Requirement, SourceType
from pyplay.galaxy.pack import pack_collection
from pyplay.galaxy.signatures import verify_signatures
from pyplay.galaxy.unpack import unpack
from pyplay.galaxy.versions import Range

_ARCHIVE_NAME = re.compile(r"(\w+)-(\w+)-([\w.+-]+)\.tar\.gz", re.ASCII)


class CollectionFetcher:
    """Fetches collections into the directory `scratch`. Its methods may run in several threads at once.

    The `position` argument of the methods is a pair such as (2, 5), for the progress message "fetching 2 of 5".
    """

    def __init__(self, context: FetchContext, scratch: Path) -> None:
        self._context, self._scratch = context, scratch

    def fetch_by_name(
        self, name: str, version: str, signatures: Sequence[str], position: tuple[int, int]
    ) -> StagedContent:
        """Fetch `version` of the collection `name` from the first source that has the collection."""
        context = self._context
        release, server = context.sources.release(name, version), context.sources.server(name, version)
        target = self._new_path(f"{name}-{version}.tar.gz")
        archive = context.find_stored(ContentKind.COLLECTION, name, version) or context.fetch(
            server, release, target, position
        )
        staged = self._unpack_and_verify(archive, server.url)
        if (staged.locked.name, staged.locked.version) != (name, version):
            message = f"{target.name} contains {staged.locked.name} {staged.locked.version}"
            raise ContentError.of("wrong-content", message, help="report this to the server's maintainer")
        check_listed_hashes(staged, release)
        verify_signatures(
            name, staged.directory, signatures, release.signatures, keys=context.options.keys, web=context.web
        )
        return replace(staged, signatures=release.signatures)

    def fetch_from_location(
        self, requirement: Requirement, locked: Sequence[LockEntry], position: tuple[int, int]
    ) -> list[StagedContent]:
        """Fetch the collections at the URL, path or repository of `requirement`. One location may hold several.

        `locked` are the lock file's entries for that location. If mirrors have all those collections, the location
        itself is not contacted.
        """
        collections = self._fetch_from_mirrors(locked, position)
        if not collections and requirement.type in {SourceType.FILE, SourceType.URL}:
            collections = [
                self._unpack_and_verify(
                    self._fetch_archive(requirement, position), self._context.source_of(requirement)
                )
            ]
        elif not collections:
            collections = self._build_from_source(requirement, locked)
        for collection in collections:
            check_requirement(requirement, collection.locked)
            verify_signatures(
                collection.locked.name,
                collection.directory,
                requirement.signatures,
                (),
                keys=self._context.options.keys,
                web=self._context.web,
            )
        return collections

    def _fetch_from_mirrors(self, locked: Sequence[LockEntry], position: tuple[int, int]) -> list[StagedContent]:
        """Fetch the collections in `locked` from mirrors. Return an empty list if any of them is not mirrored."""
        collections: list[StagedContent] = []
        for entry in locked:
            archive = self._context.fetch_mirrored(entry, self._new_path(f"{entry.name}.tar.gz"), position)
            if archive is None:
                return []
            collections.append(self._unpack_and_verify(archive, entry.source))
            if collections[-1].locked.content_hash != entry.content_hash:
                message = f"the mirror's copy of the {entry} does not match the lock"
                raise ContentError.of("wrong-hash", message, help="run `pyplay mirror verify` on the mirror")
        return collections

    def _fetch_archive(self, requirement: Requirement, position: tuple[int, int]) -> Path:
        name = archive_name(requirement)
        match = _ARCHIVE_NAME.fullmatch(name)
        stored = None
        if match and requirement.type is SourceType.URL:
            stored = self._context.find_stored(ContentKind.COLLECTION, f"{match[1]}.{match[2]}", match[3])
        return stored or self._context.get(requirement, self._new_path(name), position)

    def _build_from_source(self, requirement: Requirement, locked: Sequence[LockEntry]) -> list[StagedContent]:
        source = self._context.source_of(requirement)
        if requirement.type is not SourceType.GIT:
            roots = _find_roots(Path(requirement.location), requirement)
            return [self._build(root, source, locked, is_local=True) for root in roots]
        clone = self._new_path("clone")
        source += COMMIT_SEPARATOR + self._context.clone(requirement, locked[0].commit if locked else "", clone)[0]
        top = clone / requirement.subdirectory
        if not top.resolve().is_relative_to(clone.resolve()):
            raise ContentError.of(
                "bad-url", f"{requirement.subdirectory} is outside {requirement.location}", requirement.origin
            )
        collections: list[StagedContent] = []
        for root in _find_roots(top, requirement):
            for path in root, root / GALAXY, root / MANIFEST:
                if not Path(os.path.realpath(path)).is_relative_to(clone.resolve()):
                    message = f"the link {path.relative_to(clone)} leads out of {requirement.location}"
                    raise ContentError.of("bad-url", message, requirement.origin)
            copy_outer_links(root, root, within=clone, warn=self._context.warn)
            built = self._build(root, source, locked, is_local=False)
            refuse_lfs_pointers(built.directory, built.locked.name)
            collections.append(built)
        return collections

    def _build(self, root: Path, source: str, locked: Sequence[LockEntry], *, is_local: bool) -> StagedContent:
        """Pack the collection in `root`, which `is_local` if it is the user's own directory.

        A lock from 0.1.0 has the hash of a build that ignored `manifest` directives, so that build is tried first.
        """
        hashes = {digest for entry in locked if entry.commit for digest in entry.hashes}
        pack = partial(pack_collection, root, is_local=is_local, for_install=True)
        if hashes:
            warnings: list[str] = []  # shown only if this build is the one that is used
            with suppress(ContentError):
                archive = pack(self._new_path("built"), warn=warnings.append, directives=False)
                whole = self._unpack_and_verify(archive, source)
                if whole.locked.content_hash in hashes:
                    for warning in warnings:
                        self._context.warn(warning)
                    return whole
        return self._unpack_and_verify(pack(self._new_path("built"), warn=self._context.warn), source)

    def _unpack_and_verify(self, archive: Path, source: str) -> StagedContent:
        directory = self._new_path("unpacked")
        unpack(archive, directory)
        if not (directory / MANIFEST).is_file() or not (directory / FILES).is_file():
            message = f"{archive.name} is not a collection: it has no {MANIFEST} and {FILES}"
            raise ContentError.of("no-collection", message, help="build one with `pyplay install build DIRECTORY`")
        remove_unlisted(directory)
        if problems := check_files(directory):
            message = f"{archive.name} does not match its own checksums: {'; '.join(problems[:5])}"
            raise ContentError.of("wrong-hash", message, help="download or build it again")
        info, hashes = read_collection(directory), (tree_hash(directory), f"zh:{sha256_of(archive)}")
        return StagedContent(
            LockEntry(ContentKind.COLLECTION, info.name, info.version, source, hashes),
            directory,
            archive,
            info.dependencies,
        )

    def _new_path(self, name: str) -> Path:
        return Path(tempfile.mkdtemp(dir=self._scratch), name)


def _find_roots(top: Path, requirement: Requirement) -> list[Path]:
    """Return the directories of the collections at or just below `top`. Raises ContentError if there is none."""
    for depth in ("", "*/", "*/*/"):
        if roots := {path.parent for name in (GALAXY, MANIFEST) for path in top.glob(depth + name)}:
            return sorted(roots)
    raise ContentError.of(
        "no-collection", f"{requirement.location} contains no collection: {GALAXY} is missing", requirement.origin,
        help="specify the directory that contains it; for a repository, add #/DIRECTORY to the URL",
    )  # fmt: skip


def check_requirement(requirement: Requirement, entry: LockEntry) -> None:
    """Raise ContentError unless the collection that `entry` describes has the required name and version."""
    if requirement.name and requirement.name != entry.name:
        message = f"{requirement.location} contains {entry.name}, not {requirement.name}"
        raise ContentError.of("wrong-content", message, requirement.origin, help="correct the name or the source")
    try:
        matches = requirement.type is SourceType.GIT or entry.version in Range(requirement.version)
    except ValueError as error:
        raise ContentError.of("requirements", f"{requirement.location}: {error}", requirement.origin) from error
    if not matches:
        message = f"{requirement.location} contains version {entry.version}, not {requirement.version}"
        raise ContentError.of("wrong-content", message, requirement.origin, help="correct the version or the source")
