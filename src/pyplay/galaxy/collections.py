"""Choose the version of each required collection, and fetch those that are not installed yet.

A collection is *located* if it is required by URL, path or repository. Located collections are fetched first, because
their versions and dependencies are not known until then. The resolver then chooses versions for the collections that
are required by name.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.collection_fetch import CollectionFetcher, check_requirement
from pyplay.galaxy.context import FetchContext, StagedContent, map_in_threads
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.lock import INSTALLED, LockEntry
from pyplay.galaxy.lock_update import lock_mismatch_error
from pyplay.galaxy.metadata import read_collection, tree_hash
from pyplay.galaxy.names import ContentKind, Requirement, SourceType
from pyplay.galaxy.requirements import collection_at
from pyplay.galaxy.resolve import Candidate, VersionRequirement, resolve
from pyplay.galaxy.versions import ANY, Range
lazy from pyplay.galaxy.installed import InstalledContent
lazy from pyplay.galaxy.sources import Sources

_REPOSITORY_PREFIXES = ("git+", "git@")


@dataclass(frozen=True, slots=True)
class _Index:
    """Provides the resolver with versions and dependencies."""

    located: Mapping[str, StagedContent]
    installed: Mapping[str, InstalledContent]
    sources: Sources

    def versions(self, name: str) -> list[str]:
        if name in self.located:
            return [self.located[name].locked.version]
        installed = [self.installed[name].version] if name in self.installed else []
        return list(dict.fromkeys([*installed, *self.sources.versions(name)]))

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        if name in self.located:
            needs = self.located[name].dependencies
        elif name in self.installed and self.installed[name].version == version:
            needs = read_collection(self.installed[name].path).dependencies
        else:
            return self.sources.dependencies(name, version)
        return {other: text for other, text in needs.items() if not other.startswith(_REPOSITORY_PREFIXES)}


class CollectionSelector:
    """Chooses collections, and fetches them into the directory `scratch`.

    `locked` holds the lock file's entries, and `installed` the installed collections. Both are keyed by collection
    name.
    """

    def __init__(
        self,
        context: FetchContext,
        scratch: Path,
        locked: Mapping[str, LockEntry],
        installed: Mapping[str, InstalledContent],
    ) -> None:
        self._context, self._locked, self._fetcher = context, locked, CollectionFetcher(context, scratch)
        self._installed = {name: collection for name, collection in installed.items() if collection.version}

    def choose(self, requirements: Sequence[Requirement]) -> tuple[list[StagedContent], list[LockEntry]]:
        """Return the collections to install, and the lock entries of the installed collections that are kept."""
        located = self._fetch_located(
            [requirement for requirement in requirements if requirement.type is not SourceType.GALAXY]
        )
        galaxy_requirements = [requirement for requirement in requirements if requirement.type is SourceType.GALAXY]
        for requirement in galaxy_requirements:
            if requirement.server:
                self._context.sources.set_server(requirement.name, requirement.server)
        versions, signatures = (
            self._resolve_versions(galaxy_requirements, located),
            {requirement.name: requirement.signatures for requirement in galaxy_requirements},
        )
        selection = [
            *located.values(),
            *map_in_threads(
                lambda name, position: self._get_by_name(name, versions[name], signatures.get(name, ()), position),
                [name for name in versions if name not in located],
            ),
        ]
        kept_entries = [staged.locked for staged in selection if staged.archive is None]
        for entry in kept_entries:
            self._context.print_line(f"{entry.name} {entry.version} is already installed")
        return [staged for staged in selection if staged.archive is not None], kept_entries

    def _fetch_located(self, requirements: Sequence[Requirement]) -> dict[str, StagedContent]:
        """Fetch the collections that are required by location. Dependencies on git repositories are fetched too."""
        located: dict[str, StagedContent] = {}
        while requirements:
            level = [staged for group in map_in_threads(self._get_from_location, requirements) for staged in group]
            new = [staged for staged in level if located.setdefault(staged.locked.name, staged) is staged]
            requirements = [
                collection_at(url, staged.directory, "" if version == ANY else version, SourceType.GIT, None)
                for staged in new
                for url, version in staged.dependencies.items()
                if url.startswith(_REPOSITORY_PREFIXES) and self._context.options.dependencies
            ]
        return located

    def _get_from_location(self, requirement: Requirement, position: tuple[int, int]) -> list[StagedContent]:
        source = self._context.source_of(requirement)
        locked = [entry for entry in self._locked.values() if entry.location == source]
        if not locked and self._context.options.frozen:
            raise lock_mismatch_error(f"the lock has no collection from {source}", requirement.origin)
        if not locked or not all(not entry.is_local and self._is_installed(entry) for entry in locked):
            fetched = self._fetcher.fetch_from_location(requirement, locked, position)
            return [self._keep_installed(item.locked) if self._is_enough(item.locked) else item for item in fetched]
        for entry in locked:
            check_requirement(requirement, entry)
        return [self._keep_installed(entry) for entry in locked]

    def _is_enough(self, entry: LockEntry) -> bool:
        """Whether `ansible-galaxy` would keep the installed copy. It compares only versions, and always clones."""
        options, copy = self._context.options, self._installed.get(entry.name)
        is_same = copy is not None and copy.version == entry.version and not entry.commit
        return options.as_galaxy and is_same and not (options.force or options.upgrade)

    def _get_by_name(
        self, name: str, version: str, signatures: Sequence[str], position: tuple[int, int]
    ) -> StagedContent:
        """Return `version` of the collection `name`. A matching installed copy is kept; otherwise it is fetched."""
        installed_copy, locked = self._installed.get(name), self._locked.get(name)
        if locked and locked.version == version:
            if locked.by_name and self._is_installed(locked):
                return self._keep_installed(locked)
        elif installed_copy and installed_copy.version == version:
            # The installed files may have been edited, so prefer to lock the hashes of the source's copy.
            with suppress(NotFoundError):
                if self._context.project and version in self._context.sources.versions(name):
                    entry = self._fetcher.fetch_by_name(name, version, signatures, position).locked
                    self._context.warn_if_edited(entry, tree_hash(installed_copy.path))
                    return self._keep_installed(entry)
            return self._keep_installed(
                LockEntry(ContentKind.COLLECTION, name, version, INSTALLED, (tree_hash(installed_copy.path),))
            )
        return self._fetcher.fetch_by_name(name, version, signatures, position)

    def _is_installed(self, entry: LockEntry) -> bool:
        installed_copy = self._installed.get(entry.name)
        return installed_copy is not None and tree_hash(installed_copy.path) in entry.hashes

    def _keep_installed(self, entry: LockEntry) -> StagedContent:
        """Return the record of an installed collection that is kept. Its `archive` is None."""
        path = self._installed[entry.name].path
        return StagedContent(entry, path, None, read_collection(path).dependencies)

    def _resolve_versions(
        self, galaxy_requirements: Sequence[Requirement], located: Mapping[str, StagedContent]
    ) -> dict[str, str]:
        """Return the chosen version of each collection.

        No server is contacted if the installed collections meet all requirements.
        """
        options, locked = self._context.options, {name: entry.version for name, entry in self._locked.items()}
        needs = [
            VersionRequirement(
                requirement.name, requirement.version or ANY, str(requirement.origin or "the command line")
            )
            for requirement in galaxy_requirements
        ]
        if options.frozen:
            _check_locked(needs, locked)
        # With --frozen, the lock stands in for the dependencies, unless it also has those of other requirements files.
        takes_all = options.frozen and not options.shared_lock
        if takes_all:
            needs += [
                VersionRequirement(name, locked[name], "the lock")
                for name, entry in self._locked.items()
                if entry.by_name
            ]
        needs += [
            VersionRequirement(name, staged.locked.version, staged.locked.location) for name, staged in located.items()
        ]
        installed = {name: copy.version for name, copy in self._installed.items() if not options.upgrades(name)}
        is_met = all(staged.archive is None for staged in located.values()) and all(
            need.name in installed and installed[need.name] in Range(need.range) for need in needs
        )
        # If all that is named is installed, ansible-galaxy looks no further.
        with_dependencies = options.dependencies and not takes_all and not (options.as_galaxy and is_met)
        prefer, copies = installed | locked, [Candidate(name, copy.version) for name, copy in self._installed.items()]

        index = _Index(located, self._installed, self._context.sources)
        at_hand = {name for name, version in installed.items() if prefer[name] == version and name not in located}
        versions = resolve(
            needs, index, prefer=prefer, at_hand=at_hand, first=options.upgrade_only, pre=options.pre,
            dependencies=with_dependencies, tolerated=copies if options.as_galaxy else None,
        )  # fmt: skip
        self._check_withdrawn(versions, needs, index, with_dependencies=with_dependencies)
        return versions

    def _check_withdrawn(
        self, chosen: Mapping[str, str], needs: Sequence[VersionRequirement], index: _Index, *, with_dependencies: bool
    ) -> None:
        """Raise ContentError if a locked version was passed over only because its source no longer has it."""
        for name, entry in self._locked.items():
            is_replaced = entry.by_name and chosen.get(name, entry.version) != entry.version
            if not is_replaced or entry.version in index.versions(name):
                continue
            ranges = [need.range for need in needs if need.name == name]
            if with_dependencies:
                ranges += [index.dependencies(*other).get(name, ANY) for other in chosen.items()]
            if all(entry.version in Range(text) for text in ranges):
                raise ContentError.of(
                    "no-version", f"the {entry} {entry.version} is locked, but its source does not have that version",
                    help=f"restore it there, or lock {chosen[name]} with `--upgrade {name}`",
                )  # fmt: skip


def _check_locked(needs: Sequence[VersionRequirement], locked: Mapping[str, str]) -> None:
    for need in needs:
        version = locked.get(need.name)
        if version is None or version not in Range(need.range):
            lock_state = f"has {version}" if version else "does not have it"
            raise lock_mismatch_error(f"{need.by} requires {need.name} {need.range}, but the lock {lock_state}")
