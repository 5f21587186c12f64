"""Questions to the history. The answers are the documents that `pyplay runs --json` prints."""

# ruff: noqa: S608  # statements are made only of constants

from __future__ import annotations

import json
import os
import re
import sqlite3
import time
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from fnmatch import fnmatchcase
from itertools import islice
from pathlib import Path, PurePath
from statistics import median
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import state_directory
from pyplay.history.database import reading
from pyplay.history.findings import FAILURE, HANDLER, RUN, START, SUCCESS, Finding
from pyplay.history.identity import HostIdentity
from pyplay.history.outputs import Outputs
from pyplay.history.schema import COUNTS, IS_LISTED
from pyplay.report.shown import one_line

Document = dict[str, Any]

_AGE = re.compile(r"(\d{1,9}(?:\.\d+)?) ?([smhdw])")
_UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 7 * 86400}
_FAILURES = ("failed", "unreachable", "rescued", "ignored", "interrupted")
_TREE_ACTIONS = ("copy", "unarchive", "synchronize", "git", "subversion")
_SLOWEST = 10
_MIN_SLOW_SECONDS = 0.01
_USUAL_RUNS = 10
_SHOWN_MATCHES = 5


def parse_time(text: str) -> float:
    """Return an age, such as `2d`, or a local date in seconds since the epoch. Raises ValueError."""
    if age := _AGE.fullmatch(text):
        return time.time() - float(age[1]) * _UNIT_SECONDS[age[2]]
    try:
        return datetime.fromisoformat(text).timestamp()
    except ValueError, OverflowError:
        message = f"expected an age such as 12h or 7d, or a time such as 2026-01-31 or 2026-01-31T22:00, not '{text}'"
        raise ValueError(message) from None


@dataclass(frozen=True, slots=True, kw_only=True)
class RunFilter:
    """Which runs to list. `host` and `playbook` may hold wildcards, and times are in seconds since the epoch.

    `status` is an outcome, or `changed` or `unreachable`. With a `host`, the statuses of tasks apply to that host.
    """

    host: str | None = None
    status: str | None = None
    playbook: str | None = None
    since: float | None = None
    until: float | None = None


