"""Each module with an `undo` table: after an apply and its undo, the same plan is needed again.

After a destroy and its undo, none is.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from resource_cases import CALLS, FOLDER, UNTRIED, Machine, Project, call_of, rows

from pyplay.tasks.actions.tables import read_table

if TYPE_CHECKING:
    from pathlib import Path

UNDOING = {
    path.stem for path in (FOLDER.parents[2] / "modules").glob("[a-z]*.py") if "undo" in (read_table(path) or {})
}


def playbooks() -> dict[str, Any]:
    """Return one call of each of those modules as a playbook."""
    cases: dict[str, Any] = {}
    for case in (CALLS["policy"], *CALLS.values()):  # the chain that comes with the first iptables rule stays
        name, args = call_of(case)
        if name in UNDOING and case["expect"]:
            cases.setdefault(name, case | {"tasks": [{"name": "it", name: args}]})
    return cases


# `rows` adds `pytest.mark.lab` to the cases that need a real host.
@pytest.mark.long
@pytest.mark.gate_cases("iptables")
@pytest.mark.parametrize("case", rows(playbooks()))
def test_an_undo_reverts_the_change(machine: Machine, tmp_path: Path) -> None:
    def changes() -> list[Any]:
        named = (each for each in project.plan()["it"]["resources"] if not each["implied"])
        return [(each["id"], each["change"], each["attributes"]) for each in named]

    project = Project(machine, tmp_path)
    before = changes()
    project.changed("apply", "x.plan")
    variables = machine.environment | {"XDG_CONFIG_HOME": str(project.directory / ".config")}
    done = project.pyplay("undo", "last", "-i", "hosts.yml", "--auto-approve", "--with-data", **variables)
    assert (done.returncode, changes()) == (0, before), done.stdout + done.stderr


@pytest.mark.long
@pytest.mark.gate_cases("iptables")
@pytest.mark.parametrize("case", rows(playbooks()))
def test_an_undo_reverts_the_destroy(machine: Machine, tmp_path: Path) -> None:
    project = Project(machine, tmp_path)
    project.plan()
    project.changed("apply", "x.plan")
    variables = machine.environment | {"XDG_CONFIG_HOME": str(project.directory / ".config")}
    destroyed, undone = (
        project.pyplay(*words, "-i", "hosts.yml", "--auto-approve", **variables)
        for words in (("destroy", "site.yml"), ("undo", "last"))
    )
    said = destroyed.stdout + destroyed.stderr + undone.stdout + undone.stderr
    assert (destroyed.returncode, undone.returncode) == (
        0,
        2 if "Undo cannot fully restore" in destroyed.stdout else 0,
    ), said
    if "is not in any repository" not in destroyed.stdout:
        assert {each["change"] for each in project.plan()["it"]["resources"]} == {"none"}, said


def test_every_table_has_a_case() -> None:
    assert playbooks().keys() == UNDOING - UNTRIED
