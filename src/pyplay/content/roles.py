"""Choosing roles and what they depend on: each is fetched, unpacked and checked in a scratch directory."""

from __future__ import annotations

import datetime as dt
import shutil
from typing import TYPE_CHECKING

from pyplay.content import installed as there
from pyplay.content.faults import ContentError
from pyplay.content.git import clone
from pyplay.content.lock import Locked
from pyplay.content.metadata import role_dependencies, role_root, sha256_of, tree_hash
from pyplay.content.names import Kind, Origins, Wanted, is_role_name
from pyplay.content.unpack import unpack
from pyplay.content.work import COMMIT, FROM_GIT, Ready, check_announced
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from pyplay.content.work import Locks, Work


class Roles:
    """Chooses roles that are to be installed below `root`."""

    def __init__(self, work: Work, root: Path) -> None:
        self._work, self._root = work, root

    def choose(
        self, wanted: Sequence[Wanted], locks: Locks, scratch: Path, *, frozen: bool
    ) -> tuple[list[Ready], list[Locked]]:
        """Return what was fetched into `scratch`, and what the lock says of what is installed already.

        With `frozen`, only what `locks` hold is taken.
        """
        present = {each.name: each for each in there.roles([self._root])}
        ready: dict[str, Ready] = {}
        here: dict[str, Locked] = {}
        waiting = list(wanted)
        while waiting:
            each = waiting.pop(0)
            if each.name in ready or each.name in here:
                continue
            locked = locks.get((Kind.ROLE, each.name))
            if frozen and locked is None:
                message = f"the role {each.name} is not in the lock"
                raise ContentError.of(
                    "not-locked", message, each.origin, help="run `pyplay install -r` once without --frozen"
                )
            if self._is_there(each, present, locked):
                self._work.say(f"{each.name} is there already")
                old = present[each.name]
                here[each.name] = locked or Locked(
                    Kind.ROLE, old.name, old.version or "-", "installed", (_role_hash(old),)
                )
                directory = old.path
            else:
                if each.name in present and not (self._work.options.force or self._work.options.upgrade or locked):
                    message = f"the role {each.name} is there in version {present[each.name].version or 'unknown'}"
                    raise ContentError.of("other-version", message, each.origin, help="--force replaces it")
                ready[each.name] = self._role(each, scratch / f"role{len(ready)}", locked)
                directory = ready[each.name].directory
            if self._work.options.dependencies:
                waiting += [replace(need, origin=each.origin) for need in role_dependencies(directory)]
        return list(ready.values()), list(here.values())

    def _is_there(self, wanted: Wanted, present: Mapping[str, there.Installed], locked: Locked | None) -> bool:
        old = present.get(wanted.name)
        if old is None or self._work.options.force or self._work.options.upgrade:
            return False
        if locked is not None:
            return old.version == locked.version and _role_hash(old) in locked.hashes
        return not wanted.version or old.version == wanted.version

    def _role(self, wanted: Wanted, scratch: Path, locked: Locked | None) -> Ready:
        if not is_role_name(wanted.name):
            raise ContentError.of("requirements", f"'{wanted.name}' is no name of a role", wanted.origin)
        scratch.mkdir()
        unpacked, archive = scratch / "unpacked", scratch / "role.tar.gz"
        if wanted.type is Origins.GALAXY:
            return self._served(wanted, archive, unpacked, locked)
        version, source = wanted.version, wanted.place
        if wanted.type is Origins.GIT:
            self._work.check_online(wanted)
            self._work.say(f"cloning {wanted.place}")
            pinned = locked.source.partition(COMMIT)[2] if locked else ""
            commit = clone(wanted.place, pinned or version, unpacked)
            source, version = f"{FROM_GIT}{wanted.place}{COMMIT}{commit}", version or commit
        elif wanted.type is Origins.DIR:
            shutil.copytree(wanted.place, unpacked, symlinks=True)
        else:
            self._work.get(wanted, archive)
            return _unpacked(wanted.name, version, source, archive, unpacked)
        root = role_root(unpacked)
        return _ready(wanted.name, version, source, root, (tree_hash(root),), None)

    def _served(self, wanted: Wanted, archive: Path, unpacked: Path, locked: Locked | None) -> Ready:
        sources, name = self._work.sources, wanted.place or wanted.name
        server, release = sources.role(name, locked.version if locked else wanted.version)
        own = self._work.archive(Kind.ROLE, sources.address(name), release.version)
        if own is None:
            self._work.fetch(release, server, archive)
        ready = _unpacked(wanted.name, release.version, server.url, own or archive, unpacked)
        check_announced(ready, release)
        return ready


def _unpacked(name: str, version: str, source: str, archive: Path, directory: Path) -> Ready:
    unpack(archive, directory)
    root = role_root(directory)
    return _ready(name, version, source, root, (f"zh:{sha256_of(archive)}", tree_hash(root)), archive)


def _ready(  # noqa: PLR0917  # what the lock says
    name: str, version: str, source: str, root: Path, hashes: tuple[str, ...], archive: Path | None
) -> Ready:
    return Ready(Locked(Kind.ROLE, name, version or "-", source, hashes), root, version or "-", archive)


def write_info(root: Path, version: str) -> None:
    """Note in the role at `root` what was installed, and when, as `ansible-galaxy` does."""
    now = dt.datetime.now(dt.UTC).strftime("%a %d %b %Y %H:%M:%S")
    path = root / there.INFO
    path.parent.mkdir(exist_ok=True)
    if path.is_symlink() or path.parent.is_symlink():
        raise ContentError.of("hostile-archive", f"{there.INFO} is a link in this role", help="tell its author")
    path.write_text(f"install_date: '{now}'\nversion: '{'' if version == '-' else version}'\n", encoding="utf-8")


def _role_hash(each: there.Installed) -> str:
    return tree_hash(each.path, leave_out=there.INFO.as_posix())
