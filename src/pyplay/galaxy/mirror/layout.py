"""Read and change the providers in a mirror's directory.

The mirror may be served while it changes. Each file is therefore published with one rename, and in an order that leaves
no broken links: first an archive, then its `VERSION.json`, and then `index.json`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import nullcontext
from pathlib import Path
from urllib.parse import quote

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import sha256_of
from pyplay.galaxy.mirror.address import ArchiveName, ProviderAddress, read_address, read_archive_name
from pyplay.galaxy.mirror.archives import check_names, has_directories, read_entries
from pyplay.galaxy.mirror.constraints import version_sort_key
from pyplay.galaxy.mirror.documents import Package, index_document, packages_document, read_index, read_packages
from pyplay.galaxy.mirror.hashes import archive_hashes, check_hashes, hashes_conflict
from pyplay.galaxy.mirror.retention import newest
from pyplay.galaxy.mirror.staging import copy_file, lock_mirror, move_file, read_document, remove_files, write_document

CONTENT = "content"
"""The directory in a mirror that holds roles and collections.

The providers' directories are named after hosts. This name has no dot, so it cannot clash with them.
"""


@dataclass(frozen=True, slots=True)
class ProviderArchive:
    """A provider's zip file at `path` that is waiting to be published."""

    address: ProviderAddress
    name: ArchiveName
    path: Path


