"""`pyplay status`: what each kind of run says about a host, and the forms in which that is shown."""

from __future__ import annotations

import json
import os
import pty
import sqlite3
import subprocess
import time
from contextlib import closing

import pytest
from command_line import PYPLAY, Done
from prometheus_client.parser import text_string_to_metric_families
from recorded_runs import record
from stopping_site import RUN, Site, gate, play, say

from pyplay import api
from pyplay.cli.edge import run_command
from pyplay.history.origin import playbook_identity
from pyplay.history.queries import later_changes
from pyplay.history.schema import MIGRATIONS
from pyplay.run.history_recording.command import record_findings
from pyplay.run.opening import open_quietly
from pyplay.run.request import Caller, RunRequest
from pyplay.run.status_notes import of_drift

DAY = 86400
TAGS, CHECK = {"is_whole": False}, {"check_mode": True}


@pytest.fixture
def status(state, pyplay, capsys, monkeypatch):
    monkeypatch.chdir(pyplay.root)
    return lambda *words: Done(run_command(["pyplay", "status", *words]), *capsys.readouterr())


@pytest.fixture
def rows(status):
    return lambda *words: json.loads(status(*(words or ("-i", "hosts")), "--json").out)["rows"]


def states(rows):
    return {row["host"]: " ".join(row["states"]) for row in rows}


@pytest.mark.parametrize(
    ("history", "expected", "success"),
    [
        ([], "never", None),
        ([("failed", {}), ("changed", {})], "ok", "1"),
        ([("ok", {}), ("unreachable", {})], "unreachable", "0"),
        ([("ok", {}), ("ok", TAGS)], "ok", "0"),
        ([("ok", TAGS)], "incomplete", None),
        ([("ok", {}), ("failed", {}), ("ok", TAGS)], "incomplete", "0"),
        ([("failed", {}), ("ok", CHECK)], "failed", None),
        ([("ok", {}), ("changed", CHECK), ("ok", CHECK | TAGS)], "planned", "0"),
        ([("changed", CHECK), ("changed", {})], "ok", "1"),
    ],
)
def test_states(state, rows, history, expected, success) -> None:
    for number, (result, head) in reversed([*enumerate(history)]):  # logs may arrive in any order
        record(state, str(number), {"Task": {"a": result}}, 1000 + number, **head)
    (row,) = rows("-i", "a,")
    assert (row["states"], row["last_success"] and row["last_success"]["id"]) == ([expected], success)


def test_a_success_does_not_mend_what_an_overlapping_run_breaks_afterwards(state, rows) -> None:
    record(state, "0", {"Task": {"a": {"status": "failed", "seconds": 60}, "b": "failed"}}, 1000)
    record(state, "1", {"Task": {"a": "ok", "b": "ok"}}, 1010)
    assert states(rows("-i", "a,b")) == {"a": "failed", "b": "ok"}
    record(state, "2", {"Task": {"a": "ok", "b": "ok"}}, 1100, **TAGS)
    assert states(rows("-i", "a,b")) == {"a": "incomplete", "b": "ok"}


def test_a_run_that_began_earlier_can_change_a_host_later(state) -> None:
    changed = {"status": "changed", "path": "/etc/motd"}
    record(state, "0", {"Task": {"a": {**changed, "seconds": 60}, "b": changed}}, 1000)
    record(state, "1", {"Task": {"a": "failed", "b": "failed"}}, 1010)
    assert later_changes("1", {"a", "b"}) == {"a": "0"}


def test_a_host_counts_once_in_its_worst_state(state, status) -> None:
    record(state, "old", {"Task": {"a": "ok", "b": "ok"}}, time.time() - 3 * DAY)
    record(state, "new", {"Task": {"a": "failed", "b": "ok"}})
    _, first, *_, totals = status("-i", "a,b", "--stale", "2d").out.splitlines()
    assert (first.split()[:2], first.endswith("also stale")) == (["failed", "a"], True)
    assert totals == "2 hosts: 1 failed, 1 ok."


