"""Every command of docs/guides/plan.md runs on the demo's hosts, and prints the lines that the page shows."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

TOP = Path(__file__).parents[2]
BLOCK = re.compile(r"^```(\w+)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def check_command(transcript: str, directory: Path) -> None:
    command, *shown = transcript.splitlines()
    environ = {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "HOME": str(directory)}
    done = subprocess.run(
        ["bash", "-c", command], cwd=directory, env=environ, capture_output=True, text=True, check=False
    )
    assert done.returncode == int(command.partition("# exits with ")[2] or 0), done.stdout + done.stderr
    for line in shown:
        assert re.search(r"\S+".join(map(re.escape, line.split("…"))), done.stdout), f"{line}\n{done.stdout}"


@pytest.mark.long
def test_each_command_of_the_guide_prints_what_it_shows(tmp_path: Path) -> None:
    words = [sys.executable, TOP / "examples/embedded_hosts.py", "--hosts", "2", "--dir", "hosts", "--until-eof"]
    with subprocess.Popen(words, cwd=tmp_path, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as hosts:
        assert hosts.stdout is not None
        assert hosts.stdout.readline() == "ready\n"
        for language, text in BLOCK.findall((TOP / "docs/guides/plan.md").read_text()):
            if language == "yaml":
                (tmp_path / text.splitlines()[0].removeprefix("# file: ")).write_text(text)
            for transcript in f"\n{text}".split("\n$ ")[1:]:
                check_command(transcript, tmp_path)
