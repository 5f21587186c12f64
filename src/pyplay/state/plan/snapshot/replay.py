"""During an apply, answer reads of the controller's files and environment with what the plan recorded.

`Replay` is installed in `base/source/inputs.py`, through which all these reads go. So a template that is edited after
the review does not reach a host.

These reads are not replayed:

- files that the apply itself writes, so that a file which one task fetches reaches the next (see `own_writes`);
- credentials, which are read under the replay key `LIVE`;
- the environment inside a lookup that has no recorded result, which runs under `NESTED`.

A file of which the snapshot has only a digest is read from the checkout, or for a revision from git. A rollback replays
a revision, while the checkout holds a newer one. So it reads any other path only if that has not changed since.
"""

# ruff: noqa: PTH110, PTH112, PTH113, PTH116, PTH118, PTH119, PTH120, PTH208  # paths stay as users wrote them

from __future__ import annotations

import errno
import hashlib
import os
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.git import Repositories
from pyplay.state.plan.model.snapshot import (
    COMMIT,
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
    SourceFile,
    file_digest,
    records_of,
)
from pyplay.state.plan.snapshot.own_writes import Author, OwnWrites
from pyplay.state.plan.snapshot.recorder import MAX_FILE
from pyplay.state.plan.snapshot.replay_keys import CURRENT, LIVE, NESTED
from pyplay.state.plan.snapshot.view import SnapshotView

_HOW_TO_CONTINUE = "after an edit, apply again; if a command writes the file, name it there, or untrack and ignore it"
_NOT_IN_PLAN = "is not stored in the plan, and changed after planning"
_NOT_IN_REVISION = "is not stored in the revision, and may have changed since"
HOW_TO_SUPPLY = (
    "put the earlier version into the checkout, or fetch the revision's commit; "
    "otherwise use `pyplay undo`, or apply the earlier project with --prune"
)
_ABSENT = Failure(errno.ENOENT)
_VARIABLE_FOLDERS = frozenset({"group_vars", "host_vars"})


class _Fingerprint(NamedTuple):
    """Values that change whenever a path does. All are 0 for a missing path."""

    changed_ns: int = 0
    inode: int = 0
    size: int = 0