def test_stale_hosts_names_and_exit_codes(state, status) -> None:
    record(state, "old", {"Task": {"a": "ok", "b": "ok"}}, time.time() - 3 * DAY)
    record(state, "new", {"Task": {"a": "ok"}})
    record(state, "tags", {"Task": {"b": "ok"}}, **TAGS)
    assert status("-i", "a,b", "--exit-code").code == 0
    done = status("-i", "a,b,c", "--stale", "2d", "--state", "problem", "--format", "names", "--exit-code")
    assert (done.code, done.out) == (2, "b\nc\n")
    assert status("-i", "a,b,c", "--stale", "2d").out.endswith("3 hosts: 1 never, 1 stale, 1 ok.\n")
    assert status("-i", "a,", "other.yml").out.endswith("1 host: 1 never.\n")
    assert "expected an age" in status("-i", "a,", "--stale", "soon").err
    assert status("-i", "a,", "-l", "b").code == 1


def test_an_empty_list_of_names_selects_no_host(status, pyplay) -> None:
    site = Site(pyplay)
    site.write(play(say("one")))
    assert status("-i", "hosts", "--state", "failed", "--format", "names", "-o", "todo").code == 0
    done = pyplay(*RUN, "--limit", "@todo")
    assert (done.code, site.log()) == (1, {})


def test_a_hosts_name_stays_text(state, status, pyplay) -> None:
    name = 'a"} 1\\\nup \x1bc'
    pyplay.write({"hosts.json": json.dumps({"all": {"hosts": {name: None}}})})
    record(state, "run", {"Task": {name: "changed"}}, 1000)
    assert status("-i", "hosts.json", "--format", "prometheus", "-o", "fleet.prom").code == 0
    families = text_string_to_metric_families((pyplay.root / "fleet.prom").read_text())
    samples = {sample.name: sample for family in families for sample in family.samples}
    success = samples["pyplay_host_last_success_timestamp_seconds"]
    (shown,) = status("-i", "hosts.json", "--format", "names").out.splitlines()
    assert (success.value, success.labels["host"], shown.isprintable()) == (1000, shown, True)
    assert samples["pyplay_host_changed_tasks"].value == 1
    assert shown in status("-i", "hosts.json").out


@pytest.mark.long
def test_each_host_has_its_own_result(pyplay, rows, runs) -> None:
    site, job = Site(pyplay), {"CI_JOB_URL": "https://ci.example/7", "GITLAB_USER_LOGIN": "ada"}
    site.stop(play(say("one", notify="restart"), gate(), serial=1), broken="b", **job)
    assert states(rows()) == {"a": "ok", "b": "failed pending", "c": "error never"}
    first, second, _ = rows()
    assert (first["last_run"]["job_url"], first["last_run"]["user"]) == tuple(job.values())
    assert second["pending_handlers"] == ["restart"]
    assert f"pyplay resume {second['last_run']['id']}" in runs("show").out
    site.resume()
    assert (states(rows()), rows()[0]) == (dict.fromkeys("abc", "ok"), first)
    answer = api.status("site.yml", inventory="hosts", stale="1d", cwd=site.root)
    assert (answer.rows, answer.has_problems) == (rows(), False)


@pytest.mark.long
@pytest.mark.parametrize("command", [(), ("apply", "--auto-approve")], ids=["run", "apply"])
def test_a_host_that_another_has_stopped_is_no_success(pyplay, rows, command) -> None:
    site = Site(pyplay)
    site.write(play(say("base"), hosts="b"), name="base.yml")
    site.write(play(say("one")), play(gate(), hosts="a"), play(say("two"), hosts="b"))
    (site.root / "broken-a").touch()
    assert pyplay(*command, "-i", "hosts", "base.yml", "site.yml").code == 2
    assert [(row["host"], row["playbook"], *row["states"]) for row in rows()] == [
        ("a", "site.yml", "failed"),
        ("b", "base.yml", "ok"),
        ("b", "site.yml", "interrupted"),
        ("c", "site.yml", "ok"),
    ]


@pytest.mark.long
def test_drift_and_plans_stand_apart_from_real_changes(pyplay, rows) -> None:
    Site(pyplay).write(play({"copy": {"dest": "{{ playbook_dir }}/conf", "content": "right"}}, hosts="a"))
    pyplay("apply", "--auto-approve", *RUN)
    applied = rows()[0]["last_run"]
    pyplay.write({"conf": "wrong"})
    assert (pyplay("drift", "-i", "hosts").code, pyplay("plan", *RUN).code) == (2, 0)
    row = rows()[0]
    assert (row["states"], row["last_run"], row["drift"]["changes"]) == (["drift", "planned"], applied, 1)
    pyplay(*RUN)
    assert rows()[0]["states"] == ["ok"]