class History:
    """Answers questions from an open `database`."""

    def __init__(self, database: sqlite3.Connection) -> None:
        self._database = database

    def _rows(self, query: str, *values: object) -> list[sqlite3.Row]:
        return self._database.execute(query, values).fetchall()

    def find(self, name: str) -> sqlite3.Row:
        """Return the run `name`: an id, a unique start or end of one, `last` or `last~N`. Raises AuthorError."""
        word, _, back = name.partition("~")
        if word == "last" and (name == word or (back.isdecimal() and len(back) < 10)):
            query = f"SELECT * FROM runs WHERE is_own AND {IS_LISTED} ORDER BY began DESC LIMIT 1 OFFSET ?"
            runs = self._rows(query, int(back or 0))
        else:
            runs = [
                run
                for run in self._rows("SELECT * FROM runs ORDER BY began DESC")
                if name and (run["id"].startswith(name) or run["id"].endswith(name))
            ]
        if len(runs) == 1:
            return runs[0]
        if runs:
            newest = ", ".join(run["id"] for run in runs[:_SHOWN_MATCHES])
            raise AuthorError.of(
                "no-run", f"'{name}' matches {len(runs)} runs", help=f"use a full id, such as {newest}"
            )
        raise AuthorError.of("no-run", f"the history has no run '{name}'", help="`pyplay runs list` shows the runs")

    def runs(self, wanted: RunFilter, limit: int | None = None) -> list[Document]:
        """Return up to `limit` runs that pass the filter, newest first."""
        runs = (run for run in self._between(wanted) if self._passes(run, wanted))
        return [self.head(run) for run in islice(runs, limit)]

    def ids(self, start: str, limit: int, *, applied_in: str | None = None) -> list[str]:
        """Return the newest `limit` ids that begin with `start`. `applied_in` selects the applies of that directory."""
        query = (
            "SELECT id FROM runs WHERE substr(id, 1, length(?1)) = ?1 "
            "AND (?2 IS NULL OR (kind = 'apply' AND directory = ?2)) ORDER BY id DESC LIMIT ?3"
        )
        return [row["id"] for row in self._rows(query, one_line(start), applied_in and one_line(applied_in), limit)]

    def _between(self, wanted: RunFilter) -> list[sqlite3.Row]:
        query = (
            "SELECT * FROM runs WHERE began >= coalesce(?, began) AND began <= coalesce(?, began) "
            f"AND {IS_LISTED} ORDER BY began DESC"
        )
        return self._rows(query, wanted.since, wanted.until)

    def _passes(self, run: sqlite3.Row, wanted: RunFilter) -> bool:
        if wanted.playbook is not None and not _has_playbook(run, wanted.playbook):
            return False
        if wanted.host is None and wanted.status not in ("changed", "unreachable"):
            return wanted.status in (None, run["outcome"])
        hosts = [row for name, row in self.recap(run).items() if _matches(name, wanted.host or "*")]
        if wanted.status in ("changed", "unreachable"):
            return any(row[wanted.status] for row in hosts)
        if wanted.status == "failed":
            return any(row["failed"] or row["unreachable"] for row in hosts)
        if wanted.status == "ok" and run["outcome"] == "failed":
            return any(not (row["failed"] or row["unreachable"]) for row in hosts)
        return bool(hosts) and wanted.status in (None, run["outcome"])

    def head(self, run: sqlite3.Row) -> Document:
        """Return who ran what, when, and how it ended."""
        recap = self.recap(run).values()
        return {
            **{key: run[key] for key in ("id", "kind", "command")},
            "playbooks": json.loads(run["playbooks"]),
            **{key: run[key] for key in ("directory", "user")},
            "revision": run["revision"] or None,
            "job_url": run["job"] or None,
            "check_mode": bool(run["check_mode"]),
            "began": _timestamp(run["began"]),
            "seconds": round(run["ended"] - run["began"], 3),
            **{key: run[key] for key in ("outcome", "exit_code", "summary")},
            "hosts": len(recap),
            "totals": {name: sum(row[name] for row in recap) for name in COUNTS},
        }

    def recap(self, run: sqlite3.Row) -> dict[str, dict[str, int]]:
        """Return the recap's counts by host."""
        rows = self._rows("SELECT * FROM hosts WHERE run = ? ORDER BY host", run["run"])
        return {row["host"]: {name: row[name] for name in COUNTS} for row in rows}

    def tasks(self, run: sqlite3.Row, *, diffs: bool = False, outputs: bool = True) -> list[Document]:
        """Return the tasks that have results, in order.

        A result has `failure` and, on request, `diff` if they were kept. It is `locked` if they need another key.
        """
        tasks: dict[int, Document] = {
            row["task"]: {
                **{key: row[key] for key in ("play", "name", "address", "action", "place")},
                "handler": bool(row["handler"]),
                "results": [],
            }
            for row in self._rows("SELECT * FROM tasks WHERE run = ? ORDER BY task", run["run"])
        }
        results: dict[int, Document] = {}
        query = "SELECT result, task, host, status, start_ms, duration_ms, note FROM results WHERE run = ? ORDER BY 1"
        for number, task, host, status, start, duration, note in self._rows(query, run["run"]):
            result = {"host": host, "status": status, "start": start / 1000, "seconds": duration / 1000}
            results[number] = {**result, "note": note} if note else result
            tasks[task]["results"].append(results[number])
        for row in self._rows("SELECT * FROM changes WHERE run = ?", run["run"]):
            result = results[row["result"]]
            result["predicted"] = bool(row["predicted"])
            if row["name"]:
                result.setdefault("resources", []).append({key: row[key] for key in ("host", "kind", "name")})
        if outputs:
            key = Outputs(run["id"])
            for number, sealed in self._rows("SELECT result, sealed FROM outputs WHERE run = ? AND result", run["run"]):
                texts = key.open(sealed) or {"locked": True}
                texts.pop("stderr", None)  # the failure has it, too
                results[number] |= {part: text for part, text in texts.items() if diffs or part != "diff"}
        return [
            task | {"seconds": max(r["seconds"] for r in task["results"])} for task in tasks.values() if task["results"]
        ]

    def details(self, run: sqlite3.Row, *, diffs: bool = False) -> Document:
        """Return all about a run: its `head`, `recap` and `tasks`, and its failures, changes and slowest tasks."""
        tasks, usual = self.tasks(run, diffs=diffs), self._usual_seconds(run)
        for task in tasks:
            task["usual_seconds"] = usual.get(task["address"])
        sealed = self._rows("SELECT sealed FROM outputs WHERE run = ? AND result = 0", run["run"])
        error = Outputs(run["id"]).open(sealed[0][0]) if sealed else None
        results = [(task, result) for task in tasks for result in task["results"]]
        return {
            **self.head(run),
            "error": error and error["failure"],
            "recap": self.recap(run),
            "resume_command": None,  # for the caller, who knows the checkpoints
            "pending_handlers": self._pending_handlers(run),
            "failures": [_named(task) | result for task, result in results if result["status"] in _FAILURES],
            "changes": [_named(task) | result for task, result in results if "predicted" in result],
            "slowest": [
                _named(task) | {key: task[key] for key in ("seconds", "usual_seconds")} | {"host": _slowest_host(task)}
                for task in sorted(tasks, key=lambda task: -task["seconds"])[:_SLOWEST]
                if task["seconds"] >= _MIN_SLOW_SECONDS
            ],
            "tasks": tasks,
        }

    def _pending_handlers(self, run: sqlite3.Row) -> dict[str, list[str]]:
        """Return the hosts on which each handler was pending when the run ended."""
        query = "SELECT DISTINCT result, host FROM findings WHERE run = ? AND aspect GLOB ? AND number ORDER BY 1, 2"
        hosts: dict[str, list[str]] = {}
        for name, host in self._rows(query, run["run"], HANDLER + "*"):
            hosts.setdefault(name, []).append(host)
        return hosts

    def _usual_seconds(self, run: sqlite3.Row) -> dict[str, float]:
        """Return by address the median time of each task on its slowest host, over earlier runs of the same kind."""
        if run["kind"] == "adhoc":
            return {}
        earlier = self._rows(
            "SELECT run FROM runs WHERE began < ? AND playbooks = ? AND directory = ? AND check_mode = ? "
            "ORDER BY began DESC LIMIT ?",
            *(run[key] for key in ("began", "playbooks", "directory", "check_mode")),
            _USUAL_RUNS,
        )
        times: dict[str, list[int]] = {}
        query = (
            "SELECT address, max(duration_ms) FROM results JOIN tasks USING (run, task) "
            "WHERE run = ? AND address != '' AND status IN ('ok', 'changed', 'ignored') GROUP BY address"
        )
        for (number,) in earlier:
            for address, duration in self._rows(query, number):
                times.setdefault(address, []).append(duration)
        return {address: round(median(durations) / 1000, 3) for address, durations in times.items()}

    def changes(self, wanted: RunFilter, path: str | None = None, limit: int | None = None) -> list[Document]:
        """Return up to `limit` real changes on `wanted.host`, newest first.

        `path` selects that path, what is below it, what it matches as a pattern, and the copied trees around it.
        """
        return list(islice(self._changes(wanted, path), limit))

    def _changes(self, wanted: RunFilter, path: str | None) -> Iterator[Document]:
        query = (
            "SELECT c.host, c.kind, c.name AS resource, r.status, r.start_ms + r.duration_ms AS end_ms, t.* "
            "FROM changes c JOIN results r USING (run, result) JOIN tasks t USING (run, task) "
            "WHERE run = ?1 AND NOT predicted AND (c.host = ?2 OR c.host GLOB ?2) ORDER BY result DESC, c.name"
        )
        for run in self._between(wanted):
            for row in self._rows(query, run["run"], wanted.host or "*"):
                if path is None or _may_have_changed(row, path):
                    yield {
                        "time": _timestamp(run["began"] + row["end_ms"] / 1000),
                        "host": row["host"],
                        "kind": row["kind"] or None,
                        "name": row["resource"] or None,
                        **_named(row),
                        "status": row["status"],
                        "run": run["id"],
                        **{key: run[key] for key in ("user", "command", "directory")},
                        "revision": run["revision"] or None,
                    }


