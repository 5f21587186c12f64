"""Tell the status whether an unfinished apply is still running. The history cannot, but the ledger's locks do."""

from __future__ import annotations

from contextlib import closing, suppress
from functools import partial
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.ledger.runs import holders_of_running, read_runs
from pyplay.recording.controller.opening import open_ledger
from pyplay.run.timeouts import without_hanging

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.run.history.row_states import Document
    from pyplay.run.project import Project


def add_locks(project: Project, rows: Sequence[Document]) -> None:
    """Add the key `lock` to the last run of each unfinished row, if the ledger has that run as an apply."""
    with suppress(AuthorError):  # the status must work without the ledger
        locks = without_hanging(project, project.settings.ledger_url, partial(_locks_by_run, project))
        for row in rows:
            if "unfinished" in row["states"] and row["last_run"] and row["last_run"]["id"] in locks:
                row["last_run"] = {**row["last_run"], "lock": locks[row["last_run"]["id"]]}


def _locks_by_run(project: Project) -> dict[str, str | None]:
    """Return the id of the lock that each unfinished apply holds, or None if it holds none."""
    with closing(open_ledger(project)) as ledger:
        applies = [run for run in read_runs(ledger) if run.operation == "apply" and run.process and not run.ended]
        holders = holders_of_running(ledger, applies)
    return {run.name: holders[run.name].id if run.name in holders else None for run in applies}
