"""Choosing roles and their dependencies: each is fetched, unpacked and checked in a scratch directory."""

from __future__ import annotations

import datetime as dt
import json
import shutil
from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError, NotFoundError
from pyplay.content.installed import INFO
from pyplay.content.lock import COMMIT, INSTALLED, NO_VERSION, Locked
from pyplay.content.lock_update import not_locked
from pyplay.content.metadata import remove_bytecode, role_dependencies, role_root, sha256_of, tree_hash
from pyplay.content.names import Kind, Origins, Requirement
from pyplay.content.requirements import checked
from pyplay.content.unpack import unpack
from pyplay.content.work import Staged, check_announced, side_by_side
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from pyplay.content.installed import Installed
    from pyplay.content.work import FetchContext


class Roles:
    """Chooses roles and fetches them into `scratch`. `locked` and `installed` are by name."""

    def __init__(
        self, work: FetchContext, scratch: Path, locked: Mapping[str, Locked], installed: Mapping[str, Installed]
    ) -> None:
        self._work, self._scratch, self._locked, self._installed = work, scratch / "roles", locked, installed

    def choose(self, wanted: Sequence[Requirement]) -> tuple[list[Staged], list[Locked]]:
        """Return the roles to install, and the lock entries of those that stay. A name's first requirement wins."""
        fetched: list[Staged] = []
        kept: list[Locked] = []
        seen: dict[str, Requirement] = {}
        while level := [seen.setdefault(each.name, each) for each in wanted if each.name not in seen]:
            wanted = []
            for each, role in zip(level, side_by_side(self._role, level), strict=True):
                directory = role.directory if isinstance(role, Staged) else self._installed[each.name].path
                needs = role_dependencies(directory) if self._work.options.dependencies else []
                wanted += [checked(replace(need, origin=each.origin)) for need in needs]
                if isinstance(role, Staged):
                    fetched.append(replace(role, dependencies={need.name: need.version for need in needs}))
                else:
                    self._work.say(f"{each.name} is already installed")
                    kept.append(role)
        return fetched, kept

    def _role(self, wanted: Requirement, position: tuple[int, int]) -> Staged | Locked:
        """Return the fetched role, or only its lock entry if the installed one stays."""
        locked, old = self._entry(wanted), self._installed.get(wanted.name)
        if old is None or self._work.options.upgrade:
            return self._fetch(wanted, locked, position)
        content_hash = tree_hash(old.path, leave_out=INFO.as_posix())
        if wanted.name in self._locked:
            if locked and locked.source == INSTALLED and not (old.path / INFO).exists():
                return locked  # a working copy, which its owner edits
            same = locked and (old.version or NO_VERSION) == locked.version and content_hash in locked.hashes
            return locked if locked and same and not locked.is_local else self._fetch(wanted, locked, position)
        if wanted.version not in {"", old.version}:
            message = f"the role {wanted.name} is already installed at version {old.version or 'unknown'}"
            raise ContentError.of("other-version", message, wanted.origin, help="use --force to replace it")
        if self._work.project and not self._work.options.offline and (old.path / INFO).exists():
            with suppress(NotFoundError):  # lock what the source has: the installed files may have been edited
                same_version = replace(wanted, version=old.version) if wanted.type is Origins.GALAXY else wanted
                entry = self._fetch(same_version, None, position).locked
                self._work.warn_if_edited(entry, content_hash)
                return entry
        return Locked(Kind.ROLE, old.name, old.version or NO_VERSION, INSTALLED, (content_hash,))

    def _entry(self, wanted: Requirement) -> Locked | None:
        """Return the lock entry that meets the requirement. Raises ContentError if --frozen finds none."""
        entry = self._locked.get(wanted.name)
        if entry and wanted.version in {"", entry.version}:
            by_name = wanted.type is Origins.GALAXY
            if entry.by_name if by_name else entry.place in {INSTALLED, self._work.source_of(wanted)}:
                return entry
        if self._work.options.frozen:
            has = f"has {entry.version} from {entry.place}" if entry else "does not have it"
            raise not_locked(f"the role {wanted.name} is new or changed, but the lock {has}", wanted.origin)
        return None

    def _fetch(self, wanted: Requirement, locked: Locked | None, position: tuple[int, int]) -> Staged:
        scratch = self._scratch / wanted.name
        scratch.mkdir(parents=True)
        directory, target = scratch / wanted.name, scratch / f"{wanted.name}.tar.gz"
        if wanted.type is Origins.GALAXY:
            version = locked.version if locked and locked.version != NO_VERSION else wanted.version
            return self._served(replace(wanted, version=version), target, directory, position)
        if locked and (archive := self._work.mirrored(locked, target, position)):
            return _ready(wanted.name, locked.version, locked.source, directory, archive)
        version, source, archive = wanted.version, self._work.source_of(wanted), None
        if wanted.type is Origins.GIT:
            commit = self._work.clone(wanted, locked.commit if locked else "", directory)
            version, source = version or commit, source + COMMIT + commit
        elif wanted.type is Origins.DIR:
            shutil.copytree(wanted.place, directory, symlinks=True, ignore=shutil.ignore_patterns(".git", ".hg"))
        else:
            stored = self._work.stored(Kind.ROLE, wanted.name, version) if wanted.type is Origins.URL else None
            archive = stored or self._work.get(wanted, target, position)
        return _ready(wanted.name, version, source, directory, archive)

    def _served(self, wanted: Requirement, target: Path, directory: Path, position: tuple[int, int]) -> Staged:
        work, name = self._work, wanted.place or wanted.name
        server, release = work.sources.role(name, wanted.version)
        archive = work.stored(Kind.ROLE, name, release.version) or work.fetch(server, release, target, position)
        ready = _ready(wanted.name, release.version, server.url, directory, archive)
        check_announced(ready, release)
        return replace(ready, served_as=name)


def _ready(name: str, version: str, source: str, directory: Path, archive: Path | None) -> Staged:
    """Return the role in `directory`, unpacking `archive` there first if there is one."""
    if archive:
        unpack(archive, directory)
    root = role_root(directory)
    remove_bytecode(root)
    hashes = (tree_hash(root, leave_out=INFO.as_posix()), *([f"zh:{sha256_of(archive)}"] if archive else []))
    return Staged(Locked(Kind.ROLE, name, version or NO_VERSION, source, hashes), root, archive)


def write_info(root: Path, version: str) -> None:
    """Record the installed version and date in the role at `root`, as `ansible-galaxy` does."""
    now = dt.datetime.now(dt.UTC).strftime("%a %d %b %Y %H:%M:%S")
    path = root / INFO
    if path.is_symlink() or path.parent.is_symlink() or path.is_dir() or path.parent.is_file():
        raise ContentError.of(
            "hostile-archive", f"{INFO} is not a regular file in this role", help="report this to its author"
        )
    path.parent.mkdir(exist_ok=True)
    quoted = json.dumps("" if version == NO_VERSION else version)
    path.write_text(f"install_date: '{now}'\nversion: {quoted}\n", encoding="utf-8")
