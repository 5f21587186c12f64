"""The data of a snapshot: the result of each read that a plan made on the controller.

Each record holds one result, such as a file's content under the key `content /srv/site.yml`. The first word of a key is
the record's kind, and the rest is its subject.

This is the data that a plan file stores. The package `plan.snapshot` records and replays it.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import field
from pathlib import Path
from typing import Any, NamedTuple
lazy import datetime as dt

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.inputs import PASSWORD

STAT, LISTING, CONTENT, IS_LINK = "stat", "listdir", "content", "islink"
OF_PATHS = (STAT, LISTING, CONTENT, IS_LINK, "readlink", "realpath", "ismount")
"""The kinds of record that describe a path."""
VARIABLE = "variable"
"""The kind of record for the environment."""
CLOCK = "clock"
"""The kind of record for the time.

Its subject may be the key of another record. For example, `clock lookup 3f9a 1` says that the record `lookup 3f9a 1`
holds nothing but the time, as from `lookup('pipe', 'date')`.
"""
SUPPLIED = "supplied"
"""The kind of record that names a directory or file of a revision. It holds the time of the plan, in nanoseconds."""
OUTPUT = "output"
"""The kind of record that names a path which the tasks of a revision write. Such a path is read from disk."""
COMMIT = "commit"
"""The kind of record that names the repository of a revision. It holds the commit that was checked out."""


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


class SourceFile(NamedTuple):
    """A file of the project that a run may read, or a directory with its `names`.

    `digest` is the file's SHA-256, or "" if it has none, as for a password file. `content` is None if the plan has read
    the file, since `Snapshot.records` then has the content, or if only the digest is stored. A revision stores
    `content` only if the file `is_small`.
    """

    status: FileStatus
    digest: str = ""
    names: list[str] | None = None
    content: bytes | None = None
    is_small: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Snapshot:
    """Everything that a plan read on the controller.

    Attributes:
        directory: The working directory.
        began: When the plan began, with the offset of its time zone.
        records: The results of the reads, under keys of the form `KIND SUBJECT`, such as `stat /etc/hosts`.
        sources: The files and directories that the apply or a rollback may read, by path.
        projects: The directories of the playbooks.
        roles: The directories of their roles.
        secrets: The strings in the records that must be masked in output.
        seed: A random secret, from which the plan's workers and its apply derive the same new passwords.
    """

    directory: str
    began: dt.datetime
    records: Mapping[str, Any]
    sources: Mapping[str, SourceFile] = field(default_factory=dict[str, SourceFile])
    projects: tuple[str, ...] = ()
    roles: tuple[str, ...] = ()
    secrets: tuple[str, ...] = ()
    seed: str = ""

    def all_records(self) -> dict[str, Any]:
        """Return `records`, plus records made from `sources`. A `SourceFile` stands for content that is not stored."""
        records: dict[str, Any] = {}
        for path, source in self.sources.items():
            records[f"{STAT} {path}"] = source.status
            records[f"{IS_LINK} {path}"] = False  # for a link, `self.records` overrides this
            if source.names is not None:
                records[f"{LISTING} {path}"] = source.names
            elif source.digest:
                records[f"{CONTENT} {path}"] = source if source.content is None else source.content
        return {**records, **self.records}

    def read_files(self) -> dict[str, bytes]:
        """Return the contents that the plan has read, by path."""
        return {path: content for path, content in records_of(self.records, CONTENT) if isinstance(content, bytes)}

    def digests(self) -> dict[str, str]:
        """Return the SHA-256 of each file that has one, by path."""
        digests = {path: source.digest for path, source in self.sources.items() if source.digest}
        digests |= {
            path: each.digest for path, each in records_of(self.records, CONTENT) if isinstance(each, LargeFile)
        }
        return digests | {path: hashlib.sha256(content).hexdigest() for path, content in self.read_files().items()}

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
