"""How each host stands with each playbook, from the newest `findings`. The result is what `status --json` prints."""

from __future__ import annotations

import os
from datetime import UTC, datetime
from fnmatch import fnmatchcase
from functools import cache, lru_cache, partial
from typing import TYPE_CHECKING, Any

from pyplay.history.causes import Causes
from pyplay.history.findings import (
    CHECK,
    DRIFT,
    ERROR,
    FAILURE,
    HANDLER,
    IDLE,
    NOT_REACHED,
    RUN,
    START,
    SUCCESS,
    UPDATE,
)
from pyplay.history.origin import playbook_identity
from pyplay.history.rows import Rows
from pyplay.report.shown import one_line
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    import sqlite3
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.history.identity import HostIdentity
    from pyplay.history.rows import Aspects, Playbook

Document = dict[str, Any]

FORMAT_VERSION = 1
PROBLEMS = (
    "failed",
    "error",
    "unreachable",
    "interrupted",
    "unfinished",
    "incomplete",
    "never",
    "stale",
    "pending",
    "drift",
)
STATES = (*PROBLEMS, "planned", "reverted", "retired", "ok")
RECENT_RUNS = 20


@dataclass(frozen=True, slots=True, kw_only=True)
class StatusFilter:
    """What to show.

    Attributes:
        playbooks: Paths, which may hold wildcards. By default, all playbooks.
        states: Only the rows that have one of these `STATES`. By default, all rows.
        stale_before: A host is stale without a complete success since this time, in seconds since the epoch.
        with_recent: Whether each row lists its `RECENT_RUNS`.
    """

    playbooks: Sequence[str] = ()
    states: Sequence[str] = ()
    stale_before: float | None = None
    with_recent: bool = False


def fleet_status(database: sqlite3.Connection, hosts: Mapping[str, HostIdentity], wanted: StatusFilter) -> Document:
    """Return the status of `hosts`."""
    findings = Rows(database, {one_line(host): identity for host, identity in hosts.items()})
    is_chosen = cache(partial(_is_chosen, wanted.playbooks))
    last_results, causes = cache(partial(_last_results, database)), Causes(database)
    latest: dict[str, dict[Playbook, Aspects]] = {}
    rows: dict[tuple[str, Playbook], Document] = {}
    for host in map(str, hosts):
        name = one_line(host)
        chosen = {playbook: aspects for playbook, aspects in findings.of(name).items() if is_chosen(playbook)}
        latest[name] = {playbook: aspects for playbook, aspects in chosen.items() if aspects}
        for playbook, aspects in (latest[name] or {("", ""): findings.without_playbook(name)}).items():
            row = _row(aspects, _open_failure(aspects, last_results), causes, wanted.stale_before)
            if chosen and not latest[name]:
                row["states"] = ["retired"]
            if not wanted.states or not set(wanted.states).isdisjoint(row["states"]):
                project, path = playbook
                rows[name, playbook] = {"host": host, "project": project or None, "playbook": path or None, **row}
    if wanted.with_recent:
        _add_recent(database, rows, findings)
    totals = {state: len({row["host"] for row in rows.values() if state in row["states"]}) for state in STATES}
    shows_errors = not wanted.states or "error" in wanted.states
    not_started = _not_started(database, findings, latest) if shows_errors else []
    return {
        "format_version": FORMAT_VERSION,
        "has_problems": bool(not_started) or any(totals[state] for state in PROBLEMS),
        "hosts": len({host for host, _ in rows}),
        "totals": totals,
        "not_started": not_started,
        "rows": [*rows.values()],
    }


def _not_started(
    database: sqlite3.Connection, findings: Rows, latest: Mapping[str, Mapping[Playbook, Aspects]]
) -> list[Document]:
    """Return the playbooks that have failed to start since they last ran on any of the hosts in `latest`.

    A playbook that has never run there, such as a mistyped one, is none of them.
    """
    errors: dict[Playbook, sqlite3.Row] = {}
    for error in database.execute("SELECT * FROM latest WHERE aspect = ? AND host = '' ORDER BY began", (ERROR,)):
        _, playbook = findings.place_of(error)
        of_hosts = (rows.get(playbook, {}) for host, rows in latest.items() if findings.is_about(error, host))
        times = [aspects[RUN]["began"] for aspects in of_hosts if RUN in aspects]
        if times and max(times) < error["began"]:
            errors[playbook] = error
    return [
        {"project": project or None, "playbook": path, "run": _run(errors[project, path])}
        for project, path in sorted(errors)
    ]


def _is_chosen(patterns: Sequence[str], playbook: Playbook) -> bool:
    """Whether one of `patterns` names `playbook`. A file stands for that playbook of its project."""
    for pattern in patterns:
        if os.path.isfile(pattern):  # noqa: PTH113  # never raises
            if playbook == tuple(map(one_line, playbook_identity(pattern))):
                return True
        elif fnmatchcase(f"/{playbook[1]}", f"*/{pattern}"):
            return True
    return not patterns


