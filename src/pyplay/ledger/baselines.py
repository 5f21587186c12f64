"""The *baseline* of a machine: the expected state of its watched directories, which all stacks share.

It is a `Manifest`, with names, metadata and keyed digests, but no content. A difference from it that no task manages is
an *unmanaged change*. It is stored in two encrypted documents, so that an apply which changes nothing loads only the
small `Header`. One that was encrypted with another key, or taken from a replaced machine, counts as missing.

Besides files, it has items. Their names do not start with a slash:

    user:NAME, user:NAME:ATTRIBUTE    a user, and each field of its line in /etc/passwd
    shadow:NAME:ATTRIBUTE             its password and expiry
    group:NAME, gshadow:NAME          a group
    member:USER:GROUP                 a membership
    key:FILE#FINGERPRINT              an authorized key
    package:NAME, hold:NAME           an installed package, and its hold
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from typing import NamedTuple

from pyplay.base.source.shapes import JsonObject, is_list
lazy from pyplay.ledger.model import LedgerEntry

ACCOUNT_FILES = {
    "/etc/passwd": "user:",
    "/etc/subuid": "user:",
    "/etc/subgid": "user:",
    "/etc/group": "group:",
    "/etc/shadow": "shadow:",
    "/etc/gshadow": "gshadow:",
}
"""The files whose content is compared by its items, each with the prefix of those."""
ITEM = 0
"""The `FileState.type` of an item."""
_ACCESS = ("type", "mode", "owner", "group")


class FileState(NamedTuple):
    """A file, directory, link or item.

    `content` is a keyed digest of a file's content or a link's target. It is empty if the file could not be read, which
    is then compared by its `version`: its size and modification time. The `version` of a link is its target, that of a
    package its version, and that of a key its user.

    `origin` is `package` for a configuration file that equals its package's, and `local` for one that does not. It is
    `dependency` for a package that nobody has asked for by name, `system` for a system account, and `access` for a
    usable password or the ID of root.

    `jobs` is the digest of a crontab without its header, which has the time of its installation.
    """

    type: int
    mode: int
    owner: int
    group: int
    content: str
    version: str
    origin: str = ""
    jobs: str = ""


class Manifest(NamedTuple):
    """The `files` at and below `roots`. Paths that start with one of `closed`, such as `/etc/ssl/`, are unknown.

    With `/etc/ssl/.`, the directory itself is unknown, too. The root of an item is its prefix, such as `user:`.
    """

    roots: tuple[str, ...]
    closed: tuple[str, ...]
    files: dict[str, FileState]

    def covers(self, path: str) -> bool:
        """Whether it is known if `path` exists."""
        if path.startswith("/"):
            is_inside = any(f"{path}/".startswith(f"{root.rstrip('/')}/") for root in self.roots)
        else:
            is_inside = f"{path.partition(':')[0]}:" in self.roots
        return is_inside and not path.startswith(self.closed) and f"{path}/." not in self.closed

    def differences(self, other: Manifest) -> Iterator[tuple[str, Sequence[str]]]:
        """Yield each path that differs in `other`, with its changed fields. A created or deleted one has a new type."""
        for path in self._unequal_paths(other):
            names = _differences(self.files.get(path), other.files.get(path))
            if (root := ACCOUNT_FILES.get(path)) and root in self.roots and root in other.roots:
                names = [name for name in names if name != "content"]
            if names and self.covers(path) and other.covers(path):
                yield path, names

    def _unequal_paths(self, other: Manifest) -> set[str]:
        return {path for path, _ in self.files.items() ^ other.files.items()}

    def with_all_of(self, now: Manifest) -> Manifest:
        """Return this baseline after everything in `now` was accepted."""
        files = {path: state for path, state in self.files.items() if not now.covers(path)} | now.files
        closed = {path for path in (*self.closed, *now.closed) if not (self.covers(path) or now.covers(path))}
        return Manifest(tuple(sorted({*self.roots, *now.roots})), tuple(sorted(closed)), files)

    def with_some_of(self, now: Manifest, paths: Collection[str]) -> Manifest:
        """Return this baseline after the state that `paths` have in `now` was accepted."""
        files = {path: state for path, state in self.files.items() if path not in paths}
        return self._replace(files=files | {path: now.files[path] for path in paths if path in now.files})

    def after_run(
        self, earlier: Sequence[Manifest], now: Manifest, settled_fields: Callable[[str], Collection[str]]
    ) -> Manifest:
        """Return this baseline after a run, which has found the `earlier` states and has left the state `now`.

        A field follows the run only if the run found it as expected, or if it is among the `settled_fields` of its
        path. So a manual edit stays a difference, even if the run has edited the same file again. But nothing is left
        of it in a file that the run has created or deleted, or in the value of an item that the run has set.
        """
        following = self.with_all_of(now)
        for path in filter(now.covers, filter(self.covers, self._unequal_paths(now))):
            expected, state = self.files.get(path), now.files.get(path)
            found = [manifest.files.get(path) for manifest in earlier if manifest.covers(path)]
            changed = {name for each in found for name in _differences(each, state)}
            if "type" in changed or (changed and expected is not None and expected.type == ITEM):
                continue
            edited = set(_differences(expected, state))
            edited.intersection_update(*(_differences(expected, each) for each in found))
            if changed and all(each and each.origin == "package" for each in (expected, *found)):
                edited.discard("content")  # only an upgrade came before the run's edit
            if edited:
                edited.difference_update(settled_fields(path))
            if state is not None and expected is not None and "type" not in edited:
                if "content" in edited or (not state.content and state.version == expected.version):
                    edited.update(("content", "version", "origin", "jobs"))
                following.files[path] = state._replace(**{name: getattr(expected, name) for name in edited})
            elif edited and expected is None:
                del following.files[path]
            elif edited and expected is not None:
                following.files[path] = expected
        # Items that are new to the baseline must not hide an edit of their file that nobody has accepted.
        hiding = {
            root
            for path, root in ACCOUNT_FILES.items()
            if root not in self.roots and "content" in _differences(following.files.get(path), now.files.get(path))
        }
        return following._replace(roots=tuple(root for root in following.roots if root not in hiding))


def _differences(old: FileState | None, new: FileState | None) -> Sequence[str]:
    if old is None or new is None:
        return () if old is new else ("type",)
    has_same_content = old.content == new.content if old.content and new.content else old.version == new.version
    if old.jobs and new.jobs:
        has_same_content = old.jobs == new.jobs
    names = [name for name in _ACCESS if getattr(old, name) != getattr(new, name)]
    return names if has_same_content else [*names, "content"]


def managed_fields(entry: LedgerEntry | None) -> set[str]:
    """Return the fields of a `FileState` that the tasks of a path's `entry` manage, or are told to ignore."""
    names: set[str] = set()
    for claim in entry.claims if entry else ():
        if not claim.implied:
            ignored = claim.lifecycle.get("ignore_changes")
            names.update(("type", *claim.watched, *(ignored if is_list(ignored) else ())))
    if "all" in names:
        return set(FileState._fields)
    return names | {"content"} if "target" in names else names


