"""Parse and validate a host's report on the files that changed during a call. `remote.file_watch` writes it."""

from __future__ import annotations

import json
from typing import Any, NamedTuple

from pyplay.base.source.shapes import is_list, is_map
from pyplay.ledger.model import Observation
from pyplay.ledger.resources.entries import BadResourceError, resources_of
from pyplay.ledger.resources.model import Resource

_MAX_FILES = 40_000  # all entries of two scans


_DATABASES = (Observation.PACKAGE_DATABASE, Observation.ACCOUNT_DATABASE)


_LIMITS = {
    "entries": "the watched directories have more than 20,000 entries or 40 levels, so changed files are missed",
    "bytes": "the watched files are too large, so some changes have no diff and cannot be restored",
    "report": "a task changed too many files to list them",
}


_INVALID = "the host's report of changed files is invalid, so the files are not listed"


class ChangedFile(NamedTuple):
    """A changed file, and whether a diff may show its text. If a diff was requested, `texts` has its two sides."""

    resource: Resource
    shown_path: str
    is_public_text: bool
    texts: tuple[str, str] | None


class WatchReport(NamedTuple):
    """The report on one call. `database` is one that the call has changed. `limit` says why it is incomplete."""

    files: tuple[ChangedFile, ...] = ()
    database: Observation | None = None
    limit: str = ""


def parse_report(data: bytes) -> WatchReport:
    """Return the report in `data`. An invalid one has only a `limit`, since it must not fail the task."""
    try:
        report: Any = json.loads(data)
        if not (is_map(report) and is_list(report.get("resources")) and is_list(report.get("databases"))):
            return WatchReport(limit=_INVALID)
        files = tuple(map(_changed_file, report["resources"][:_MAX_FILES]))
    except ValueError, RecursionError, BadResourceError:
        return WatchReport(limit=_INVALID)
    database = next((each for each in _DATABASES if each in report["databases"]), None)
    return WatchReport(files, database, _LIMITS.get(str(report.get("limit")), ""))


def _changed_file(fields: Any) -> ChangedFile:
    if not is_map(fields):
        raise BadResourceError("a changed file must be a mapping")
    [resource] = resources_of([{key: fields.get(key) for key in ("kind", "id", "change", "before", "after", "kept")}])
    path = resource.id.identity
    if resource.id.kind != "path" or not path.startswith("/") or not resource.changes:
        raise BadResourceError("a changed file must have an absolute path and a change")
    match fields.get("texts"):
        case [str(before), str(after)]:
            return ChangedFile(resource, path, is_public_text=True, texts=(before, after))
        case _:
            return ChangedFile(resource, path, is_public_text=fields.get("is_public_text") is True, texts=None)
