"""Decide which versions `mirror prune` keeps, and find the dependencies that a mirror lacks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress

from pyplay.base.dataclass import dataclass, replace
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.history import History, default_version
from pyplay.galaxy.names import ContentKind
from pyplay.galaxy.resolve import VersionRequirement, resolve
from pyplay.galaxy.versions import ANY, Range, is_numbered, is_release, tag_order


def newest(versions: Sequence[str], keep: int, history: History) -> set[str]:
    """Return the versions to keep for their own sake.

    These are the newest `keep` releases, and as many pre-releases if no release is newer. Of each branch, they are the
    newest `keep` commits, and the version that clients get by the branch's name. A version of unknown age is kept.
    """
    numbered = sorted(filter(is_numbered, versions), key=tag_order)
    releases = list(filter(is_release, numbered))
    upcoming = numbered[numbered.index(releases[-1]) + 1 :] if releases else numbered
    kept = {*releases[-keep:], *upcoming[-keep:]}
    branches: defaultdict[str, list[str]] = defaultdict(list)
    for version in (version for version in versions if not is_numbered(version)):
        if version in history:
            branches[history[version].branch].append(version)
        if version not in history or history[version].branch == version:
            kept.add(version)
    for commits in branches.values():
        oldest_kept = sorted(history[version].position for version in commits)[-keep:][0]
        kept.update(version for version in commits if history[version].position >= oldest_kept)
    return kept


@dataclass(frozen=True, slots=True)
class Catalogue:
    """The roles, or the collections, of a mirror. Implements `galaxy.resolve.Index`.

    `listed` holds the versions by name. `read_dependencies` returns the range that a version needs of each other name.
    For a role, that is a single version, or "" for any.
    """

    kind: ContentKind
    listed: Mapping[str, Sequence[str]]
    histories: Mapping[str, History]
    read_dependencies: Callable[[str, str], Mapping[str, str]]

    def versions(self, name: str) -> list[str]:
        """Return the versions of `name`."""
        return list(self.listed.get(name, ()))

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        """Return what a version needs."""
        return self.read_dependencies(name, version)

    def needed_by(self, kept: Iterable[tuple[str, str]]) -> dict[tuple[str, str], str]:
        """Return the further (name, version) pairs that clients need to install `kept`, each with one that needs it."""
        pending = sorted(kept)
        reasons = dict.fromkeys(pending, "")
        for name, version in pending:  # it grows meanwhile
            for needed in self._installed_with(name, version):
                if needed not in reasons:
                    reasons[needed] = f"{name} {version}"
                    pending.append(needed)
        return {pair: reason for pair, reason in reasons.items() if reason}

    def missing_dependencies(self) -> Iterator[str]:
        """Yield a message for each dependency that no version in the mirror meets."""
        for name, versions in self.listed.items():
            for version in versions:
                for other, wanted in self.dependencies(name, version).items():
                    if not self._best(other, wanted):
                        needed = f"{other} {wanted}".rstrip()
                        yield f"the {self.kind} {name} {version} needs {needed}, which the mirror does not have"

    def lost_without(self, name: str, version: str) -> list[str]:
        """Return a message for each dependency that only this version meets."""
        rest = replace(self, listed={**self.listed, name: [other for other in self.versions(name) if other != version]})
        return sorted(set(rest.missing_dependencies()) - set(self.missing_dependencies()))

    def _installed_with(self, name: str, version: str) -> Iterable[tuple[str, str]]:
        """Return what a client would choose for the dependencies of a version, as far as the mirror has them."""
        if self.kind is ContentKind.COLLECTION:
            with suppress(ContentError):
                return resolve([VersionRequirement(name, version, "the mirror")], self).items()
        wanted = self.dependencies(name, version).items()
        return [(other, best) for other, text in wanted if (best := self._best(other, text))]

    def _best(self, name: str, wanted: str) -> str:
        """Return the version of `name` that best meets `wanted`, or "" if none does."""
        versions = self.versions(name)
        if self.kind is ContentKind.ROLE:
            return (
                (wanted if wanted in versions else "")
                if wanted
                else default_version(versions, self.histories.get(name, {}))
            )
        try:
            allowed = Range(wanted or ANY)
        except ValueError:
            return ""
        return max(filter(allowed.__contains__, versions), key=lambda v: (is_release(v), tag_order(v)), default="")