def last_successes(directory: str, playbooks: Sequence[str]) -> list[Finding]:
    """Return the successes of the user's newest real run of `playbooks` in `directory`. Raises AuthorError."""
    query = """
        SELECT project, path, host, address, aspect, result, number FROM findings JOIN playbooks USING (playbook)
        WHERE aspect = ? AND run = (SELECT run FROM runs
            WHERE is_own AND kind = 'run' AND NOT check_mode AND directory = ? AND playbooks = ? ORDER BY began DESC)"""
    with reading(state_directory(os.environ)) as database:
        return [Finding(*row) for row in database.execute(query, (SUCCESS, one_line(directory), json.dumps(playbooks)))]


def with_run_keys(runs: Sequence[Document]) -> list[Document]:
    """Return `runs`, each of which has an `id`, with the keys that a run has in every document.

    The history gives the missing values. They are None if it does not know the run, or cannot be read.
    """
    keys = "began", "user", "revision", "job_url"
    known: dict[str, Document] = {}
    with suppress(AuthorError), reading(state_directory(os.environ)) as database:
        query = "SELECT id, began, user, revision, job FROM runs WHERE id = ?"
        for run_id, began, *others in (row for run in runs for row in database.execute(query, (run["id"],))):
            known[run_id] = dict(zip(keys, (_timestamp(began), *(value or None for value in others)), strict=True))
    return [dict.fromkeys(("id", *keys)) | run | known.get(run["id"], {}) for run in runs]


