"""Strict probes and contradictions, as a user meets them."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from resource_cases import Machine, Project, rows

if TYPE_CHECKING:
    from pathlib import Path

LATER = {"file": {"path": "$D/later", "state": "touch"}}
LOOP = {"copy": {"content": "a", "dest": "$D/{{ item }}"}, "loop": ["1", "2", "raced", "4", "5"]}
JOB = {"async": 30, "poll": 1}
# `rows` adds `pytest.mark.lab` to the cases that need a real host.
RACES = {
    "items that were sent ahead": {"lab": True, "tasks": [{"ping": {}}, LOOP, LATER], "left": "1 2 raced"},
    "a job": {"tasks": [{"lineinfile": {"path": "$D/raced", "line": "a", "create": True}, **JOB}, LATER]},
    "a job of others": {"long": True, "tasks": [{"flag": {"path": "$D/raced"}, **JOB}, LATER]},
    "a script": {"long": True, "files": {"s": ""}, "tasks": [{"script": "s removes=$D/raced"}, LATER]},
}
RACING_CALLBACK = """
import os, subprocess
from ansible.plugins.callback import CallbackBase

class CallbackModule(CallbackBase):
    def v2_playbook_on_task_start(self, task, is_conditional):
        if race := os.environ.pop("RACE", None):
            subprocess.run(race, shell=True, check=True)
"""
MISSING = [
    {"name": "$D/no", "copy": {"content": "a", "dest": "$D/no/f"}},
    {"name": "nobody-at-all", "file": {"path": "$D/d", "state": "directory", "owner": "nobody-at-all"}},
    {"name": "no-group", "copy": {"content": "a", "dest": "$D/f", "group": "no-group"}},
    {"name": "$D/nothing", "lineinfile": {"path": "$D/nothing", "line": "a"}},
    {"name": "$D/gone", "copy": {"content": "a", "dest": "$D/gone/f"}},
]
REMOVAL = {"name": "removal", "file": {"path": "$D/gone", "state": "absent"}}


@pytest.mark.long
@pytest.mark.full_cases("items that were sent ahead")
@pytest.mark.parametrize("case", rows(RACES))
def test_nothing_runs_after_a_contradiction(machine: Machine, tmp_path: Path) -> None:
    project = Project(machine, tmp_path)
    # The race comes after the first comparison, so that the task's own check has to catch it.
    callback = project.directory / "callback_plugins/race.py"
    callback.parent.mkdir()
    callback.write_text(RACING_CALLBACK)
    project.plan()
    applied = project.pyplay("apply", "x.plan", RACE=machine.command("echo mine >raced"))
    assert applied.returncode
    assert "no longer matches the plan" in applied.stdout
    assert "Compare the host" not in applied.stdout
    assert machine.shell("ls; cat raced").split() == [*machine.case.get("left", "raced").split(), "mine"]


@pytest.mark.long
@pytest.mark.parametrize(
    "case", [{"setup": "mkdir gone", "tasks": [REMOVAL, {"block": MISSING, "ignore_errors": True}]}]
)
def test_a_prerequisite_that_nobody_makes_is_a_failure(machine: Machine, tmp_path: Path) -> None:
    steps = Project(machine, tmp_path).plan()
    del steps["removal"]
    assert [(step["verdict"], name in step["reason"]) for name, step in steps.items()] == [("failure", True)] * 5
