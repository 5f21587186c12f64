"""What real runs leave in the history."""

from __future__ import annotations

import json
import os
import signal
import sqlite3
import stat
import subprocess
from contextlib import closing

import pytest
from starts import PYPLAY
from waiting import shell_wait, wait_until

from pyplay.base.source.git import git_revision
from pyplay.history.queries import later_changes
from pyplay.tasks.touched import touched_by

SITE = """
- hosts: all
  gather_facts: false
  tasks:
    - name: Configure
      copy: {content: "{{ word }}\\n", dest: "{{ playbook_dir }}/{{ inventory_hostname }}.conf"}
    - name: Quiet
      command: echo {{ word }}-unprinted
    - name: Hidden
      copy: {content: hush-content, dest: "{{ playbook_dir }}/hush-name"}
      no_log: true
      run_once: true
    - name: Elsewhere
      lineinfile: {line: x, path: "{{ playbook_dir }}/{{ item }}", create: true}
      loop: [one, two]
      delegate_to: b
      when: inventory_hostname == 'a'
    - name: Rehearse
      file: {path: "{{ playbook_dir }}/never", state: directory}
      check_mode: true
    - name: Break
      shell: echo disk-is-on-fire >&2; exit 3
      when: inventory_hostname == 'b'
"""
HOSTS = ("-i", "a,b", "-c", "local")


def stored_bytes(state) -> bytes:
    return b"".join(path.read_bytes() for path in state.glob("history*") if path.is_file())


@pytest.mark.long
def test_a_run_is_recorded_without_its_secrets(pyplay, state, runs, monkeypatch) -> None:
    pyplay.write({"site.yml": SITE})
    assert pyplay("site.yml", *HOSTS, "-De", "word=first-word", "--extra=other=second-word").code == 2
    run = runs("show", "last", "--diff", "--json")
    assert run["command"] == "pyplay site.yml -e ... -e ... -i a,b --diff --connection local"
    assert (run["kind"], run["outcome"], run["exit_code"], run["recap"]["b"]["failed"]) == ("run", "failed", 2, 1)
    [failure] = run["failures"]
    assert (failure["task"], failure["host"]) == ("Break", "b")
    assert failure["failure"].endswith("rc: 3\nstderr: disk-is-on-fire\n")
    assert [change["diff"].count("+first-word") for change in run["changes"] if change["task"] == "Configure"] == [1, 1]
    assert not [word for word in ("unprinted", "hush-", "second-word") if word in json.dumps(run)]
    assert not [word for word in (b"-word", b"on-fire", b"hush-") if word in stored_bytes(state)]
    assert stat.S_IMODE((state / "history.db").stat().st_mode) == 0o600
    assert not list((state / "history-journals").iterdir())

    names = [change["name"] for change in runs("changes", "--host", "b", "--path", pyplay.root, "--json")]
    assert names == [str(pyplay.root / name) for name in ("one", "two", "b.conf")]

    monkeypatch.setenv("PYPLAY_KEY", "another key, of at least 32 characters")
    assert "encrypted with another key" in runs("show").out


@pytest.mark.parametrize(
    ("words", "environ", "kept"),
    [
        pytest.param((), {}, {"failure"}, id="no diff was printed"),
        pytest.param(("-D",), {"ANSIBLE_STDOUT_CALLBACK": "null"}, set(), id="nothing was printed"),
        pytest.param(("-D",), {"PYPLAY_HISTORY_OUTPUT": "false"}, set(), id="limited"),
    ],
)
def test_only_printed_output_is_kept(pyplay, runs, words, environ, kept) -> None:
    pyplay.play("- copy: {content: x, dest: '{{ playbook_dir }}/x'}\n- fail:", *words, **environ)
    results = [result for task in runs("show", "-D", "--json")["tasks"] for result in task["results"]]
    assert [result["status"] for result in results] == ["changed", "failed"]
    assert {key for result in results for key in result} & {"failure", "diff"} == kept