def crontab_paths(name: str) -> list[str]:
    """Return where the crontab `name` may be, which is a user or a path."""
    return [name] if name.startswith("/") else [f"/var/spool/cron/{name}", f"/var/spool/cron/crontabs/{name}"]


def source_of(name: str) -> str:
    """Return the file that has the item `name`, or the prefix of a package or hold. A path is its own source."""
    if name.startswith("/"):
        return name
    kind, _, rest = name.partition(":")
    if kind == "key":
        return rest.rpartition("#")[0]
    root = "group:" if kind == "member" else f"{kind}:"
    return next((path for path, each in ACCOUNT_FILES.items() if each == root), root)


class OpenRun(NamedTuple):
    """A run that has scanned a machine before its changes, but not after them. Times are those of the machine.

    Attributes:
        began: When it made the scan.
        skew: How far the machine's clock was ahead of the controller's.
        roots: With `closed`, what the scan covered. See `Manifest`.
        differing: What differed from the baseline already, and so is not the run's work.
        ended: When it ended. None if it is still running, or was killed.
    """

    began: float
    skew: float
    roots: Sequence[str]
    closed: Sequence[str]
    differing: Collection[str]
    ended: float | None = None

    def has_changed(self, path: str, time: float) -> bool:
        """Whether the difference of `path`, which last changed at `time`, is the run's work."""
        if self.ended is None or not self.began <= time <= self.ended:
            return False
        return path not in self.differing and Manifest(tuple(self.roots), tuple(self.closed), {}).covers(path)


class Header(NamedTuple):
    """How a baseline was taken.

    Attributes:
        watched: The values of the setting `watched_directories` that it has been taken for, and the prefixes of items.
        route: The variables that say as which user to read the machine.
        is_root: Whether that user is root.
        binding: With `machine_id`, it tells which machine has answered. See `pyplay.ledger.machines`.
        open_run: The run whose changes the baseline lacks, if any.
    """

    watched: Sequence[str]
    route: JsonObject
    is_root: bool
    binding: str
    machine_id: str
    open_run: OpenRun | None = None
