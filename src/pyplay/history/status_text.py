"""The document of `status` as a table, as a list of names, and as metrics for Prometheus."""

from collections import Counter
from collections.abc import Callable, Iterator
from datetime import datetime

from pyplay.history.findings import UNREAD
from pyplay.history.row_states import PROBLEMS, STATES, Document
from pyplay.history.text import Paint, fitted_table, local_time
from pyplay.report.failures import plain_message
from pyplay.report.shown import one_line

_TITLES = ("STATE", "HOST", "PLAYBOOK", "LAST RUN", "RESULT", "CHANGED", "LAST SUCCESS", "REVISION", "WHO", "NOTES")
_SPARE_COLUMNS = ("REVISION", "WHO", "CHANGED", "RESULT", "LAST SUCCESS")
_WITHOUT_NOTE = ("unreachable", "interrupted", "incomplete", "never", "stale")
_CHECKS = (("planned", "task", "would change", "check"), ("drift", "resource", "drifted", "drift check"))
_EVENTS = {
    "unprobed": "skipped by the last drift check",
    "retired": "retired with --retire",
    "left": "no longer targeted by the playbook",
}


def table_lines(status: Document, paint: Paint, width: int | None = None) -> Iterator[str]:
    """Yield the table within `width` columns, the totals, and a line for each playbook that could not start."""
    rows = status["rows"]
    namesakes = Counter(playbook for _, playbook in {(row["project"], row["playbook"]) for row in rows})
    cells = [_cells(row, with_project=namesakes[row["playbook"]] > 1) for row in rows]
    lines = fitted_table([_TITLES, *cells], width, _SPARE_COLUMNS, room=len("NOTES"))
    yield next(lines)
    for line, (state, *_) in zip(lines, cells, strict=True):
        colour = "error" if state in PROBLEMS else "ok" if state == "ok" else "changed"
        yield paint(state, colour) + line.removeprefix(state)
    totals = ", ".join(f"{count} {state}" for state, count in hosts_by_worst_state(status).items())
    yield ""
    yield f"{status['hosts']} host{'' if status['hosts'] == 1 else 's'}{totals and ': '}{totals}."
    yield from (paint(line, "error") for line in not_started_lines(status))


def hosts_by_worst_state(status: Document) -> dict[str, int]:
    """Return the number of hosts by state. Each host counts once, with its worst state under any playbook."""
    best_first = sorted(status["rows"], key=lambda row: -STATES.index(row["state"]))
    worst = {row["host"]: row["state"] for row in best_first}
    counts = Counter(worst.values())
    return {state: counts[state] for state in STATES if counts[state]}


def not_started_lines(status: Document) -> Iterator[str]:
    """Yield a sentence for each playbook whose latest run could not start."""
    for entry in status["not_started"]:
        run = entry["run"]
        where = " on the hosts of an unreadable inventory source" if run["result"] == UNREAD else ""
        hint = f"see `pyplay runs show {run['id']}`"
        yield f"The latest run of {entry['playbook']} ({_origin(run)}) could not start{where}: {hint}."


def _origin(run: Document) -> str:
    return f"{local_time(run['began'])[:-3]}, {run['user']}"


def _cells(row: Document, *, with_project: bool) -> tuple[str, ...]:
    """Return the cells of `row`, in the order of `_TITLES`."""
    cells = dict.fromkeys(_TITLES, "-")
    cells["STATE"] = row["state"]
    cells["HOST"] = one_line(row["host"])
    cells["PLAYBOOK"] = row["playbook"] or "-"
    if with_project and row["project"]:
        cells["PLAYBOOK"] += f" ({row['project']})"
    success = row["last_success"]
    cells["LAST SUCCESS"] = local_time(success["began"])[:-3] if success else "never"
    remarks = list(notes(row))
    last = row["last_run"]
    if last:
        cells["LAST RUN"] = local_time(last["began"])[:-3]
        cells["RESULT"] = last["result"]
        cells["CHANGED"] = "-" if last["changes"] is None else str(last["changes"])
        cells["REVISION"] = (last["revision"] or "-")[:8]
        cells["WHO"] = last["user"]
        if last["job_url"]:
            remarks.append(last["job_url"])
    cells["NOTES"] = "; ".join(remarks)
    return tuple(cells.values())


def _unfinished_note(run: Document) -> str:
    """Say whether `run` is still running. Only for an apply, the ledger's locks show that."""
    if "lock" not in run:
        return "still running, or ended without recording a result"
    return f"still running, holds the lock {run['lock']}" if run["lock"] else "ended without recording a result"