class Replay(SnapshotView):
    """Answers reads from `snapshot`.

    There is a `task_log` if the plan has tasks that write files on the controller. Their files are read from disk.
    `checkouts` are other directories in which to look for a file whose content the snapshot lacks.

    A host must stop if it has read a *disputed* path (see `disputed_lines`). That is one of these:

    - a path that changed during the apply, and whose author in `changed` is unknown. The read got the plan's copy.
    - a file whose content cannot be found. The read failed, but its task may ignore that error.

    For a large file that the plan has read, the snapshot holds only a digest. Raises AuthorError if that has changed.
    """

    def __init__(self, snapshot: Snapshot, task_log: str = "", checkouts: Sequence[str] = ()) -> None:
        super().__init__(snapshot)
        self._checkouts = checkouts
        self._projects = tuple(os.path.join(directory, "") for directory in (*snapshot.projects, *snapshot.roles))
        self._planned_ns = int(snapshot.began.timestamp() * 1e9)
        # Empty unless the snapshot is a revision. For each of the revision's directories, this has a time: a file on
        # disk that has changed after that time may differ from the revision's.
        self._revision_times = {os.path.join(path, ""): ns for path, ns in records_of(snapshot.records, SUPPLIED)}
        self._commits = list(records_of(snapshot.records, COMMIT))
        self._started_ns = time.time_ns()
        self.own_writes = OwnWrites(task_log, snapshot) if task_log else None
        self.changed: dict[str, Author] = {}
        # The project's files that the plan has not read, and of which a revision stores only a digest.
        # When the apply reads one, it moves from `_unread` to `_read` (see `read_sources`).
        unkept = (path for path, source in snapshot.sources.items() if source.digest and not source.is_small)
        self._unread = {path for path in unkept if f"{CONTENT} {path}" not in snapshot.records}
        self.may_lack_files = bool(self._revision_times or self._unread)
        self._lacking: set[str] = set()  # the files whose content could not be found
        self._read: list[str] = []
        self._reported = 0  # how many of `_read` `take_records` has returned
        self._authors: dict[tuple[str, _Fingerprint], Author] = {}
        # Note how the paths look before the first task, to tell the apply's own changes from earlier ones.
        watched = self.records if task_log else {}
        self._fingerprints = {path: _fingerprint(path) for path in dict(records_of(watched, *OF_PATHS))}
        self._names = {path: _names(path) for path, _ in records_of(watched, LISTING)}
        for path, content in records_of(snapshot.records, CONTENT):
            if isinstance(content, LargeFile):
                self._fingerprints[path] = _fingerprint(path)
                self._check_large_file(path, content.digest)

    def _check_large_file(self, path: str, digest: str) -> None:
        with suppress(OSError):
            if file_digest(path) == digest:
                return
        if self._revision_times:
            raise _newer_error(path)
        message = f"{path} is too large to store in the plan, and changed after planning"
        raise AuthorError.of("plan-source", f"{message}; restore it, or make a new plan")

    def _of_path(self, kind: str, path: str, function: Callable[[str], Any]) -> Any:
        """Return the plan's record of this `kind` of read for `path`, or None to read from disk."""
        # `disputed_lines` disguises its question as a read, because a cluster's worker sends reads to the controller.
        if function is _dispute:
            return self._dispute_of(path)
        if path and f"{kind} {path}" not in self.records:
            path = os.path.normpath(path)
        try:
            record = self._record(kind, path)
            if isinstance(record, SourceFile):  # the snapshot has only the file's digest
                record = self.records[f"{kind} {path}"] = self._fetched(path, record.digest)
        except AuthorError, OSError:
            if kind == CONTENT:
                self._lacking.add(os.path.normpath(path))
            raise
        if kind == CONTENT and record is not None:
            self.add_records({path: None})  # note that the apply has read it
        return record

    def _dispute_of(self, path: str) -> tuple[str, ...]:
        """Return why `path` is disputed and what to do about it, or () if it is not disputed."""
        if path in self._lacking and self._revision_times:
            return f"{path} {_NOT_IN_REVISION}", HOW_TO_SUPPLY
        if path in self._lacking:
            return f"{path} {_NOT_IN_PLAN}", "apply the plan in a checkout that has the planned version of the file"
        if self.changed.get(path) is Author.UNKNOWN:
            return f"{path} changed during the apply, but no task is known to have written it", _HOW_TO_CONTINUE
        return ()

    def _fetched(self, path: str, digest: str) -> bytes:
        """Return the content of a file of which the snapshot has only the `digest`. Raises like `_unrecorded`."""
        for content in self._copies(path):
            if hashlib.sha256(content).hexdigest() == digest:
                return content
        if not self._revision_times:
            raise _stale_error(path)
        if _VARIABLE_FOLDERS.isdisjoint(path.split("/")):
            raise _newer_error(path)
        # No run of the revision read this variable file, so it is for other hosts, and must not stop a rollback.
        return Path(path).read_bytes() if os.path.isfile(path) else b""

    def _copies(self, path: str) -> Iterator[bytes]:
        """Yield the file `path` as each checkout has it, and as the commit of a revision has it."""
        relative = os.path.relpath(path, self._directory)
        for copy in (path, *(os.path.join(checkout, relative) for checkout in self._checkouts)):
            with suppress(OSError):
                if os.path.isfile(copy) and os.stat(copy).st_size <= MAX_FILE:
                    yield Path(copy).read_bytes()
        for top, commit in self._commits:
            content = Repositories(top).content_at(commit, path)
            if content is not None:
                yield content

    def take_records(self) -> Mapping[str, Any] | None:
        """Return the sources that have been read since the last call, so that a worker can tell the controller."""
        paths = self._read[self._reported :]
        self._reported += len(paths)
        return dict.fromkeys(paths)

    def add_records(self, records: Mapping[str, Any]) -> None:
        """Note the sources that this process or another has read."""
        paths = self._unread.intersection(records)
        self._unread -= paths
        self._read += paths

    def read_sources(self, is_selected: Callable[[str], bool]) -> Iterator[bytes]:
        """Yield the contents of the selected files that the apply has read, but its plan has not."""
        for path in filter(is_selected, self._read):
            record = self.records[f"{CONTENT} {path}"]
            with suppress(OSError, AuthorError):  # a later task has replaced the file
                yield self._fetched(path, record.digest) if isinstance(record, SourceFile) else record

    def _record(self, kind: str, path: str) -> Any:
        """Return the plan's record, or None to read from disk because the apply has changed `path`."""
        record = self.records.get(f"{kind} {path}")
        if record is None:
            return self._unrecorded(kind, path)
        if path not in self._fingerprints or _fingerprint(path) == self._fingerprints[path]:
            return record
        if kind == LISTING and not isinstance(record, Failure) and os.path.isdir(path):
            return self._listing_with_own_changes(path, set(record))
        if self._is_changed_by_apply(path):
            return None
        if isinstance(record, LargeFile) and self._differs_from_plan(path):
            raise _stale_error(path)
        return record

    def _listing_with_own_changes(self, path: str, planned: set[str]) -> list[str]:
        """Return the `planned` names in the directory `path`, with only the apply's own additions and deletions."""
        names = _names(path)
        added = names - planned
        deleted = self._names[path] - names
        own = {name for name in added | deleted if self._is_added_or_deleted_by_apply(os.path.join(path, name))}
        return sorted((planned - own) | (own & names))

    def _unrecorded(self, kind: str, path: str) -> Failure | None:
        """Handle a read that the plan did not make. Return a Failure, or None to read from disk.

        Raises OSError for a file of the project that has changed since the plan, and AuthorError in a rollback.
        """
        if kind not in (STAT, LISTING, CONTENT) or CURRENT.get() is LIVE or self._is_changed_by_apply(path):
            return None
        if f"{OUTPUT} {path}" in self.records:  # the revision's own tasks write it
            return None
        # What the plan found missing stays missing, unless a task has moved a directory there. The files in a moved
        # directory keep their old change times, so only the directory shows that the apply has put them there.
        if absent := self._absent_ancestor(path):
            was_moved_here = not self._has_changed(path) and self._is_changed_by_apply(absent)
            return None if was_moved_here else _ABSENT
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
        since = next((ns for prefix, ns in self._revision_times.items() if f"{path}/".startswith(prefix)), None)
        if since is None:
            return
        existing = path
        while not os.path.lexists(existing):  # a deletion changes the parent directory
            existing = os.path.dirname(existing)
        if _fingerprint(existing).changed_ns > since and not self._is_changed_by_apply(existing):
            raise _newer_error(path)

    def _absent_ancestor(self, path: str) -> str:
        """If `path` or one of its parents did not exist when the plan was made, return that one. Otherwise ""."""
        while True:
            parent, name = os.path.split(path)
            stat_result = self.records.get(f"{STAT} {path}")
            parent_listing = self.records.get(f"{LISTING} {parent}")
            if stat_result is not None or not name:
                return path if stat_result == _ABSENT else ""
            if isinstance(parent_listing, list):
                return "" if name in parent_listing else path
            path = parent

    def _has_changed(self, path: str) -> bool:
        """Whether anybody has changed `path` during the apply."""
        if path in self._fingerprints:
            return _fingerprint(path) != self._fingerprints[path]
        return _fingerprint(path).changed_ns >= self._started_ns

    def _is_changed_by_apply(self, path: str) -> bool:
        """Whether a task has changed `path`. This notes its author in `changed`."""
        if self.own_writes is None or not self._has_changed(path):
            return False
        author = self.changed[os.path.normpath(path)] = self._author_of(path, self.own_writes)
        return author is Author.APPLY

    def _is_added_or_deleted_by_apply(self, path: str) -> bool:
        """Whether a task has added `path` to its directory, or deleted it."""
        if self.own_writes is None or (os.path.lexists(path) and not self._has_changed(path)):
            return False
        return self._author_of(path, self.own_writes) is Author.APPLY

    def _author_of(self, path: str, own_writes: OwnWrites) -> Author:
        """Return who has changed `path`. If that is unknown but its content is as planned, there is no dispute."""
        now = _fingerprint(path)
        if (path, now) in self._authors:
            return self._authors[path, now]
        # The time of the change shows which tasks were running. It is of no use for a directory, which changes with
        # each file in it, for a deleted path, or for a file that has kept its old time in a moved directory.
        is_directory = os.path.isdir(path)
        has_time = now.changed_ns >= self._started_ns and not is_directory
        is_new = now != _Fingerprint() and self._was_missing(path, own_writes)
        author = own_writes.author_of(path, now.changed_ns if has_time else None, is_new=is_new)
        if author is Author.UNKNOWN and (is_directory or not self._differs_from_plan(path)):
            author = Author.SOMEBODY_ELSE
        if has_time:
            self._authors[path, now] = author
        return author

    def _was_missing(self, path: str, own_writes: OwnWrites) -> bool:
        """Whether `path` did not exist when the plan was made, or when the apply began."""
        if self._absent_ancestor(path) or self._fingerprints.get(path) == _Fingerprint():
            return True
        parent = os.path.dirname(path)
        if path in self._fingerprints:
            return False
        if parent in self._names:
            return os.path.basename(path) not in self._names[parent]
        # The plan has not looked there. Assume that the file is new if its directory has changed, unless git tracks it.
        return self._has_changed(parent) and not own_writes.is_tracked(path)

    def _differs_from_plan(self, path: str) -> bool:
        """Whether the file `path` may have other content than the plan saw."""
        record = self.records.get(f"{CONTENT} {path}")
        digest = hashlib.sha256(record).hexdigest() if isinstance(record, bytes) else getattr(record, "digest", "")
        with suppress(OSError):
            return not (digest and os.path.isfile(path) and file_digest(path) == digest)
        return True

    def has_read_new_content(self) -> bool:
        """Whether a task has given one of the `changed` files other content than the plan saw."""
        written = (path for path, author in self.changed.items() if author is Author.APPLY)
        return any(not os.path.isdir(path) and self._differs_from_plan(path) for path in written)

    def planned_content(self, path: str) -> bytes | None:
        """If the apply has written or deleted the file `path`, return what the plan had there. Otherwise None."""
        record = self.records.get(f"{CONTENT} {path}")
        return (record if isinstance(record, bytes) else b"") if self._is_changed_by_apply(path) else None

    def _variable(self, name: str) -> str | None:
        value = os.environ.get(name)
        return value if CURRENT.get() in (LIVE, NESTED) else self.records.get(f"{VARIABLE} {name}", value)

    def _answered(self, question: inputs.Question, key: str, value: Any) -> None:
        """Record nothing. A value that the plan did not record is computed again, as in a regular run."""


