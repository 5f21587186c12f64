"""The Terraform providers in the lock file, `pyplay.lock`.

The lock has one entry for every platform of each chosen version. The hashes are copied from a mirror's JSON files, so
no archive has to be downloaded to write the lock.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Origin
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import LockedProvider
from pyplay.galaxy.mirror.constraints import version_sort_key
from pyplay.galaxy.mirror.hashes import check_listed, hashes_conflict
from pyplay.galaxy.mirror.provider_source import ProviderSource, no_platform_error
lazy from pyplay.galaxy.mirror.address import ProviderAddress
lazy from pyplay.galaxy.mirror.network import NetworkMirror
lazy from pyplay.galaxy.mirror.requirements import ProviderRequirement


class ProviderLock:
    """The provider entries of a lock.

    If `upgrades` is true for an address, its locked versions are not preferred. An archive must still match the lock if
    it has an entry there. If the lock is `shared` with other requirements files, entries that are not required stay.
    """

    def __init__(
        self,
        entries: Iterable[LockedProvider] = (),
        *,
        upgrades: Callable[[str], bool] = lambda _: False,
        shared: bool = False,
    ) -> None:
        self._upgrades, self._shared = upgrades, shared
        self._entries: dict[str, dict[str, dict[str, LockedProvider]]] = {}
        for entry in entries:
            self._entries.setdefault(entry.address, {}).setdefault(entry.version, {})[entry.platform] = entry

    def archives(self, address: ProviderAddress, version: str) -> dict[str, LockedProvider]:
        """Return the entries of one version by platform."""
        return self._entries.get(str(address), {}).get(version, {})

    def choose_versions(self, requirement: ProviderRequirement, source: ProviderSource) -> list[str]:
        """Return the versions for a requirement: the locked ones if they match, otherwise the newest in `source`."""
        available, selected = set(source.versions(requirement.address)), list[str]()
        locked = () if self._upgrades(str(requirement.address)) else self._entries.get(str(requirement.address), ())
        for constraint in requirement.versions:
            versions = (constraint.select(locked) or constraint.select(available))[: requirement.newest]
            if not versions:
                newest = ", ".join(sorted(available, key=version_sort_key)[-5:]) or "none"
                message = f"{source.shown} has no version of {requirement.address} that satisfies {constraint}"
                raise ContentError.of(
                    "no-version", message, requirement.origin, help=f"its newest versions are {newest}"
                )
            selected += versions
        if missing := [version for version in selected if version not in available]:
            message = f"{source.shown} does not have {requirement.address} {missing[0]}, which is locked"
            raise ContentError.of(
                "no-version", message, requirement.origin, help="use --upgrade to choose another version"
            )
        return list(dict.fromkeys(selected))

    def check_hashes(self, address: ProviderAddress, version: str, platform: str, hashes: Sequence[str]) -> None:
        """Raise ContentError if `hashes` do not match the archive's entry in the lock. Without an entry, do nothing.

        To match, at least one hash must be equal, and no two hashes of the same type may differ.
        """
        entry = self.archives(address, version).get(platform)
        if entry and (hashes_conflict(hashes, entry.hashes) or not set(hashes) & set(entry.hashes)):
            help_ = "find out why the archive changed; to accept it, remove its line from the lock"
            raise ContentError.of("wrong-hash", f"the {entry} does not match the lock", help=help_)

    def check_requirements(self, requirements: Sequence[ProviderRequirement]) -> None:
        """Raise ContentError unless the lock meets every requirement and has no other versions."""
        for requirement in requirements:
            if missing_part := self._describe_missing(requirement):
                raise _lock_mismatch_error(
                    f"the lock does not have the provider {requirement.address} {missing_part}", requirement.origin
                )
        if self._shared:
            return
        used = {
            (entry.address, entry.version) for requirement in requirements for entry in self._entries_for(requirement)
        }
        if unused := {(address, version) for address, versions in self._entries.items() for version in versions} - used:
            raise _lock_mismatch_error(f"the lock has the provider {' '.join(min(unused))}, which nothing requires")

    def updated(
        self,
        requirements: Sequence[ProviderRequirement],
        mirror_of: Callable[[ProviderRequirement], NetworkMirror | None],
        *,
        refresh: bool = False,
    ) -> list[LockedProvider]:
        """Return the entries of the new lock. No archive is downloaded.

        The old entries of a requirement are kept if they still satisfy it, unless `refresh` is true or it is upgraded.
        Otherwise the entries are read from the mirror that `mirror_of` returns. If that is None, the old entries are
        kept after all.
        """
        old = (
            entry
            for versions in self._entries.values()
            for archives in versions.values()
            for entry in archives.values()
        )
        entries = {str(entry): entry for entry in old if self._shared}
        for requirement in requirements:
            is_stale = refresh or self._upgrades(str(requirement.address)) or self._describe_missing(requirement)
            mirror = mirror_of(requirement) if is_stale else None
            entries |= {
                str(entry): entry
                for entry in (self._read_from_mirror(requirement, mirror) if mirror else self._entries_for(requirement))
            }
        return list(entries.values())

    def _read_from_mirror(self, requirement: ProviderRequirement, mirror: NetworkMirror) -> Iterator[LockedProvider]:
        address = requirement.address
        for version in self.choose_versions(requirement, mirror):
            entries = dict(self.archives(address, version))
            for platform in mirror.platforms(address, version):
                package = mirror.package(address, version, platform)
                if not package.hashes:
                    message = f"{mirror.shown} lists no hash for {address} {version} {platform}, so it cannot be locked"
                    raise ContentError.of("unverified", message, help="copy it to a mirror with `pyplay mirror build`")
                hashes = check_listed(package.hashes, f"{address} {version} {platform}")
                self.check_hashes(address, version, platform, hashes)
                entry = entries.get(platform) or LockedProvider(str(address), version, platform, mirror.url, ())
                entries[platform] = replace(entry, hashes=tuple(sorted({*entry.hashes, *hashes})))
            if missing := [platform for platform in requirement.platforms if platform not in entries]:
                raise no_platform_error(address, version, missing[0], entries, mirror.shown).with_origin(
                    requirement.origin
                )
            yield from entries.values()

    def _entries_for(self, requirement: ProviderRequirement) -> Iterator[LockedProvider]:
        locked = self._entries.get(str(requirement.address), {})
        for constraint in requirement.versions:
            for version in constraint.select(locked)[: requirement.newest]:
                yield from locked[version].values()

    def _describe_missing(self, requirement: ProviderRequirement) -> str:
        """Return a version or platform that `requirement` needs but the lock lacks, or "" if nothing is missing."""
        locked = self._entries.get(str(requirement.address), {})
        for constraint in requirement.versions:
            versions = constraint.select(locked)[: requirement.newest]
            if not versions:
                return f"({constraint})"
            for version in versions:
                if missing := [platform for platform in requirement.platforms if platform not in locked[version]]:
                    return f"{version} for {missing[0]}"
        return ""


def _lock_mismatch_error(message: str, origin: Origin | None = None) -> ContentError:
    return ContentError.of("not-locked", message, origin, help="update the lock: pyplay mirror lock MIRROR -r FILE")