@pytest.mark.long
def test_secrets_are_masked_in_names_and_output(pyplay, runs) -> None:
    pyplay.write({"password": "pw", "vault.yml": "token: correct-horse-battery\n"})
    pyplay("vault", "encrypt", "--vault-password-file", "password", "vault.yml")
    tasks = """
    - name: Write {{ token }}
      copy: {content: "{{ token }}", dest: "{{ playbook_dir }}/{{ token }}"}
    - fail: {msg: "bad {{ token }}"}
    """
    assert pyplay.play(tasks, "-D", "-e", "@vault.yml", "--vault-password-file", "password").code == 2
    run = runs("show", "-D", "--json")
    assert (len(run["changes"][0]["resources"]), run["failures"][0]["failure"][:4]) == (1, "bad ")
    assert "correct-horse" not in json.dumps(run)


@pytest.mark.long
@pytest.mark.full
def test_each_command_is_one_run_and_an_apply_has_the_id_of_the_ledger(pyplay, runs, state) -> None:
    pyplay.play("- copy: {content: x, dest: '{{ playbook_dir }}/x'}", "--check")
    pyplay("plan", "site.yml", "-o", "saved")
    pyplay("apply", "saved")
    (pyplay.root / "x").unlink()
    pyplay("apply", "site.yml", "--auto-approve")
    pyplay("adhoc", "localhost", "-a", "echo sesame")
    pyplay("missing.yml")
    pyplay("drift")
    pyplay("site.yml", "--list-tasks")
    pyplay("site.yml", PYPLAY_HISTORY="false")
    listed = runs("list", "--json")[::-1]
    assert [(run["command"], run["outcome"]) for run in listed] == [
        ("pyplay site.yml --check", "ok"),
        ("pyplay plan site.yml", "ok"),
        ("pyplay apply saved", "ok"),
        ("pyplay apply site.yml", "ok"),
        ("pyplay adhoc localhost -a ...", "ok"),
        ("pyplay missing.yml", "error"),
    ]
    ids = [run["id"] for run in listed]
    assert [run["id"] for run in json.loads(pyplay("runs", "applied", "--json").out)] == ids[2:4]
    assert [change["run"] for change in runs("changes", "--host", "localhost", "--json")] == ids[4:1:-1]
    assert listed[1]["summary"] == "Plan for 1 host: 1 to create."
    assert "was not found" in runs("show").out
    assert b"sesame" not in stored_bytes(state)
    assert later_changes(ids[0], ["localhost", "other"]) == {"localhost": ids[4]}
    assert (later_changes(ids[4], ["localhost"]), later_changes("unknown", ["localhost"])) == ({}, None)


@pytest.mark.long
@pytest.mark.parametrize(
    ("number", "outcome"), [(signal.SIGINT, "interrupted"), (signal.SIGTERM, "interrupted"), (signal.SIGKILL, "killed")]
)
def test_a_stopped_run_keeps_what_it_did(pyplay, runs, number, outcome) -> None:
    tasks = [{"name": "First", "command": "true"}, {"name": "Wait", "shell": shell_wait(pyplay.root / "go")}]
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    quiet = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
    with subprocess.Popen([*PYPLAY, "site.yml"], cwd=pyplay.root, env=pyplay.environ, **quiet) as process:
        try:
            assert wait_until(lambda: runs("changes", "--host", "localhost", "--json"))
            assert runs("show", "--json")["outcome"] == "running"
            process.send_signal(number)
            process.wait()
        finally:
            (pyplay.root / "go").touch()
    run = runs("show", "--json")
    assert (run["outcome"], run["changes"][0]["task"], run["recap"]["localhost"]["changed"]) == (outcome, "First", 1)


@pytest.mark.long
def test_a_run_is_the_same_whatever_is_wrong_with_the_history(pyplay, state, runs) -> None:
    expected = pyplay.play("- {fail: , ignore_errors: true}")
    assert pyplay("site.yml", XDG_STATE_HOME="/dev/null/state", XDG_CONFIG_HOME="/dev/null/config") == expected
    with closing(sqlite3.connect(state / "history.db", isolation_level=None)) as database:
        database.execute("BEGIN EXCLUSIVE")
        assert pyplay("site.yml") == expected
    assert len(runs("list", "--json")) == 2

    (state / "history.db").write_text("damaged " * 100)
    assert pyplay("site.yml") == expected
    assert (runs("list").code, "move the file away" in runs("list").err) == (1, True)
    (state / "history.db").unlink()
    assert len(runs("list", "--json")) == 1


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_root_writes_no_history_into_the_home_of_who_ran_sudo(pyplay, state) -> None:
    os.chown(pyplay.root / "home", 4321, -1)
    assert pyplay.play("- debug:", SUDO_UID="4321").code == 0
    assert not list(state.glob("history*"))


