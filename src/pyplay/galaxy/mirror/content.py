"""The roles and collections in a mirror.

They are stored below `content/`, with the same `index.json` and `VERSION.json` documents as providers. From these, a
static copy of the Galaxy API is generated for `ansible-galaxy`. Files are written before the documents that refer to
them: first the archive, then its `VERSION.json`, then `index.json`, and finally the Galaxy API.
"""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import nullcontext
from functools import cache
from pathlib import Path
from typing import Any
from urllib.parse import quote

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.choice import select_content
from pyplay.galaxy.context import FetchContext, StagedContent
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import LockEntries, LockEntry, mirror_name, mirror_versions
from pyplay.galaxy.metadata import requires_ansible, role_dependencies, role_root, sha256_of
from pyplay.galaxy.mirror.content_source import PLATFORM, directory_of
from pyplay.galaxy.mirror.documents import Package, index_document, packages_document, read_index, read_packages
from pyplay.galaxy.mirror.history import History, place_of, read_history
from pyplay.galaxy.mirror.layout import CONTENT
from pyplay.galaxy.mirror.retention import Catalogue, newest
from pyplay.galaxy.mirror.staging import (
    copy_file,
    download_path,
    lock_mirror,
    read_document,
    remove_downloads,
    remove_files,
    write_document,
)
from pyplay.galaxy.names import (
    DEFAULT_HOST,
    ContentAddress,
    ContentKind,
    Requirement,
    SourceType,
    address_of,
    is_collection_name,
)
from pyplay.galaxy.pack import pack_role
from pyplay.galaxy.site import ROLES, Archive, documents, role_documents
from pyplay.galaxy.unpack import unpack
from pyplay.galaxy.versions import is_numbered, is_tag, tag_order

_API_INDEX = "api/index.json"


@dataclass(frozen=True, slots=True)
class _PublishedVersion:
    """One version that the mirror holds."""

    kind: ContentKind
    address: ContentAddress
    archive: Archive


