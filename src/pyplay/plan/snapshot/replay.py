"""During an apply, answer reads of the controller's files and environment with what the plan recorded.

`Replay` is installed in `base/source/inputs.py`, through which all these reads go. So a template that is edited after
the review does not reach a host.

These reads are not replayed:

- files that the apply itself writes, so that a file which one task fetches reaches the next;
- credentials, which are read under the replay key `LIVE`;
- the environment inside a lookup that has no recorded result, which runs under `NESTED`.

A rollback replays a revision, while the checkout holds a newer one. So it reads a path that the revision lacks only if
that has not changed since.
"""

# ruff: noqa: PTH110, PTH112, PTH116, PTH118, PTH120, PTH208  # paths stay as users wrote them

from __future__ import annotations

import errno
import os
import time
from contextlib import suppress
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.plan.model.snapshot import (
    CONTENT,
    LISTING,
    OF_PATHS,
    OUTPUT,
    STAT,
    SUPPLIED,
    VARIABLE,
    Failure,
    LargeFile,
    Snapshot,
    file_digest,
    records_of,
)
from pyplay.plan.snapshot.replay_keys import CURRENT, LIVE, NESTED
from pyplay.plan.snapshot.view import SnapshotView

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.base.source.inputs import Question

_ABSENT = Failure(errno.ENOENT)


class _Fingerprint(NamedTuple):
    """Values that change whenever a path does. All are 0 for a missing path."""

    changed_ns: int = 0
    inode: int = 0
    size: int = 0


