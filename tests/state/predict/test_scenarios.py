"""What a plan says of each kind of playbook, and that its apply goes through."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
import yaml

SCENARIOS = yaml.safe_load(Path(__file__).with_name("scenarios.yml").read_text())
SIGNS = {
    "create": "+", "update": "~", "remove": "-", "none": "=", "read": "<", "action": "!", "undecided": "?",
    "contingent": "R", "failure": "x",
}  # fmt: skip
NAME = re.compile(r"""name"?: ["']((?:[-+~=<!?Rx0]\*?,?)+ [^"']+)""")


def sign(step: dict[str, Any]) -> str:
    changes = [each["change"] for each in step["resources"] if each["change"] != "none"]
    mark = SIGNS[changes[-1] if step["verdict"] == "change" else step["verdict"]]
    return mark if step["settled"] or mark in "?R" else f"{mark}*"


def files_in(directory: Path) -> dict[str, str]:
    return {str(path.relative_to(directory)): path.read_text() for path in directory.rglob("*") if path.is_file()}


@pytest.mark.long
@pytest.mark.gate_cases("what dies under --check")
@pytest.mark.parametrize("title", SCENARIOS)
def test_a_scenario_is_planned_and_applied_as_expected(pyplay: Any, title: str) -> None:
    scenario, directory = SCENARIOS[title], pyplay.root / "d"
    plays = scenario.get("plays") or [{"hosts": "a", "tasks": scenario["tasks"], "handlers": scenario.get("handlers")}]
    files = {"site.yml": json.dumps([{**play, "gather_facts": False} for play in plays]), **scenario.get("files", {})}
    pyplay.write({**files, "d/old": "o"})

    planned = pyplay("plan", "-i", "a,b,", "-c", "local", "-e", f"d={directory}", "site.yml", "--json", "-o", "x.plan")
    assert planned.code == scenario.get("code", 0), planned.out + planned.err
    assert files_in(directory) == {"old": "o"}
    steps = json.loads(planned.out)["groups"][0]["steps"]
    names = NAME.findall(" ".join(files.values()))
    said = {name: ",".join(sign(step) for step in steps if step["task"].endswith(name)) or "0" for name in names}
    assert said == {name: name.split()[0] for name in names}

    applied = pyplay("apply", "x.plan")
    assert applied.code == (2 if planned.code else 0), applied.out + applied.err
    assert files_in(directory) == scenario["after"]


@pytest.mark.long
@pytest.mark.parametrize(("path", "src"), [("current", "new"), ("d/current", "../new"), ("d/current", "../alias/new")])
def test_a_link_may_move_to_a_target_that_an_earlier_task_creates_however_that_is_spelt(pyplay, path, src):
    tasks = f"[file: {{path: new, state: directory}}, file: {{path: {path}, src: {src}, state: link}}]"
    pyplay.write({"site.yml": f"- {{hosts: localhost, gather_facts: false, tasks: {tasks}}}", "d/old": ""})
    (pyplay.root / "alias").symlink_to(".")
    (pyplay.root / path).symlink_to(pyplay.root / "d/old")
    assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    assert (pyplay.root / path).resolve() == pyplay.root / "new"