def disputed_lines(paths: Iterable[str]) -> list[str]:
    """Return the lines that stop a host which has read `paths`, or [] if none of them is disputed."""
    with inputs.watching_paths(None):  # a cluster's worker asks the controller
        reasons = sorted(filter(None, (inputs.view().query_path(_dispute, path) for path in paths)))[:5]
    return [*(reason for reason, _ in reasons), *dict.fromkeys(advice for _, advice in reasons)]


def _dispute(_path: str) -> tuple[str, ...]:
    """A kind of read that only `Replay` answers: why a path is disputed, and what to do."""
    return ()


def _fingerprint(path: str) -> _Fingerprint:
    """Return the fingerprint of `path`. For a link, it covers both the link and its target."""
    try:
        link = os.lstat(path)
        stat_result = os.stat(path) if os.path.exists(path) else link
    except OSError, ValueError:
        return _Fingerprint()
    return _Fingerprint(max(link.st_ctime_ns, stat_result.st_ctime_ns), stat_result.st_ino, stat_result.st_size)


def _names(path: str) -> set[str]:
    try:
        return set(os.listdir(path))
    except OSError:
        return set()


def _stale_error(path: str) -> OSError:
    return OSError(errno.ESTALE, f"the file {_NOT_IN_PLAN}; make a new plan", path)


def _newer_error(path: str) -> AuthorError:
    return AuthorError.of("plan-source", f"{path} {_NOT_IN_REVISION}", help=HOW_TO_SUPPLY)
