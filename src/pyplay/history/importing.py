"""Turn the log of a run into rows of the database. Importing a log again replaces what it had given."""

# ruff: noqa: S608  # statements are made only of constants and row numbers

from typing import Any
lazy import sqlite3

from pyplay.history.findings import DRIFTED, RUN, SHARED, SUCCESS, Finding, drift_looked_at, findings_of
from pyplay.history.journal import Tables
from pyplay.history.schema import COUNTS, UPDATE_LATEST, WIDTHS
from pyplay.history.trimming import drop, drop_running
lazy from pyplay.history.shared_logs import pack

_OPEN_FAILURE = """
    WITH newest AS (
        SELECT id, host, aspect FROM latest JOIN playbooks USING (playbook)
        WHERE project = ? AND path = ? AND host = ? AND address = ? AND aspect IN ('failure', 'success')
        ORDER BY began DESC LIMIT 1
    )
    SELECT tasks.address FROM newest JOIN runs USING (id) JOIN results USING (run, host) JOIN tasks USING (run, task)
    WHERE aspect = 'failure' AND status IN ('failed', 'unreachable', 'interrupted')"""


def import_log(database: sqlite3.Connection, tables: Tables, *, is_running: bool = False, is_own: bool = True) -> None:
    """Store the run whose log has these `tables`. It `is_own` unless it comes from the shared history."""
    if "run" not in tables:
        return
    head = tables["run"][0]
    if "end" not in tables:
        _add_end(tables, is_running=is_running)
    if "mended" in tables:
        _count_as_rescued(tables, {row[0]: row[1] for row in tables.pop("mended")})
    end, job = tables["end"][0], tables["scope"][0][1] if "scope" in tables else ""
    drop_running(database, "id = ?", head[0])
    drop(database, "id = ?", head[0])
    run = database.execute(f"INSERT INTO runs VALUES (NULL{', ?' * 15})", (*head, *end, job, is_own)).lastrowid or 0
    uncounted = tables.get("reverted" if "hosts" in tables else "results", [])  # a prune follows the recap
    rows = {**tables, "hosts": _count_results(uncounted, tables.get("hosts", []))}
    for table, width in WIDTHS.items():
        statement = f"INSERT OR IGNORE INTO {table} VALUES ({run}{', ?' * (width - 1)})"
        database.executemany(statement, rows.get(table, ()))
    _add_findings(database, run, tables, end[1], is_shared="share" in tables or not is_own)
    if is_running:
        return
    for (destination,) in tables.get("share", ()):
        database.execute("INSERT INTO outbox VALUES (?, ?, ?)", (run, destination, pack(tables)))


def add_missing_findings(database: sqlite3.Connection) -> None:
    """Give the runs that were stored before schema 3 their findings."""
    for run, *columns in database.execute("SELECT * FROM runs WHERE outcome != 'running'").fetchall():
        tables = {
            table: [[*row[1:]] for row in database.execute(f"SELECT * FROM {table} WHERE run = ?", (run,))]
            for table in ("results", "changes")
        }
        _add_findings(database, run, tables | {"run": [columns[:9]]}, columns[10])


def _add_findings(
    database: sqlite3.Connection, run: int, tables: Tables, outcome: str, *, is_shared: bool = False
) -> None:
    findings = [*findings_of(tables, outcome)]
    if "left_early" in tables:
        findings = _without_false_successes(database, tables, findings)
    runs = [finding for finding in findings if finding.aspect == RUN]
    query = "SELECT host, aspect, result FROM latest WHERE aspect GLOB ? AND number"
    open_drift = {(host, aspect): result for host, aspect, result in database.execute(query, (f"{DRIFTED}*",))}
    if open_drift and runs and "version" in tables:
        findings += drift_looked_at(tables, runs, open_drift)
    playbooks = {(finding.project, finding.playbook) for finding in runs}
    findings += [Finding(*playbook, "", "", SHARED, "", is_shared) for playbook in playbooks]
    numbers: dict[tuple[str, str], int] = {}
    for names in {finding[:2] for finding in findings}:
        database.execute("INSERT OR IGNORE INTO playbooks VALUES (NULL, ?, ?)", names)
        query = "SELECT playbook FROM playbooks WHERE project = ? AND path = ?"
        numbers[names] = database.execute(query, names).fetchone()[0]
    rows = ((run, numbers[finding[:2]], *finding[2:]) for finding in findings)
    database.executemany("INSERT OR REPLACE INTO findings VALUES (?, ?, ?, ?, ?, ?, ?)", rows)
    database.execute(UPDATE_LATEST.format(condition="run = ?"), (run,))


