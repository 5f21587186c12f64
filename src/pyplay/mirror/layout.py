"""The directory of a mirror: archives and documents, each published by one rename, so that readers see a whole site.

An archive is written first, then its `VERSION.json`, and then `index.json`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING
from urllib.parse import quote

from pyplay.content.faults import ContentError
from pyplay.content.metadata import sha256_of
from pyplay.mirror.address import Address, ArchiveName, read_address, read_archive_name
from pyplay.mirror.archives import check_names, has_directories, read_entries
from pyplay.mirror.constraints import order_of
from pyplay.mirror.documents import Package, index_document, packages_document, read_index, read_packages
from pyplay.mirror.hashes import archive_hashes, check_hashes, contradict
from pyplay.mirror.staging import alone, copy_file, move_file, read_document, write_document
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping
    from pathlib import Path


CONTENT = "content"
"""The directory in a mirror that holds roles and collections; it cannot be a host name, since it has no dot."""


@dataclass(frozen=True, slots=True)
class Source:
    """One archive that is to be published."""

    address: Address
    name: ArchiveName
    path: Path


class Layout:
    """The mirror in the directory `root`."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def addresses(self) -> list[Address]:
        """Return the addresses of all providers in the mirror."""
        indexes = self.root.glob("*/*/*/index.json")
        addresses = [_address_of(path.parent, self.root) for path in indexes if not _is_content(path, self.root)]
        return sorted(addresses, key=str)

    def versions(self, address: Address) -> list[str]:
        """Return the versions that the index lists, oldest first; none if there is no index."""
        path = self._directory(address) / "index.json"
        return _ordered(read_index(read_document(path), str(path))) if path.exists() else []

    def packages(self, address: Address, version: str) -> dict[str, Package]:
        """Return the archives of one version by platform; none if there is no document."""
        path = self._directory(address) / f"{version}.json"
        return read_packages(read_document(path), str(path)) if path.exists() else {}

    def archive(self, address: Address, package: Package) -> Path | None:
        """Return the path of an archive, or None if its URL points outside the directory."""
        return package.file_in(self._directory(address))

    def publish(self, sources: Iterable[Source], say: Callable[[str], None]) -> None:
        """Add archives to the mirror. Raises ContentError for one that differs from the published one."""
        by_address: dict[Address, list[Source]] = {}
        for each in sources:
            by_address.setdefault(each.address, []).append(each)
        with alone(self.root):
            for address, group in sorted(by_address.items(), key=lambda item: str(item[0])):
                self._publish(address, group, say)

    def published(self, address: Address, version: str) -> dict[str, Package]:
        """Return the packages of a version whose archives exist, by platform."""
        packages = self.packages(address, version).items()
        return {key: each for key, each in packages if (path := self.archive(address, each)) and path.is_file()}

    def add_version(
        self, address: Address, version: str, sources: Mapping[Source, tuple[str, ...]], say: Callable[[str], None]
    ) -> None:
        """Move the checked archives of a version, with their hashes, into the mirror; the index is not updated."""
        old = self.packages(address, version)
        new = dict(old)
        for each, hashes in sources.items():
            new[each.name.platform] = self._moved(each, hashes, old.get(each.name.platform))
        if new != old:
            write_document(self._directory(address) / f"{version}.json", packages_document(new))
        for each in sources:
            say(f"added {address} {version} {each.name.platform}")

    def list_versions(self, address: Address, versions: Iterable[str]) -> None:
        """Add versions to the index of a provider."""
        before = self.versions(address)
        after = _ordered({*before, *versions})
        if after != before:
            write_document(self._directory(address) / "index.json", index_document(after))

    def prune(self, keep: int, say: Callable[[str], None]) -> None:
        """Keep the newest `keep` versions of each provider. The others are unlisted, then deleted."""
        with alone(self.root):
            for address in self.addresses():
                versions = self.versions(address)
                directory = self._directory(address)
                gone = versions[: max(0, len(versions) - keep)]
                if not gone:
                    continue
                write_document(directory / "index.json", index_document(versions[len(gone) :]))
                for version in gone:
                    archives = [self.archive(address, each) for each in self.packages(address, version).values()]
                    (directory / f"{version}.json").unlink(missing_ok=True)
                    for path in archives:
                        if path is not None:
                            path.unlink(missing_ok=True)
                    say(f"removed {address} {version}")

    def faults(self) -> list[str]:
        """Return the errors in documents, and the archives that do not match their hashes."""
        return [fault for address in self.addresses() for fault in self._faults(address)]

    def _faults(self, address: Address) -> Iterator[str]:
        listed: set[Path] = set()
        try:
            for version in self.versions(address):
                packages = self.packages(address, version)
                if not packages:
                    yield f"{address} {version} is listed, but has no archive"
                for platform, package in packages.items():
                    path = self.archive(address, package)
                    name = f"{address} {version} {platform}"
                    if path is None or not path.is_file():
                        yield f"{name}: {package.url} is missing"
                        continue
                    listed.add(path)
                    try:
                        check_hashes(path, package.hashes, name)
                    except ContentError as error:
                        yield str(error)
        except ContentError as error:
            yield str(error)
            return
        directory = self._directory(address)
        yield from (
            f"{path} is not listed in any index" for path in sorted(directory.glob("*.zip")) if path not in listed
        )

    def _publish(self, address: Address, group: list[Source], say: Callable[[str], None]) -> None:
        directory = self._directory(address)
        directory.mkdir(parents=True, exist_ok=True)
        by_version: dict[str, list[Source]] = {}
        for each in group:
            by_version.setdefault(each.name.version, []).append(each)
        for version, sources in by_version.items():
            old = self.packages(address, version)
            new = dict(old)
            for each in sources:
                new[each.name.platform] = self._add(directory, each, new.get(each.name.platform), say)
            if new != old:
                write_document(directory / f"{version}.json", packages_document(new))
        self.list_versions(address, by_version)

    def _moved(self, source: Source, hashes: tuple[str, ...], old: Package | None) -> Package:
        """Return the archive `source`, moved into the mirror. Raises ContentError if another one is published."""
        target = self._directory(source.address) / str(source.name)
        if old is not None and contradict(old.hashes, hashes):
            raise _changed(source.path, target)
        move_file(source.path, target)
        return old or Package(quote(target.name, safe="+~"), hashes)

    def _add(self, directory: Path, source: Source, old: Package | None, say: Callable[[str], None]) -> Package:
        target = directory / str(source.name)
        if target.exists() and old is not None:
            if sha256_of(target) != sha256_of(source.path):
                raise _changed(source.path, target)
            return old
        check_archive(source.path, source.address.type, say)
        hashes = archive_hashes(source.path)
        if old is not None and contradict(old.hashes, hashes):
            raise _changed(source.path, target)
        copy_file(source.path, target)
        say(f"added {source.address} {source.name.version} {source.name.platform}")
        return Package(quote(target.name, safe="+~"), hashes)

    def _directory(self, address: Address) -> Path:
        return self.root / str(address)