def test_a_playbook_named_status_runs_and_a_namesake_host_is_another(pyplay, rows) -> None:
    pyplay.write({"test": "a ansible_host=127.0.0.2", "live": "a ansible_host=127.0.0.3"})
    Site(pyplay).write(play({"debug": {}}), name="status")
    assert "PLAY RECAP" in pyplay("status", "-i", "test").out
    (pyplay.root / "status").unlink()
    assert [states(rows("-i", name)) for name in ("test", "live")] == [{"a": "ok"}, {"a": "never"}]


@pytest.mark.long
def test_a_host_that_stays_unreachable_is_not_ok_although_that_is_ignored(pyplay):
    pyplay.write(
        {
            "hosts": "down ansible_host=127.0.0.1 ansible_port=1\nback ansible_host=127.0.0.1 ansible_port=1",
            "site.yml": """
            - hosts: all
              gather_facts: false
              tasks:
                - {ping: {}, ignore_unreachable: true}
                - {ping: {}, connection: local, when: inventory_hostname == 'back'}
                - debug:
        """,
        }
    )
    assert pyplay("-i", "hosts", "site.yml").code == 0
    assert states(json.loads(pyplay("status", "-i", "hosts", "--json").out)["rows"]) == {
        "down": "unreachable",
        "back": "ok",
    }


@pytest.mark.long
@pytest.mark.parametrize("command", [(), ("apply", "--auto-approve")], ids=["run", "apply"])
def test_a_playbook_that_cannot_load_is_an_error_of_its_hosts(pyplay, rows, command) -> None:
    site, good = Site(pyplay), play({"debug": {}}, hosts="a,b")
    site.write(good)
    pyplay(*RUN)
    site.write(play({"import_role": {"name": "gone"}}))
    assert (pyplay(*RUN, "--check").code, pyplay(*command, *RUN, "-l", "a,c").code) == (4, 4)
    assert states(rows()) == {"a": "error", "b": "ok", "c": "never"}
    site.write(good)
    pyplay(*RUN)
    assert states(rows())["a"] == "ok"


@pytest.fixture
def has_run(pyplay, state):
    """A project whose `site.yml` has succeeded long ago."""
    Site(pyplay).write(play({"debug": {}}))
    record(state, "0", {"Task": dict.fromkeys("abc", "ok")}, 1000, **site_head(pyplay))


def site_head(pyplay):
    return {"identities": [playbook_identity(str(pyplay.root / "site.yml"))]}


@pytest.mark.usefixtures("has_run")
@pytest.mark.parametrize(
    ("files", "words"),
    [
        pytest.param({"hosts": "[web"}, RUN, id="an inventory that only warns"),
        pytest.param({"hosts": "[web", "ansible.cfg": "[inventory]\nunparsed_is_failed=true"}, RUN, id="inventory"),
        pytest.param({"ansible.cfg": "junk"}, RUN, id="ansible.cfg"),
        pytest.param({}, ("apply", *RUN, "--auto-approve", "--vault-password-file", "gone"), id="apply"),
        pytest.param({}, (*RUN, "mistyped.yml"), id="a missing playbook"),
    ],
)
def test_a_run_that_could_not_start_is_shown_once(pyplay, state, status, files, words) -> None:
    assert status("-i", "a,b", "--exit-code").code == 0
    pyplay.write(files)
    pyplay(*words)
    pyplay.write({"ansible.cfg": ""})
    done = status("-i", "a,b", "--exit-code")
    assert (done.code, done.out.count("could not start")) == (2, 1)
    assert "2 hosts: 2 ok.\nThe latest run of site.yml" in done.out
    assert "pyplay_playbook_not_started{" in status("-i", "a,b", "--format", "prometheus").out
    record(state, "1", {"Task": {"a": "ok"}}, time.time(), **site_head(pyplay))
    assert status("-i", "a,b", "--exit-code").code == 0


