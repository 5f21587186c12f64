"""The plan tells the truth: plan, run or apply, and compare with what the host's own programs say then."""

from __future__ import annotations

import shlex
import subprocess
from typing import TYPE_CHECKING, Any

import pytest
import yaml
from hosts import LAB
from resource_cases import CALLS, FOLDER, HOST, UNTRIED, Machine, Project, call_of, rows

from pyplay.language.playbook.builtin import BUILTIN

if TYPE_CHECKING:
    from pathlib import Path

QUESTIONS = {
    ("path", "type"): "stat -c %F {} | sed 's/.* //'",
    ("path", "mode"): "stat -c %04a {}",
    ("path", "owner"): "stat -c %U {}",
    ("path", "group"): "stat -c %G {}",
    ("path", "target"): "readlink {}",
    ("package", "version"): "dpkg-query -W $(echo {} | cut -d: -f1) | cut -f2",
    ("service", "state"): "systemctl -q is-active {} && echo started || echo stopped",
    ("service", "enabled"): "systemctl -q is-enabled {} && echo True || echo False",
    ("user", "shell"): "getent passwd {} | cut -d: -f7",
    ("group", "gid"): "getent group {} | cut -d: -f3",
    ("checkout", "commit"): "git -C {} rev-parse HEAD",
}


@pytest.fixture(scope="class")
def fresh_host(fresh_host: None) -> None:
    """Give runs and applies the same start."""
    del fresh_host
    subprocess.run([str(LAB), "reset", HOST], check=True, capture_output=True)


def playbooks() -> dict[str, Any]:
    """Return the first call of each module as a playbook, and those of several tasks."""
    cases: dict[str, Any] = {}
    for case in CALLS.values():
        name, args = call_of(case)
        task = {"name": "it " + ("change" if case["expect"] else "action"), name: args}
        cases.setdefault(name, case | {"tasks": [task], "converges": True})
    return cases | yaml.safe_load((FOLDER / "playbooks.yml").read_text())


def assert_true(machine: Machine, steps: dict[str, Any], changed: dict[str, bool]) -> None:
    promised: dict[str, str] = {}
    for name, step in steps.items():
        assert step["settled"] or step["reason"], name
        if step["settled"] and step["verdict"] in ("none", "change"):
            assert changed[name] == (step["verdict"] == "change"), name
        for resource in step["resources"]:
            for attribute in resource["attributes"]:
                question = QUESTIONS.get((resource["kind"], attribute["name"]))
                if question and not attribute["unknown"] and "#" not in resource["id"]:
                    promised[question.format(shlex.quote(resource["id"]))] = str(attribute["after"])
    assert dict(zip(promised, machine.shell("\n".join(promised)).splitlines(), strict=True)) == promised


def planned(machine: Machine, project: Project) -> dict[str, Any]:
    """Return the steps of a plan. It must change nothing, and predict the state that each task's name ends with."""
    files = machine.files()
    steps = project.plan()
    assert machine.files() == files
    names = [task["name"] for task in machine.case["tasks"] if "name" in task]
    verdicts = {name: "~" * (not step["settled"]) + step["verdict"] for name, step in steps.items()}
    assert verdicts == {name: name.split()[-1] for name in names}
    return steps


# `rows` adds `pytest.mark.lab` to the cases that need a real host.
class TestRun:
    @pytest.mark.long
    @pytest.mark.gate_cases("file", "mount", "a download and its archive")
    @pytest.mark.parametrize("case", rows(playbooks()))
    def test_a_plain_run_does_what_was_planned(self, machine: Machine, tmp_path: Path) -> None:
        project = Project(machine, tmp_path)
        assert_true(machine, planned(machine, project), project.changed("-i", "hosts.yml", "site.yml"))


class TestApply:
    @pytest.mark.long
    @pytest.mark.gate_cases("file", "mount", "user")
    @pytest.mark.parametrize("case", rows(playbooks()))
    def test_an_apply_does_what_was_planned(self, machine: Machine, tmp_path: Path) -> None:
        project = Project(machine, tmp_path)
        assert_true(machine, planned(machine, project), project.changed("apply", "x.plan", "-v"))
        if machine.case.get("converges"):
            assert [(step["verdict"], step["settled"]) for step in project.plan().values()] == [("none", True)]


def test_every_built_in_is_in_a_playbook() -> None:
    used = {key for case in playbooks().values() for task in case["tasks"] for key in task}
    assert BUILTIN - used - UNTRIED == {"import_playbook"}  # every project begins with one


def test_the_page_says_what_a_plan_knows_of_each_module() -> None:
    root = FOLDER.parents[2]
    table = (root / "docs/reference/resources.md").read_text().partition("| modules |")[2].partition("\n\n")[0]
    assert not [path.stem for path in (root / "modules").glob("[a-z]*.py") if f"`{path.stem}`" not in table]
