"""A saved plan is used up once something may have changed, and not before."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from waiting import shell_wait, wait_until

WRITE = "{copy: {dest: out, content: '{{ token }}'}}"


def plan_with_vault(pyplay, play):
    site = f"- {{hosts: all, gather_facts: false, {play}}}"
    pyplay.write({"site.yml": site, "right": "right", "wrong": "wrong", "v.yml": "other: 1"})
    token = pyplay("vault", "encrypt_string", "--vault-password-file", "right", "--name", "token", "made-up").out
    pyplay.write({"group_vars/all.yml": token})
    assert pyplay("vault", "encrypt", "--vault-password-file", "right", "v.yml").code == 0
    planned = pyplay("plan", "-i", "a,", "-c", "local", "site.yml", "--vault-password-file", "right", "-o", "x.plan")
    assert planned.code == 0, planned.out + planned.err


@pytest.mark.long
@pytest.mark.gate_cases("play0")
@pytest.mark.parametrize(
    "play",
    [
        f"tasks: [{{command: ls /, register: r, changed_when: false}}, {{file: {{path: ., state: directory}}}}, {WRITE}]",
        "tasks: [{copy: {dest: out, content: '{{ item }}'}, loop: ['{{ token }}']}]",
        f"vars_files: [v.yml], tasks: [{WRITE}]",
    ],
)
def test_a_wrong_password_does_not_use_up_a_plan(pyplay, play):
    plan_with_vault(pyplay, play)
    assert pyplay("apply", "x.plan", "--vault-password-file", "wrong").code != 0
    applied = pyplay("apply", "x.plan", "--vault-password-file", "right")
    assert applied.code == 0, applied.out + applied.err
    assert (pyplay.root / "out").read_text() == "made-up"


@pytest.mark.long
@pytest.mark.parametrize("task", ["{command: touch made, changed_when: false}", "{shell: 'touch made; false'}"])
def test_a_command_that_has_run_uses_it_up_whatever_it_reports(pyplay, task):
    plan_with_vault(pyplay, f"tasks: [{task}, {WRITE}]")
    assert pyplay("apply", "x.plan", "--vault-password-file", "wrong").code == 2
    assert "already applied" in pyplay("apply", "x.plan", "--vault-password-file", "right").err


@pytest.mark.long
@pytest.mark.full_cases("not sent")
@pytest.mark.parametrize(
    ("task", "code"),
    [
        pytest.param("{command: touch made, vars: {ansible_python_interpreter: $PYTHON}}", 0, id="not sent"),
        pytest.param("{command: $PYTHON -V}", 6, id="a command has begun"),
    ],
)
def test_ctrl_c_uses_it_up_only_if_something_may_have_changed(pyplay, task, code):
    root = pyplay.root
    wait = f"if [ -e {root}/slow ]; then touch {root}/began; {shell_wait(root / 'go')}; fi"
    tasks = task.replace("$PYTHON", str(root / "python"))
    pyplay.write({
        "python": f'#!/bin/sh\n{wait}\nexec {sys.executable} "$@"\n',
        "site.yml": f"- {{hosts: all, gather_facts: false, tasks: [{tasks}]}}",
    })  # fmt: skip
    (root / "python").chmod(0o755)
    assert pyplay("plan", "-ia,", "-clocal", "site.yml", "-ox.plan").code == 0
    (root / "slow").touch()
    command = [sys.executable, "-m", "pyplay", "apply", "x.plan"]
    with subprocess.Popen(command, cwd=root, env=pyplay.environ, start_new_session=True) as apply:
        wait_until((root / "began").exists)
        os.killpg(apply.pid, signal.SIGINT)
    (root / "go").touch()
    assert (apply.returncode != 0, pyplay("apply", "x.plan").code) == (True, code)


@pytest.mark.long
def test_a_request_that_was_sent_uses_it_up_and_is_counted(pyplay):
    with HTTPServer(("127.0.0.1", 0), BaseHTTPRequestHandler) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        request = f"url: 'http://127.0.0.1:{server.server_port}/', method: POST, status_code: 501, use_proxy: false"
        plan_with_vault(pyplay, f"tasks: [{{uri: {{{request}}}}}, {WRITE}]")
        assert "Applied: 1 action" in pyplay("apply", "x.plan", "--vault-password-file", "wrong").out
    assert "already applied" in pyplay("apply", "x.plan", "--vault-password-file", "right").err
