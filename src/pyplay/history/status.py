"""How each host stands with each playbook, from the newest `findings`. The result is what `status --json` prints."""

from __future__ import annotations

import os
from datetime import UTC, datetime
from fnmatch import fnmatchcase
from functools import cache, lru_cache, partial
from typing import TYPE_CHECKING, Any

from pyplay.history.findings import CHECK, DRIFT, ERROR, FAILURE, HANDLER, RUN, SUCCESS
from pyplay.history.origin import playbook_identity
from pyplay.report.shown import one_line
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    import sqlite3
    from collections.abc import Callable, Iterator, Mapping, Sequence

    Aspects = dict[str, sqlite3.Row]  # the newest finding of each aspect

Document = dict[str, Any]

FORMAT_VERSION = 1
PROBLEMS = ("failed", "error", "unreachable", "interrupted", "incomplete", "never", "stale", "pending", "drift")
STATES = (*PROBLEMS, "planned", "reverted", "ok")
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


def fleet_status(database: sqlite3.Connection, hosts: Mapping[str, str], wanted: StatusFilter) -> Document:
    """Return the status of `hosts`, which maps each name to its `origin.address_of`."""
    playbooks = {number: (project, path) for number, project, path in database.execute("SELECT * FROM playbooks")}
    chosen = _chosen(playbooks, wanted.playbooks)
    addresses = {one_line(host): address for host, address in hosts.items()}
    latest: dict[str, dict[int, Aspects]] = {}
    of_hosts: dict[str, Aspects] = {}  # the findings that belong to no playbook
    last_results = cache(partial(_last_results, database))
    query = "SELECT latest.*, ended FROM latest LEFT JOIN runs USING (id) ORDER BY latest.began, id"
    for finding in database.execute(query):
        number, host, address, aspect = finding[:4]
        if not _is_same_machine(addresses.get(host), address):
            continue
        if not playbooks[number][1]:
            of_hosts.setdefault(host, {})[aspect] = finding
        elif number in chosen:
            latest.setdefault(host, {}).setdefault(number, {})[aspect] = finding
    rows: dict[tuple[str, int], Document] = {}
    for host in map(str, hosts):
        name = one_line(host)
        # A playbook that cannot be read does not tell its hosts, so an error alone makes no row.
        own = {number: aspects for number, aspects in latest.get(name, {}).items() if aspects.keys() != {ERROR}} or {
            0: {}
        }
        for number in sorted(own, key=lambda number: playbooks.get(number, ())):
            project, playbook = playbooks.get(number, (None, None))
            failure = _open_failure(own[number], last_results)
            row = _row(own[number], failure, of_hosts.get(name, {}), wanted.stale_before)
            if not wanted.states or not set(wanted.states).isdisjoint(row["states"]):
                rows[name, number] = {"host": host, "project": project or None, "playbook": playbook, **row}
    if wanted.with_recent:
        _add_recent(database, rows, addresses)
    totals = {state: len({row["host"] for row in rows.values() if state in row["states"]}) for state in STATES}
    shows_errors = not wanted.states or "error" in wanted.states
    not_started = [*_not_started(database, latest)] if shows_errors else []
    return {
        "format_version": FORMAT_VERSION,
        "has_problems": bool(not_started) or any(totals[state] for state in PROBLEMS),
        "hosts": len({host for host, _ in rows}),
        "totals": totals,
        "not_started": not_started,
        "rows": [*rows.values()],
    }


def _not_started(database: sqlite3.Connection, latest: Mapping[str, Mapping[int, Aspects]]) -> Iterator[Document]:
    """Yield the playbooks that have failed to start since they last ran on any of the hosts in `latest`.

    A playbook that has never run there, such as a mistyped one, is none of them.
    """
    query = "SELECT * FROM latest JOIN playbooks USING (playbook) WHERE aspect = ? AND host = '' ORDER BY project, path"
    for error in database.execute(query, (ERROR,)):
        of_hosts = (playbooks.get(error["playbook"], {}) for playbooks in latest.values())
        times = [aspects[RUN]["began"] for aspects in of_hosts if RUN in aspects]
        if times and max(times) < error["began"]:
            yield {"project": error["project"] or None, "playbook": error["path"], "run": _run(error)}


