"""The workflow in the guide to pull requests, run step by step. Small programs stand in for `gh` and `pipx`."""

from __future__ import annotations

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
from importlib.metadata import metadata
from pathlib import Path

import pytest
import yaml
from guides import BLOCK
from packaging.specifiers import SpecifierSet
from waiting import wait_until

from pyplay.base.source.vault import VaultSecret, encrypt

PAGE = (Path(__file__).parents[1] / "docs/guides/pull-requests.md").read_text()
JOB = yaml.safe_load(dict(BLOCK.findall(PAGE))["yaml"])["jobs"]["pyplay"]
GH = """#!/bin/sh
case $1 in
pr) cp "$5" "$FORGE/comment" ;;
api) ls "$FORGE/${2#*name=}" | tail -n 1 ;;
run) cp "$FORGE/$5/$3/site.plan" "$7" ;;
esac
"""
SITE = """
- hosts: all
  gather_facts: false
  vars_files: [vault.yml]
  tasks:
    - ping:
    - script: {cmd: migrate.sh, chdir: "{{ playbook_dir }}/.."}
    - copy: {dest: "{{ playbook_dir }}/../deployed", content: "{{ word }}"}
"""
HOST = f"one ansible_connection=local ansible_python_interpreter='{sys.executable}'\n"


def evaluate(expression, context):
    """Evaluate an expression of GitHub Actions, in which an unknown name is empty."""
    python = re.sub(r"\b\w+(\.\w+)+", lambda name: repr(context.get(name[0], "")), expression)
    python = python.replace("&&", "and").replace("||", "or").replace("!cancelled()", "True")
    return eval(python)  # from our own page


def expanded(values, context):
    return {
        name: re.sub(r"\$\{\{ (.*?) \}\}", lambda found: evaluate(found[1], context), str(value))
        for name, value in values.items()
    }


class Forge:
    """A repository with the workflow. Each run gets a new home and temporary directory."""

    def __init__(self, root, *, migration="true", hosts=HOST):
        self.root, self.runs, self.log = root, 0, ""
        self.secrets = {"PYPLAY_KEY": "ab" * 32, "PYPLAY_LEDGER_URL": f"{root}/ledger.db", "VAULT_PASSWORD": "-n"}
        files = {
            "bin/gh": GH,
            "bin/pipx": "#!/bin/sh\n",
            "checkout/migrate.sh": f"#!/bin/sh\n{migration}\n",
            "checkout/ansible.cfg": "[defaults]\ninventory = hosts.ini\n",
            "checkout/hosts.ini": hosts,
            "checkout/site.yml": SITE,
            "checkout/vault.yml": encrypt(b"word: swordfish", VaultSecret("default", b"-n")),
        }
        for name, text in files.items():
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).write_text(text)
            (root / name).chmod(0o755 if text.startswith("#!") else 0o644)
        commit = "git init -q && git add . && git -c user.name=A -c user.email=a@example.com commit -qm Start"
        subprocess.run(["sh", "-c", commit], cwd=root / "checkout", check=True)

    def run(self, event, reviewed_run="", while_applying=None):
        """Run the job, and return the exit codes of the steps that have failed."""
        self.runs += 1
        temporary = self.root / f"run{self.runs}"
        temporary.mkdir()
        (temporary / "env").touch()
        context = {
            "github.event_name": event,
            "github.event.pull_request.number": "7" if event == "pull_request" else "",
            "inputs.reviewed_run": reviewed_run,
            "runner.temp": str(temporary),
            "vars.PYPLAY_SOURCE": "pyplay",
            **{f"secrets.{name}": value for name, value in self.secrets.items()},
        }
        environ = {
            "PATH": f"{self.root}/bin:{Path(sys.executable).parent}:{os.environ['PATH']}",
            "FORGE": str(self.root),
            "HOME": str(temporary),
            "RUNNER_TEMP": str(temporary),
            "GITHUB_ENV": f"{temporary}/env",
            "GITHUB_STEP_SUMMARY": f"{self.root}/summary",
            "GITHUB_RUN_ID": str(self.runs),
            **expanded(JOB["env"], context),
        }
        failed = {}
        for step in JOB["steps"][1:]:  # the checkout is there
            environ.update(line.split("=", 1) for line in (temporary / "env").read_text().splitlines())
            context.update({f"env.{name}": value for name, value in environ.items()})
            condition = step.get("if", "True")
            if not evaluate(condition, context) or (failed and "cancelled()" not in condition):
                continue
            if step.get("uses", "").startswith("actions/setup-python@"):
                assert step["with"]["python-version"] in SpecifierSet(metadata("pyplay")["Requires-Python"])
            elif "uses" in step:
                self._upload(expanded(step["with"], context))
            elif code := self._shell(step, environ | expanded(step.get("env", {}), context), while_applying):
                failed[step["name"]] = code
        return failed

    def _upload(self, artifact):
        if Path(artifact["path"]).exists():
            directory = self.root / artifact["name"] / str(self.runs)
            directory.mkdir(parents=True)
            shutil.copy(artifact["path"], directory)

    def _shell(self, step, environ, while_applying):
        script = self.root / "step.sh"  # with -c, bash would replace itself by the last command
        script.write_text(step["run"])
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        with subprocess.Popen(["bash", "-e", script], cwd=self.root / "checkout", env=environ, **streams) as shell:
            if while_applying and step["name"] == "Apply":
                while_applying(shell)
            self.log += shell.communicate()[0].decode()
        return shell.returncode


@pytest.mark.parametrize("secret", ["PYPLAY_LEDGER_URL", "PYPLAY_KEY"])
def test_a_missing_secret_fails_the_job(tmp_path, secret):
    forge = Forge(tmp_path)
    del forge.secrets[secret]
    assert forge.run("pull_request") == forge.run("push") == {"Set up": 1}
    assert f"{secret}: set this secret" in forge.log
    assert "No plan was made" in (tmp_path / "comment").read_text()


@pytest.mark.long
def test_an_unreachable_host_is_in_the_comment_and_the_others_are_applied(tmp_path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        forge = Forge(tmp_path, hosts=f"{HOST}down ansible_host=127.0.0.1 ansible_port={closed.getsockname()[1]}\n")
        assert forge.run("pull_request") == {"Plan": 1}, forge.log
        assert list(forge.run("push")) == ["Apply"], forge.log
    comment = (tmp_path / "comment").read_text()
    assert "1 host unreachable" in comment
    assert "<code>down</code>" in comment
    assert (tmp_path / "deployed").read_text() == "swordfish"
    assert "swordfish" not in comment + forge.log


@pytest.mark.long
@pytest.mark.full
def test_a_cancelled_apply_stops_and_can_be_planned_again(tmp_path):
    def cancel(shell):
        assert wait_until((tmp_path / "started").exists)
        shell.send_signal(signal.SIGINT)  # GitHub signals only the step's own process

    forge = Forge(tmp_path, migration="[ -f started ] || { touch started; sleep 60; }")
    assert forge.run("pull_request") == {}, forge.log
    assert forge.run("push", while_applying=cancel) == {"Apply": 99}, forge.log

    assert forge.run("workflow_dispatch") == {}, forge.log
    reviewed_run = re.search(r"(?s)Plan for 1 host.*From run (\d+)", (tmp_path / "summary").read_text())[1]
    assert forge.run("push") == {"Apply": 6}, forge.log  # a rerun has only the plan that is used up
    assert not (tmp_path / "deployed").exists()
    assert forge.run("workflow_dispatch", reviewed_run) == {}, forge.log
    assert (tmp_path / "deployed").exists()
