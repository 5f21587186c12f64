"""Choosing collections: first those at URLs, paths and repositories, then the others by the resolver."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.content.collection_fetch import CollectionFetcher, check_requirement
from pyplay.content.faults import NotFoundError
from pyplay.content.lock import INSTALLED, Locked
from pyplay.content.lock_update import not_locked
from pyplay.content.metadata import read_collection, tree_hash
from pyplay.content.names import Kind, Origins, Requirement
from pyplay.content.requirements import placed_collection
from pyplay.content.resolve import ConflictError, Need, resolve
from pyplay.content.versions import ANY, Range
from pyplay.content.work import Staged, side_by_side
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from pyplay.content.installed import Installed
    from pyplay.content.sources import Sources
    from pyplay.content.work import FetchContext

_REPOSITORY = ("git+", "git@")


@dataclass(frozen=True, slots=True)
class _Index:
    """Answers the resolver. For the names that are `settled`, only the installed version counts."""

    placed: Mapping[str, Staged]
    installed: Mapping[str, Installed]
    sources: Sources
    settled: frozenset[str]

    def versions(self, name: str) -> list[str]:
        if name in self.placed:
            return [self.placed[name].locked.version]
        if name not in self.installed:
            return self.sources.versions(name)
        own = [self.installed[name].version]
        return own if name in self.settled else list(dict.fromkeys([*own, *self.sources.versions(name)]))

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        if name in self.placed:
            needs = self.placed[name].dependencies
        elif name in self.installed and self.installed[name].version == version:
            needs = read_collection(self.installed[name].path).dependencies
        else:
            return self.sources.dependencies(name, version)
        return {other: text for other, text in needs.items() if not other.startswith(_REPOSITORY)}


class Collections:
    """Chooses collections and fetches them into `scratch`. `locked` and `installed` are by name."""

    def __init__(
        self, work: FetchContext, scratch: Path, locked: Mapping[str, Locked], installed: Mapping[str, Installed]
    ) -> None:
        self._work, self._locked, self._fetcher = work, locked, CollectionFetcher(work, scratch)
        self._installed = {name: each for name, each in installed.items() if each.version}

    def choose(self, wanted: Sequence[Requirement]) -> tuple[list[Staged], list[Locked]]:
        """Return the collections to install, and the lock entries of those that stay."""
        placed = self._placed([each for each in wanted if each.type is not Origins.GALAXY])
        named = [each for each in wanted if each.type is Origins.GALAXY]
        for each in named:
            if each.server:
                self._work.sources.name_server(each.name, each.server)
        versions, signatures = self._versions(named, placed), {each.name: each.signatures for each in named}
        chosen = [
            *placed.values(),
            *side_by_side(
                lambda name, position: self._by_name(name, versions[name], signatures.get(name, ()), position),
                [name for name in versions if name not in placed],
            ),
        ]
        kept = [each.locked for each in chosen if each.archive is None]
        for entry in kept:
            self._work.say(f"{entry.name} {entry.version} is already installed")
        return [each for each in chosen if each.archive is not None], kept

    def _placed(self, wanted: Sequence[Requirement]) -> dict[str, Staged]:
        """Return the collections at the wanted places, and in the repositories that those depend on."""
        placed: dict[str, Staged] = {}
        while wanted:
            level = [each for group in side_by_side(self._by_place, wanted) for each in group]
            new = [each for each in level if placed.setdefault(each.locked.name, each) is each]
            wanted = [
                placed_collection(url, each.directory, "" if version == ANY else version, Origins.GIT, None)
                for each in new
                for url, version in each.dependencies.items()
                if url.startswith(_REPOSITORY) and self._work.options.dependencies
            ]
        return placed

    def _by_place(self, wanted: Requirement, position: tuple[int, int]) -> list[Staged]:
        source = self._work.source_of(wanted)
        locked = [each for each in self._locked.values() if each.place == source]
        if not locked and self._work.options.frozen:
            raise not_locked(f"the lock has no collection from {source}", wanted.origin)
        if not locked or not all(not each.is_local and self._is_installed(each) for each in locked):
            return self._fetcher.by_place(wanted, locked, position)
        for each in locked:
            check_requirement(wanted, each)
        return [self._kept(each) for each in locked]

    def _by_name(self, name: str, version: str, signatures: Sequence[str], position: tuple[int, int]) -> Staged:
        old, locked = self._installed.get(name), self._locked.get(name)
        if locked and locked.version == version:
            if locked.by_name and self._is_installed(locked):
                return self._kept(locked)
        elif old and old.version == version:
            with suppress(NotFoundError):  # lock what the source has: the installed files may have been edited
                if self._work.project and version in self._work.sources.versions(name):
                    entry = self._fetcher.by_name(name, version, signatures, position).locked
                    self._work.warn_if_edited(entry, tree_hash(old.path))
                    return self._kept(entry)
            return self._kept(Locked(Kind.COLLECTION, name, version, INSTALLED, (tree_hash(old.path),)))
        return self._fetcher.by_name(name, version, signatures, position)

    def _is_installed(self, entry: Locked) -> bool:
        old = self._installed.get(entry.name)
        return old is not None and tree_hash(old.path) in entry.hashes

    def _kept(self, entry: Locked) -> Staged:
        """Return an installed collection that stays; it has no archive."""
        path = self._installed[entry.name].path
        return Staged(entry, path, None, read_collection(path).dependencies)

    def _versions(self, named: Sequence[Requirement], placed: Mapping[str, Staged]) -> dict[str, str]:
        """Return the version of each collection. No server is contacted if the installed ones suffice."""
        options, locked = self._work.options, {name: each.version for name, each in self._locked.items()}
        needs = [Need(each.name, each.version or ANY, str(each.origin or "the command line")) for each in named]
        if options.frozen:
            _check_locked(needs, locked)
            needs += [Need(name, locked[name], "the lock") for name, each in self._locked.items() if each.by_name]
        needs += [Need(name, each.locked.version, each.locked.place) for name, each in placed.items()]
        installed = {} if options.upgrade else {name: each.version for name, each in self._installed.items()}
        prefer, deep = installed | locked, options.dependencies and not options.frozen

        def solve(settled: frozenset[str]) -> dict[str, str]:
            index = _Index(placed, self._installed, self._work.sources, settled)
            return resolve(needs, index, prefer=prefer, pre=options.pre, dependencies=deep)

        if settled := frozenset(name for name, version in installed.items() if prefer[name] == version):
            with suppress(ConflictError):
                return solve(settled)
        return solve(frozenset())


def _check_locked(needs: Sequence[Need], locked: Mapping[str, str]) -> None:
    for need in needs:
        version = locked.get(need.name)
        if version is None or version not in Range(need.range):
            has = f"has {version}" if version else "does not have it"
            raise not_locked(f"{need.by} requires {need.name} {need.range}, but the lock {has}")