def _chosen(playbooks: Mapping[int, tuple[str, str]], patterns: Sequence[str]) -> set[int]:
    """Return the numbers of the `playbooks` that `patterns` name. A file stands for that playbook of its project."""
    chosen = set[int]() if patterns else set(playbooks)
    for pattern in patterns:
        if os.path.isfile(pattern):  # noqa: PTH113  # never raises
            identity = tuple(map(one_line, playbook_identity(pattern)))
            chosen.update(number for number, names in playbooks.items() if names == identity)
        else:
            chosen.update(number for number, (_, path) in playbooks.items() if fnmatchcase(f"/{path}", f"*/{pattern}"))
    return chosen


def _is_same_machine(now: str | None, recorded: str) -> bool:
    """Whether two addresses of one name agree. An inventory for `pull` often gives none, which agrees with any."""
    return now is not None and (now == recorded or not now or not recorded)


def _last_results(database: sqlite3.Connection, run_id: str) -> dict[str, float]:
    """Return the time of each host's last result in a run."""
    query = (
        "SELECT host, began + max(start_ms + duration_ms) / 1000.0 "
        "FROM runs JOIN results USING (run) WHERE id = ? GROUP BY host"
    )
    return dict(database.execute(query, (run_id,)))


def _open_failure(aspects: Aspects, last_results: Callable[[str], Mapping[str, float]]) -> sqlite3.Row | None:
    """Return the newest failure, unless a complete success has mended it."""
    failure, success = aspects.get(FAILURE), aspects.get(SUCCESS)
    if not failure or not success or failure["began"] > success["began"]:
        return failure
    if (failure["ended"] or 0) <= success["began"]:
        return None
    # The runs overlap, so the one that began first may have been on the host last.
    failed, succeeded = (last_results(run["id"]).get(run["host"], run["began"]) for run in (failure, success))
    return failure if failed > succeeded else None


def _open_error(aspects: Aspects, of_host: Aspects) -> sqlite3.Row | None:
    """Return the error that has kept a run from the host, unless one has reached it since."""
    reached = aspects[RUN]["began"] if RUN in aspects else 0
    errors = aspects.get(ERROR), of_host.get(ERROR)
    return next((error for error in errors if error and error["number"] and error["began"] > reached), None)


def _row(aspects: Aspects, failure: sqlite3.Row | None, of_host: Aspects, stale_before: float | None) -> Document:
    last, success = aspects.get(RUN), aspects.get(SUCCESS)
    if failure and last and success and last["id"] == success["id"]:
        last = failure
    succeeded = success["began"] if success else 0
    # A complete success has made the planned changes, and put back what had drifted.
    planned, drift = (
        finding if finding and finding["began"] > succeeded else None
        for finding in (aspects.get(CHECK), of_host.get(DRIFT))
    )
    pending = sorted(row["result"] for aspect, row in aspects.items() if aspect.startswith(HANDLER) and row["number"])
    error = _open_error(aspects, of_host)
    result = last["result"] if last else "never"
    conditions = {
        result: result not in ("ok", "partial"),
        "error": error,
        "incomplete": result == "partial" and (failure or not success),
        "stale": stale_before is not None and result not in ("never", "reverted") and succeeded < stale_before,
        "pending": pending,
        "drift": drift and (drift["number"] or drift["result"] == "replaced"),
        "planned": planned and planned["number"],
    }
    return {
        "states": [state for state in STATES if conditions.get(state)] or ["ok"],
        "last_run": last and _run(last),
        "last_success": success and _run(success),
        "error": error and _run(error),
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


def _add_recent(
    database: sqlite3.Connection, rows: Mapping[tuple[str, int], Document], addresses: Mapping[str, str]
) -> None:
    """Give each row its `recent` real runs, newest first."""
    for row in rows.values():
        row["recent"] = []
    unfilled = {key: row["recent"] for key, row in rows.items() if row["last_run"]}
    query = (  # the CROSS JOIN makes SQLite go by the index of times, so that older runs need not be read
        "SELECT host, playbook, address, result, number, id, began, revision, user, job "
        "FROM runs CROSS JOIN findings USING (run) WHERE aspect = ? ORDER BY began DESC"
    )
    for finding in database.execute(query, (RUN,)):
        host, number, address = finding[:3]
        if (host, number) in unfilled and _is_same_machine(addresses[host], address):
            unfilled[host, number].append(_run(finding))
            if len(unfilled[host, number]) == RECENT_RUNS:
                del unfilled[host, number]
        if not unfilled:
            return