class ContentMirror:
    """The roles and collections of the mirror in the directory `root`."""

    def __init__(self, root: Path) -> None:
        self.root = root

    @property
    def base_url(self) -> str:
        """The mirror's public URL, as recorded by an earlier `--base-url`, or "" if there is none."""
        path = self.root / CONTENT / _API_INDEX
        document: Any = read_document(path) if path.is_file() else None
        return str(document.get("base_url") or "") if is_map(document) else ""

    def is_at(self, location: str) -> bool:
        """Whether `location`, a URL or path, refers to this mirror."""
        if "://" in location:
            return location.rstrip("/") == self.base_url.rstrip("/")
        return bool(location) and Path(location).resolve() == self.root.resolve()

    def archive(self, kind: ContentKind, address: ContentAddress, version: str, content_hash: str = "") -> Path | None:
        """Return the archive of a version, or None if it is missing, damaged or has another `content_hash`."""
        path = self.root / directory_of(kind, address) / f"{version}.json"
        if not is_tag(version) or not path.is_file():
            return None
        archive, hashes = _read_package(path)
        return archive if content_hash in {"", *hashes} and f"zh:{sha256_of(archive)}" in hashes else None

    def download_path(self, url: str, name: str) -> Path:
        """Return the path to which `url` should be downloaded, so that a later build can resume the download.

        `name` is the archive's file name.
        """
        return download_path(self.root, CONTENT, url, name)

    def publish(self, requirements: Sequence[Requirement], locks: LockEntries, context: FetchContext) -> None:
        """Fetch the requirements and their dependencies, and add them to the mirror."""
        with lock_mirror(self.root), tempfile.TemporaryDirectory() as name:
            fetched = select_content(context, requirements, locks, dict.fromkeys(ContentKind, Path(name))).fetched
            try:
                for staged in _dependencies_first(fetched):
                    if added := self._add(staged, context, Path(name)):
                        dependents = ", ".join(other.locked.name for other in fetched if _depends_on(other, staged))
                        context.print_line(f"added {added}" + (f" (needed by {dependents})" if dependents else ""))
            finally:
                self._write_galaxy(self.base_url)
            remove_downloads(self.root, CONTENT)

    def move_to(self, base_url: str) -> None:
        """Rewrite Galaxy's documents for a mirror that is served at `base_url`."""
        with lock_mirror(self.root):
            self._write_galaxy(base_url)

    def merge(self, other: ContentMirror, print_line: Callable[[str], None]) -> None:
        """Add the contents of another mirror. Raises ContentError if that mirror is damaged."""
        problem = next(other.find_problems(), None)
        if problem is not None:
            raise ContentError.of("damaged", f"{other.root} is damaged: {problem}", help="rebuild that mirror")
        with lock_mirror(self.root):
            for index in other.indexes():
                self._merge(index, self.root / index.parent.relative_to(other.root), print_line)
            self._write_galaxy(self.base_url)

    def _merge(self, index: Path, directory: Path, print_line: Callable[[str], None]) -> None:
        versions = _read_versions(index)
        for version in versions:
            document = read_document(index.with_name(f"{version}.json"))
            source = _read_package(index.with_name(f"{version}.json"))[0]
            target = directory / source.name
            if not target.exists():
                copy_file(source, target)
                print_line(f"added {directory.relative_to(self.root / CONTENT)} {version}")
            elif sha256_of(source) != sha256_of(target):
                message = f"{source} differs from {target}, which is already published"
                raise ContentError.of(
                    "changed-archive", message, help="existing locks have the old hashes: keep only one of them"
                )
            write_document(directory / f"{version}.json", document)
        _add_to_index(directory / "index.json", versions, _read_history(index))

    def prune(self, keep: int, print_line: Callable[[str], None], *, dry_run: bool = False) -> list[int]:
        """Remove the old versions of each role and collection, and return the size of each in bytes.

        `retention` decides what stays. A version is removed from the indexes before its files are deleted, so that no
        index has a broken link.
        """
        with nullcontext() if dry_run else lock_mirror(self.root):
            kept = {index: versions for kind in ContentKind for index, versions in self._kept(kind, keep, print_line)}
            return self._keep_only(kept, print_line, dry_run=dry_run)

    def versions_by_index(self, name: str) -> dict[Path, list[str]]:
        """Return the versions of each role and collection that `name` may mean: `[KIND:][HOST/]NAMESPACE.NAME`."""

        def names(index: Path) -> list[str]:
            short = _name(index), f"{index.parts[-4]}/{_name(index)}"
            return [*short, *(f"{index.parts[-5].removesuffix('s')}:{text}" for text in short)]

        return {index: list(_read_versions(index)) for index in self.indexes() if name in names(index)}

    def remove(
        self,
        index: Path,
        version: str,
        print_line: Callable[[str], None],
        *,
        force: bool = False,
        dry_run: bool = False,
    ) -> list[int]:
        """Remove one of the versions in `index`, and return its size as `prune` does.

        Raises ContentError if a dependency could then not be met, unless `force` is true.
        """
        with nullcontext() if dry_run else lock_mirror(self.root):
            catalogue = self._catalogue(ContentKind(index.parts[-5].removesuffix("s")))
            if not force and (lost := catalogue.lost_without(_name(index), version)):
                message = f"without {_name(index)} {version}, {lost[0]}"
                raise ContentError.of(
                    "needed", message, help="add another version, remove that one first, or use --force"
                )
            return self._keep_only({index: set(_read_versions(index)) - {version}}, print_line, dry_run=dry_run)

    def _keep_only(
        self, kept: Mapping[Path, set[str]], print_line: Callable[[str], None], *, dry_run: bool
    ) -> list[int]:
        old = [(index, version) for index in kept for version in _read_versions(index) if version not in kept[index]]
        if not dry_run:
            for index in dict(old):
                if kept[index]:
                    write_document(index, index_document(sorted(kept[index], key=tag_order), _read_history(index)))
                else:
                    self._remove_index(index)
            self._write_galaxy(self.base_url)
        sizes: list[int] = []
        for index, version in old:
            sizes.append(self._remove(index, version, dry_run=dry_run))
            print_line(f"{'would remove' if dry_run else 'removed'} {self._label(index)} {version}")
        return sizes

    def _remove_index(self, index: Path) -> None:
        """Remove an index that has lost its last version, and its API documents."""
        kind, _, namespace, name = index.parts[-5:-1]
        api = f"api/v3/collections/{namespace}/{name}" if kind == "collections" else f"{ROLES}/{namespace}.{name}"
        index.unlink()
        shutil.rmtree(self.root / CONTENT / api, ignore_errors=True)

    def _kept(self, kind: ContentKind, keep: int, print_line: Callable[[str], None]) -> Iterator[tuple[Path, set[str]]]:
        """Yield the versions to keep of each index of a `kind`, and explain those that exceed `keep`."""
        own = {index: newest(_read_versions(index), keep, _read_history(index)) for index in self._indexes_of(kind)}
        needed = self._catalogue(kind).needed_by((_name(index), version) for index in own for version in own[index])
        for index, versions in own.items():
            unordered = {version for version in versions if not is_numbered(version)} - _read_history(index).keys()
            if len(unordered) > keep:
                print_line(f"keeping {len(unordered)} versions of {self._label(index)}: their order is not recorded")
            for version in _read_versions(index):
                if dependent := needed.get((_name(index), version)):
                    print_line(f"keeping {self._label(index)} {version}: {dependent} needs it")
                    versions.add(version)
            yield index, versions

    def _catalogue(self, kind: ContentKind) -> Catalogue:
        """Return all versions of a `kind` by name. A dependency names no host, so hosts are not told apart."""
        paths: dict[str, dict[str, Path]] = {}
        histories: dict[str, History] = {}
        for index in self._indexes_of(kind):
            paths.setdefault(_name(index), {}).update({v: index.with_name(f"{v}.json") for v in _read_versions(index)})
            histories.setdefault(_name(index), {}).update(_read_history(index))
        read = _role_dependencies if kind is ContentKind.ROLE else _collection_dependencies

        @cache
        def dependencies(name: str, version: str) -> Mapping[str, str]:
            return read(paths[name][version])

        return Catalogue(kind, {name: list(versions) for name, versions in paths.items()}, histories, dependencies)

    def _label(self, index: Path) -> Path:
        return index.parent.relative_to(self.root / CONTENT)

    def _remove(self, index: Path, version: str, *, dry_run: bool) -> int:
        path = index.with_name(f"{version}.json")
        kind, _, namespace, name = index.parts[-5:-1]
        other_hosts = set(index.parents[3].glob(f"*/{namespace}/{name}/{path.name}")) - {path}
        if kind == "collections" and not other_hosts and not dry_run:
            document = self.root / CONTENT / f"api/v3/collections/{namespace}/{name}/versions/{version}"
            shutil.rmtree(document, ignore_errors=True)
        return remove_files([path, _read_package(path)[0]], dry_run=dry_run)

    def _indexes_of(self, kind: ContentKind) -> list[Path]:
        return sorted((self.root / CONTENT).glob(f"{kind}s/*/*/*/index.json"))

    def indexes(self) -> list[Path]:
        """Return the indexes of all roles and collections."""
        return [path for kind in ContentKind for path in self._indexes_of(kind)]

    def _write_galaxy(self, url: str) -> None:
        """Write the Galaxy API documents for a mirror that is served at `url`. Do nothing if `url` is empty."""
        root = self.root / CONTENT
        if not url:
            return
        content_url = url.rstrip("/") + "/" + CONTENT + "/"
        published = list(self._published_versions())
        collections = [item.archive for item in published if item.kind is ContentKind.COLLECTION]
        roles = [item.archive for item in published if item.kind is ContentKind.ROLE]
        by_path = {**documents(collections, content_url), **role_documents(roles, content_url)}
        by_path[_API_INDEX]["base_url"] = url
        for path in sorted(by_path, key=lambda document_path: document_path.count("/"), reverse=True):
            write_document(root / path, by_path[path])

    def entries(self) -> list[str]:
        """Return a line for each version: kind, address, version."""
        return [
            f"{item.kind} {item.address.host}/{item.address} {item.archive.version}"
            for item in self._published_versions()
        ]

    def find_problems(self) -> Iterator[str]:
        """Yield a message for each invalid document, and for each archive that is missing or has the wrong hash."""
        for path in self.indexes():
            try:
                yield from self._find_problems_in(path)
            except ContentError as error:
                yield str(error)

    def missing_dependencies(self) -> list[str]:
        """Return a message for each dependency that the mirror cannot meet. Raises ContentError if it is damaged."""
        return [problem for kind in ContentKind for problem in self._catalogue(kind).missing_dependencies()]

    def _find_problems_in(self, index: Path) -> Iterator[str]:
        for version in _read_versions(index):
            path = index.with_name(f"{version}.json")
            archive, hashes = _read_package(path)
            if not archive.is_file():
                yield f"{path} has no archive"
            elif f"zh:{sha256_of(archive)}" not in hashes:
                yield f"{archive} does not match its entry in {path}"

    def _add(self, staged: StagedContent, context: FetchContext, scratch: Path) -> str:
        """Publish a role or collection. Return its kind, name and version as text, or "" if it is already published."""
        entry = staged.locked
        address = context.sources.address(mirror_name(staged.served_as or entry.name))
        directory, version = self.root / directory_of(entry.kind, address), self._choose_version(entry, address)
        is_new = self.archive(entry.kind, address, version) is None
        if is_new:
            source = staged.archive or pack_role(staged.directory, scratch / "role.tar.gz")
            separator = "-" if entry.kind is ContentKind.COLLECTION else "."
            target = directory / f"{address.namespace}{separator}{address.name}-{version}.tar.gz"
            sha256 = sha256_of(source)
            if sha256_of(target) not in {"", sha256}:
                message = f"the {entry} {version} differs from {target}, which is damaged"
                raise ContentError.of("changed-archive", message, help="remove that file and build again")
            copy_file(source, target)
            package = Package(quote(target.name, safe="+~"), (entry.content_hash, f"zh:{sha256}"))
            document = packages_document({PLATFORM: package})
            if entry.kind is ContentKind.COLLECTION:
                document |= {
                    "dependencies": dict(staged.dependencies),
                    "signatures": list(staged.signatures),
                    "requires_ansible": requires_ansible(staged.directory),
                }
            write_document(directory / f"{version}.json", document)
        index, commit = directory / "index.json", None if is_numbered(version) else staged.commit
        _add_to_index(index, [version], {version: place_of(version, commit, _read_history(index))} if commit else {})
        return f"{entry.kind} {address} {version}" if is_new else ""

    def _choose_version(self, entry: LockEntry, address: ContentAddress) -> str:
        """Return the version under which to publish `entry`.

        Raises ContentError if the mirror already has different content under that version.
        """
        for version in mirror_versions(entry):
            path = self.root / directory_of(entry.kind, address) / f"{version}.json"
            if not path.is_file() or entry.content_hash in _read_package(path)[1]:
                return version
        message = f"the {entry} {entry.version} differs from the one already published under that version"
        raise ContentError.of(
            "changed-archive", message, help="existing locks have the old hashes: publish a new version"
        )

    def _published_versions(self) -> Iterator[_PublishedVersion]:
        """Yield all published versions.

        Versions from the default Galaxy host come first, so that they take precedence if another host has the same
        name.
        """
        root = self.root / CONTENT
        for index in sorted(self.indexes(), key=lambda path: path.relative_to(root).parts[1] != DEFAULT_HOST):
            kind, host, namespace, name = index.relative_to(root).parts[:4]
            address = address_of(f"{namespace}.{name}", host)
            for version in _read_versions(index):
                path = index.with_name(f"{version}.json")
                archive = _describe_archive(address, version, path, root)
                if archive is not None:
                    yield _PublishedVersion(ContentKind(kind.removesuffix("s")), address, archive)