def zips_of(directory: Path, place: str = "") -> list[Source]:
    """Return the archives below `directory`: in HOSTNAME/NAMESPACE/TYPE/, others belong to `place`, HOSTNAME/NAMESPACE.

    Raises ContentError for an archive whose provider cannot be determined, and if there are no archives.
    """
    paths = [path for path in sorted(directory.rglob("*.zip")) if not _is_apart(path, directory)]
    sources = [_source(path, directory, place) for path in paths]
    if not sources:
        raise ContentError.of(
            "no-archives", f"no zip files found under {directory}",
            help="specify a directory that contains terraform-provider-TYPE_VERSION_OS_ARCH.zip",
        )  # fmt: skip
    return sources


def mirror_sources(other: Layout) -> list[Source]:
    """Return the archives of another mirror's directory, each checked. Raises ContentError for one that is damaged."""
    if faults := other.faults():
        raise ContentError.of("damaged", f"{other.root} is damaged: {faults[0]}", help="rebuild that mirror")
    return zips_of(other.root) if other.addresses() else []


def _source(path: Path, directory: Path, place: str) -> Source:
    name = read_archive_name(path.name)
    if name is None:
        raise ContentError.of(
            "archive-name", f"{path} is not named like a provider archive",
            help="rename it to terraform-provider-TYPE_VERSION_OS_ARCH.zip",
        )  # fmt: skip
    parents = path.relative_to(directory).parts[:-1]
    if len(parents) == 3:
        return Source(_same_type(read_address("/".join(parents)), name, path), name, path)
    if not place:
        raise ContentError.of(
            "archive-place", f"cannot tell which registry {path} belongs to",
            help="move it to HOSTNAME/NAMESPACE/TYPE/, or use --as HOSTNAME/NAMESPACE",
        )  # fmt: skip
    return Source(read_address(f"{place}/{name.type}"), name, path)


def check_archive(path: Path, type_: str, say: Callable[[str], None]) -> None:
    """Raise ContentError for an archive that may not be published; warn of one that clients have trouble with."""
    entries = read_entries(path)
    check_names(path, entries, type_)
    if has_directories(entries):
        say(
            f"warning: {path} contains directory entries, so Terraform 0.14 and later refuse to reinstall it from a "
            "lock file; pack it without them (zip -D)"
        )


def _changed(path: Path, target: Path) -> ContentError:
    return ContentError.of(
        "changed-archive", f"{path} differs from {target}, which is already published",
        help="publish a changed provider as a new version; clients' locks have the old hashes",
    )  # fmt: skip


def _same_type(address: Address, name: ArchiveName, path: Path) -> Address:
    if address.type != name.type:
        raise ContentError.of(
            "archive-place", f"{path} is an archive of {name.type}, not of {address.type}", help="move it"
        )
    return address


def _is_content(path: Path, root: Path) -> bool:
    """Whether a file belongs to the roles and collections of a mirror, which have their own directory."""
    return path.relative_to(root).parts[0] == CONTENT


def _is_apart(path: Path, root: Path) -> bool:
    """Whether a file is not a published provider archive: a role, a collection, or a partial download."""
    return _is_content(path, root) or any(part.startswith(".") for part in path.relative_to(root).parts)


def _address_of(directory: Path, root: Path) -> Address:
    return read_address(directory.relative_to(root).as_posix())


def _ordered(versions: Iterable[str]) -> list[str]:
    return sorted(versions, key=order_of)
