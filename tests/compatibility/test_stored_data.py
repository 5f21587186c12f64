"""What a release has stored still opens, and works. `support/stored_data.py` shows how the data was made."""

from __future__ import annotations

import itertools
import json
import shutil
import sqlite3
import subprocess
from contextlib import closing

import pytest
from packaging.version import Version
from stored_data import ARCHIVES, VAULT, StoredData, can_mount

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not can_mount(), reason="needs mount namespaces"),
]
RELEASES = sorted((path.name.removesuffix(".tar.gz") for path in ARCHIVES.glob("*.tar.gz")), key=Version)


@pytest.fixture(params=RELEASES)
def data(request, tmp_path) -> StoredData:
    return StoredData.unpacked(request.param, tmp_path)


@pytest.fixture(params=RELEASES[1:])
def stopped(request, tmp_path) -> StoredData:
    """The data of a release that had a history and resume, as if its run had stopped just now."""
    data = StoredData.unpacked(request.param, tmp_path)
    for checkpoint in (tmp_path / "home/.local/state/pyplay/checkpoints").iterdir():
        checkpoint.touch()
    data.write("stopped/mended", "")
    return data


@pytest.fixture(params=["database", "backup"])
def ledger(request, data) -> StoredData:
    if request.param == "backup":
        shutil.rmtree(data.root / "site/.pyplay")
        data.run("site", "ledger", "push", "backup.jsonl")
    return data


@pytest.fixture(params=itertools.product(RELEASES[RELEASES.index("0.7.0") :], ["database", "backup"]), ids="-".join)
def trees(request, tmp_path) -> StoredData:
    """The data of a release that has recorded an archive, a checkout, and files that later tasks have edited."""
    release, source = request.param
    data = StoredData.unpacked(release, tmp_path)
    if source == "backup":
        shutil.rmtree(data.root / "trees/.pyplay")
        data.run("trees", "ledger", "push", "backup.jsonl")
    return data


@pytest.mark.full
def test_drift_finds_an_edit(ledger) -> None:
    ledger.run("site", "drift")
    ledger.write("host/app/app.conf", "edited\n")
    assert "app.conf" in ledger.run("site", "drift", code=2)


@pytest.mark.full
@pytest.mark.parametrize(
    ("edited", "resource"),
    [
        pytest.param("release/lib/code", "release.tar", id="unpacked"),
        pytest.param("release/app.conf", "app.conf", id="unpacked and then edited"),
        pytest.param("banner", "banner", id="edited by a task"),
        pytest.param("limits", "limits", id="edited by a command"),
    ],
)
def test_drift_tells_a_later_tasks_edit_from_an_edit_by_hand(trees, edited, resource) -> None:
    trees.run("trees", "drift")
    trees.write(f"host/{edited}", "edited by hand\n")
    lines = trees.run("trees", "drift", code=2).splitlines()
    assert [line for line in lines if resource in line and "not checked" not in line]


@pytest.mark.gate_cases("0.7.0-database-file")
@pytest.mark.parametrize(
    "edit",
    ["for f in *; do echo x >>$f; done", "git -c user.name=a -c user.email=a@b commit -q --allow-empty -m by-hand"],
    ids=["file", "commit"],
)
def test_drift_finds_an_edit_of_a_checkout(trees, edit) -> None:
    subprocess.run(["sh", "-c", edit], cwd=trees.root / "host/checkout", check=False)
    assert "~ checkout /media/host/checkout" in trees.run("trees", "drift", code=2)


@pytest.mark.gate_cases("0.7.0-database")
def test_drift_finds_that_a_checkout_is_gone(trees) -> None:
    shutil.rmtree(trees.root / "host/checkout")
    assert "checkout /media/host/checkout is missing" in trees.run("trees", "drift", code=2)


@pytest.mark.gate_cases("0.7.0-database")
def test_undo_removes_an_archive_and_a_checkout(trees) -> None:
    assert "the task 'Raise'" in trees.run("trees", "undo", "last", "--auto-approve", code=2)
    assert [name for name in ("release", "checkout", "banner") if (trees.root / "host" / name).exists()] == []
    assert trees.read("host/limits") == "files=2\n"


@pytest.mark.full
def test_reading_leaves_the_ledger_to_its_release(data) -> None:
    def version():
        with closing(sqlite3.connect(data.root / "site/.pyplay/ledger.db")) as database:
            return database.execute("SELECT version FROM pyplay_schema").fetchall()

    before = version()
    for words in (("ledger", "list"), ("ledger", "pull"), ("drift",), ("plan", "site.yml", "--prune", "-e", "port=81")):
        data.run("site", *words)
        assert version() == before, words


def test_undo_restores_former_contents(ledger) -> None:
    ledger.run("site", "undo", "last", "--auto-approve")
    assert (ledger.read("host/motd"), ledger.read("host/hosts")) == ("original\n", "localhost\n")
    assert not (ledger.root / "host/app").exists()


@pytest.mark.full
def test_undo_works_after_a_rekey(ledger) -> None:
    assert "Left unchanged" not in ledger.run("site", "ledger", "rekey", "--new-key-file", "../new.key")
    key = ledger.read("new.key").strip()
    ledger.run("site", "apply", "site.yml", "-e", "port=81", "--auto-approve", code=1)
    ledger.run("site", "drift", PYPLAY_KEY=key)
    ledger.run("site", "undo", "last", "--auto-approve", PYPLAY_KEY=key)
    assert (ledger.read("host/motd"), ledger.read("host/hosts")) == ("original\n", "localhost\n")


