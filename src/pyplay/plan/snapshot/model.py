"""The snapshot as a value."""

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.source.outside import PASSWORD
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    import datetime as dt
    from collections.abc import Iterator, Mapping

STAT, LISTING, CONTENT, IS_LINK = "stat", "listdir", "content", "islink"
OF_PATHS = (STAT, LISTING, CONTENT, IS_LINK, "readlink", "realpath", "ismount")
"""The kinds of record whose subject is a path."""
VARIABLE = "variable"
"""The kind of record for the environment."""


class Status(NamedTuple):
    """The part of an `os.stat_result` that runs use."""

    st_mode: int
    st_size: int
    st_uid: int
    st_mtime: float
    st_mtime_ns: int

    @classmethod
    def of(cls, status: Any) -> Status:
        """Return that part of `status`."""
        return cls(status.st_mode, status.st_size, status.st_uid, status.st_mtime, status.st_mtime_ns)


class Failure(NamedTuple):
    """The system answered with an error."""

    errno: int


class LargeFile(NamedTuple):
    """A file whose content is not kept, with its SHA-256 once that is known."""

    status: Status
    digest: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Snapshot:
    """What a plan read.

    Attributes:
        directory: The working directory.
        began: When the plan began, with the offset of its time zone.
        records: The answers, under keys of the form `KIND SUBJECT`.
        projects: The directories of the playbooks; `roles` are those of their roles.
        secrets: The texts in those answers that must be masked.
    """

    directory: str
    began: dt.datetime
    records: Mapping[str, Any]
    projects: tuple[str, ...] = ()
    roles: tuple[str, ...] = ()
    secrets: tuple[str, ...] = ()

    def without_passwords(self) -> Snapshot:
        """Return the snapshot as it may be saved."""
        return replace(self, records={key: each for key, each in self.records.items() if not key.startswith(PASSWORD)})


def records_of(records: Mapping[str, Any], *kinds: str) -> Iterator[tuple[str, Any]]:
    """Yield the subject and the value of each record of these kinds. Records may be added meanwhile."""
    for key, value in list(records.items()):
        kind, _, subject = key.partition(" ")
        if kind in kinds:
            yield subject, value


def file_digest(path: str) -> str:
    """Return the SHA-256 of a file. Raises OSError."""
    with Path(path).open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