def _read_versions(index: Path) -> list[str]:
    return read_index(read_document(index), str(index), any_version=index.parts[-5] == "roles")


def _read_history(index: Path) -> History:
    return read_history(read_document(index)) if index.is_file() and _read_versions(index) else {}


def _name(index: Path) -> str:
    return ".".join(index.parts[-3:-1])


def _collection_dependencies(path: Path) -> dict[str, str]:
    """Return the range for each collection that the `VERSION.json` at `path` needs by name."""
    document = read_document(path)
    needs = document.get("dependencies") if is_map(document) else None
    return {name: str(text) for name, text in needs.items() if is_collection_name(name)} if is_map(needs) else {}


def _role_dependencies(path: Path) -> dict[str, str]:
    """Return the version, or "" for any, of each role that the role of the `VERSION.json` at `path` needs."""
    with tempfile.TemporaryDirectory() as scratch:
        unpack(_read_package(path)[0], Path(scratch, "role"))
        needs = role_dependencies(role_root(Path(scratch, "role")))
    return {
        mirror_name(need.location if need.type is SourceType.GALAXY and need.location else need.name): (
            need.version if is_tag(need.version) else ""
        )
        for need in needs
    }


def _add_to_index(index: Path, versions: Sequence[str], places: History) -> None:
    before, history = _read_versions(index) if index.is_file() else [], _read_history(index) | places
    write_document(index, index_document(sorted({*before, *versions}, key=tag_order), history))