@pytest.mark.usefixtures("has_run")
def test_a_failed_start_respects_check_mode_and_the_history_setting(pyplay, status) -> None:
    assert pyplay(*RUN, "--check", "-e", "@gone").code
    pyplay.write({"ansible.cfg": "[defaults]\nforks=x\n[pyplay]\nhistory=false"})
    assert pyplay(*RUN).code
    pyplay.write({"ansible.cfg": ""})
    assert status("-i", "a,b", "--exit-code").code == 0


@pytest.mark.long
def test_a_handler_that_a_colleague_has_run_does_not_turn_pending_again(pyplay, state, rows) -> None:
    site = Site(pyplay)
    site.stop(play(say("one", notify="restart"), gate()), broken="b")
    pyplay(*RUN, "--tags", "none")
    assert "pending" in states(rows())["b"]
    own_files = (state / "pending-handlers").rename(state / "aside")  # a colleague shares only the history
    assert pyplay(*RUN).code == 0
    own_files.replace(state / "pending-handlers")
    pyplay(*RUN, "--tags", "none")
    assert states(rows())["b"] == "ok"


def test_a_row_names_the_task_and_the_first_line_without_secrets(pyplay, status) -> None:
    Site(pyplay).write(
        play({"name": "Build", "fail": {"msg": "no {{ ansible_password }}\nmore"}}, hosts="a"),
        play(say("x"), hosts="b"),
    )
    pyplay.write({"password": "hunter-2-secret"})
    pyplay(*RUN, "--vault-password-file", "password", "-e", "ansible_password=hunter-2-secret")
    _, a, b, *_ = status("-i", "hosts").out.splitlines()
    assert ("at 'Build': no " in a, "at 'Build' on a: no " in b, "more" in a) == (True, True, False)
    page = status("-i", "hosts", "--format", "html").out
    assert ("at 'Build': no " in page, "hunter" in page + a) == (True, False)


def test_a_shortened_note_shows_that_it_was_cut(pyplay, status) -> None:
    Site(pyplay).write(play({"name": "Build", "fail": {"msg": "word " * 60}}, hosts="a"))
    pyplay(*RUN)
    assert "word word…" in status("-i", "hosts").out


def test_the_note_of_a_failed_command_has_its_last_line_of_stderr(pyplay, status) -> None:
    script = "echo a warning >&2; echo disk full for {{ ansible_password }} >&2; exit 3"
    Site(pyplay).write(play({"name": "Build", "shell": script}, hosts="a"))
    pyplay(*RUN, "-e", "ansible_password=hunter-2-secret")
    table = status("-i", "hosts").out
    assert "at 'Build': The command exited with status 3: disk full for " in table
    assert "warning" not in table
    assert "hunter" not in table


@pytest.mark.long
@pytest.mark.usefixtures("has_run")
@pytest.mark.parametrize(
    ("plays", "words", "expected"),
    [
        pytest.param([play(hosts="a")], ("-l", "a,b"), "ok retired retired", id="b has left"),
        pytest.param([play(hosts="{{ target }}")], ("-e", "target=a"), "ok ok ok", id="a variable selects"),
        pytest.param([play({"meta": "end_play"}, serial=1)], (), "ok ok ok", id="passed by"),
        pytest.param(
            [play({"fail": {}}, hosts="localhost"), play(hosts="a")], (), "error ok ok failed", id="not reached"
        ),
        pytest.param([play({"fail": {}}, hosts="a"), play(hosts="added")], (), "failed error error", id="not known"),
    ],
)
def test_hosts_that_a_run_does_not_reach(pyplay, rows, plays, words, expected) -> None:
    Site(pyplay).write(*plays)
    pyplay(*RUN, *words)
    assert " ".join(states(rows()).values()) == expected


def test_a_row_is_retired_until_it_runs_again(pyplay, state, rows, runs) -> None:
    record(state, "0", {"Task": {"a": "failed", "b": "failed"}}, time.time() - 9)
    assert [pyplay("status", "-i", "a,b", "--retire", *words).code for words in ([], ["other.yml"])] == [2, 1]
    done = pyplay("status", "-i", "a,b", "-l", "a", "--retire")
    assert states(rows("-i", "a,b")) == {"a": "retired", "b": "failed"}
    runs("delete", done.out.split()[-1])
    assert states(rows("-i", "a,")) == {"a": "failed"}
    pyplay("status", "-i", "a,b", "site.yml", "--retire")
    record(state, "1", {"Task": {"a": "ok"}})
    assert states(rows("-i", "a,b")) == {"a": "ok", "b": "retired"}


