"""Roles and collections in a mirror: archives and the protocol's documents, and Galaxy's documents made from them.

Each archive is there before its `VERSION.json` names it, that before `index.json` lists the version, and Galaxy's
documents come last, the one that names the newest version after all that it leads to.
"""

from __future__ import annotations

import re
import shutil
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, unquote

from pyplay.content.collections import Collections
from pyplay.content.faults import ContentError
from pyplay.content.metadata import sha256_of
from pyplay.content.names import DEFAULT_HOST, Address, Kind, address_of
from pyplay.content.pack import pack_role
from pyplay.content.roles import Roles
from pyplay.content.site import Archive, documents, role_documents
from pyplay.content.versions import Version
from pyplay.mirror.address import is_tag, is_version
from pyplay.mirror.content_source import PLATFORM, directory_of
from pyplay.mirror.documents import Package, index_document, packages_document, read_index, read_packages
from pyplay.mirror.layout import CONTENT
from pyplay.mirror.staging import alone, copy_file, read_document, write_document
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.content.names import Wanted
    from pyplay.content.work import Ready, Work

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

    def archive(self, kind: Kind, address: Address, version: str) -> Path | None:
        """Return the archive of a version that the mirror holds in whole, None if it does not."""
        directory = self.root / directory_of(kind, address)
        path = directory / f"{version}.json"
        package = read_packages(read_document(path), str(path)).get(PLATFORM) if path.is_file() else None
        archive = directory / unquote(package.url) if package else None
        whole = package and archive and f"zh:{sha256_of(archive)}" in package.hashes
        return archive if whole else None

    def publish(self, wanted: Sequence[Wanted], work: Work, base_url: str) -> None:
        """Fetch what is wanted, with all that it depends on, and publish it beside what is there.

        `base_url` is where the mirror will be, for Galaxy's documents; where it is "", that of the last time holds.
        """
        with tempfile.TemporaryDirectory() as name:
            scratch = Path(name)
            ready = self._fetched(wanted, work, scratch)
            with alone(self.root):
                for kind, each in ready:
                    self._add(kind, each, work, scratch)
                self.write_galaxy(base_url)

    def merge(self, other: ContentMirror, say: Callable[[str], None]) -> None:
        """Publish what another mirror holds, beside what is there. Raise ContentError if that mirror is damaged."""
        fault = next(other.faults(), None)
        if fault is not None:
            raise ContentError.of("damaged", f"{other.root} is damaged: {fault}", help="build that mirror anew")
        with alone(self.root):
            for index in other.indexes():
                self._merge(index, self.root / index.parent.relative_to(other.root), say)
            self.write_galaxy("")

    def _merge(self, index: Path, directory: Path, say: Callable[[str], None]) -> None:
        versions = read_index(read_document(index), str(index), any_version=True)
        for version in versions:
            document = read_document(index.with_name(f"{version}.json"))
            source = index.with_name(unquote(read_packages(document, str(index))[PLATFORM].url))
            target = directory / source.name
            if not target.exists():
                copy_file(source, target)
                say(f"added {directory.relative_to(self.root / CONTENT)} {version}")
            elif sha256_of(source) != sha256_of(target):
                message = f"{source} differs from {target}, which is published"
                raise ContentError.of("changed-archive", message, help="locks hold the old hashes: keep one of them")
            write_document(directory / f"{version}.json", document)
        own = directory / "index.json"
        before = read_index(read_document(own), str(own), any_version=True) if own.is_file() else []
        write_document(own, index_document(dict.fromkeys([*before, *versions])))

    def prune(self, keep: int, say: Callable[[str], None]) -> None:
        """Leave the newest `keep` versions of each role and collection; indexes forget the others before they go."""
        with alone(self.root):
            gone: list[tuple[Path, str]] = []
            for index in self.indexes():
                versions = sorted(read_index(read_document(index), str(index), any_version=True), key=_order)
                old = versions[: max(0, len(versions) - keep)]
                if old:
                    write_document(index, index_document(versions[len(old) :]))
                    gone += [(index, version) for version in old]
            self.write_galaxy("")
            for index, version in gone:
                self._remove(index, version)
                say(f"removed {index.parent.relative_to(self.root / CONTENT)} {version}")

    def _remove(self, index: Path, version: str) -> None:
        path = index.with_name(f"{version}.json")
        package = read_packages(read_document(path), str(path)).get(PLATFORM)
        path.unlink(missing_ok=True)
        if package is not None and "/" not in unquote(package.url):
            index.with_name(unquote(package.url)).unlink(missing_ok=True)
        namespace, name = index.parts[-3:-1]
        shutil.rmtree(
            self.root / CONTENT / f"api/v3/collections/{namespace}/{name}/versions/{version}", ignore_errors=True
        )

    def indexes(self) -> list[Path]:
        """Return the indexes of all roles and collections."""
        root = self.root / CONTENT
        return [path for kind in Kind for path in sorted(root.glob(f"{kind}s/*/*/*/index.json"))]

    def write_galaxy(self, base_url: str) -> None:
        """Write the documents that `ansible-galaxy` asks for; nothing where no base URL was ever named."""
        root = self.root / CONTENT
        before: Any = read_document(root / _API) if (root / _API).is_file() else {}
        url = base_url or str(before.get("base_url") or "")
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
        """Yield what is wrong: documents, and archives against the hashes that they list."""
        for path in self.indexes():
            try:
                yield from self._faults(path)
            except ContentError as error:
                yield str(error)

    def _faults(self, index: Path) -> Iterator[str]:
        for version in read_index(read_document(index), str(index), any_version=True):
            path = index.with_name(f"{version}.json")
            package = read_packages(read_document(path), str(path)).get(PLATFORM)
            archive = index.parent / unquote(package.url) if package else None
            if package is None or archive is None or not archive.is_file():
                yield f"{path} has no archive"
            elif f"zh:{sha256_of(archive)}" not in package.hashes:
                yield f"{archive} is not what {path} lists"

    def _fetched(self, wanted: Sequence[Wanted], work: Work, scratch: Path) -> list[tuple[Kind, Ready]]:
        ready: list[tuple[Kind, Ready]] = []
        choosers = {
            Kind.COLLECTION: Collections(work, scratch / "none", ()).choose,
            Kind.ROLE: Roles(work, scratch / "none").choose,
        }
        for kind, choose in choosers.items():
            parts = [each for each in wanted if each.kind is kind]
            (scratch / kind).mkdir()
            ready += [(kind, each) for each in choose(parts, {}, scratch / kind, frozen=False)[0]]
        return ready

    def _add(self, kind: Kind, ready: Ready, work: Work, scratch: Path) -> None:
        name, version = ready.locked.name, ready.locked.version
        if name.count(".") != 1:
            message = f"the role {name} has no owner, by which a mirror could name it"
            raise ContentError.of("role-name", message, help=f"give it a name with one: `name: OWNER.{name}`")
        if not is_tag(version) or version == "-":
            message = f"the {kind} {name} has no version that a mirror could list: '{version}'"
            raise ContentError.of("role-version", message, help="name one with `version:`")
        address = work.sources.address(name)
        directory = self.root / directory_of(kind, address)
        source = ready.archive or pack_role(ready.directory, scratch / f"{name}-{version}.tar.gz")
        between = "-" if kind is Kind.COLLECTION else "."
        target = directory / f"{address.namespace}{between}{address.name}-{version}.tar.gz"
        if not target.exists():
            copy_file(source, target)
            work.say(f"added {kind} {address} {version}")
        elif sha256_of(source) != sha256_of(target):
            message = f"{kind} {address} {version} differs from {target}, which is published"
            raise ContentError.of("changed-archive", message, help="locks hold the old hashes: publish a new version")
        hashes = (f"zh:{sha256_of(target)}", *(each for each in ready.locked.hashes if each.startswith("h1:")))
        document = packages_document({PLATFORM: Package(quote(target.name, safe="+~"), hashes)})
        if kind is Kind.COLLECTION:
            document |= {"dependencies": dict(ready.dependencies), "signatures": list(ready.signatures)}
        write_document(directory / f"{version}.json", document)
        index = directory / "index.json"
        before = read_index(read_document(index), str(index), any_version=True) if index.is_file() else []
        write_document(index, index_document(dict.fromkeys([*before, version])))

    def _published(self) -> Iterator[_Published]:
        """Yield all versions, those of the usual host first, so that they win where names meet."""
        root = self.root / CONTENT
        for index in sorted(self.indexes(), key=lambda path: path.relative_to(root).parts[1] != DEFAULT_HOST):
            kind, host, namespace, name = index.relative_to(root).parts[:4]
            address = address_of(f"{namespace}.{name}", host)
            for version in read_index(read_document(index), str(index), any_version=True):
                path = index.with_name(f"{version}.json")
                archive = _archive(address, version, read_document(path), path, root)
                if archive is not None:
                    yield _Published(Kind(kind.removesuffix("s")), address, archive)


def _order(version: str) -> tuple[Any, ...]:
    """Return what versions are ordered by: semantic ones after other tags."""
    if is_version(version):
        return 1, Version(version).key, version
    words = re.split(r"[.-]", version.removeprefix("v"))
    return 0, tuple((1, int(word), "") if word.isdecimal() else (0, 0, word) for word in words), version


def _archive(address: Address, version: str, document: Any, path: Path, root: Path) -> Archive | None:
    package = read_packages(document, str(path)).get(PLATFORM)
    if package is None:
        return None
    file = path.with_name(unquote(package.url))
    status = file.stat()
    sha256 = next((each[3:] for each in package.hashes if each.startswith("zh:")), "")
    needs, signatures = document.get("dependencies"), document.get("signatures")
    return Archive(
        str(address), version, file.relative_to(root).as_posix(), sha256, status.st_size, status.st_mtime,
        {str(key): str(value) for key, value in needs.items()} if is_map(needs) else {},
        tuple(map(str, signatures)) if is_list(signatures) else (),
    )  # fmt: skip