class Replay(SnapshotView):
    """Answers reads from `snapshot`.

    `writes_here` is true if the plan has tasks that write files on the controller. Paths that change during the apply
    are then read from disk.

    For a large file, the snapshot holds only a digest. Raises AuthorError if such a file has changed.
    """

    def __init__(self, snapshot: Snapshot, *, writes_here: bool) -> None:
        super().__init__(snapshot)
        self._projects = tuple(os.path.join(directory, "") for directory in (*snapshot.projects, *snapshot.roles))
        self._planned_ns = int(snapshot.began.timestamp() * 1e9)
        self._supplied = {os.path.join(place, ""): since for place, since in records_of(self.records, SUPPLIED)}
        self._started_ns = time.time_ns()
        self._writes_here = writes_here
        # Note how the paths look before the first task, to tell the apply's own changes from earlier ones.
        watched = self.records if writes_here else {}
        self._fingerprints = {path: _fingerprint(path) for path in dict(records_of(watched, *OF_PATHS))}
        self._names = {path: _names(path) for path, _ in records_of(watched, LISTING)}
        for path, content in records_of(self.records, CONTENT):
            if isinstance(content, LargeFile):
                self._fingerprints[path] = _fingerprint(path)
                self._check_large_file(path, content.digest)

    def _check_large_file(self, path: str, digest: str) -> None:
        with suppress(OSError):
            if file_digest(path) == digest:
                return
        if self._supplied:
            raise _newer_error(path)
        message = f"{path} is too large to store in the plan, and changed after planning"
        raise AuthorError.of("plan-source", f"{message}; restore it, or make a new plan")

    def _of_path(self, kind: str, path: str, function: Callable[[str], Any]) -> Any:
        """Return the plan's record of this `kind` of read for `path`, or None to read from disk."""
        del function
        if path and f"{kind} {path}" not in self.records:
            path = os.path.normpath(path)
        record = self.records.get(f"{kind} {path}")
        if record is None:
            return self._unrecorded(kind, path)
        if path not in self._fingerprints or _fingerprint(path) == self._fingerprints[path]:
            return record
        if not self._writes_here:  # then only large files are watched
            raise _stale_error(path)
        # List what the plan saw, with only the apply's own additions and deletions.
        if kind == LISTING and not isinstance(record, Failure) and os.path.isdir(path):
            names = _names(path)
            deleted_names = self._names[path] - names
            changed_names = {name for name in names if self._is_changed_by_apply(os.path.join(path, name))}
            return sorted((set(record) - deleted_names) | changed_names)
        return None

    def _unrecorded(self, kind: str, path: str) -> Failure | None:
        """Handle a read that the plan did not make. Return a Failure, or None to read from disk.

        Raises OSError for a file of the project that has changed since the plan, and AuthorError in a rollback.
        """
        if kind not in (STAT, LISTING, CONTENT) or CURRENT.get() is LIVE or self._is_changed_by_apply(path):
            return None
        if f"{OUTPUT} {path}" in self.records:
            return None
        if absent := self._absent_ancestor(path):
            return None if self._is_changed_by_apply(absent) else _ABSENT
        if "/ansible_collections/" in path:  # each CI job reinstalls them, so they are always newer than the plan
            return None
        if kind != STAT or not os.path.isdir(path):
            self._check_as_in_revision(path)
        is_source = path.startswith(self._projects) or f"{STAT} {path}" in self.records
        if kind == CONTENT and is_source and _fingerprint(path).changed_ns > self._planned_ns:
            raise _stale_error(path)
        return None

    def _check_as_in_revision(self, path: str) -> None:
        """Raise AuthorError if `path` belongs to a revision, and may have been changed, added or deleted since.

        An OSError would not do: a search takes that for a missing file, and continues with the next.
        """
        since = next((since for place, since in self._supplied.items() if f"{path}/".startswith(place)), None)
        if since is None:
            return
        existing = path
        while not os.path.lexists(existing):  # a deletion changes the parent directory
            existing = os.path.dirname(existing)
        if _fingerprint(existing).changed_ns > since and not self._is_changed_by_apply(existing):
            raise _newer_error(path)

    def _absent_ancestor(self, path: str) -> str:
        """If `path` or one of its parents did not exist when the plan was made, return that path.

        Otherwise return "".
        """
        while True:
            parent, name = os.path.split(path)
            stat_result = self.records.get(f"{STAT} {path}")
            parent_listing = self.records.get(f"{LISTING} {parent}")
            if stat_result is not None or not name:
                return path if stat_result == _ABSENT else ""
            if isinstance(parent_listing, list):
                return "" if name in parent_listing else path
            path = parent

    def _is_changed_by_apply(self, path: str) -> bool:
        return self._writes_here and _fingerprint(path).changed_ns >= self._started_ns

    def planned_content(self, path: str) -> bytes | None:
        """If the apply has written or deleted the file `path`, return what the plan had there. Otherwise None."""
        if path in self._fingerprints:
            is_changed = _fingerprint(path) != self._fingerprints[path]
        else:
            is_changed = self._is_changed_by_apply(path)
        record = self.records.get(f"{CONTENT} {path}")
        return (record if isinstance(record, bytes) else b"") if is_changed else None

    def _variable(self, name: str) -> str | None:
        value = os.environ.get(name)
        return value if CURRENT.get() in (LIVE, NESTED) else self.records.get(f"{VARIABLE} {name}", value)

    def _answered(self, question: Question, key: str, value: Any) -> None:
        """Record nothing. A value that the plan did not record is computed afresh, as in a plain run."""


def _fingerprint(path: str) -> _Fingerprint:
    """Return the fingerprint of `path`. For a link, it covers both the link and its target."""
    try:
        link = os.lstat(path)
        stat_result = os.stat(path) if os.path.exists(path) else link
    except (OSError, ValueError):
        return _Fingerprint()
    return _Fingerprint(max(link.st_ctime_ns, stat_result.st_ctime_ns), stat_result.st_ino, stat_result.st_size)


def _names(path: str) -> set[str]:
    try:
        return set(os.listdir(path))
    except OSError:
        return set()


def _stale_error(path: str) -> OSError:
    return OSError(
        errno.ESTALE, "the file is not stored in the plan, and changed after planning; make a new plan", path
    )


def _newer_error(path: str) -> AuthorError:
    message = f"{path} is not stored in the revision, and may have changed since"
    return AuthorError.of("plan-source", message, help="check that revision out, and apply it with --prune")
