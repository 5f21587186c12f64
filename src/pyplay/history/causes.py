"""Find the task and the message that explain why a run has not brought a host to its end."""

from functools import cache
lazy import sqlite3

from pyplay.base.shortening import shorten
from pyplay.history.findings import FAILURE
from pyplay.history.outputs import Outputs
from pyplay.report.shown import one_line

_MAX_MESSAGE = 200
_FAILURES = """
    SELECT host, name, sealed FROM runs JOIN results USING (run) JOIN tasks USING (run, task)
    LEFT JOIN outputs USING (run, result)
    WHERE id = ? AND status IN ('failed', 'unreachable', 'interrupted') ORDER BY result"""
_EARLIER = """
    SELECT host, playbook, address, aspect, result, number, id, began, ended, revision, user, job
    FROM runs JOIN findings USING (run) WHERE aspect = ? AND host = ? AND playbook = ? AND address = ? AND began < ?
    ORDER BY began DESC LIMIT 1"""
_ENDING = "SELECT summary, sealed FROM runs LEFT JOIN outputs ON outputs.run = runs.run AND result = 0 WHERE id = ?"


class Causes:
    """Reads causes from `database`. A message was masked when it was stored, and needs the key of its sender."""

    def __init__(self, database: sqlite3.Connection) -> None:
        self._database = database
        self._failures, self._outputs = cache(self._read_failures), cache(Outputs)

    def of(self, run_id: str, host: str) -> dict[str, str | None] | None:
        """Return the failure of `host` in a run, or else what has ended the run, if the history still has that."""
        failures = self._failures(run_id)
        summary, error = self._database.execute(_ENDING, (run_id,)).fetchone() or ("", None)
        if host in failures or (failures and not error):
            failed_host, task, sealed = failures.get(host) or next(iter(failures.values()))
            return {
                "host": failed_host,
                "task": task,
                "message": self._first_line(run_id, sealed or error, "failure"),
                "stderr": self._first_line(run_id, sealed, "stderr"),
            }
        message = self._first_line(run_id, error, "failure") or summary
        if not message:
            return None
        return {"host": None, "task": None, "message": message, "stderr": None}

    def failure_before(self, failure: sqlite3.Row) -> sqlite3.Row | None:
        """Return the finding of the failure that the same host and playbook have had before `failure`, if any."""
        place = failure["host"], failure["playbook"], failure["address"]
        return self._database.execute(_EARLIER, (FAILURE, *place, failure["began"])).fetchone()

    def _read_failures(self, run_id: str) -> dict[str, sqlite3.Row]:
        failures: dict[str, sqlite3.Row] = {}
        for row in self._database.execute(_FAILURES, (run_id,)):
            failures.setdefault(row["host"], row)
        return failures

    def _first_line(self, run_id: str, sealed: str | None, part: str) -> str | None:
        if not sealed:
            return None
        texts = self._outputs(run_id).open(sealed) or {}
        return one_line(shorten(texts.get(part, "").strip().partition("\n")[0], _MAX_MESSAGE)) or None
