"""The tutorial does what it says: its files are written, and its commands run, in the order in which they appear."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path

import pytest
from starts import path_with_pyplay

DOCUMENT = Path(__file__).parents[1] / "docs/tutorial/index.md"
BLOCK = re.compile(r"^```(\w+)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
FILE = re.compile(r"^(?:#|\{#) file: (\S+?)(?: #\})?\n")
# For each command of the tutorial, in order: how it ends, and what it prints.
STEPS = [
    ("--graph", r"@web:.*--one.*--two"),
    ("-m ping", r'"pong".*"pong"'),
    ("--check --diff", r"\+Hello from one"),
    ("site.yml", r"one +: ok=2 +changed=2.*two +: ok=2 +changed=2"),
    ("site.yml", r"one +: ok=2 +changed=0.*two +: ok=2 +changed=0"),
    ("--syntax-check", r"playbook: site.yml"),
    ("site.yml", r"People on two was written.*one +: ok=4 +changed=2.*two +: ok=3 +changed=1"),
    ("--limit one", r"Pioneers on one was written"),
    ("one/index.html", r"<h1>Pioneers</h1>.*<li>Grace</li>"),
    ("# fails", r"did you mean 'content'\?"),
    ("--list-hosts", r"web1.example.com"),
]


@pytest.mark.long
@pytest.mark.full
def test_every_block_does_what_the_tutorial_says(tmp_path: Path) -> None:
    kept = {key: value for key, value in os.environ.items() if not key.startswith(("ANSIBLE_", "PYPLAY_"))}
    environ = {**kept, "PATH": path_with_pyplay(), "HOME": str(tmp_path)}
    outputs: list[tuple[str, str]] = []
    for language, text in BLOCK.findall(DOCUMENT.read_text()):
        if match := FILE.match(text):
            (tmp_path / match[1]).write_text(text[match.end() :])
            continue
        assert language == "sh", text
        for line in text.splitlines():
            done = subprocess.run(
                ["bash", "-c", line], cwd=tmp_path, env=environ, capture_output=True, text=True, check=False
            )
            assert (done.returncode != 0) == line.endswith("# fails"), (line, done.stdout, done.stderr)
            outputs.append((line, done.stdout + done.stderr))
    for (line, output), (ending, expected) in zip(outputs, STEPS, strict=True):
        assert line.endswith(ending)
        assert re.search(expected, output, re.DOTALL), (line, output)
