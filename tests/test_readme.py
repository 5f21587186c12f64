"""The README's commands work as they are typed, in order, and its figures are true."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from emulated_terminal import EmulatedTerminal
from starts import path_with_pyplay

TOP = Path(__file__).parents[1]


def commands_after(heading: str) -> str:
    block = re.search(rf"^{heading}\b.*:\n\n((?: {{4}}.*\n)+)", (TOP / "README.md").read_text("utf-8"), re.MULTILINE)
    assert block, heading
    return block[1]


@pytest.mark.long
@pytest.mark.full
def test_a_new_user_can_type_the_commands(tmp_path):
    checkout = tmp_path / "checkout"
    checkout.mkdir()
    (checkout / "Makefile").symlink_to(TOP / "Makefile")
    # The targets run the tests themselves, so this only checks that they exist.
    script = 'make() { grep -q "^$1:" Makefile; }\n' + commands_after("Run it") + commands_after("Test it")
    environ = {"PATH": path_with_pyplay(), "HOME": str(tmp_path)}
    with EmulatedTerminal(["bash", "-ec", script], checkout, environ) as terminal:
        terminal.wait_for("Type 'yes' to confirm")
        terminal.type("yes\n")
        code, screen = terminal.finish()
    assert (code, "warning" in screen) == (0, False), screen
    assert list((checkout / "demo/output").iterdir())


def test_the_number_of_differences_is_that_of_the_reference():
    page = (TOP / "docs/reference/differences.md").read_text("utf-8")
    title, _, section = page.split("\n## ")[1].partition("\n")
    count = len(re.findall(r"^\| (?!case \|)", section, re.MULTILINE))
    assert title == "Differences that a working playbook can meet"
    assert f"In these {count} cases" in section
    assert f"- {count} [known differences from Ansible]" in (TOP / "README.md").read_text("utf-8")
