"""Roles and collections in a mirror: archives and the protocol's documents, and Galaxy's documents made from them.

Files are written before the documents that refer to them: first the archive, then its `VERSION.json`, then
`index.json`, and finally Galaxy's documents.
"""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from pyplay.content.choice import choose
from pyplay.content.faults import ContentError
from pyplay.content.metadata import requires_ansible, sha256_of
from pyplay.content.mirror_names import mirror_name, mirror_versions
from pyplay.content.names import DEFAULT_HOST, Address, Kind, address_of
from pyplay.content.pack import pack_role
from pyplay.content.site import Archive, documents, role_documents
from pyplay.content.versions import is_tag, tag_order
from pyplay.mirror.content_source import PLATFORM, directory_of
from pyplay.mirror.documents import Package, index_document, packages_document, read_index, read_packages
from pyplay.mirror.layout import CONTENT
from pyplay.mirror.staging import alone, copy_file, download_path, read_document, remove_downloads, write_document
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.content.lock import Locked, Locks
    from pyplay.content.names import Requirement
    from pyplay.content.work import FetchContext, Staged

_API = "api/index.json"


@dataclass(frozen=True, slots=True)
class _Published:
    """One version that the mirror holds."""

    kind: Kind
    address: Address
    archive: Archive


class ContentMirror:
    """The roles and collections of the mirror in the directory `root`."""

    def __init__(self, root: Path) -> None:
        self.root = root

    @property
    def base_url(self) -> str:
        """The URL that an earlier build was given for the mirror, or "" if there was none."""
        path = self.root / CONTENT / _API
        document: Any = read_document(path) if path.is_file() else None
        return str(document.get("base_url") or "") if is_map(document) else ""

    def is_at(self, place: str) -> bool:
        """Whether a URL or path names this mirror."""
        if "://" in place:
            return place.rstrip("/") == self.base_url.rstrip("/")
        return bool(place) and Path(place).resolve() == self.root.resolve()

    def archive(self, kind: Kind, address: Address, version: str, content_hash: str = "") -> Path | None:
        """Return the archive of a version, or None if it is missing, damaged or has another `content_hash`."""
        path = self.root / directory_of(kind, address) / f"{version}.json"
        if not is_tag(version) or not path.is_file():
            return None
        archive, hashes = _package(path)
        return archive if content_hash in {"", *hashes} and f"zh:{sha256_of(archive)}" in hashes else None

    def download_path(self, url: str, name: str) -> Path:
        """Return where to download `url` as the file `name`, so that a later build can resume."""
        return download_path(self.root, CONTENT, url, name)

    def publish(self, wanted: Sequence[Requirement], locks: Locks, work: FetchContext) -> None:
        """Fetch the requirements and their dependencies, and add them to the mirror."""
        with alone(self.root), tempfile.TemporaryDirectory() as name:
            fetched = choose(work, wanted, locks, dict.fromkeys(Kind, Path(name))).fetched
            try:
                for each in _dependencies_first(fetched):
                    if added := self._add(each, work, Path(name)):
                        users = ", ".join(other.locked.name for other in fetched if _needs(other, each))
                        work.say(f"added {added}" + (f" (needed by {users})" if users else ""))
            finally:
                self._write_galaxy(self.base_url)
            remove_downloads(self.root, CONTENT)

    def move_to(self, base_url: str) -> None:
        """Rewrite Galaxy's documents for a mirror that is served at `base_url`."""
        with alone(self.root):
            self._write_galaxy(base_url)

    def merge(self, other: ContentMirror, say: Callable[[str], None]) -> None:
        """Add the contents of another mirror. Raises ContentError if that mirror is damaged."""
        fault = next(other.faults(), None)
        if fault is not None:
            raise ContentError.of("damaged", f"{other.root} is damaged: {fault}", help="rebuild that mirror")
        with alone(self.root):
            for index in other.indexes():
                self._merge(index, self.root / index.parent.relative_to(other.root), say)
            self._write_galaxy(self.base_url)

    def _merge(self, index: Path, directory: Path, say: Callable[[str], None]) -> None:
        versions = _versions(index)
        for version in versions:
            document = read_document(index.with_name(f"{version}.json"))
            source = _package(index.with_name(f"{version}.json"))[0]
            target = directory / source.name
            if not target.exists():
                copy_file(source, target)
                say(f"added {directory.relative_to(self.root / CONTENT)} {version}")
            elif sha256_of(source) != sha256_of(target):
                message = f"{source} differs from {target}, which is already published"
                raise ContentError.of(
                    "changed-archive", message, help="existing locks have the old hashes: keep only one of them"
                )
            write_document(directory / f"{version}.json", document)
        _list_versions(directory / "index.json", versions)

    def prune(self, keep: int, say: Callable[[str], None]) -> None:
        """Keep the newest `keep` versions of each role and collection. The others are unlisted, then deleted."""
        with alone(self.root):
            gone: list[tuple[Path, str]] = []
            for index in self.indexes():
                versions = sorted(_versions(index), key=tag_order)
                old = versions[: max(0, len(versions) - keep)]
                if old:
                    write_document(index, index_document(versions[len(old) :]))
                    gone += [(index, version) for version in old]
            self._write_galaxy(self.base_url)
            for index, version in gone:
                self._remove(index, version)
                say(f"removed {index.parent.relative_to(self.root / CONTENT)} {version}")

    def _remove(self, index: Path, version: str) -> None:
        path = index.with_name(f"{version}.json")
        kind, _, namespace, name = index.parts[-5:-1]
        other_hosts = set(index.parents[3].glob(f"*/{namespace}/{name}/{path.name}")) - {path}
        if kind == "collections" and not other_hosts:
            document = self.root / CONTENT / f"api/v3/collections/{namespace}/{name}/versions/{version}"
            shutil.rmtree(document, ignore_errors=True)
        archive, _ = _package(path)
        path.unlink()
        archive.unlink(missing_ok=True)

    def indexes(self) -> list[Path]:
        """Return the indexes of all roles and collections."""
        root = self.root / CONTENT
        return [path for kind in Kind for path in sorted(root.glob(f"{kind}s/*/*/*/index.json"))]

    def _write_galaxy(self, url: str) -> None:
        """Write the documents that `ansible-galaxy` asks for; nothing if no base URL was ever named."""
        root = self.root / CONTENT
        if not url:
            return
        at = url.rstrip("/") + "/" + CONTENT + "/"
        published = list(self._published())
        collections = [each.archive for each in published if each.kind is Kind.COLLECTION]
        roles = [each.archive for each in published if each.kind is Kind.ROLE]
        made = {**documents(collections, at), **role_documents(roles, at)}
        made[_API]["base_url"] = url
        for path in sorted(made, key=lambda each: each.count("/"), reverse=True):
            write_document(root / path, made[path])

    def entries(self) -> list[str]:
        """Return a line for each version: kind, address, version."""
        return [f"{each.kind} {each.address.host}/{each.address} {each.archive.version}" for each in self._published()]

    def faults(self) -> Iterator[str]:
        """Yield the errors in documents, and the archives that do not match their hashes."""
        for path in self.indexes():
            try:
                yield from self._faults(path)
            except ContentError as error:
                yield str(error)

    def _faults(self, index: Path) -> Iterator[str]:
        for version in _versions(index):
            path = index.with_name(f"{version}.json")
            archive, hashes = _package(path)
            if not archive.is_file():
                yield f"{path} has no archive"
            elif f"zh:{sha256_of(archive)}" not in hashes:
                yield f"{archive} does not match its entry in {path}"

    def _add(self, ready: Staged, work: FetchContext, scratch: Path) -> str:
        """Publish a role or collection; return its kind, name and version, or "" if it was published already."""
        entry = ready.locked
        address = work.sources.address(mirror_name(ready.served_as or entry.name))
        directory, version = self.root / directory_of(entry.kind, address), self._free_version(entry, address)
        is_new = self.archive(entry.kind, address, version) is None
        if is_new:
            source = ready.archive or pack_role(ready.directory, scratch / "role.tar.gz")
            between = "-" if entry.kind is Kind.COLLECTION else "."
            target = directory / f"{address.namespace}{between}{address.name}-{version}.tar.gz"
            sha256 = sha256_of(source)
            if sha256_of(target) not in {"", sha256}:
                message = f"the {entry} {version} differs from {target}, which is damaged"
                raise ContentError.of("changed-archive", message, help="remove that file and build again")
            copy_file(source, target)
            package = Package(quote(target.name, safe="+~"), (entry.content_hash, f"zh:{sha256}"))
            document = packages_document({PLATFORM: package})
            if entry.kind is Kind.COLLECTION:
                document |= {
                    "dependencies": dict(ready.dependencies),
                    "signatures": list(ready.signatures),
                    "requires_ansible": requires_ansible(ready.directory),
                }
            write_document(directory / f"{version}.json", document)
        _list_versions(directory / "index.json", [version])
        return f"{entry.kind} {address} {version}" if is_new else ""

    def _free_version(self, entry: Locked, address: Address) -> str:
        """Return the version to list `entry` under. Raises ContentError if other content is published under it."""
        for version in mirror_versions(entry):
            path = self.root / directory_of(entry.kind, address) / f"{version}.json"
            if not path.is_file() or entry.content_hash in _package(path)[1]:
                return version
        message = f"the {entry} {entry.version} differs from the one already published under that version"
        raise ContentError.of(
            "changed-archive", message, help="existing locks have the old hashes: publish a new version"
        )

    def _published(self) -> Iterator[_Published]:
        """Yield all versions, the default host's first, so that they win name conflicts."""
        root = self.root / CONTENT
        for index in sorted(self.indexes(), key=lambda path: path.relative_to(root).parts[1] != DEFAULT_HOST):
            kind, host, namespace, name = index.relative_to(root).parts[:4]
            address = address_of(f"{namespace}.{name}", host)
            for version in _versions(index):
                path = index.with_name(f"{version}.json")
                archive = _archive(address, version, path, root)
                if archive is not None:
                    yield _Published(Kind(kind.removesuffix("s")), address, archive)