def notes(row: Document) -> Iterator[str]:
    """Yield what is outstanding on the host of `row`."""
    if "unfinished" in row["states"]:
        yield _unfinished_note(row["last_run"] or {})
    if row["rolled_back_to"]:
        yield f"rollback to run {row['rolled_back_to']}"
    if row["cause"]:
        yield _cause_note(row)
    if row["locked_out"]:
        yield f"locked out after run {row['locked_out']['id']}: {row['locked_out']['result']}"
    if row["error"]:
        yield f"error in run {row['error']['id']}"
    if row["pending_handlers"]:
        user, last = row["pending"]["user"], row["last_run"]
        source = "" if last and last["user"] == user else f" (reported by {user})"
        yield f"pending handlers: {', '.join(row['pending_handlers'])}{source}"
    yield from row["owed"]
    yield from (f"also {state}" for state in row["states"][1:] if state in _WITHOUT_NOTE)
    yield from (f"{text} ({_origin(row[key])})" for key, text in _EVENTS.items() if row[key])
    for key, noun, verb, check in _CHECKS:
        if row[key] and (count := row[key]["changes"]):
            yield f"{count} {noun}{'' if count == 1 else 's'} {verb}"
        if row[key] and row[key]["result"] not in ("ok", "partial"):
            yield f"last {check}: {row[key]['result']}"
    if row["unmanaged"] and (count := row["unmanaged"]["changes"]):
        yield f"{count} unmanaged change{'' if count == 1 else 's'}"


def _cause_note(row: Document) -> str:
    """Return where and why the host has failed: "at 'Migrate': The command exited with status 3: disk full"."""
    cause = row["cause"]
    place = ""
    if cause["task"]:
        place = f"at '{cause['task']}'"
        if cause["host"] != one_line(row["host"]):
            place += f" on {cause['host']}"
    message = plain_message(cause["message"] or "", cause["host"] or "").removesuffix(".")
    parts = [place, message]
    if cause["stderr"] and cause["stderr"].removesuffix(".") not in message:  # a module may quote its program
        parts.append(cause["stderr"])
    note = ": ".join(filter(None, parts))
    if "incomplete" in row["states"] and not row["error"]:
        return f"no full run since the failure {note}"
    return note


def name_lines(status: Document) -> list[str]:
    """Return each host once, for `--limit @FILE`. An empty file would be no limit, so no host is written `!all`."""
    return [*dict.fromkeys(one_line(row["host"]) for row in status["rows"])] or ["!all"]


def _epoch(timestamp: str | None) -> int:
    return int(datetime.fromisoformat(timestamp).timestamp()) if timestamp else 0


def _seconds(run: Document | None) -> int:
    return _epoch(run["began"]) if run else 0


def _changes(run: Document | None) -> int:
    return (run["changes"] or 0) if run else 0


_METRICS: tuple[tuple[str, str, Callable[..., int], str], ...] = (
    ("last_run_timestamp_seconds", "last_run", _seconds, "Start time of the last run outside check mode, or 0."),
    (
        "last_success_timestamp_seconds",
        "last_success",
        _seconds,
        "Start time of the last full run that succeeded, or 0.",
    ),
    (
        "confirmed_timestamp_seconds",
        "confirmed",
        _epoch,
        "Time of the last full success, or of a later pull with no new commit, or 0.",
    ),
    ("changed_tasks", "last_run", _changes, "Tasks that changed something in the last run outside check mode."),
    ("planned_tasks", "planned", _changes, "Tasks that would change something, according to the last plan or check."),
    ("drifted_resources", "drift", _changes, "Resources of the host that have drifted."),
    ("unmanaged_changes", "unmanaged", _changes, "Unmanaged changes in the watched directories of the host."),
    ("pending_handlers", "pending_handlers", len, "Handlers that were notified and have not run."),
)


def prometheus_lines(status: Document) -> Iterator[str]:
    """Yield gauges in Prometheus's text format. They have no timestamps, which the textfile collector refuses."""
    inventory = _labels(status, "inventory")
    labelled = [(f"{inventory},{_labels(row, 'host', 'project', 'playbook')}", row) for row in status["rows"]]
    yield from _heading("status_complete", "Whether the whole inventory, and any shared history, could be read.")
    yield f"pyplay_status_complete{{{inventory}}} {int(status['complete'])}"
    yield from _heading("hosts", "Hosts that are in this state for at least one playbook.")
    yield from (f'pyplay_hosts{{{inventory},state="{state}"}} {status["totals"][state]}' for state in STATES)
    yield from _heading("playbook_not_started", "1 for each playbook whose latest run could not start.")
    for entry in status["not_started"]:
        yield f"pyplay_playbook_not_started{{{inventory},{_labels(entry, 'project', 'playbook')}}} 1"
    yield from _heading("host_state", "1 for each state that the host is in.")
    for labels, row in labelled:
        yield from (f'pyplay_host_state{{{labels},state="{state}"}} 1' for state in row["states"])
    for name, key, value_of, meaning in _METRICS:
        yield from _heading(f"host_{name}", meaning)
        yield from (f"pyplay_host_{name}{{{labels}}} {value_of(row[key])}" for labels, row in labelled)


def _heading(name: str, meaning: str) -> tuple[str, str]:
    return f"# HELP pyplay_{name} {meaning}", f"# TYPE pyplay_{name} gauge"


def _labels(entry: Document, *keys: str) -> str:
    return ",".join(f'{key}="{_label(entry[key] or "")}"' for key in keys)


def _label(text: str) -> str:
    return one_line(text).replace("\\", "\\\\").replace('"', '\\"')