def _newest(aspects: Aspects, *names: str) -> sqlite3.Row | None:
    return max((aspects[name] for name in names if name in aspects), key=lambda row: row["began"], default=None)


def _last_results(database: sqlite3.Connection, run_id: str) -> dict[str, float]:
    """Return the time of each host's last result in a run."""
    query = (
        "SELECT host, began + max(start_ms + duration_ms) / 1000.0 "
        "FROM runs JOIN results USING (run) WHERE id = ? GROUP BY host"
    )
    return dict(database.execute(query, (run_id,)))


def _open_failure(aspects: Aspects, last_results: Callable[[str], Mapping[str, float]]) -> sqlite3.Row | None:
    """Return the newest failure, unless a complete success has mended it."""
    failure, success = _newest(aspects, FAILURE, START), aspects.get(SUCCESS)
    if not failure or not success or failure["began"] > success["began"]:
        return failure
    if (failure["ended"] or 0) <= success["began"]:
        return None
    # The runs overlap, so the one that began first may have been on the host last.
    failed, succeeded = (last_results(run["id"]).get(run["host"], run["began"]) for run in (failure, success))
    return failure if failed > succeeded else None


def _open_error(aspects: Aspects) -> sqlite3.Row | None:
    """Return the error that has kept a run from the host, unless one has reached it since."""
    reached = aspects[RUN]["began"] if RUN in aspects else 0
    if ERROR in aspects and aspects[ERROR]["result"] == NOT_REACHED and aspects[ERROR]["began"] == reached:
        return aspects[ERROR]  # under `--stack`, the playbooks of one run share a row
    errors = aspects.get(ERROR), aspects.get(UPDATE)
    return next((error for error in errors if error and error["number"] and error["began"] > reached), None)


def _confirmed_at(aspects: Aspects) -> float:
    """Return the time of the last success, or of a later `pull` that has found its revision to be the newest."""
    success, idle = aspects.get(SUCCESS), aspects.get(IDLE)
    if not success:
        return 0
    return max(success["began"], idle["began"] if idle and idle["revision"] == success["revision"] else 0)


def _row(aspects: Aspects, failure: sqlite3.Row | None, causes: Causes, stale_before: float | None) -> Document:
    last, success = _newest(aspects, RUN, START), aspects.get(SUCCESS)
    if failure and last and success and last["id"] == success["id"]:
        last = failure
    succeeded = success["began"] if success else 0
    # A complete success has made the planned changes, and put back what had drifted.
    planned, drift = (
        finding if finding and finding["began"] > succeeded else None
        for finding in (aspects.get(CHECK), aspects.get(DRIFT))
    )
    pending = sorted({row["result"] for aspect, row in aspects.items() if aspect.startswith(HANDLER) and row["number"]})
    error, confirmed = _open_error(aspects), _confirmed_at(aspects)
    unmended = error or failure
    result = last["result"] if last else "never"
    conditions = {
        result: result not in ("ok", "partial"),
        "error": error,
        "incomplete": result == "partial" and (failure or not success),
        "stale": stale_before is not None and result not in ("never", "reverted") and confirmed < stale_before,
        "pending": pending,
        "drift": drift and (drift["number"] or drift["result"] == "replaced"),
        "planned": planned and planned["number"],
    }
    return {
        "states": [state for state in STATES if conditions.get(state)] or ["ok"],
        "last_run": last and _run(last),
        "last_success": success and _run(success),
        "confirmed": _timestamp(confirmed) if confirmed else None,
        "error": error and _run(error),
        "cause": unmended and causes.of(unmended["id"], unmended["host"]),
        "pending_handlers": pending,
        "planned": planned and _run(planned),
        "drift": drift and _run(drift),
    }


def _run(finding: sqlite3.Row) -> Document:
    return {
        "id": finding["id"],
        "began": _timestamp(finding["began"]),
        "result": finding["result"],
        "changes": finding["number"],
        "revision": finding["revision"] or None,
        "user": finding["user"],
        "job_url": finding["job"] or None,
    }


@lru_cache(maxsize=1024)
def _timestamp(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).isoformat(timespec="seconds")


def _add_recent(database: sqlite3.Connection, rows: Mapping[tuple[str, Playbook], Document], findings: Rows) -> None:
    """Give each row its `recent` real runs, newest first."""
    for row in rows.values():
        row["recent"] = []
    unfilled = {key: row["recent"] for key, row in rows.items() if row["last_run"]}
    query = (  # the CROSS JOIN makes SQLite go by the index of times, so that older runs need not be read
        "SELECT host, playbook, address, result, number, id, began, revision, user, job "
        "FROM runs CROSS JOIN findings USING (run) WHERE aspect = ? ORDER BY began DESC"
    )
    for finding in database.execute(query, (RUN,)):
        place = findings.place_of(finding)
        if place in unfilled and findings.is_about(finding, place[0]):
            unfilled[place].append(_run(finding))
            if len(unfilled[place]) == RECENT_RUNS:
                del unfilled[place]
        if not unfilled:
            return