def _read_package(path: Path) -> tuple[Path, tuple[str, ...]]:
    """Return the archive that the `VERSION.json` at `path` names, and its hashes."""
    package = read_packages(read_document(path), str(path)).get(PLATFORM)
    archive = package.file_in(path.parent) if package else None
    if package is None or archive is None or not archive.name.endswith(".tar.gz"):
        raise ContentError.of("bad-mirror", f"{path} has no archive in its directory", help="remove it and build again")
    return archive, package.hashes


def _depends_on(dependent: StagedContent, other: StagedContent) -> bool:
    return dependent.locked.kind is other.locked.kind and other.locked.name in dependent.dependencies


def _dependencies_first(fetched: Sequence[StagedContent]) -> Iterator[StagedContent]:
    """Yield `fetched` with dependencies before their dependents. The order within a cycle is arbitrary.

    Publishing in this order means that a client can install anything that it sees in the mirror.
    """
    remaining = list(fetched)
    while remaining:
        unblocked = (
            number
            for number, staged in enumerate(remaining)
            if not any(_depends_on(staged, other) for other in remaining)
        )
        yield remaining.pop(next(unblocked, 0))


def _describe_archive(address: ContentAddress, version: str, path: Path, root: Path) -> Archive | None:
    file, hashes = _read_package(path)
    if not file.is_file():
        return None
    stat_result, document = file.stat(), read_document(path)
    sha256 = next((digest[3:] for digest in hashes if digest.startswith("zh:")), "")
    needs, signatures = document.get("dependencies"), document.get("signatures")
    return Archive(
        str(address), version, file.relative_to(root).as_posix(), sha256, stat_result.st_size, stat_result.st_mtime,
        {str(key): str(value) for key, value in needs.items()} if is_map(needs) else {},
        tuple(map(str, signatures)) if is_list(signatures) else (), document.get("requires_ansible"),
    )  # fmt: skip
