"""The examples of every guide work, in the project that `pyplay init` creates."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from guides import BLOCK, check_blocks, run_examples
from starts import path_with_pyplay

TOP = Path(__file__).parents[1]
GUIDES = [
    *sorted((TOP / "docs/guides").glob("*.md")),
    *(TOP / f"docs/reference/{name}.md" for name in ("plans", "removals", "resume", "status")),
]
START = """
pyplay init .
git init -q -b main && git add . && git -c user.name=A -c user.email=a@example.com commit -qm Start
"""


@pytest.mark.parametrize("guide", GUIDES, ids=lambda path: path.stem)
def test_every_block_is_a_file_a_command_or_output(guide):
    check_blocks(guide.read_text())


@pytest.mark.long
@pytest.mark.gate_cases("blocks", "status1")
@pytest.mark.parametrize("guide", GUIDES, ids=lambda path: path.stem)
def test_the_examples_do_what_the_guide_shows(guide, tmp_path):
    page, project = guide.read_text(), tmp_path / "project"
    environ = {
        "PATH": path_with_pyplay(),
        "HOME": str(tmp_path),
        "TMPDIR": str(tmp_path),
    }
    project.mkdir()
    subprocess.run(["sh", "-ec", START], cwd=project, env=environ, check=True)
    (project / ".venv").symlink_to(sys.prefix)  # for the commands that are given in a checkout
    (project / "examples").symlink_to(TOP / "examples")
    run_examples(page, project, environ)


@pytest.mark.parametrize("guide", GUIDES, ids=lambda path: path.stem)
def test_no_example_hides_in_an_indented_block(guide):
    assert re.findall(r"\n\n {4}.*", BLOCK.sub("", guide.read_text())) == []


@pytest.mark.parametrize(
    "block",
    [
        "sh\nfalse\ntrue",
        "console\n$ true  # exits with 2",
        "console\n$ echo a\nb",
        "yaml\na: b",
        "text\npyplay site.yml",
    ],
)
def test_a_wrong_example_is_found(block, tmp_path):
    with pytest.raises(AssertionError):
        run_examples(f"```{block}\n```", tmp_path, os.environ)