def known_runs(after: str) -> set[str]:
    """Return the ids of the runs that follow the run `after`, as far as the history can be read."""
    try:
        with reading(state_directory(os.environ)) as database:
            return {run_id for (run_id,) in database.execute("SELECT id FROM runs WHERE id > ?", (after,))}
    except AuthorError:
        return set()


def failed_hosts(run_id: str) -> set[str]:
    """Return the hosts that have failed or were unreachable in the run `run_id`, as far as this history knows."""
    query = "SELECT host FROM hosts JOIN runs USING (run) WHERE id = ? AND (failed OR unreachable)"
    try:
        with reading(state_directory(os.environ)) as database:
            return {host for (host,) in database.execute(query, (run_id,))}
    except AuthorError:
        return set()


class RegularChange(NamedTuple):
    """A regular `run` has changed `host` in the task at `address`."""

    run: str
    host: str
    address: str


def regular_changes(run_id: str, hosts: Collection[str]) -> list[RegularChange]:
    """Return what regular runs have changed on `hosts` after the run `run_id`, as far as the history can be read."""
    query = (
        "SELECT DISTINCT other.id, r.host, t.address, coalesce(ours.address, ''), coalesce(theirs.address, '') "
        "FROM runs other JOIN changes c ON c.run = other.run JOIN results r ON (r.run, r.result) = (c.run, c.result) "
        "JOIN tasks t ON (t.run, t.task) = (r.run, r.task) LEFT JOIN runs own ON own.id = ?1 "
        "LEFT JOIN addresses ours ON (ours.run, ours.host) = (own.run, r.host) "
        "LEFT JOIN addresses theirs ON (theirs.run, theirs.host) = (other.run, r.host) "
        "WHERE other.id > ?1 AND other.kind IN ('run', 'resume') AND NOT predicted"
    )
    try:
        with reading(state_directory(os.environ)) as database:
            return [
                RegularChange(run, host, address)
                for run, host, address, ours, theirs in database.execute(query, (run_id,))
                if host in hosts and HostIdentity.parse(ours).matches(HostIdentity.parse(theirs))
            ]
    except AuthorError:
        return []


def later_changes(run_id: str, hosts: Collection[str]) -> dict[str, str] | None:
    """Return for each of `hosts` the newest run after `run_id` that changed it, or None if that run is not known.

    A run that began earlier counts if it made the change after `run_id` had begun.
    """
    query = (
        "SELECT c.host, max(other.id), coalesce(ours.address, ''), coalesce(theirs.address, '') "
        "FROM runs own CROSS JOIN runs other "
        "CROSS JOIN changes c ON c.run = other.run LEFT JOIN results r ON (r.run, r.result) = (c.run, c.result) "
        "LEFT JOIN addresses ours ON (ours.run, ours.host) = (own.run, c.host) "
        "LEFT JOIN addresses theirs ON (theirs.run, theirs.host) = (other.run, c.host) "
        "WHERE own.id = ? AND other.id != own.id AND NOT predicted AND (other.id > own.id OR other.ended > own.began) "
        "AND (other.id > own.id OR other.began + (start_ms + duration_ms) / 1000.0 > own.began) "
        "GROUP BY c.host, theirs.address ORDER BY 2"
    )
    try:
        with reading(state_directory(os.environ)) as database:
            if database.execute("SELECT 1 FROM runs WHERE id = ?", (run_id,)).fetchone() is None:
                return None
            return {
                host: later
                for host, later, ours, theirs in database.execute(query, (run_id,))
                if host in hosts and HostIdentity.parse(ours).matches(HostIdentity.parse(theirs))
            }
    except AuthorError:
        return None


