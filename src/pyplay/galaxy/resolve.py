"""Choose a version of each collection that satisfies all requirements and dependencies."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, Protocol

import resolvelib

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.names import is_collection_name
from pyplay.galaxy.versions import ANY, Range, Version, is_version

_NO_DEPS_HINT = "list its dependencies in your requirements, and install with --no-deps"


class ConflictError(ContentError):
    """No combination of versions satisfies all requirements."""


@dataclass(frozen=True, slots=True)
class VersionRequirement:
    """A requirement for the collection `name` in the version range `range`. `by` names the requirer in messages."""

    name: str
    range: str
    by: str


@dataclass(frozen=True, slots=True)
class Candidate:
    """One version of a collection."""

    name: str
    version: str


class Index(Protocol):
    """The collection metadata that the resolver needs."""

    def versions(self, name: str) -> Sequence[str]:
        """Return the available versions, in any order. Raises ContentError if there are none."""
        ...

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        """Return the direct dependencies, as a mapping from collection name to version range."""
        ...


def resolve(
    needs: Iterable[VersionRequirement],
    index: Index,
    *,
    prefer: Mapping[str, str] | None = None,
    at_hand: Collection[str] = (),
    first: Collection[str] = (),
    pre: bool = False,
    dependencies: bool = True,
    tolerated: Collection[Candidate] | None = None,
) -> dict[str, str]:
    """Return a version for each collection in `needs` and for all their dependencies.

    `prefer` holds the installed or locked versions, which are used if they match. Otherwise the newest matching version
    is used. Pre-releases are considered only if `pre` is true, or if a range mentions a pre-release. The collections in
    `first` are decided before the others, whose preferred versions therefore give way to them. For those in
    `at_hand`, the index is asked for versions only if the preferred one does not do.

    With `tolerated`, pre-releases are chosen as by ansible-galaxy: without `pre`, only those count like stable
    versions, and any other is a last resort.

    Raises ContentError with a list of the conflicting requirements.
    """
    provider = _Provider(index, prefer or {}, at_hand, first, pre=pre, dependencies=dependencies, tolerated=tolerated)
    resolver: Any = resolvelib.Resolver(provider, resolvelib.BaseReporter())
    try:
        result: Any = resolver.resolve(list(needs), max_rounds=10_000)
    except resolvelib.ResolutionImpossible as error:  # pyright: ignore[reportUnknownVariableType]  # generic
        causes: Any = vars(error)["causes"]  # read through vars(), because pyright cannot infer its type
        raise _conflict_error([cause.requirement for cause in causes], index) from error
    except resolvelib.ResolutionTooDeep as error:
        raise ConflictError.of(
            "conflict", "no compatible set of versions was found", help="use narrower version ranges"
        ) from error
    mapping: dict[str, Candidate] = result.mapping
    return {name: candidate.version for name, candidate in sorted(mapping.items())}


def _conflict_error(needs: list[VersionRequirement], index: Index) -> ConflictError:
    lines = sorted({f"{need.by} requires {need.name} {need.range}" for need in needs})
    name = needs[0].name
    available = sorted(
        (version for version in index.versions(name) if is_version(version)), key=lambda version: Version(version).key
    )
    message = f"no version of {name} satisfies the requirements: {'; '.join(lines)}"
    shown = ", ".join(available[-8:]) or "none"
    return ConflictError.of("conflict", message, help=f"change a range; the newest versions are {shown}")


class _Provider(resolvelib.AbstractProvider[VersionRequirement, Candidate, str]):
    def __init__(
        self,
        index: Index,
        prefer: Mapping[str, str],
        at_hand: Collection[str],
        first: Collection[str],
        *,
        pre: bool,
        dependencies: bool,
        tolerated: Collection[Candidate] | None,
    ) -> None:
        self._at_hand, self._first, self._tolerated = at_hand, first, tolerated
        self._index, self._prefer, self._pre, self._with_dependencies = index, prefer, pre, dependencies

    def identify(self, requirement_or_candidate: VersionRequirement | Candidate) -> str:
        return requirement_or_candidate.name

    def get_preference(
        self, identifier: str, resolutions: Any, candidates: Any, information: Any, backtrack_causes: Any
    ) -> Any:
        """Return the sort key that makes resolvelib decide conflicting collections first, then pinned ones."""
        del resolutions, candidates
        is_in_conflict: bool = any(cause.requirement.name == identifier for cause in backtrack_causes)
        exact: bool = any(Range(info.requirement.range).exact for info in information[identifier])
        return identifier not in self._first, not is_in_conflict, not exact, identifier

    def find_matches(
        self,
        identifier: str,
        requirements: Mapping[str, Iterator[VersionRequirement]],
        incompatibilities: Mapping[str, Iterator[Candidate]],
    ) -> Callable[[], Iterator[Candidate]]:
        ranges = [Range(need.range) for need in requirements[identifier]]
        excluded = {candidate.version for candidate in incompatibilities[identifier]}
        preferred = self._prefer.get(identifier, "")
        names_pre_release = any(version_range.names_pre_release for version_range in ranges)

        def is_welcome(version: str) -> bool:
            is_tolerated = (
                names_pre_release if self._tolerated is None else Candidate(identifier, version) in self._tolerated
            )
            return version == preferred or self._pre or is_tolerated or not Version(version).is_pre_release

        def best_first() -> Iterator[str]:
            if identifier in self._at_hand:
                yield preferred
            listed = {text for text in self._index.versions(identifier) if is_version(text) or text == ANY}
            listed -= {preferred} if identifier in self._at_hand else set()
            yield from sorted(
                listed, key=lambda text: (text == preferred, is_welcome(text), Version(text).key, text), reverse=True
            )

        return lambda: (
            Candidate(identifier, version)
            for version in best_first()
            if version not in excluded
            and all(version in each for each in ranges)
            and (names_pre_release or is_welcome(version))
        )

    def is_satisfied_by(self, requirement: VersionRequirement, candidate: Candidate) -> bool:
        return candidate.version in Range(requirement.range)

    def get_dependencies(self, candidate: Candidate) -> list[VersionRequirement]:
        if not self._with_dependencies:
            return []
        needs = self._index.dependencies(candidate.name, candidate.version)
        return [_parse_dependency(name, text, candidate) for name, text in sorted(needs.items())]


def _parse_dependency(name: str, text: str, candidate: Candidate) -> VersionRequirement:
    """Return one dependency of `candidate`. Raises ContentError for an invalid name or range."""
    by = f"{candidate.name} {candidate.version}"
    try:
        Range(text)
    except ValueError as error:
        raise ContentError.of("bad-collection", f"{by} depends on {name}: {error}", help=_NO_DEPS_HINT) from error
    if not is_collection_name(name):
        raise ContentError.of(
            "bad-collection", f"{by} depends on '{name}', which is not a valid name", help=_NO_DEPS_HINT
        )
    return VersionRequirement(name, text, by)