def _without_false_successes(database: sqlite3.Connection, tables: Tables, findings: list[Finding]) -> list[Finding]:
    """Return `findings`, in which a host that has left early before the task of its open failure is `partial`."""
    addresses = {row[0]: row[3] for row in tables.get("tasks", ())}
    reached = {(host, addresses[task]) for _, task, host, *_ in tables.get("results", ())}
    early = {host for (host,) in tables["left_early"]}
    unmended = {
        each[:4]
        for each in findings
        if each.aspect == SUCCESS and each.host in early
        for (address,) in database.execute(_OPEN_FAILURE, each[:4])
        if address and (each.host, address) not in reached
    }
    kept = (each for each in findings if each[:4] not in unmended or each.aspect != SUCCESS)
    return [each._replace(result="partial") if each[:4] in unmended and each.aspect == RUN else each for each in kept]


def _count_as_rescued(tables: Tables, mended: dict[str, int]) -> None:
    """Turn the failures of each `mended` host, up to the result with that number, into rescued ones."""
    for row in tables.get("results", ()):
        number, _, host, status, *_ = row
        if status == "failed" and number <= mended.get(host, 0):
            row[3] = "rescued"
    failed, rescued = (1 + COUNTS.index(name) for name in ("failed", "rescued"))
    for row in tables.get("hosts", ()):
        if row[0] in mended:
            row[rescued] += row[failed]
            row[failed] = 0


def _add_end(tables: Tables, *, is_running: bool) -> None:
    """Complete a log that has no `end` entry."""
    began = tables["run"][0][-1]
    last = began + max((row[4] + row[5] for row in tables.get("results", ())), default=0) / 1000
    # A second signal may end the process between the recap and the `end` entry.
    outcome = "running" if is_running else "interrupted" if "hosts" in tables else "killed"
    summary = f"The last task that started was '{tables['tasks'][-1][2]}'." if "tasks" in tables else ""
    tables["end"] = [[last, outcome, None, summary]]
    if outcome == "killed":
        _add_unfinished_loops(tables)


def _add_unfinished_loops(tables: Tables) -> None:
    """Add a result and a change for each loop in which an item changed something, but which has no result."""
    results, changes = tables.setdefault("results", []), tables.setdefault("changes", [])
    latest = {(task, host): number for number, task, host, *_ in results}
    for task, host, target, earlier_results, start, predicted in tables.get("items", ()):
        if latest.get((task, host), 0) <= earlier_results:
            number = latest[task, host] = len(results) + 1
            message = "the run was killed during this loop, after an item made changes"
            results.append([number, task, host, "interrupted", start, 0, message])
            changes.append([number, target, "", "", predicted])


def _count_results(results: list[list[Any]], recap: list[list[Any]]) -> list[list[Any]]:
    """Return the rows of `hosts`: those of the `recap`, plus the `results` that it has not counted."""
    hosts = {host: dict(zip(COUNTS, counts, strict=True)) for host, *counts in reversed(recap)}
    for _, _, host, status, *_ in results:
        counts = hosts.setdefault(host, dict.fromkeys(COUNTS, 0))
        for name in counts.keys() & {status, "ok" if status in ("changed", "ignored") else ""}:
            counts[name] += 1
    return [[host, *counts.values()] for host, counts in hosts.items()]
