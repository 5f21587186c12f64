"""The plan tells the truth: plan, apply, and compare with what the host's own programs say then."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING, Any

import pytest
import yaml
from resource_cases import CALLS, FOLDER, Machine, Project, call_of, rows

from pyplay.playbook.builtin import BUILTIN

if TYPE_CHECKING:
    from pathlib import Path

QUICK = {"a directory still to come", "two tasks on one path", "reads"}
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


def playbooks() -> dict[str, Any]:
    """Return the first call of each module as a playbook, and those of several tasks."""
    cases: dict[str, Any] = {}
    for case in CALLS.values():
        name, args = call_of(case)
        task = {"name": "it " + ("change" if case["expect"] else "action"), name: args}
        cases.setdefault(name, case | {"tasks": [task], "converges": True})
    cases |= yaml.safe_load((FOLDER / "playbooks.yml").read_text())
    return {name: case | {"slow": name not in QUICK} for name, case in cases.items()}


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


@pytest.mark.parametrize("case", rows(playbooks()))
def test_what_is_planned_happens(machine: Machine, tmp_path: Path) -> None:
    project, files = Project(machine, tmp_path), machine.files()
    steps = project.plan()
    assert machine.files() == files
    names = [task["name"] for task in machine.case["tasks"] if "name" in task]
    verdicts = {name: "~" * (not step["settled"]) + step["verdict"] for name, step in steps.items()}
    assert verdicts == {name: name.split()[-1] for name in names}
    assert_true(machine, steps, project.changed("apply", "x.plan"))
    if machine.case.get("converges"):
        assert [(step["verdict"], step["settled"]) for step in project.plan().values()] == [("none", True)]


def test_every_built_in_is_in_a_playbook() -> None:
    used = {key for case in playbooks().values() for task in case["tasks"] for key in task}
    assert BUILTIN - used == {"import_playbook"}  # every project begins with one


def test_the_page_says_what_a_plan_knows_of_each_module() -> None:
    root = FOLDER.parents[1]
    table = (root / "docs/resources.md").read_text().partition("| modules |")[2].partition("\n\n")[0]
    assert not [path.stem for path in (root / "modules").glob("[a-z]*.py") if f"`{path.stem}`" not in table]
