"""The data of a snapshot: the result of each read that a plan made on the controller.

Each record holds one result, such as a file's content under the key `content /srv/site.yml`.

This is the data that a plan file stores. The package `plan.snapshot` records and replays it.
"""

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.inputs import PASSWORD

if TYPE_CHECKING:
    import datetime as dt
    from collections.abc import Iterator, Mapping

STAT, LISTING, CONTENT, IS_LINK = "stat", "listdir", "content", "islink"
OF_PATHS = (STAT, LISTING, CONTENT, IS_LINK, "readlink", "realpath", "ismount")
"""The kinds of record that describe a path."""
VARIABLE = "variable"
"""The kind of record for the environment."""
CLOCK = "clock"
"""The kind of record for the time. If its subject is the key of a lookup's record, that lookup only tells the time."""
SUPPLIED = "supplied"
"""In a revision, the kind of record for a directory or file that belongs to it, with the time of its plan in ns."""
OUTPUT = "output"
"""In a revision, the kind of record for a path that its own tasks write. That is read from disk."""


class FileStatus(NamedTuple):
    """The part of an `os.stat_result` that runs use."""

    st_mode: int
    st_size: int
    st_uid: int
    st_mtime: float
    st_mtime_ns: int

    @classmethod
    def of(cls, stat_result: Any) -> FileStatus:
        """Return the relevant fields of an `os.stat_result`."""
        return cls(
            stat_result.st_mode, stat_result.st_size, stat_result.st_uid, stat_result.st_mtime, stat_result.st_mtime_ns
        )


class Failure(NamedTuple):
    """The record of a system call that failed."""

    errno: int


class LargeFile(NamedTuple):
    """A file that is too large to store. `digest` is its SHA-256, or "" if that has not been computed yet."""

    status: FileStatus
    digest: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Snapshot:
    """Everything that a plan read on the controller.

    Attributes:
        directory: The working directory.
        began: When the plan began, with the offset of its time zone.
        records: The results of the reads, under keys of the form `KIND SUBJECT`, such as `stat /etc/hosts`.
        projects: The directories of the playbooks.
        roles: The directories of their roles.
        secrets: The strings in the records that must be masked in output.
        seed: See `InputView.seed`.
    """

    directory: str
    began: dt.datetime
    records: Mapping[str, Any]
    projects: tuple[str, ...] = ()
    roles: tuple[str, ...] = ()
    secrets: tuple[str, ...] = ()
    seed: str = ""

    def without_passwords(self) -> Snapshot:
        """Return the snapshot without its password records, so that it can be saved."""
        return replace(
            self, records={key: record for key, record in self.records.items() if not key.startswith(PASSWORD)}
        )


def records_of(records: Mapping[str, Any], *kinds: str) -> Iterator[tuple[str, Any]]:
    """Yield the subject and value of each record of these `kinds`. It is safe to add records while iterating."""
    for key, value in list(records.items()):
        kind, _, subject = key.partition(" ")
        if kind in kinds:
            yield subject, value


def file_digest(path: str) -> str:
    """Return the SHA-256 of a file. Raises OSError."""
    with Path(path).open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