def test_the_revision_is_read_as_git_reads_it(tmp_path) -> None:
    def git(*words):
        settings = ("-c", "user.name=a", "-c", "user.email=a@example.com")
        environ = {"PATH": os.environ["PATH"], "HOME": str(tmp_path)}
        return subprocess.check_output(["git", *settings, *words], cwd=tmp_path, env=environ, text=True).strip()

    git("init", "-q", "-b", "main")
    assert git_revision(tmp_path) == ""
    git("commit", "--allow-empty", "-m", "one")
    git("worktree", "add", "-q", "tree")
    first = git("rev-parse", "HEAD")
    git("commit", "--allow-empty", "-m", "two")
    for step in (("status",), ("pack-refs", "--all"), ("checkout", "-q", "--detach")):
        git(*step)
        assert (git_revision(tmp_path / "roles"), git_revision(tmp_path / "tree")) == (git("rev-parse", "HEAD"), first)


@pytest.mark.parametrize(
    ("action", "arguments", "result", "expected"),
    [
        ("ansible.builtin.copy", {"dest": "/etc/", "src": "a"}, {"dest": "/etc/a"}, [("path", "/etc/a")]),
        ("ansible.builtin.lineinfile", {"name": "/etc/hosts"}, {}, [("path", "/etc/hosts")]),
        ("ansible.builtin.apt", {"pkg": ["a", "b, c"]}, {}, [("package", "a"), ("package", "b"), ("package", "c")]),
        ("apt", {"name": ["a", "b"]}, {"stdout": "a is the newest\nSetting up b:amd64 (1) ..."}, [("package", "b")]),
        ("package", {"name": ["a", "b"]}, {"stdout": "Removing a (1.0) ...\r\n"}, [("package", "a")]),
        ("dnf", {"name": ["a", "b-c"]}, {"results": ["Installed: b-c-1.2-3.el9.x86_64"]}, [("package", "b-c")]),
        ("community.general.apk", {"name": ["a", "b"]}, {"packages": ["b"]}, [("package", "b")]),
        ("pip", {"name": ["a", "b-c"]}, {"stdout": "Successfully installed b-c-1.0\n"}, [("pip", "b-c")]),
        ("ansible.builtin.systemd", {"name": "nginx"}, {}, [("service", "nginx")]),
        ("ansible.builtin.user", {"name": "ada", "password": "x"}, {}, [("user", "ada")]),
        ("community.postgresql.postgresql_db", {"name": "shop"}, {}, [("postgresql_db", "shop")]),
        ("ansible.builtin.command", {"_raw_params": "true"}, {}, []),
        ("ansible.builtin.set_fact", {"name": "value"}, {}, []),
        ("ansible.builtin.fetch", {"src": "/a", "dest": "/here"}, {}, []),
    ],
)
def test_resources_are_named_from_arguments(action, arguments, result, expected) -> None:
    assert touched_by(action, arguments, result) == expected


@pytest.mark.parametrize("strategy", ["linear", "graph"])
def test_a_rescued_failure_is_shown_as_rescued(pyplay, runs, strategy) -> None:
    block = "{block: [{name: Probe, fail: {}}], rescue: [{name: Fall back, fail: {}, when: inventory_hostname == 'b'}]}"
    pyplay.write({"site.yml": f"- {{hosts: all, gather_facts: false, strategy: {strategy}, tasks: [{block}]}}"})
    assert pyplay(*HOSTS, "site.yml").code == 2
    failures = [(each["task"], each["host"], each["status"]) for each in runs("show", "--json")["failures"]]
    assert sorted(failures) == [("Fall back", "b", "failed"), ("Probe", "a", "rescued"), ("Probe", "b", "rescued")]
    assert "rescued: Probe  [a, b]" in runs("show").out


def test_an_error_that_ends_the_run_is_recorded_with_the_change_before_it(pyplay, runs) -> None:
    assert pyplay.play("- {name: Write, copy: {content: a, dest: made}, notify: nobody}").code == 1
    run = runs("show", "--json")
    assert (run["outcome"], "nobody" in run["error"]) == ("error", True)
    assert [(each["task"], each["status"]) for each in run["changes"]] == [("Write", "changed")]
    assert run["recap"]["localhost"]["changed"] == 1