@pytest.mark.full
def test_destroy_works_after_a_purge(data) -> None:
    assert "another key" not in data.run("site", "ledger", "purge", "--auto-approve")
    data.run("site", "drift")
    data.run("site", "destroy", "site.yml", "--auto-approve")
    assert (data.read("host/motd"), data.read("host/hosts")) == ("original\n", "localhost\n")


@pytest.mark.full
def test_a_rollout_continues_after_a_rekey(data) -> None:
    data.run("fleet", "ledger", "rekey", "--new-key-file", "../new.key")
    key = data.read("new.key").strip()
    data.run("fleet", "playset", "promote", PYPLAY_KEY=key)
    data.run("fleet", "playset", "sync", PYPLAY_KEY=key)
    assert data.read("host/shop-prod") == "r1"


@pytest.mark.full
@pytest.mark.parametrize("release", RELEASES[RELEASES.index("0.10.0") :])
def test_a_rollback_returns_to_a_stored_revision(release, tmp_path) -> None:
    data = StoredData.unpacked(release, tmp_path)
    before = data.read("host/app/app.conf")
    data.run("site", "apply", "site.yml", "-e", "port=81", "--auto-approve")
    assert data.read("host/app/app.conf") != before
    assert "the task 'Initialise'" in data.run("site", "rollback", "--auto-approve", code=2)  # a new command
    assert data.read("host/app/app.conf") == before


def test_a_saved_plan_is_shown(data) -> None:
    assert json.loads(data.run("site", "show", "change.plan", "--json")) == json.loads(data.read("site/change.json"))
    text = data.run("site", "show", "change.plan", "--diff")
    assert ("+port=81" in text, "app/notes" in text, "open-sesame" in text) == (True, True, False)


@pytest.mark.full
def test_a_saved_plan_is_applied_from_its_own_inputs(data) -> None:
    data.write("site/templates/app.conf.j2", "edited after the plan\n")
    data.write("host/app/cache", "")
    data.run("site", "apply", "change.plan", COLOUR="red")
    assert data.read("host/app/app.conf") == "port=81\npassword=open-sesame\n"
    assert (data.read("host/app/token"), data.read("host/reloads")) == ("token green", "reloaded\nreloaded\n")
    assert sorted(path.name for path in (data.root / "host/app").iterdir()) == [
        "app.conf",
        "cache",
        "initialised",
        "token",
    ]
    data.run("site", "drift")


@pytest.mark.full
def test_a_saved_plan_stops_at_a_change_made_since(data) -> None:
    data.write("host/app/app.conf", "hotfix\n")
    data.run("site", "apply", "change.plan", code=6)
    assert data.read("host/app/app.conf") == "hotfix\n"


@pytest.mark.full
def test_a_rollout_goes_on_where_it_paused(data) -> None:
    data.write("host/shop-dev", "a second sync would replace this")
    data.run("fleet", "playset", "sync", code=3)
    assert not (data.root / "host/shop-prod").exists()
    data.run("fleet", "playset", "promote")
    data.run("fleet", "playset", "sync")
    assert (data.read("host/shop-dev"), data.read("host/shop-prod")) == ("a second sync would replace this", "r1")


@pytest.mark.full
def test_a_locked_install_repeats_from_the_mirror(data) -> None:
    lock = data.read("client/pyplay.lock")
    data.run("client", "mirror", "verify", "../mirror")
    assert "1.1.0" in data.run("client", "mirror", "list", "../mirror")
    data.run("client", "install", "-r", "requirements.yml", "--frozen", "-p", "again")
    for name in "ansible_collections/acme/demo/MANIFEST.json", "acme.web/tasks/main.yml":
        assert data.read(f"client/again/{name}") == data.read(f"client/installed/{name}")
    data.run("client", "install", "-r", "requirements.yml", "--locked", "-p", "installed")
    assert data.read("client/pyplay.lock") == lock


@pytest.mark.gate_cases("0.1.0", "0.11.0")
def test_cached_facts_are_read(data) -> None:
    assert '"north"' in data.run("facts", "adhoc", "localhost", "-m", "debug", "-a", "var=rack")


def test_a_stopped_run_is_resumed(stopped) -> None:
    finished = stopped.read("host/trace-one")
    assert finished.split() == [
        "first",
        "x",
        "a",
        "b",
        "c",
        "y",
        "a",
        "b",
        "c",
        "first",
        "open-sesame",
        "2026-01-02",
        "green",
        "reloaded",
    ]
    assert stopped.read("host/trace-two").split() == ["first", "x", "a", "b", "c", "y", "a", "c"]
    stopped.run("stopped", "resume", "--auto-approve")
    assert stopped.read("host/trace-one") == finished
    assert stopped.read("host/trace-two") == finished.replace("y\na\nb\nc", "y\na\nc\nb")


@pytest.mark.full
def test_a_pending_handler_is_run(stopped) -> None:
    stopped.write("stopped/site.yml", stopped.read("stopped/site.yml").replace("notify: Reload", "changed_when: false"))
    stopped.run("stopped", "site.yml", "-i", "hosts", "-e", "colour=red", "--run-pending-handlers", *VAULT)
    assert [stopped.read(f"host/trace-{host}").count("reloaded") for host in ("one", "two")] == [1, 1]


def test_the_history_is_read(stopped) -> None:
    (failed,) = json.loads(stopped.run("stopped", "runs", "list", "--host", "two", "--json"))
    run = json.loads(stopped.run("stopped", "runs", "show", failed["id"], "--json"))
    assert [(failure["host"], failure["task"]) for failure in run["failures"]] == [("two", "Items")]
    assert "app.conf" in stopped.run("site", "runs", "changes", "--host", "web1")