def _versions(index: Path) -> list[str]:
    return read_index(read_document(index), str(index), any_version=index.parts[-5] == "roles")


def _list_versions(index: Path, versions: Sequence[str]) -> None:
    before = _versions(index) if index.is_file() else []
    write_document(index, index_document(sorted({*before, *versions}, key=tag_order)))


def _package(path: Path) -> tuple[Path, tuple[str, ...]]:
    """Return the archive that the `VERSION.json` at `path` names, and its hashes."""
    package = read_packages(read_document(path), str(path)).get(PLATFORM)
    archive = package.file_in(path.parent) if package else None
    if package is None or archive is None or not archive.name.endswith(".tar.gz"):
        raise ContentError.of("bad-mirror", f"{path} has no archive in its directory", help="remove it and build again")
    return archive, package.hashes


def _needs(user: Staged, other: Staged) -> bool:
    return user.locked.kind is other.locked.kind and other.locked.name in user.dependencies


def _dependencies_first(fetched: Sequence[Staged]) -> Iterator[Staged]:
    """Yield each one after those that it needs, so that readers can install whatever they see; cycles in any order."""
    left = list(fetched)
    while left:
        free = (number for number, each in enumerate(left) if not any(_needs(each, other) for other in left))
        yield left.pop(next(free, 0))


def _archive(address: Address, version: str, path: Path, root: Path) -> Archive | None:
    file, hashes = _package(path)
    if not file.is_file():
        return None
    status, document = file.stat(), read_document(path)
    sha256 = next((each[3:] for each in hashes if each.startswith("zh:")), "")
    needs, signatures = document.get("dependencies"), document.get("signatures")
    return Archive(
        str(address), version, file.relative_to(root).as_posix(), sha256, status.st_size, status.st_mtime,
        {str(key): str(value) for key, value in needs.items()} if is_map(needs) else {},
        tuple(map(str, signatures)) if is_list(signatures) else (), document.get("requires_ansible"),
    )  # fmt: skip
