"""A team's history, on a real PostgreSQL."""

from __future__ import annotations

import json
import os
import shlex
import socket
import subprocess
import zlib

import postgres
import pytest
from command_line import PYPLAY
from recorded_runs import record
from stopping_site import RUN, Site, gate, play, say

from pyplay.base.config.settings import load_settings
from pyplay.history.database import reading
from pyplay.history.origin import destination_of
from pyplay.history.sharing import Sharing, synchronize

psycopg = pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")
pytestmark = pytest.mark.long
OK = {"Ping": {"a": "ok"}}


@pytest.fixture(scope="module")
def url():
    with postgres.server() as address:
        yield address


@pytest.fixture
def sql(url):
    def execute(statement, *values):
        with psycopg.connect(url, autocommit=True) as connection:
            cursor = connection.execute(statement, values or None)
            return cursor.description and cursor.fetchall()

    execute("DROP TABLE IF EXISTS pyplay_history")
    return execute


@pytest.fixture
def settings(url, sql, tmp_path):
    environ = {"PYPLAY_LEDGER_URL": url, "PYPLAY_HISTORY_URL": "ledger", "PYPLAY_HISTORY_MAX_DAYS": "0"}
    return load_settings(environ, str(tmp_path))


def seen(state, settings, warn=pytest.fail):
    assert synchronize(str(state), settings, warn)
    with reading(str(state)) as database:
        return [row["id"] for row in database.execute("SELECT id FROM runs ORDER BY began")]


@pytest.mark.full
def test_two_users_and_a_pull_host_see_the_same(pyplay, url, sql) -> None:
    site, node = Site(pyplay), os.uname().nodename
    ann, bob, host = ({"HOME": str(site.root / name), "PYPLAY_HISTORY_URL": url} for name in ("ann", "bob", "host"))
    site.write(play({"set_fact": {"kept": "{{ given }}"}}, say("one", notify="restart"), gate()))
    site.write(play({"ping": {}}, hosts="localhost"), name="repo/local.yml")
    for words in ("init -q", "add .", "-c user.name=ann -c user.email=ann@example.com commit -qm one"):
        subprocess.run(["git", *words.split()], cwd=site.root / "repo", env=pyplay.environ, check=True)
    (site.root / "broken-a").touch()
    assert pyplay(*RUN, "-l", "a,b", "-e", "given=a-variable", **ann).code == 2
    pyplay("runs", **ann)
    sql("CREATE ROLE puller LOGIN; GRANT INSERT ON pyplay_history TO puller")
    host["PYPLAY_HISTORY_URL"] = url.replace("test@", "puller@")
    pull = "pull", "-U", str(site.root / "repo"), "-d", str(site.root / "checkout")
    status = "status", "-i", "hosts", "-i", f"{node},", "--json"

    with postgres.stopped(url):
        for done in pyplay(*RUN, "-l", "b,c", "-e", "given=2", **bob), pyplay(*pull, **host):
            assert (done.code, "not in the shared history yet" in done.err) == (0, True), done
        done = pyplay(*status, **bob)
        assert (done.code, json.loads(done.out)["complete"]) == (1, False)
    assert "not in the shared history" not in pyplay(*pull, **host).err

    first, second = (json.loads(pyplay(*status, **user).out) for user in (bob, ann))
    messages = [document["rows"][0]["cause"].pop("message") for document in (first, second)]
    assert (first, [*map(bool, messages)]) == (second, [False, True])  # only Ann has the key to her run's output
    expected = {"a": ["failed", "pending"], "b": ["ok"], "c": ["ok"], node: ["ok"]}
    assert {row["host"]: row["states"] for row in first["rows"]} == expected
    logs = [zlib.decompress(log) for (log,) in sql("SELECT log FROM pyplay_history")]
    assert [b"a-variable" in log or b'"progress"' in log for log in logs] == [
        False
    ] * 6  # two could announce themselves

    site.mend()
    pyplay(*RUN, "-l", "a", "-e", "given=3", **bob)
    site.log()
    assert "a: was changed by the later run" in site.refusal(**ann)


def test_a_role_that_may_only_insert_catches_up(tmp_path, settings, url, sql) -> None:
    seen(tmp_path / "ann", settings)
    sql("CREATE ROLE job LOGIN; GRANT INSERT ON pyplay_history TO job")
    record(tmp_path / "job", "late", OK, destination=destination_of(settings))
    as_job, warnings = settings.changed(ledger_url=url.replace("test@", "job@")), []
    assert not synchronize(str(tmp_path / "job"), as_job, warnings.append)
    assert "SELECT only to see those of others" in warnings[0].help
    assert seen(tmp_path / "ann", settings) == ["late"]