@pytest.mark.long
@pytest.mark.full
def test_drift_plans_and_undos_stay_with_their_playbook(pyplay, rows) -> None:
    site = Site(pyplay)
    for name in "one", "two":
        task = {"copy": {"dest": "{{ playbook_dir }}/" + name, "content": "right"}, "notify": "restart"}
        site.write(play(task, hosts="a"), name=f"{name}.yml")
        pyplay("apply", "--auto-approve", "-i", "hosts", f"{name}.yml")
    pyplay.write({"one": "wrong"})
    pyplay("drift", "-i", "hosts")
    pyplay("plan", "-i", "hosts", "two.yml", "one.yml")
    assert [row["states"] for row in rows()[:2]] == [["drift", "planned"], ["ok"]]
    pyplay("undo", "last", "-i", "hosts", "--auto-approve")
    assert (rows()[1]["states"], rows()[1]["pending_handlers"]) == (["pending", "reverted"], ["restart"])
    pyplay("-i", "hosts", "two.yml")
    assert rows()[1]["states"] == ["ok"]


@pytest.mark.long
@pytest.mark.gate_cases("two-command0-expected0")
@pytest.mark.parametrize(
    ("deleted", "command", "expected"),
    [
        ("two", ("undo", "last"), ["reverted"]),
        ("one", ("undo", "last"), ["drift", "reverted"]),
        ("one", ("destroy", "site.yml"), ["reverted"]),
    ],
)
def test_removals_end_just_the_drift_of_their_resources(pyplay, rows, deleted, command, expected) -> None:
    site, task = Site(pyplay), {"copy": {"dest": "{{ playbook_dir }}/{{ item }}", "content": "right"}}
    for names in ["one"], ["one", "two"]:
        site.write(play(task | {"loop": names}, hosts="a"))
        pyplay("apply", "--auto-approve", *RUN)
    (pyplay.root / deleted).unlink()
    assert pyplay("drift", "-i", "hosts").code == 2
    assert pyplay(*command, "-i", "hosts", "--auto-approve").code == 0
    assert [row["states"] for row in rows() if row["playbook"]] == [expected]


def test_a_file_is_found_in_a_copied_tree(pyplay, runs) -> None:
    pyplay.write({"tree/one": "", "tree/sub/two": ""})
    pyplay.play("- copy: {src: tree/, dest: '{{ playbook_dir }}/out'}")
    paths = pyplay.root / "out/sub/two", pyplay.root / "outside"
    assert [len(runs("changes", "--host", "localhost", "--path", path, "--json")) for path in paths] == [1, 0]


def test_the_status_of_schema_3_outlasts_its_migration(state, rows) -> None:
    state.mkdir(parents=True)
    with closing(sqlite3.connect(state / "history.db")) as database:
        database.executescript(";".join(statement for step in MIGRATIONS[:3] for statement in step))
        database.executescript("""
            PRAGMA user_version = 3;
            INSERT INTO playbooks VALUES (1, '/ops', 'site.yml'), (2, '', '');
            INSERT INTO latest VALUES (1, 'a', '', 'run', 'failed', 0, 'run', 1, '', '', ''),
                (1, 'a', '', 'error', 'error', 1, 'not loaded', 2, '', '', ''),
                (2, 'a', '', 'error', 'ok', 0, 'updated', 3, '', '', ''),
                (2, 'a', '', 'drift', 'ok', 1, 'drift', 4, '', '', '')""")
    stored, before = (state / "history.db").read_bytes(), rows("-i", "a,")
    assert (states(before), (state / "history.db").read_bytes()) == ({"a": "failed error drift"}, stored)
    record(state, "new", {"Task": {"b": "ok"}})
    assert rows("-i", "a,") == before


