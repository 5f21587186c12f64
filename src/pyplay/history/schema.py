"""The tables of the history's SQLite database, and the statements that bring older ones up to date."""

SCHEMA_VERSION = 6
_SCHEMA_1 = (
    """CREATE TABLE runs (
        run INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, kind TEXT, command TEXT, playbooks TEXT, directory TEXT,
        user TEXT, revision TEXT, check_mode INTEGER, began REAL, ended REAL, outcome TEXT, exit_code INTEGER,
        summary TEXT)""",
    "CREATE INDEX runs_by_time ON runs (began)",
    """CREATE TABLE tasks (
        run INTEGER, task INTEGER, play TEXT, name TEXT, address TEXT, action TEXT, place TEXT, handler INTEGER,
        PRIMARY KEY (run, task)) WITHOUT ROWID""",
    """CREATE TABLE results (
        run INTEGER, result INTEGER, task INTEGER, host TEXT, status TEXT, start_ms INTEGER, duration_ms INTEGER,
        note TEXT, PRIMARY KEY (run, result)) WITHOUT ROWID""",
    """CREATE TABLE changes (
        run INTEGER, result INTEGER, host TEXT, kind TEXT, name TEXT, predicted INTEGER,
        PRIMARY KEY (run, result, host, kind, name)) WITHOUT ROWID""",
    """CREATE TABLE hosts (
        run INTEGER, host TEXT, ok INTEGER, changed INTEGER, unreachable INTEGER, failed INTEGER, skipped INTEGER,
        rescued INTEGER, ignored INTEGER, PRIMARY KEY (run, host)) WITHOUT ROWID""",
    "CREATE TABLE outputs (run INTEGER, result INTEGER, sealed TEXT, PRIMARY KEY (run, result))",
)
"""`changes.host` is the delegate, if the task had one, and a change is `predicted` in check mode and in a plan.

`outputs.result` is 0 for an error of the whole run.
"""

_TO_SCHEMA_2 = (
    """UPDATE results SET status = 'rescued' WHERE status = 'failed' AND EXISTS (
        SELECT 1 FROM hosts WHERE hosts.run = results.run AND hosts.host = results.host AND rescued AND NOT failed)""",
)
"""Schema 1 has no status `rescued`. Where the recap says that all of a host's failures were rescued, they get it."""

_TO_SCHEMA_3 = (
    "ALTER TABLE runs ADD COLUMN job TEXT DEFAULT ''",
    "ALTER TABLE runs ADD COLUMN is_own INTEGER DEFAULT 1",
    "CREATE TABLE playbooks (playbook INTEGER PRIMARY KEY, project TEXT, path TEXT, UNIQUE (project, path))",
    """CREATE TABLE findings (
        run INTEGER, playbook INTEGER, host TEXT, address TEXT, aspect TEXT, result TEXT, number INTEGER,
        PRIMARY KEY (run, aspect, playbook, host)) WITHOUT ROWID""",
    """CREATE TABLE latest (
        playbook INTEGER, host TEXT, address TEXT, aspect TEXT, result TEXT, number INTEGER,
        id TEXT, began REAL, revision TEXT, user TEXT, job TEXT,
        PRIMARY KEY (aspect, playbook, host, address)) WITHOUT ROWID""",
    "CREATE TABLE outbox (run INTEGER PRIMARY KEY, destination TEXT, log BLOB)",
    "CREATE TABLE sources (source TEXT PRIMARY KEY, seen TEXT) WITHOUT ROWID",
)
"""`latest` has the newest of the `findings`. It repeats the head of their runs, so that it outlasts trimming.

`outbox` and `sources` are the bookkeeping of `sharing`.
"""

_WITHOUT_PLAYBOOK = "playbook IN (SELECT playbook FROM playbooks WHERE path = '')"
_TO_SCHEMA_4 = (
    "ALTER TABLE findings RENAME TO old_findings",
    """CREATE TABLE findings (
        run INTEGER, playbook INTEGER, host TEXT, address TEXT, aspect TEXT, result TEXT, number INTEGER,
        PRIMARY KEY (run, aspect, playbook, host, address)) WITHOUT ROWID""",
    "INSERT INTO findings SELECT * FROM old_findings",
    "DROP TABLE old_findings",
    f"UPDATE findings SET aspect = 'update' WHERE aspect = 'error' AND {_WITHOUT_PLAYBOOK}",  # noqa: S608  # constants
    f"UPDATE latest SET aspect = 'update' WHERE aspect = 'error' AND {_WITHOUT_PLAYBOOK}",  # noqa: S608
    "CREATE TABLE addresses (run INTEGER, host TEXT, address TEXT, PRIMARY KEY (run, host)) WITHOUT ROWID",
    "CREATE TABLE limits (directory TEXT PRIMARY KEY, max_days INTEGER, max_bytes INTEGER) WITHOUT ROWID",
)
"""An `address` is now a whole `HostIdentity`. `limits` are those for the runs that were started in each directory."""

_TO_SCHEMA_5 = ()
"""Findings name the tasks whose resources have drifted, and an older pyplay would never end those."""

_TO_SCHEMA_6 = ()
"""Findings include debts, which an older pyplay would take for pending handlers."""

MIGRATIONS = (_SCHEMA_1, _TO_SCHEMA_2, _TO_SCHEMA_3, _TO_SCHEMA_4, _TO_SCHEMA_5, _TO_SCHEMA_6)
"""At each schema's number, the statements that lead to the next one. A new file has the number 0."""

UPDATE_LATEST = """
    INSERT INTO latest SELECT playbook, host, address, aspect, result, number, id, began, revision, user, job
    FROM findings JOIN runs USING (run) WHERE {condition}
    ON CONFLICT (aspect, playbook, host, address) DO UPDATE SET (result, number, id, began, revision, user, job) = (
        excluded.result, excluded.number, excluded.id, excluded.began, excluded.revision, excluded.user, excluded.job)
    WHERE (excluded.began, excluded.id) >= (latest.began, latest.id)"""
"""The run that began last wins, so the order in which logs arrive does not matter."""

WIDTHS = {"tasks": 8, "results": 8, "changes": 6, "hosts": 9, "outputs": 3, "addresses": 3}
"""The number of columns of each table whose rows are entries of a run's log."""

DETAILS = ("tasks", "results", "changes", "outputs", "addresses")
IS_LISTED = "kind NOT IN ('drift', 'idle')"
"""A check for drift and a `pull` that finds nothing new are there for `status` alone."""
COUNTS = ("ok", "changed", "unreachable", "failed", "skipped", "rescued", "ignored")
OUTCOMES = ("ok", "failed", "interrupted", "killed", "error", "declined", "running")
STATUSES = ("unreachable", "failed", "interrupted", "rescued", "ignored", "changed", "ok", "skipped")
"""Those of a task's result, the most important first."""
