"""Find the newer versions of locked or installed roles, collections and providers."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property, partial
from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.mirror.constraints import Constraint
from pyplay.galaxy.names import ContentKind, Requirement, SourceType
from pyplay.galaxy.resolve import VersionRequirement, resolve
from pyplay.galaxy.versions import ANY, Version, is_numbered, is_version, newest_role
lazy from pyplay.galaxy.context import FetchContext
lazy from pyplay.galaxy.lock import LockedProvider, LockEntries, LockEntry
lazy from pyplay.galaxy.mirror.provider_source import ProviderSource
lazy from pyplay.galaxy.mirror.requirements import ProviderRequirement
lazy from pyplay.galaxy.sources import Sources


@dataclass(frozen=True, slots=True)
class Update:
    """The versions of one role, collection or provider. For content from a repository, they are commits.

    Attributes:
        current: The locked or installed version.
        wanted: The newest version that the requirements allow.
        latest: The newest version of all.
        problem: Why the source could not be asked. `wanted` and `latest` are then empty.
        failed: Whether that is a failure, and not just a source that does not have the name.
    """

    kind: str
    name: str
    current: str
    wanted: str = ""
    latest: str = ""
    problem: str = ""
    failed: bool = False

    @property
    def is_current(self) -> bool:
        """Whether there is known to be nothing newer."""
        return self.current == self.wanted == self.latest


@dataclass(frozen=True, slots=True)
class _UpgradeIndex:
    """The collections of `sources`, except that those from a repository, URL or path have their `located` version."""

    sources: Sources
    located: Mapping[str, str]

    def versions(self, name: str) -> list[str]:
        return [self.located[name]] if name in self.located else self.sources.versions(name)

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        return {} if name in self.located else self.sources.dependencies(name, version)


class UpdateFinder:
    """Compares roles and collections with their sources. Without `requirements`, any version is allowed."""

    def __init__(self, context: FetchContext, requirements: Sequence[Requirement], locks: LockEntries) -> None:
        self._context, self._requirements, self._locks = context, requirements, locks
        for requirement in requirements:
            if requirement.server:
                context.sources.set_server(requirement.name, requirement.server)

    def find(self, entry: LockEntry) -> Update | None:
        """Return the versions of `entry`, or None if it comes from a URL or a path, which have no other versions."""
        if entry.commit:
            return _update(entry.kind, entry.name, entry.commit[:12], lambda: self._commits(entry))
        versions = self._role_versions if entry.kind is ContentKind.ROLE else self._collection_versions
        return _update(entry.kind, entry.name, entry.version, lambda: versions(entry)) if entry.by_name else None

    def _collection_versions(self, entry: LockEntry) -> tuple[str, str]:
        versions = filter(is_version, self._context.sources.versions(entry.name))
        releases = [text for text in versions if self._context.options.pre or not Version(text).is_pre_release]
        latest = max((entry.version, *releases), key=lambda text: Version(text).key)
        if latest == entry.version or not self._requirements:
            return latest, latest
        return self._resolved.get(entry.name, latest), latest

    @cached_property
    def _resolved(self) -> dict[str, str]:
        """The versions that an upgrade would choose for the collections that are required by name."""
        needs = [
            VersionRequirement(requirement.name, requirement.version or ANY, str(requirement.origin))
            for requirement in self._requirements
            if (requirement.kind, requirement.type) == (ContentKind.COLLECTION, SourceType.GALAXY)
        ]
        located = {
            entry.name: entry.version
            for entry in self._locks.values()
            if entry.kind is ContentKind.COLLECTION and not entry.by_name
        }
        try:
            return resolve(needs, _UpgradeIndex(self._context.sources, located), pre=self._context.options.pre)
        except NotFoundError as error:  # it is about another collection, and an upgrade would fail too
            raise ContentError(error.diagnostics) from error

    def _role_versions(self, entry: LockEntry) -> tuple[str, str]:
        roles = (item for item in self._requirements if (item.kind, item.name) == (ContentKind.ROLE, entry.name))
        required = next(roles, None)
        name = (required and required.location) or entry.name
        if "." not in name:
            raise NotFoundError.of("not-found", "its name is not of the form OWNER.NAME")
        newest = self._context.sources.role(name, "")[1].version
        latest = newest_role((newest, entry.version)) if is_numbered(entry.version) else newest
        return (required and required.version) or latest, latest

    def _commits(self, entry: LockEntry) -> tuple[str, str]:
        for requirement in self._requirements:
            if requirement.type is SourceType.GIT and self._context.source_of(requirement) == entry.location:
                with tempfile.TemporaryDirectory() as scratch:
                    commit = self._context.clone(requirement, "", Path(scratch, "clone"))[0][:12]
                return commit, commit
        raise NotFoundError.of("not-found", "the requirements do not name its repository")


def provider_updates(
    requirements: Sequence[ProviderRequirement],
    locked: Sequence[LockedProvider],
    source_of: Callable[[ProviderRequirement], ProviderSource],
) -> Iterator[Update]:
    """Yield the versions for each constraint of each required provider that is locked."""

    def versions(requirement: ProviderRequirement, constraint: Constraint, current: str) -> tuple[str, str]:
        available = [current, *source_of(requirement).versions(requirement.address)]
        return constraint.select(available)[0], (Constraint("").select(available) or [current])[0]

    for requirement in requirements:
        name = str(requirement.address)
        for constraint in requirement.versions:
            for current in constraint.select({entry.version for entry in locked if entry.address == name})[:1]:
                yield _update("provider", name, current, partial(versions, requirement, constraint, current))


def _update(kind: str, name: str, current: str, versions: Callable[[], tuple[str, str]]) -> Update:
    try:
        return Update(kind, name, current, *versions())
    except ContentError as error:
        return Update(
            kind, name, current, problem=error.diagnostics[0].message, failed=not isinstance(error, NotFoundError)
        )