def newest_regular_or_failed(playbooks: Collection[tuple[str, str]], own_run: str) -> dict[str, str]:
    """Return for each host the newest other run of `playbooks` that was no apply, has failed, or has not ended."""
    query = (
        "SELECT host, project, path, id FROM latest JOIN playbooks USING (playbook) WHERE (aspect IN (?, ?) "
        "OR aspect = ? AND id NOT IN (SELECT id FROM runs WHERE kind = 'apply')) AND id != ? ORDER BY id"
    )
    try:
        with reading(state_directory(os.environ)) as database:
            rows = database.execute(query, (FAILURE, START, RUN, own_run))
            return {host: run for host, project, path, run in rows if (project, path) in playbooks}
    except AuthorError:
        return {}


@dataclass(frozen=True, slots=True)
class UnfinishedRun:
    """A run of playbooks, or an apply, that has not succeeded.

    `later_success` is the id of the newest run of the same playbooks that has succeeded since, such as its resume.
    """

    id: str
    kind: str
    outcome: str
    command: str
    later_success: str | None


def last_unfinished(directory: str) -> UnfinishedRun | None:
    """Return the newest unfinished run that began in `directory`, if the history can tell.

    Check mode does not count. Nor does a `resume` that an error kept from beginning, since its checkpoint is untouched,
    or a run whose playbook does not exist.
    """
    query = """
        WITH here AS (
            SELECT id, kind, outcome, command, playbooks FROM runs
            WHERE directory = ? AND kind IN ('run', 'resume', 'apply') AND NOT check_mode AND is_own
        ), stopped AS (
            SELECT * FROM here WHERE outcome NOT IN ('ok', 'declined') AND (kind, outcome) != ('resume', 'error')
        )
        SELECT id, kind, outcome, command,
            (SELECT max(id) FROM here WHERE id > stopped.id AND playbooks = stopped.playbooks AND outcome = 'ok'),
            playbooks
        FROM stopped ORDER BY id DESC
    """
    with suppress(AuthorError), reading(state_directory(os.environ)) as database:
        for *columns, playbooks in database.execute(query, (one_line(directory),)):
            run = UnfinishedRun(*columns)
            if run.outcome != "error" or all(os.path.lexists(Path(directory, name)) for name in json.loads(playbooks)):
                return run
    return None


def _named(task: Document | sqlite3.Row) -> Document:
    return {"play": task["play"], "task": task["name"], "action": task["action"], "place": task["place"]}


def _slowest_host(task: Document) -> str:
    return max(task["results"], key=lambda result: result["seconds"])["host"]


def _timestamp(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).isoformat(timespec="seconds")


def _matches(text: str, pattern: str) -> bool:
    return text == pattern or fnmatchcase(text, pattern)


def _may_have_changed(change: sqlite3.Row, path: str) -> bool:
    if change["kind"] not in ("path", "mount"):
        return False
    writes_tree = change["action"].rpartition(".")[2] in _TREE_ACTIONS
    return _is_below(change["resource"], path) or (writes_tree and _is_below(path, change["resource"]))


def _is_below(name: str, path: str) -> bool:
    name, path = map(os.path.normpath, (name, path))
    return _matches(name, path) or name.startswith(path.rstrip("/") + "/")


def _has_playbook(run: sqlite3.Row, pattern: str) -> bool:
    """Whether `pattern` matches the end of the path of one of the run's playbooks, or names it from here."""
    paths = [os.path.normpath(PurePath(run["directory"], path)) for path in json.loads(run["playbooks"])]
    patterns = os.path.abspath(pattern), f"*/{os.path.normpath(pattern)}"  # noqa: PTH100  # links are not followed
    return any(_matches(path, wanted) for path in paths for wanted in patterns)
