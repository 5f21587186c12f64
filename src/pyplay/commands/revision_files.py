"""List the files of a stored revision, for `pyplay runs show --files`."""

import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.commands.rollback import revision_of
from pyplay.ledger.kinds.run import RunRecord, read_runs
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import one_line
from pyplay.state.plan.model.snapshot import CONTENT, LargeFile, SourceFile, records_of
from pyplay.state.recording.api import check_key, check_workspace


def revision_files(ledger: Ledger, name: str) -> dict[str, Any]:
    """Return the files in the revision of the run `name`, as JSON data. Raises AuthorError."""
    check_workspace(ledger)
    check_key(ledger)
    run = _find_apply(ledger, name)
    revision = revision_of(ledger, run)
    files: dict[str, dict[str, Any]] = {}
    for path, record in records_of(revision.snapshot.all_records(), CONTENT):
        relative = os.path.relpath(path, revision.root)
        if isinstance(record, bytes):
            files[relative] = {"path": relative, "size": len(record), "stored": True}
        elif isinstance(record, (SourceFile, LargeFile)):
            files.setdefault(relative, {"path": relative, "size": record.status.st_size, "stored": False})
    return {"id": run.name, "stored_revision": run.revision[:12], "files": [files[path] for path in sorted(files)]}


def _find_apply(ledger: Ledger, name: str) -> RunRecord:
    applies = [run for run in read_runs(ledger) if run.operation == "apply"]
    if match := re.fullmatch(r"last(?:~(\d{1,9}))?", name):
        runs = applies[::-1][int(match[1] or 0) :][:1]
    else:
        runs = [run for run in applies if run.has_name(name)]
    if len(runs) != 1:
        message = f"the ledger has {'several applies' if runs else 'no apply'} '{name}'"
        raise OptionsError.of("unknown-run", message, help="`pyplay runs applied` lists the runs and their revisions")
    return runs[0]


def file_lines(document: Mapping[str, Any]) -> Iterator[str]:
    """Yield the result of `revision_files` as text."""
    yield f"Revision {document['stored_revision']} of run {document['id']}:"
    for file in document["files"]:
        yield one_line(f"  {'stored' if file['stored'] else 'checksum':8} {file['size']:>11,}  {file['path']}")
