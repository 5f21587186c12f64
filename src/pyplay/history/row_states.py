"""The states of one row of the status, from the newest finding of each aspect."""

from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from functools import lru_cache
from typing import Any
lazy import sqlite3

from pyplay.history.findings import (
    CHECK,
    DRIFT,
    DRIFTED,
    ERROR,
    FAILURE,
    HANDLER,
    IDLE,
    LOGIN,
    NOT_REACHED,
    PROBE,
    RETIRED,
    ROLLBACK,
    RUN,
    START,
    SUCCESS,
    UNDO,
    UNDOING,
    UNMANAGED,
    UPDATE,
)
from pyplay.history.pending_work import PendingKind, PendingWork
lazy from pyplay.history.causes import Causes
lazy from pyplay.history.namesakes import Aspects

Document = dict[str, Any]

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


def _newest(aspects: Aspects, *names: str) -> sqlite3.Row | None:
    return max((aspects[name] for name in names if name in aspects), key=lambda row: row["began"], default=None)


def last_results_of(database: sqlite3.Connection, run_id: str) -> dict[str, float]:
    """Return the time of each host's last result in a run."""
    query = (
        "SELECT host, began + max(start_ms + duration_ms) / 1000.0 "
        "FROM runs JOIN results USING (run) WHERE id = ? GROUP BY host"
    )
    return dict(database.execute(query, (run_id,)))


def _open_failure(
    aspects: Aspects, last_results: Callable[[str], Mapping[str, float]], causes: Causes
) -> sqlite3.Row | None:
    """Return the newest failure of a run that is not undone, unless a complete success has mended it."""
    failure, success = _newest(aspects, FAILURE, START), aspects.get(SUCCESS)
    while failure and UNDOING + failure["id"] in aspects:
        failure = causes.failure_before(failure)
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


def _pending(aspects: Aspects, succeeded: float) -> dict[str, PendingWork]:
    """Return the host's pending work by aspect. A complete success has made up for what was cut off."""
    rows = {aspect: row for aspect, row in aspects.items() if aspect.startswith(HANDLER) and row["number"]}
    pending: dict[str, PendingWork] = {}
    for aspect, row in rows.items():
        work = PendingWork.parse(aspect.removeprefix(HANDLER), row["result"])
        if not (work.kind is PendingKind.CUT_OFF and row["began"] < succeeded):
            pending[aspect] = work
    return pending


def _since(finding: sqlite3.Row | None, time: float) -> sqlite3.Row | None:
    """Return `finding` if it is newer than `time`."""
    if finding and finding["began"] > time:
        return finding
    return None


def _open_drift(aspects: Aspects, succeeded: float) -> sqlite3.Row | None:
    """Return the last check for drift, unless the success at `succeeded` has looked at all that had drifted."""
    drift = aspects.get(DRIFT)
    unseen = {row["id"] for aspect, row in aspects.items() if aspect.startswith(DRIFTED) and row["number"]}
    if drift is not None and drift["id"] in unseen:
        return drift
    return _since(drift, succeeded)


def row_document(
    aspects: Aspects, last_results: Callable[[str], Mapping[str, float]], causes: Causes, stale_before: float | None
) -> Document:
    """Return a row of `status --json`, without its names."""
    failure = _open_failure(aspects, last_results, causes)
    retired = aspects.get(RETIRED)
    last = _newest(aspects, RUN, START)
    success = aspects.get(SUCCESS)
    if failure and last and success and last["id"] == success["id"]:
        last = failure
    succeeded = success["began"] if success else 0
    undo = _since(aspects.get(UNDO), succeeded)
    planned = _since(aspects.get(CHECK), succeeded)  # a complete success has made the planned changes
    if planned and undo and planned["began"] < undo["began"]:  # it was made for the host as it was before
        planned = None
    drift = _open_drift(aspects, succeeded)
    pending = _pending(aspects, succeeded)
    reported = _newest(aspects, *pending)
    probe = _newest(aspects, PROBE, RUN)
    unprobed = probe if probe and probe["aspect"] == PROBE and probe["number"] else None
    is_unread = unprobed is not None and unprobed["result"] == "failed"  # the host has answered
    refused = aspects[LOGIN] if LOGIN in aspects and aspects[LOGIN]["number"] else None
    error = _open_error(aspects)
    confirmed = _confirmed_at(aspects)
    unmended = error or failure
    if last:
        result = last["result"]
    else:
        result = "retired" if retired else "never"
    is_undone = undo and last and undo["id"] == last["id"]
    is_deployed = last and (result != "reverted" or is_undone)
    rollback = aspects.get(ROLLBACK)
    conditions = {
        "unreachable": (unprobed and not is_unread) or refused,
        **({failure["result"]: True} if failure and is_undone else {}),
        result: result not in ("ok", "partial"),
        "error": error,
        "incomplete": is_unread or result == "incomplete" or (result == "partial" and (failure or undo or not success)),
        "stale": stale_before is not None and is_deployed and confirmed < stale_before,
        "pending": pending,
        "drift": drift and (drift["number"] or drift["result"] == "replaced"),
        "planned": planned and planned["number"],
    }
    return {
        "states": [state for state in STATES if conditions.get(state)] or ["ok"],
        "last_run": last and run_document(last),
        "last_success": success and run_document(success),
        "rolled_back_to": rollback["result"] if rollback and last and rollback["id"] == last["id"] else None,
        "confirmed": _timestamp(confirmed) if confirmed else None,
        "error": error and run_document(error),
        "cause": unmended and causes.of(unmended["id"], unmended["host"]),
        "pending_handlers": sorted({aspects[aspect]["result"] for aspect, work in pending.items() if work.is_handler}),
        "owed": sorted({work.text for work in pending.values() if not work.is_handler}),
        "pending": reported and run_document(reported),
        "unprobed": unprobed and run_document(unprobed),
        "locked_out": refused and run_document(refused),
        "retired": retired and run_document(retired),
        "left": None,
        "planned": planned and run_document(planned),
        "drift": drift and run_document(drift),
        "unmanaged": run_document(aspects[UNMANAGED]) if UNMANAGED in aspects else None,
    }


def run_document(finding: sqlite3.Row) -> Document:
    """Return the run of `finding`, as `status --json` has it."""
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