def test_a_colleague_sees_a_run_before_it_ends(pyplay, url, sql) -> None:
    ask = f"XDG_STATE_HOME={pyplay.root}/bob {shlex.join(PYPLAY)} status -i localhost, -o {pyplay.root}/seen"
    pyplay.environ["PYPLAY_HISTORY_URL"] = url
    assert pyplay.play(json.dumps([{"shell": ask}])).code == 0
    assert "1 host: 1 unfinished." in (pyplay.root / "seen").read_text()
    assert "1 host: 1 ok." in pyplay("status", "-i", "localhost,", XDG_STATE_HOME=f"{pyplay.root}/bob").out


def test_a_reader_gives_up_on_a_locked_table(tmp_path, settings, url, monkeypatch) -> None:
    seen(tmp_path, settings)
    monkeypatch.setattr("pyplay.history.postgres._SECONDS", 2)  # no setting shortens the wait
    warnings = []
    with psycopg.connect(url) as other:
        other.execute("LOCK TABLE pyplay_history")
        assert not synchronize(str(tmp_path), settings, warnings.append)
    assert "did not respond" in warnings[0].message


def test_large_logs_come_in_small_parts_and_long_lists_in_pages(tmp_path, settings, sql, url) -> None:
    from pyplay.history.postgres import connected  # noqa: PLC0415  # needs psycopg

    seen(tmp_path, settings)
    rows = "SELECT n::text, 99, convert_to(repeat('x', CASE WHEN n < 4 THEN 300000 ELSE 1 END), 'utf8')"
    sql(f"INSERT INTO pyplay_history (id, version, log) {rows} FROM generate_series(1, 1200) AS n")
    with connected(url) as server:
        fetch, sizes, warnings = server.logs, [], []
        server.logs = lambda part: sizes.append(len(part)) or fetch(part)
        Sharing(str(tmp_path), settings).download(server, warnings.append)
    assert sizes[:4] == [1, 1, 1, 50]
    assert len(warnings) == 1200  # each is of a newer version


def test_a_server_that_hangs_does_not_hold_the_run(pyplay) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        address = f"postgresql://me:hunter-2@127.0.0.1:{silent.getsockname()[1]}/db"
        done = pyplay.play("- debug:", PYPLAY_LEDGER_URL=address, PYPLAY_HISTORY_URL="ledger", PGCONNECT_TIMEOUT="900")
    assert (done.code, "did not respond" in done.err, "hunter" in done.err) == (0, True, False)


def test_only_runs_with_the_setting_are_shared_and_deletions_reach_all(tmp_path, settings) -> None:
    ann, bob, new = (tmp_path / name for name in ("ann", "bob", "new"))
    record(ann, "private", OK, 1)
    for began, name in enumerate(["old", "good", "wrong"], 2):
        record(ann, name, OK, began, destination=destination_of(settings))
    seen(ann, settings)
    assert seen(bob, settings) == ["old", "good", "wrong"]
    sharing = Sharing(str(ann), settings)
    with sharing.server() as server:
        server.delete(["wrong"])
    assert seen(bob, settings) == ["old", "good"]
    sharing.trim(10**10, pytest.fail)
    assert seen(new, settings) == ["good"]


def test_a_bad_log_is_left_out_and_named_once(tmp_path, settings, sql) -> None:
    record(tmp_path / "ann", "good", OK, destination=destination_of(settings))
    seen(tmp_path / "ann", settings)
    good = zlib.decompress(sql("SELECT log FROM pyplay_history")[0][0]).decode()
    edits = {"type": ('"Ping"', "[]"), "task": ('"tasks":[[1', '"tasks":[[2'), "cut": ("}", ""), "newer": ("", "")}
    for name, (old, new) in edits.items():
        log = zlib.compress(good.replace('"good"', f'"{name}"').replace(old, new).encode())
        sql("INSERT INTO pyplay_history VALUES (%s, %s, %s)", name, 99 if name == "newer" else 3, log)
    warnings = []
    assert seen(tmp_path / "bob", settings, warnings.append) == seen(tmp_path / "bob", settings) == ["good"]
    assert [warning.message.split()[3] for warning in warnings] == [*edits]