@pytest.mark.long
@pytest.mark.usefixtures("has_run")
def test_a_declined_apply_is_no_attempt(pyplay, rows, runs) -> None:
    Site(pyplay).write(play(say("one"), hosts="a"))
    keyboard, terminal = pty.openpty()
    with os.fdopen(keyboard, "wb", buffering=0) as keys, os.fdopen(terminal, "rb") as stdin:
        keys.write(b"no\n")
        subprocess.run(
            [*PYPLAY, "apply", *RUN], cwd=pyplay.root, env=pyplay.environ, stdin=stdin, check=False, timeout=60
        )
    assert (runs("show", "--json")["outcome"], rows()[0]["states"]) == ("declined", ["planned"])


@pytest.mark.long
@pytest.mark.parametrize("number", ["99 | random", "lookup('pipe', 'echo >>asked; wc -l <asked') | int"])
def test_noting_the_intended_hosts_does_not_choose_others(pyplay, number):
    site = f"""[{{name: One, hosts: "h{{{{ {number} }}}}", gather_facts: false, tasks: [command: "true"]}}]"""
    pyplay.write({"site.yml": site, "hosts": "h[0:99] ansible_connection=local"})
    assert pyplay("plan", "-i", "hosts", "site.yml", "-o", "x.plan").code == 0
    applied = pyplay("apply", "x.plan")
    assert applied.code == 0, applied.out
    if "pipe" in number:
        pyplay.write({"asked": ""})
        assert "changed: [h1]" in pyplay("-i", "hosts", "site.yml").out


def test_a_host_that_leaves_keeps_its_failure_and_one_that_returns_its_row(pyplay, state, rows, status) -> None:
    Site(pyplay).write(play({"debug": {}}, hosts="web"))
    record(state, "0", {"Task": {"a": "ok", "b": "failed", "c": "ok"}}, 1000, **site_head(pyplay))
    pyplay.write({"hosts": "b\nc\n[web]\na"})
    pyplay(*RUN)
    assert states(rows("-i", "hosts", "--stale", "1d")) == {"a": "ok", "b": "failed", "c": "retired"}
    assert status("-i", "hosts").out.count("no longer targeted by the playbook (") == 2
    pyplay.write({"hosts": "[web]\na\nc"})
    assert states(rows("-i", "hosts", "--stale", "1d")) == {"a": "ok", "c": "stale"}


@pytest.mark.long
def test_a_playbook_is_expected_on_the_hosts_of_its_plays_alone(pyplay, rows, status) -> None:
    site = Site(pyplay)
    for name in "site.yml", "once.yml", "proposed.yml":
        site.write(play({"debug": {}}, hosts="web"), name=name)
    pyplay.write({"hosts": "printer\n[web]\na ansible_connection=local"})
    pyplay(*RUN)
    pyplay("plan", "-i", "hosts", "proposed.yml")
    assert states(rows(*RUN)) == {"a": "ok"}
    assert "Retired printer." in pyplay("status", "-i", "hosts", "-l", "printer", "--retire").out
    assert status("-i", "hosts", "--exit-code").code == 0
    pyplay.write({"hosts": "[web]\na\nnew"})
    pyplay("-i", "hosts", "once.yml", "-l", "new")
    shown = [(row["host"], row["playbook"], *row["states"]) for row in rows()]
    assert shown == [("a", "site.yml", "ok"), ("new", "once.yml", "ok"), ("new", "site.yml", "never")]
    pyplay("status", *RUN, "--retire")
    pyplay.write({"hosts": "[web]\nnewer"})
    assert [row["playbook"] for row in rows()] == [None]


@pytest.mark.parametrize(
    ("words", "head", "reason"),
    [
        (("-i", "gone"), {}, "an inventory source"),
        (("--workspace", "prdo"), {}, "no run has used the workspace prdo"),
        ((), {"destination": "team"}, "these runs belong to a shared history"),
    ],
)
def test_no_all_clear_if_hosts_or_runs_may_be_missing(state, pyplay, words, head, reason) -> None:
    record(state, "0", {"Task": {"a": "ok"}}, 1000, **head)
    done = pyplay("status", "-i", "a,", "--json", *words)
    assert (done.code, json.loads(done.out)["complete"], f"incomplete: {reason}" in done.err) == (1, False, True)
    record(state, "1", {"Task": {"a": "ok"}})
    assert pyplay("status", "-i", "a,").code == 0


