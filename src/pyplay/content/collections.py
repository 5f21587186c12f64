"""Choosing collections: versions by the resolver, then each fetched, unpacked and checked in a scratch directory."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.content import installed as there
from pyplay.content.faults import ContentError
from pyplay.content.git import clone
from pyplay.content.lock import Locked
from pyplay.content.metadata import (
    FILES,
    MANIFEST,
    check_files,
    read_collection,
    remove_unlisted,
    sha256_of,
    tree_hash,
)
from pyplay.content.names import Kind, Origins, Wanted
from pyplay.content.pack import pack_collection
from pyplay.content.resolve import ConflictError, Need, resolve
from pyplay.content.signatures import check
from pyplay.content.unpack import unpack
from pyplay.content.versions import ANY, Range
from pyplay.content.work import COMMIT, FROM_GIT, Ready, check_announced
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.content.sources import Sources
    from pyplay.content.work import Locks, Work

_AT_ONCE = 4


class _Index:
    """What the resolver asks: fetched collections, then installed ones (if `content` nothing else), then servers."""

    def __init__(
        self, fixed: Mapping[str, Ready], present: Mapping[str, there.Installed], sources: Sources, *, content: bool
    ) -> None:
        self._fixed, self._present, self._sources, self._content = fixed, present, sources, content

    def versions(self, name: str) -> list[str]:
        if name in self._fixed:
            return [self._fixed[name].shown_version]
        own = [self._present[name].version] if name in self._present else []
        if own and self._content:
            return own
        return list(dict.fromkeys([*own, *self._sources.versions(name)]))

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        if name in self._fixed:
            return read_collection(self._fixed[name].directory).dependencies
        if name in self._present and self._present[name].version == version:
            return read_collection(self._present[name].path).dependencies
        return self._sources.dependencies(name, version)


class Collections:
    """Chooses collections that are to be installed below `root`.

    `search` are all directories in which runs look for collections: what is there already need not be installed again.
    """

    def __init__(self, work: Work, root: Path, search: Sequence[Path]) -> None:
        self._work, self._root, self._search = work, root, search

    def choose(
        self, wanted: Sequence[Wanted], locks: Locks, scratch: Path, *, frozen: bool
    ) -> tuple[list[Ready], list[Locked]]:
        """Return what was fetched into `scratch`, and what the lock says of what is installed already.

        With `frozen`, only what `locks` hold is taken.
        """
        fixed: dict[str, Ready] = {}
        needs: list[Need] = []
        for number, each in enumerate(wanted):
            if each.type is not Origins.GALAXY:
                for ready in self._placed(each, scratch / f"placed{number}", locks, frozen=frozen):
                    fixed[ready.locked.name] = ready
                    needs.append(Need(ready.locked.name, ready.shown_version, "requirements"))
                continue
            if each.server:
                self._work.sources.name_server(each.name, each.server)
            needs.append(Need(each.name, each.version or ANY, str(each.origin or "the command line")))
        present = {} if self._work.options.force else self._present()
        locked = {name: entry.version for (kind, name), entry in locks.items() if kind is Kind.COLLECTION}
        prefer = {**{n: e.version for n, e in present.items() if not self._work.options.upgrade}, **locked}
        if frozen:
            needs = [need for need in needs if need.name in fixed or _met(need, locked)]
            needs += [Need(n, f"=={v}", "the lock") for n, v in locked.items() if n not in fixed]
        versions = self._resolved(needs, fixed, present, prefer, deep=self._work.options.dependencies and not frozen)
        here: list[Locked] = []
        fetch: list[tuple[str, str]] = []
        for name, version in versions.items():
            if name in fixed:
                continue
            if name in present and present[name].version == version and _is_whole(present[name], locks):
                here.append(self._here(present[name], locks))
                self._work.say(f"{name} {version} is there already")
            else:
                fetch.append((name, version))
        with ThreadPoolExecutor(_AT_ONCE) as pool:
            jobs = [
                pool.submit(self._fetch, name, version, scratch, number, len(fetch))
                for number, (name, version) in enumerate(fetch, 1)
            ]
            fetched = [job.result() for job in jobs]
        signatures = {each.name: each.signatures for each in wanted}
        for each in fetched:
            name, version = each.locked.name, each.locked.version
            self._check_signatures(each, signatures.get(name, ()), each.signatures)
        return [*fixed.values(), *fetched], here

    def _resolved(
        self, needs: list[Need], fixed: Mapping[str, Ready], present: Mapping[str, there.Installed],
        prefer: Mapping[str, str], *, deep: bool,
    ) -> dict[str, str]:  # fmt: skip
        """Return the versions to install. If what is installed meets everything, no server is asked."""

        def ask(*, content: bool) -> dict[str, str]:
            index = _Index(fixed, present, self._work.sources, content=content)
            return resolve(needs, index, prefer=prefer, pre=self._work.options.pre, dependencies=deep)

        if present and not self._work.options.upgrade:
            try:
                return ask(content=True)
            except ConflictError:
                pass
        return ask(content=False)

    def _present(self) -> dict[str, there.Installed]:
        found: dict[str, there.Installed] = {}
        for each in there.collections([self._root, *self._search]):
            if each.version and each.name not in found:
                found[each.name] = each
        return found

    def _here(self, each: there.Installed, locks: Locks) -> Locked:
        """Return the lock's line of an installed collection: as it stands there, else by its content."""
        known = locks.get((Kind.COLLECTION, each.name))
        if known is not None and known.version == each.version:
            return known
        source = self._work.sources.known_home(each.name) or "installed"
        return Locked(Kind.COLLECTION, each.name, each.version, source, (tree_hash(each.path),))

    def _fetch(self, name: str, version: str, scratch: Path, number: int, count: int) -> Ready:  # one job
        release, server = self._work.sources.release(name, version), self._work.sources.server(name)
        archive = self._work.archive(Kind.COLLECTION, self._work.sources.address(name), version)
        if archive is None:
            archive = scratch / f"{name}-{version}.tar.gz"
            self._work.fetch(release, server, archive, number=number, count=count)
        ready = self._unpacked(archive, scratch / f"{name}-{version}", server.url, expected=(name, version))
        check_announced(ready, release)
        return replace(ready, signatures=release.signatures)

    def _unpacked(self, archive: Path, directory: Path, source: str, expected: tuple[str, str] | None = None) -> Ready:
        hashes = f"zh:{sha256_of(archive)}"
        unpack(archive, directory)
        archive_name = archive.name
        if not (directory / MANIFEST).is_file() or not (directory / FILES).is_file():
            message = f"{archive_name} is no collection: it has no {MANIFEST} and {FILES}"
            raise ContentError.of("no-collection", message, help="build one with `pyplay install build DIRECTORY`")
        remove_unlisted(directory)
        faults = check_files(directory)
        if faults:
            message = f"{archive_name} does not hold what it says: {'; '.join(faults[:5])}"
            raise ContentError.of("wrong-hash", message, help="download it again, or build it again")
        info = read_collection(directory)
        if expected and (info.name, info.version) != expected:
            message = f"{archive_name} holds {info.name} {info.version}"
            raise ContentError.of("wrong-content", message, help="tell who keeps the server")
        entry = Locked(Kind.COLLECTION, info.name, info.version, source, (hashes, tree_hash(directory)))
        return Ready(entry, directory, info.version, archive, info.dependencies)

    def _placed(self, wanted: Wanted, scratch: Path, locks: Locks, *, frozen: bool) -> list[Ready]:
        """Fetch a collection from where the requirement says: the version is known only then."""
        scratch.mkdir()
        if wanted.type in {Origins.FILE, Origins.URL}:
            archive = scratch / "collection.tar.gz"
            self._work.get(wanted, archive)
            ready = [self._unpacked(archive, scratch / "unpacked", wanted.place)]
        else:
            ready = self._built(wanted, scratch, locks, frozen=frozen)
        for each in ready:
            self._check_placed(wanted, each)
            self._check_signatures(each, wanted.signatures, ())
        return ready

    def _check_signatures(self, ready: Ready, named: Sequence[str], served: Sequence[str]) -> None:
        check(ready.locked.name, ready.directory, named, served, keys=self._work.options.keys, web=self._work.web)

    def _check_placed(self, wanted: Wanted, ready: Ready) -> None:
        if wanted.name and wanted.name != ready.locked.name:
            message = f"{wanted.place} holds {ready.locked.name}, not {wanted.name}"
            raise ContentError.of("wrong-content", message, wanted.origin, help="correct the name or the place")
        if wanted.type is Origins.GIT or not wanted.version:
            return
        try:
            fits = ready.shown_version in Range(wanted.version)
        except ValueError as error:
            raise ContentError.of("requirements", f"{wanted.place}: {error}", wanted.origin) from error
        if not fits:
            message = f"{wanted.place} holds version {ready.shown_version}, not {wanted.version}"
            raise ContentError.of("wrong-content", message, wanted.origin, help="correct the version or the place")

    def _built(self, wanted: Wanted, scratch: Path, locks: Locks, *, frozen: bool) -> list[Ready]:
        source, commit = wanted.place, ""
        if wanted.type is Origins.GIT:
            self._work.check_online(wanted)
            source = FROM_GIT + wanted.place + (f"#{wanted.subdirectory}" if wanted.subdirectory else "")
            known = [each for each in locks.values() if each.source.partition(COMMIT)[0] == source] if frozen else []
            pinned = known[0].source.partition(COMMIT)[2] if known else wanted.version
            self._work.say(f"cloning {wanted.place}")
            commit = clone(wanted.place, pinned, scratch / "clone")
            root = scratch / "clone" / wanted.subdirectory
            if not root.resolve().is_relative_to((scratch / "clone").resolve()):
                raise ContentError.of("bad-url", f"{wanted.subdirectory} leads out of {wanted.place}", wanted.origin)
        else:
            root = Path(wanted.place)
        roots = [root] if (root / "galaxy.yml").exists() or (root / MANIFEST).exists() else _below(root)
        if not roots:
            raise ContentError.of(
                "no-collection", f"{wanted.place} holds no collection: there is no galaxy.yml", wanted.origin,
                help="name the directory that has it, #/DIRECTORY behind the URL of a repository",
            )  # fmt: skip
        ready: list[Ready] = []
        for number, each in enumerate(roots):
            archive = pack_collection(each, scratch / f"built{number}")
            one = self._unpacked(archive, scratch / f"unpacked{number}", source)
            entry = replace(one.locked, source=f"{source}{COMMIT}{commit}" if commit else source)
            ready.append(replace(one, locked=entry))
        return ready


def _is_whole(each: there.Installed, locks: Locks) -> bool:
    """Whether an installed collection is what the lock says, if that says anything of it."""
    known = locks.get((Kind.COLLECTION, each.name))
    return known is None or known.version != each.version or tree_hash(each.path) in known.hashes


def _below(root: Path) -> list[Path]:
    return sorted({path.parent for depth in ("*", "*/*") for path in root.glob(f"{depth}/galaxy.yml")})


def _met(need: Need, locked: Mapping[str, str]) -> bool:
    """Whether the lock has what is needed. Raise ContentError if it does not."""
    version = locked.get(need.name)
    if version is None or version not in Range(need.range):
        has = f"has {version}" if version else "does not have it"
        message = f"{need.by} wants {need.name} {need.range}, the lock {has}"
        raise ContentError.of("not-locked", message, help="run `pyplay install -r` once without --frozen")
    return True
