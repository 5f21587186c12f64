"""A history of schema 1 still opens, with a journal that waits beside it. Each holds one run of the same task."""

from __future__ import annotations

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

from pyplay.history.database import reading
from pyplay.history.identity import HostIdentity
from pyplay.history.queries import History, RunFilter
from pyplay.history.status import StatusFilter, fleet_status

STORED = Path(__file__).with_name("history")


def test_schema_1_and_its_journal_open(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("PYPLAY_KEY", "the-key-of-the-stored-history-fixture")
    with closing(sqlite3.connect(tmp_path / "history.db")) as database:
        database.executescript((STORED / "schema-1.sql").read_text())
    shutil.copytree(STORED, tmp_path / "history-journals", ignore=shutil.ignore_patterns("*.sql"))
    before = {path: path.read_bytes() for path in tmp_path.rglob("*.*")}
    with reading(str(tmp_path)) as database:
        history = History(database)
        changes = history.changes(RunFilter(host="web1"), "/etc/motd")
        runs = [history.details(history.find(change["run"]), diffs=True) for change in changes]
        (row,) = fleet_status(database, {"web2": HostIdentity()}, StatusFilter(with_recent=True))["rows"]
    assert {path: path.read_bytes() for path in tmp_path.rglob("*.*")} == before  # reading does not migrate
    assert (row["playbook"], [run["result"] for run in row["recent"]]) == ("site.yml", ["failed", "failed"])
    assert [run["began"] for run in runs] == ["2026-01-02T00:00:00+00:00", "2026-01-01T00:00:00+00:00"]
    for run in runs:
        assert (run["outcome"], run["user"], run["recap"]["web2"]["failed"]) == ("failed", "ada@desk", 1)
        assert (run["failures"][0]["failure"], "-old\n+new\n" in run["changes"][0]["diff"]) == ("no space\n", True)