@pytest.mark.usefixtures("has_run")
def test_a_mistyped_playbook_gets_a_hint(pyplay) -> None:
    assert "site.yml" in pyplay("status", "-i", "hosts", "stie.yml").err


def test_an_incomplete_row_tells_its_failure_as_past(state, status) -> None:
    record(state, "0", {"Task": {"a": "failed"}}, 1000)
    record(state, "1", {"Task": {"a": "ok"}}, **TAGS)
    assert "no full run since the failure at 'Task'" in status("-i", "a,").out


@pytest.mark.usefixtures("has_run")
@pytest.mark.parametrize("form", ["text", "json", "html", "names", "prometheus"])
@pytest.mark.equipped
def test_a_file_keeps_its_readers_and_a_new_one_follows_the_umask(pyplay, status, form) -> None:
    usual, new, old = (pyplay.root / name for name in ("usual", "new", "old"))
    group = 33 if os.geteuid() == 0 else max([os.getegid(), *os.getgroups()])
    usual.touch()
    old.touch()
    old.chmod(0o640)
    os.chown(old, -1, group)
    for path in new, old:
        status("-i", "hosts", "--format", form, "-o", str(path))
    assert (old.stat().st_mode & 0o777, old.stat().st_gid) == (0o640, group)
    assert new.stat().st_mode == usual.stat().st_mode


@pytest.mark.long
@pytest.mark.usefixtures("has_run")
def test_a_playbook_shows_with_its_stacks(pyplay, rows) -> None:
    Site(pyplay).write(play({"command": "false"}, hosts="a"))
    pyplay("apply", "--auto-approve", *RUN, "--stack", "blue")
    assert {row["playbook"]: row["states"] for row in rows(*RUN, "-l", "a")} == {"blue": ["failed"], "site.yml": ["ok"]}


@pytest.mark.long
def test_an_undo_ends_neither_a_failure_nor_the_need_to_run(pyplay, rows) -> None:
    site, configure = Site(pyplay), {"copy": {"dest": "{{ playbook_dir }}/conf", "content": ""}}
    site.write(play(configure, hosts="a"))
    pyplay("apply", "--auto-approve", *RUN)
    site.stop(play(configure, gate(), hosts="a"))
    assert pyplay("undo", "last", "-i", "hosts", "--auto-approve").code == 0
    assert states(rows(*RUN, "--stale", "2999-01-01")) == {"a": "failed stale reverted"}


@pytest.mark.long
def test_a_host_that_drift_cannot_reach_is_unreachable_until_it_can(pyplay, rows) -> None:
    Site(pyplay).write(play({"copy": {"dest": "{{ playbook_dir }}/conf", "content": ""}}, hosts="a"))
    pyplay("apply", "--auto-approve", *RUN)
    project, console = open_quietly(RunRequest(inventory=["hosts"]), Caller())
    report = {"status": "unreachable", "stacks": ["site.yml"], "drifted": []}
    document = {"hosts": {"a": report}, "accepted": False, "complete": False}
    record_findings(project, console, "drift", of_drift(project, document, ["a"], {}))
    assert states(rows(*RUN)) == {"a": "unreachable"}
    pyplay("drift", "-i", "hosts")
    assert states(rows(*RUN)) == {"a": "ok"}


@pytest.mark.long
def test_drift_outside_a_clone_of_a_local_checkout_is_in_the_row_of_its_playbook(pyplay):
    task = {"copy": {"dest": f"{pyplay.root}/file", "content": "a"}}
    playbook = json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}])
    for checkout, origin in (("first", "git@example.com:ops.git"), ("clone", pyplay.root / "first")):
        config = f'[remote "origin"]\nurl = {origin}\n'
        pyplay.write({f"{checkout}/site.yml": playbook, f"{checkout}/.git/config": config})
    pyplay.write({"hosts": "web ansible_connection=local"})
    pyplay.environ |= {"ANSIBLE_INVENTORY": "hosts", "PYPLAY_LEDGER_URL": f"{pyplay.root}/ledger.db"}
    assert pyplay("apply", "clone/site.yml", "--auto-approve").code == 0
    pyplay.write({"file": "b"})
    assert "1 drifted" in pyplay("drift").out
    assert [row["state"] for row in json.loads(pyplay("status", "--json").out)["rows"]] == ["drift"]
