"""The examples of docs/internals/adding.md work when they are applied to a copy of the source."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
EXAMPLE = re.compile(
    r"^```\w+\n# (?:New file|In) ([\w/.]+)(?:, before: ([^\n]+))?\n(.*?)^```", re.MULTILINE | re.DOTALL
)
PLAYBOOK = """
- hosts: all
  gather_facts: false
  tasks:
    - {cpu_count: , register: cpus, connection: netns}
    - {name: greets, greet: {word: Hi}, register: greeting, changed_when: true}
    - {block: [fail: ], disabled: "{{ 1 == 1 }}"}
    - assert:
        that: [cpus.count > 0, "greeting.msg == 'Hi, blue'", "query('backwards', 1, 2) == [2, 1]"]
"""


def apply_examples(copy: Path) -> None:
    for name, anchor, text in EXAMPLE.findall((ROOT / "docs/internals/adding.md").read_text()):
        lines = (copy / name).read_text().splitlines(keepends=True) if anchor else [""]
        (position,) = [number for number, line in enumerate(lines) if line.lstrip().startswith(anchor)]
        (copy / name).write_text("".join([*lines[:position], text, *lines[position:]]))


@pytest.mark.long
def test_the_examples_work(tmp_path: Path) -> None:
    for name in ("src", "modules"):
        shutil.copytree(ROOT / name, tmp_path / name)
    apply_examples(tmp_path)
    (tmp_path / "site.yml").write_text(PLAYBOOK)
    (tmp_path / "ip").write_text('#!/bin/sh\n[ "$1 $2 $3" = "netns exec blue" ] && shift 3 && exec "$@"\n')
    (tmp_path / "ip").chmod(0o755)
    environment = {
        "HOME": str(tmp_path),
        "PATH": f"{tmp_path}:{os.environ['PATH']}",
        "PYTHONPATH": str(tmp_path / "src"),
        "ANSIBLE_CALLBACKS_ENABLED": "changes",
        "ANSIBLE_PYTHON_INTERPRETER": sys.executable,
    }

    def pyplay(*words: str) -> str:
        command = [sys.executable, "-m", "pyplay", *words]
        done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    assert "blue changed: site.yml > all > greets\n" in pyplay("-i", "blue,", "site.yml")
    assert pyplay("where") == f"{sys.executable}\n"
    assert "greets\tTAGS: []\tADDRESS: site.yml > all > greets\n" in pyplay(
        "-i", "blue,", "site.yml", "--list-tasks", "-v"
    )
