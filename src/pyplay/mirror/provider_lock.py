"""Providers in `pyplay.lock`: every platform of the chosen versions, read only from a mirror's documents."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.content.lock import LockedProvider
from pyplay.mirror.constraints import order_of
from pyplay.mirror.hashes import check_listed, contradict
from pyplay.mirror.provider_source import no_platform
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Sequence

    from pyplay.diagnostics.model import Origin
    from pyplay.mirror.address import Address
    from pyplay.mirror.network import NetworkMirror
    from pyplay.mirror.provider_source import ProviderSource
    from pyplay.mirror.requirements import WantedProvider


class ProviderLock:
    """The provider entries of a lock. With `upgrade` their hashes still count, but their versions do not."""

    def __init__(self, entries: Iterable[LockedProvider] = (), *, upgrade: bool = False) -> None:
        self._upgrade = upgrade
        self._entries: dict[str, dict[str, dict[str, LockedProvider]]] = {}
        for each in entries:
            self._entries.setdefault(each.address, {}).setdefault(each.version, {})[each.platform] = each

    def archives(self, address: Address, version: str) -> dict[str, LockedProvider]:
        """Return the entries of one version by platform."""
        return self._entries.get(str(address), {}).get(version, {})

    def choose_versions(self, wanted: WantedProvider, source: ProviderSource) -> list[str]:
        """Return the versions for a requirement: the locked ones if they match, otherwise the newest in `source`."""
        available, chosen = set(source.versions(wanted.address)), list[str]()
        locked = () if self._upgrade else self._entries.get(str(wanted.address), ())
        for constraint in wanted.versions:
            versions = (constraint.among(locked) or constraint.among(available))[: wanted.newest]
            if not versions:
                newest = ", ".join(sorted(available, key=order_of)[-5:]) or "none"
                message = f"{source.shown} has no version of {wanted.address} that satisfies {constraint}"
                raise ContentError.of("no-version", message, wanted.origin, help=f"its newest versions are {newest}")
            chosen += versions
        if missing := [each for each in chosen if each not in available]:
            message = f"{source.shown} does not have {wanted.address} {missing[0]}, which is locked"
            raise ContentError.of("no-version", message, wanted.origin, help="use --upgrade to choose another version")
        return list(dict.fromkeys(chosen))

    def check_hashes(self, address: Address, version: str, platform: str, hashes: Sequence[str]) -> None:
        """Raise ContentError if the archive is locked and `hashes` do not show it to be the same."""
        entry = self.archives(address, version).get(platform)
        if entry and (contradict(hashes, entry.hashes) or not set(hashes) & set(entry.hashes)):
            help_ = "find out why the archive changed; to accept it, remove its line from the lock"
            raise ContentError.of("wrong-hash", f"the {entry} does not match the lock", help=help_)

    def check_requirements(self, wanted: Sequence[WantedProvider]) -> None:
        """Raise ContentError unless the lock meets every requirement and has no other versions."""
        for each in wanted:
            if gap := self._gap(each):
                raise _not_locked(f"the lock does not have the provider {each.address} {gap}", each.origin)
        used = {(entry.address, entry.version) for each in wanted for entry in self._entries_for(each)}
        if unused := {(address, version) for address, versions in self._entries.items() for version in versions} - used:
            raise _not_locked(f"the lock has the provider {' '.join(min(unused))}, which nothing requires")

    def updated(
        self,
        wanted: Sequence[WantedProvider],
        mirror_of: Callable[[WantedProvider], NetworkMirror | None],
        *,
        refresh: bool = False,
    ) -> list[LockedProvider]:
        """Return the entries of the new lock; no archive is downloaded.

        A requirement keeps its entries if it has no mirror or, unless `refresh` is set, if they meet it.
        """
        entries: dict[str, LockedProvider] = {}
        for each in wanted:
            mirror = mirror_of(each) if refresh or self._upgrade or self._gap(each) else None
            entries |= {
                str(entry): entry for entry in (self._read(each, mirror) if mirror else self._entries_for(each))
            }
        return list(entries.values())

    def _read(self, wanted: WantedProvider, mirror: NetworkMirror) -> Iterator[LockedProvider]:
        address = wanted.address
        for version in self.choose_versions(wanted, mirror):
            entries = dict(self.archives(address, version))
            for platform, package in mirror.packages(address, version).items():
                if not package.hashes:
                    message = f"{mirror.shown} lists no hash for {address} {version} {platform}, so it cannot be locked"
                    raise ContentError.of("unverified", message, help="copy it to a mirror with `pyplay mirror build`")
                hashes = check_listed(package.hashes, f"{address} {version} {platform}")
                self.check_hashes(address, version, platform, hashes)
                entry = entries.get(platform) or LockedProvider(str(address), version, platform, mirror.url, ())
                entries[platform] = replace(entry, hashes=tuple(sorted({*entry.hashes, *hashes})))
            if missing := [each for each in wanted.platforms if each not in entries]:
                raise no_platform(address, version, missing[0], entries, mirror.shown).with_origin(wanted.origin)
            yield from entries.values()

    def _entries_for(self, wanted: WantedProvider) -> Iterator[LockedProvider]:
        locked = self._entries.get(str(wanted.address), {})
        for constraint in wanted.versions:
            for version in constraint.among(locked)[: wanted.newest]:
                yield from locked[version].values()

    def _gap(self, wanted: WantedProvider) -> str:
        """Return the version or platform that a requirement needs and the lock lacks, or "" if there is none."""
        locked = self._entries.get(str(wanted.address), {})
        for constraint in wanted.versions:
            versions = constraint.among(locked)[: wanted.newest]
            if not versions:
                return f"({constraint})"
            for version in versions:
                if missing := [each for each in wanted.platforms if each not in locked[version]]:
                    return f"{version} for {missing[0]}"
        return ""


def _not_locked(message: str, origin: Origin | None = None) -> ContentError:
    return ContentError.of("not-locked", message, origin, help="update the lock: pyplay mirror lock MIRROR -r FILE")
