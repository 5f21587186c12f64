"""The tutorial does what it says: its files are written, and its commands run, in the order in which they appear."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

DOCUMENT = Path(__file__).parents[1] / "docs/tutorial/index.md"
BLOCK = re.compile(r"^```(\w+)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
FILE = re.compile(r"^(?:#|\{#) file: (\S+?)(?: #\})?\n")


def test_every_block_does_what_the_tutorial_says(tmp_path: Path) -> None:
    kept = {key: value for key, value in os.environ.items() if not key.startswith(("ANSIBLE_", "PYPLAY_"))}
    environ = {**kept, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "HOME": str(tmp_path)}
    outputs: list[str] = []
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
            outputs.append(done.stdout + done.stderr)
    everything = "\n".join(outputs)
    for said in ('"ping": "pong"', "changed=2", "changed=0", "<li>Grace</li>", "Pioneers", "did you mean 'content'?"):
        assert said in everything, said
    assert "web1.example.com" in outputs[-1]
