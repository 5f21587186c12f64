"""A summary agrees with the lines above it, and all commands accept the same names for a run or a resource."""

import json
import os
import pty
import re
import signal
import subprocess
import sys

import pytest
from waiting import wait_until

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")
FILE = {"copy": {"dest": "{{ playbook_dir }}/file", "content": "ours"}}


def write_play(pyplay, *tasks, **keywords):
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks} | keywords
    pyplay.write({"site.yml": json.dumps([play])})


def test_the_totals_say_what_they_omit_and_the_apply_names_what_was_unknown(pyplay):
    ask = {"name": "Ask", "command": "echo yes", "register": "answer", "changed_when": False}
    write_play(pyplay, ask, {"name": "Act", "command": "true", "when": "answer.stdout == 'yes'"}, {"command": "true"})
    out = pyplay(*APPLY).out
    assert "(the totals omit 1 task that never reports a change)" in out
    assert "Plan for 1 host: 1 known after apply; 1 action." in out
    assert "  ! command  [Act] (planned as `?`)\n" in out


def test_a_path_and_the_end_of_a_run_id_are_accepted(pyplay):
    edited = {"path": "{{ playbook_dir }}/edited"}
    pyplay.write({"edited": "theirs\n", "file": "theirs"})
    write_play(pyplay, FILE, {"lineinfile": edited | {"line": "a"}}, {"blockinfile": edited | {"block": "b"}})
    run = re.findall(r"Recorded as run (\S+)\.", pyplay(*APPLY).out)[0]
    assert "status: modified" in pyplay("ledger", "show", f"{pyplay.root}/file").out
    assert json.loads(pyplay("ledger", "list", f"{pyplay.root}/file", "--json").out)["status"] == "adopted"
    assert pyplay("ledger", "list", f"{pyplay.root}/edited").out.count("localhost:part:") == 2
    preview = pyplay("undo", run.rpartition("-")[2], "--check").out
    assert sorted(re.findall(r"(?m)^ +([-~] \w+) /", preview)) == ["- block", "- line", "~ path"]


@pytest.mark.full
def test_an_undo_that_can_revert_nothing_asks_for_no_approval_and_its_preview_has_not_failed(pyplay):
    write_play(pyplay, FILE)
    assert pyplay(*APPLY).code == 0
    pyplay.write({"file": "edited"})
    assert pyplay("undo", "last", "--check").code == 2
    assert json.loads(pyplay("runs", "show", "last", "--json").out)["outcome"] == "ok"
    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"no\n")
    argv = [sys.executable, "-m", "pyplay", "undo", "last"]
    options = {"cwd": pyplay.root, "env": pyplay.environ, "stdin": terminal, "start_new_session": True}
    done = subprocess.run(argv, capture_output=True, text=True, check=False, **options)
    os.close(keyboard)
    os.close(terminal)
    assert (done.returncode, "file, not undone" in done.stdout) == (2, True), done


def test_an_interrupted_apply_names_the_host_that_may_be_drained(pyplay):
    wait = {"shell": "touch begun; while [ -e begun ]; do sleep 0.05; done"}
    write_play(pyplay, wait, hosts="all", connection="local", serial=1, post_tasks=[{"command": "true"}])
    argv = [sys.executable, "-m", "pyplay", *APPLY, "-ia,b"]
    options = {"cwd": pyplay.root, "env": pyplay.environ, "start_new_session": True}
    with subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options) as apply:
        assert wait_until((pyplay.root / "begun").exists)
        os.killpg(apply.pid, signal.SIGINT)
        out, _ = apply.communicate()
    (pyplay.root / "begun").unlink()
    assert "The rolling play did not finish on a, which may still be drained." in out
