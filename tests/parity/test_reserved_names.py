"""Variables and tags with reserved names are warned about where ansible-core does: name, file and line."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from typing import TYPE_CHECKING, Any

import pytest
from projects import ORACLE, needs_oracle, play, write

from pyplay.base.source.reserved import RESERVED

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle, pytest.mark.full]

CORE = re.compile(
    r"reserved (?:name '(?P<name>\w+)'|tagnames in tags: \[(?P<tags>.*?)\]).*\nOrigin: (?P<place><|[^\n:]*:\d+)"
)
OURS = re.compile(
    r"the (?P<kind>variable|tag) '(?P<name>\w+)' (?:has the same name|has a special meaning).*\n *--> (?P<place><|[^\n:]*:\d+)"
)
SITE = """\
- hosts: a
  gather_facts: false
  vars:
    hosts: 1
    lookup: 2
    own: 3
  vars_files: [vf.yml]
  tags: [all, mine]
  tasks:
  - debug: msg=x
    tags: [tagged, never]
    vars:
      register: 1
      delay: 2
  - set_fact:
      port: 1
      own: 1
  - command: echo
    register: name
  - command: echo
    register:
      tags: _task.result.stdout
  - block:
    - debug: msg=y
    vars:
      retries: 1
  - include_tasks: t.yml
    vars:
      until: 1
  - import_tasks: t.yml
    vars:
      poll: 1
  - include_role: {name: r}
    vars:
      query: 1
"""
FILES: dict[str, Any] = {
    "site.yml": SITE,
    "t.yml": "- debug: msg=t\n",
    "vf.yml": "own: 1\nstrategy: 1\n",
    "roles/r/tasks/main.yml": "- debug: msg=r\n",
    "roles/r/defaults/main.yml": "async: 1\n",
    "roles/r/vars/main.yml": "throttle: 1\n",
    "group_vars/all.yml": "timeout: 1\nvars: 2\nnotify: 1\n",
    "host_vars/a.yml": "own: 1\nnamespace: x\n",
    "inventory.ini": "a ansible_connection=local remote_user=x user=x\n[all:vars]\nserial=1\n",
}


def warned(command: str, directory: Path) -> set[tuple[str, str]]:
    """Return the reserved names that a run warns of, with their locations."""
    write(directory, {**FILES, "home/.keep": ""})
    environment = {"PATH": os.environ["PATH"], "HOME": str(directory / "home"), "ANSIBLE_NOCOLOR": "1"}
    environment |= {"ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3", "LC_ALL": "C.UTF-8"}
    done = subprocess.run(
        [*command.split(), "-i", "inventory.ini", "-e", "no_log=1", "site.yml", "-v"],
        cwd=directory, env=environment, capture_output=True, text=True, timeout=300, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    text = done.stderr.replace(f"{directory}/", "")
    if command.endswith(" -m pyplay"):
        return {(match["name"], match["place"]) for match in OURS.finditer(text)}
    names = {(match, match["place"]) for match in CORE.finditer(text)}
    return {
        (name.strip("' "), place)
        for match, place in names
        for name in ([match["name"]] if match["name"] else match["tags"].split(","))
    }


def test_reserved_names_are_warned_of_as_in_core(tmp_path: Path) -> None:
    core = warned(f"{ORACLE}/ansible-playbook", tmp_path / "core")
    assert len(core) > 15
    assert warned(f"{sys.executable} -m pyplay", tmp_path / "ours") == core


def test_core_reserves_the_same_names() -> None:
    code = "from ansible.vars import reserved; print(*reserved.get_reserved_names() - {'vars'})"
    done = subprocess.run([f"{ORACLE}/python", "-c", code], capture_output=True, text=True, check=True)
    assert set(done.stdout.split()) == RESERVED


@pytest.mark.parametrize(
    "task",
    [
        pytest.param({"set_fact": {"_ansible_x": 1}}, id="fact"),
        pytest.param({"stat": {"path": "/", "_ansible_x": 1}}, id="argument"),
    ],
)
def test_internal_arguments_are_refused(task: dict[str, Any], tmp_path: Path) -> None:
    from projects import run_both  # noqa: PLC0415  # only this test needs it

    for outcome in run_both({"site.yml": [play(task)]}, tmp_path):
        assert outcome.code != 0
        assert not outcome.tasks
