"""The history's limits, and writers that meet each other or a full disk."""

from __future__ import annotations

import os
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress

import pytest
from recorded_runs import begin, record

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.tasks.contract.events import HostEnd, ItemEnd, TaskStart
from pyplay.tasks.contract.messages import ItemResult, TaskResult

OK = {"Ping": {"a": "ok"}}
DAY = 86400


def ids(runs) -> list[str]:
    return [run["id"] for run in runs("list", "--json")]


def test_old_runs_are_dropped_by_age_and_size(state, runs) -> None:
    record(state, "ancient", OK, time.time() - 10 * DAY)
    others = [state / "history-journals/notes.jsonl", state / "notes"]
    for path in others:
        path.write_text("mine")
    record(state, "old", OK, time.time() - 2 * DAY, max_days=5)
    assert ids(runs) == ["old"]
    large = {"Fail": {"a": {"status": "failed", "msg": os.urandom(30_000).hex()}}}
    for number in range(6):
        record(state, f"large{number}", large, max_bytes=325_000)
    assert ids(runs) == ["large5", "large4", "large3"]
    assert (state / "history.db").stat().st_size <= 325_000
    record(state, "newest", large, max_bytes=1)
    assert ids(runs) == ["newest"]
    assert [path.read_text() for path in others] == ["mine", "mine"]


def test_a_limit_trims_only_the_runs_of_its_own_project(state, runs) -> None:
    record(state, "theirs", OK, time.time() - 20 * DAY, directory="/other", max_days=90)
    record(state, "ours", OK, time.time() - 10 * DAY, max_days=90)
    record(state, "new", OK, max_days=1, max_bytes=1)
    assert ids(runs) == ["new", "theirs"]


def test_trimming_keeps_the_newest_run_of_each_host(state, runs) -> None:
    record(state, "older", {"Ping": {"silent": "ok"}}, time.time() - 20 * DAY)
    record(state, "silent", {"Ping": {"silent": "failed"}}, time.time() - 10 * DAY)
    record(state, "new", OK, max_days=5)
    assert ids(runs) == ["new", "silent"]
    assert runs("show", "silent", "--json")["tasks"]
    record(state, "newest", OK, max_bytes=1)
    kept = runs("show", "silent", "--json")
    assert (ids(runs), kept["tasks"], kept["totals"]["failed"]) == (["newest", "silent"], [], 1)


def test_runs_are_deleted_all_or_none(state, runs) -> None:
    for age, name in enumerate(["four", "three", "two", "one"], 1):
        record(state, name, OK, time.time() - age * DAY)
    running = begin(state, "running")
    assert [runs("delete", "two", other).code for other in ("missing", "running")] == [1, 1]
    running.discard()
    assert "specify either the runs" in runs("delete").err
    assert runs("delete", "two", "last").out == "Deleted run two.\nDeleted run four.\n"
    assert [run["id"] for run in runs("--count", "1", "--json")] == ["three"]
    assert runs("delete", "--before", "1h").code == 0
    assert ids(runs) == ["three"]


@pytest.mark.long
def test_twenty_runs_at_once_are_all_recorded(state, runs) -> None:
    def run(number):
        with suppress(AuthorError):  # the database was busy
            record(state, f"run{number}", OK)

    with ThreadPoolExecutor(20) as pool:
        list(pool.map(run, range(20)))
    listed = runs("list", "--json")
    assert sorted((run["id"], run["outcome"], run["hosts"]) for run in listed) == sorted(
        (f"run{number}", "ok", 1) for number in range(20)
    )


def test_a_full_disk_raises_nothing_and_leaves_nothing(state, runs, monkeypatch) -> None:
    recorder, write = begin(state, "run"), os.write
    with open("/dev/full", "wb") as full, monkeypatch.context() as patch:  # noqa: PTH123
        patch.setattr(os, "write", lambda _, data: write(full.fileno(), data))
        assert recorder.end("ok", 0).strerror == "No space left on device"
    assert ids(runs) == []


def test_a_discarded_run_leaves_the_list(state, runs) -> None:
    recorder = begin(state, "run")
    assert ids(runs) == ["run"]
    recorder.discard()
    assert ids(runs) == []


def test_a_killed_run_shows_the_loops_that_it_was_in(state, runs) -> None:
    recorder = begin(state, "run")
    recorder.task_started(TaskStart(name="Loop", id=1))
    for host in ("done", "busy", "busy"):
        recorder.item_ended(ItemEnd(item=ItemResult(host=host, task_id=1, result={"changed": True}), action=""))
    recorder.host_ended(HostEnd(result=TaskResult(host="done", task_id=1, result={}, changed=True), action=""))
    recorder.caught_up()
    [journal] = (state / "history-journals").iterdir()
    left = journal.read_bytes()
    recorder.discard()
    journal.write_bytes(left + b'[["end",')
    run = runs("show", "--json")
    assert (run["outcome"], run["summary"]) == ("killed", "The last task that started was 'Loop'.")
    assert [(row["host"], row["status"]) for row in run["changes"]] == [("done", "changed"), ("busy", "interrupted")]


def test_a_newer_schema_is_left_alone(state, runs) -> None:
    record(state, "first", OK)
    with closing(sqlite3.connect(state / "history.db")) as database:
        database.execute("PRAGMA user_version = 7")
    before = (state / "history.db").read_bytes()
    with pytest.raises(AuthorError, match="has schema version 7"):
        record(state, "second", OK)
    done = runs("list")
    assert (done.code, "upgrade pyplay" in done.err) == (1, True)
    assert (state / "history.db").read_bytes() == before


def test_schema_1_gets_the_status_rescued_where_the_recap_proves_it(state, runs) -> None:
    record(state, "first", {"Probe": {host: {"status": "failed", "msg": "no"} for host in "ab"}})
    with closing(sqlite3.connect(state / "history.db")) as database, database:
        for table in ("playbooks", "findings", "latest", "outbox", "sources", "addresses", "limits"):
            database.execute(f"DROP TABLE {table}")
        for column in ("job", "is_own"):
            database.execute(f"ALTER TABLE runs DROP COLUMN {column}")
        database.execute("PRAGMA user_version = 1")
        database.execute("UPDATE hosts SET rescued = 1, failed = (host = 'b')")
    failures = runs("show", "--json")["failures"]
    assert [(failure["host"], failure["status"]) for failure in failures] == [("a", "rescued"), ("b", "failed")]


def test_reading_creates_nothing(state, runs) -> None:
    assert (ids(runs), runs().err, runs("show").code) == ([], "The history has no matching runs.\n", 1)
    assert not state.exists()