class MirrorLayout:
    """The providers of the mirror in the directory `root`."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def addresses(self) -> list[ProviderAddress]:
        """Return the addresses of all providers in the mirror."""
        indexes = self.root.glob("*/*/*/index.json")
        addresses = [_address_of(path.parent, self.root) for path in indexes if not _is_content(path, self.root)]
        return sorted(addresses, key=str)

    def versions(self, address: ProviderAddress) -> list[str]:
        """Return the versions that the index lists, oldest first. Without an index, return an empty list."""
        path = self._directory(address) / "index.json"
        return _sort_versions(read_index(read_document(path), str(path))) if path.exists() else []

    def packages(self, address: ProviderAddress, version: str) -> dict[str, Package]:
        """Return the archives of one version by platform. Without a `VERSION.json`, return an empty dict."""
        path = self._directory(address) / f"{version}.json"
        return read_packages(read_document(path), str(path)) if path.exists() else {}

    def archive(self, address: ProviderAddress, package: Package) -> Path | None:
        """Return the path of an archive, or None if its URL points outside the directory."""
        return package.file_in(self._directory(address))

    def publish(self, sources: Iterable[ProviderArchive], print_line: Callable[[str], None]) -> None:
        """Copy archives into the mirror.

        Raises ContentError if the mirror already has a different archive for the same version and platform.
        """
        by_address: dict[ProviderAddress, list[ProviderArchive]] = {}
        for source in sources:
            by_address.setdefault(source.address, []).append(source)
        with lock_mirror(self.root):
            for address, group in sorted(by_address.items(), key=lambda item: str(item[0])):
                self._publish(address, group, print_line)

    def published(self, address: ProviderAddress, version: str) -> dict[str, Package]:
        """Like `packages`, but leave out the platforms whose archive file is missing."""
        packages = self.packages(address, version).items()
        return {
            key: package for key, package in packages if (path := self.archive(address, package)) and path.is_file()
        }

    def add_version(
        self,
        address: ProviderAddress,
        version: str,
        sources: Mapping[ProviderArchive, tuple[str, ...]],
        print_line: Callable[[str], None],
    ) -> None:
        """Move the verified archives of one version into the mirror, and write its `VERSION.json`.

        `sources` maps each archive to its hashes. `index.json` is not updated; see `add_to_index`.
        """
        old = self.packages(address, version)
        new = dict(old)
        for source, hashes in sources.items():
            new[source.name.platform] = self._move_archive(source, hashes, old.get(source.name.platform))
        if new != old:
            write_document(self._directory(address) / f"{version}.json", packages_document(new))
        for source in sources:
            print_line(f"added {address} {version} {source.name.platform}")

    def add_to_index(self, address: ProviderAddress, versions: Iterable[str]) -> None:
        """Add versions to the index of a provider."""
        before = self.versions(address)
        after = _sort_versions({*before, *versions})
        if after != before:
            write_document(self._directory(address) / "index.json", index_document(after))

    def prune(self, keep: int, print_line: Callable[[str], None], *, dry_run: bool = False) -> list[int]:
        """Remove the old versions of each provider (see `retention.newest`), and return the size of each in bytes.

        A version is removed from the index before its files are deleted, so that the index has no broken link.
        """
        sizes: list[int] = []
        with nullcontext() if dry_run else lock_mirror(self.root):
            for address in self.addresses():
                versions = self.versions(address)
                sizes += self._remove(address, set(versions) - newest(versions, keep, {}), print_line, dry_run=dry_run)
        return sizes

    def remove(
        self, address: ProviderAddress, version: str, print_line: Callable[[str], None], *, dry_run: bool = False
    ) -> list[int]:
        """Remove one version of a provider, and return its size as `prune` does."""
        with nullcontext() if dry_run else lock_mirror(self.root):
            return self._remove(address, {version}, print_line, dry_run=dry_run)

    def _remove(
        self, address: ProviderAddress, old: set[str], print_line: Callable[[str], None], *, dry_run: bool
    ) -> list[int]:
        versions, directory, sizes = self.versions(address), self._directory(address), list[int]()
        if old and not dry_run:
            if kept := [version for version in versions if version not in old]:
                write_document(directory / "index.json", index_document(kept))
            else:
                remove_files([directory / "index.json"], dry_run=False)
        for version in (version for version in versions if version in old):
            archives = [self.archive(address, package) for package in self.packages(address, version).values()]
            sizes.append(remove_files([directory / f"{version}.json", *filter(None, archives)], dry_run=dry_run))
            print_line(f"{'would remove' if dry_run else 'removed'} {address} {version}")
        return sizes

    def find_problems(self) -> list[str]:
        """Return a message for each invalid document, and for each archive that is missing, unlisted or damaged."""
        return [problem for address in self.addresses() for problem in self._find_problems_in(address)]

    def _find_problems_in(self, address: ProviderAddress) -> Iterator[str]:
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

    def _publish(
        self, address: ProviderAddress, group: list[ProviderArchive], print_line: Callable[[str], None]
    ) -> None:
        directory = self._directory(address)
        directory.mkdir(parents=True, exist_ok=True)
        by_version: dict[str, list[ProviderArchive]] = {}
        for source in group:
            by_version.setdefault(source.name.version, []).append(source)
        for version, sources in by_version.items():
            old = self.packages(address, version)
            new = dict(old)
            for source in sources:
                new[source.name.platform] = self._copy_archive(
                    directory, source, new.get(source.name.platform), print_line
                )
            if new != old:
                write_document(directory / f"{version}.json", packages_document(new))
        self.add_to_index(address, by_version)

    def _move_archive(self, source: ProviderArchive, hashes: tuple[str, ...], old: Package | None) -> Package:
        """Move `source` into the mirror, and return its entry for `VERSION.json`.

        `old` is the existing entry, if any. Raises ContentError if that entry has different hashes.
        """
        target = self._directory(source.address) / str(source.name)
        if old is not None and hashes_conflict(old.hashes, hashes):
            raise _changed_archive_error(source.path, target)
        move_file(source.path, target)
        return old or Package(quote(target.name, safe="+~"), hashes)

    def _copy_archive(
        self, directory: Path, source: ProviderArchive, old: Package | None, print_line: Callable[[str], None]
    ) -> Package:
        target = directory / str(source.name)
        if target.exists() and old is not None:
            if sha256_of(target) != sha256_of(source.path):
                raise _changed_archive_error(source.path, target)
            return old
        check_archive(source.path, source.address.type, print_line)
        hashes = archive_hashes(source.path)
        if old is not None and hashes_conflict(old.hashes, hashes):
            raise _changed_archive_error(source.path, target)
        copy_file(source.path, target)
        print_line(f"added {source.address} {source.name.version} {source.name.platform}")
        return Package(quote(target.name, safe="+~"), hashes)

    def _directory(self, address: ProviderAddress) -> Path:
        return self.root / str(address)


def find_zips(directory: Path, default_prefix: str = "") -> list[ProviderArchive]:
    """Return the provider archives below `directory`.

    An archive in `HOSTNAME/NAMESPACE/TYPE/` gets its address from that path. For any other archive, the address starts
    with `default_prefix`, which has the form `HOSTNAME/NAMESPACE`.

    Raises ContentError if an archive's provider cannot be determined, or if there are no archives.
    """
    paths = [path for path in sorted(directory.rglob("*.zip")) if not _is_excluded(path, directory)]
    sources = [_identify_archive(path, directory, default_prefix) for path in paths]
    if not sources:
        raise ContentError.of(
            "no-archives", f"no zip files found under {directory}",
            help="specify a directory that contains terraform-provider-TYPE_VERSION_OS_ARCH.zip",
        )  # fmt: skip
    return sources


def verified_archives(other: MirrorLayout) -> list[ProviderArchive]:
    """Verify the mirror `other` and return its provider archives. Raises ContentError if it is damaged."""
    if problems := other.find_problems():
        raise ContentError.of("damaged", f"{other.root} is damaged: {problems[0]}", help="rebuild that mirror")
    return find_zips(other.root) if other.addresses() else []


def _identify_archive(path: Path, directory: Path, default_prefix: str) -> ProviderArchive:
    name = read_archive_name(path.name)
    if name is None:
        raise ContentError.of(
            "archive-name", f"{path} is not named like a provider archive",
            help="rename it to terraform-provider-TYPE_VERSION_OS_ARCH.zip",
        )  # fmt: skip
    parents = path.relative_to(directory).parts[:-1]
    if len(parents) == 3:
        return ProviderArchive(_check_type(read_address("/".join(parents)), name, path), name, path)
    if not default_prefix:
        raise ContentError.of(
            "archive-place", f"cannot tell which registry {path} belongs to",
            help="move it to HOSTNAME/NAMESPACE/TYPE/, or use --as HOSTNAME/NAMESPACE",
        )  # fmt: skip
    return ProviderArchive(read_address(f"{default_prefix}/{name.type}"), name, path)


def check_archive(path: Path, type_: str, print_line: Callable[[str], None]) -> None:
    """Raise ContentError if the archive is unsafe or incomplete. Warn if it has entries that confuse Terraform."""
    entries = read_entries(path)
    check_names(path, entries, type_)
    if has_directories(entries):
        print_line(
            f"warning: {path} contains directory entries, so Terraform 0.14 and later refuse to reinstall it from a "
            "lock file; pack it without them (zip -D)"
        )


def _changed_archive_error(path: Path, target: Path) -> ContentError:
    return ContentError.of(
        "changed-archive", f"{path} differs from {target}, which is already published",
        help="publish a changed provider as a new version; clients' locks have the old hashes",
    )  # fmt: skip


def _check_type(address: ProviderAddress, name: ArchiveName, path: Path) -> ProviderAddress:
    if address.type != name.type:
        raise ContentError.of(
            "archive-place", f"{path} is an archive of {name.type}, not of {address.type}", help="move it"
        )
    return address


def _is_content(path: Path, root: Path) -> bool:
    """Whether a file belongs to the roles and collections of a mirror, which have their own directory."""
    return path.relative_to(root).parts[0] == CONTENT


def _is_excluded(path: Path, root: Path) -> bool:
    """Whether `path` cannot be a provider archive, because it is below `content/` or in a hidden directory."""
    return _is_content(path, root) or any(part.startswith(".") for part in path.relative_to(root).parts)


def _address_of(directory: Path, root: Path) -> ProviderAddress:
    return read_address(directory.relative_to(root).as_posix())


def _sort_versions(versions: Iterable[str]) -> list[str]:
    return sorted(versions, key=version_sort_key)
