"""The line that changes while archives are fetched, on a real terminal and without one."""

from __future__ import annotations

import os
import pty
import subprocess
from typing import TYPE_CHECKING

import pytest
from install_project import Project

if TYPE_CHECKING:
    from pathlib import Path


@pytest.mark.long
def test_a_terminal_shows_download_progress_and_other_streams_get_a_line_per_download(tmp_path: Path) -> None:
    project = Project(tmp_path)
    try:
        project.galaxy.add("acme.app", "1.0.0")
        assert "fetching acme.app 1.0.0 from http" in project("acme.app")
        ours, theirs = pty.openpty()
        words = project.words("--force", "acme.app")
        done = subprocess.run(
            words, cwd=project.root, env={**project.environ, "TERM": "xterm", "PYPLAY_PROGRESS": "always"},
            stdout=subprocess.PIPE, stderr=theirs, text=True, check=True,
            timeout=60,
        )  # fmt: skip
        os.close(theirs)
        shown = os.read(ours, 65536).decode()
        os.close(ours)
    finally:
        project.galaxy.close()
    assert "fetching 1 of 1: 0.0 MB" in shown
    assert "  0.0 MB  acme.app 1.0.0" in shown
    assert shown.endswith("\r\x1b[J\x1b[2K")
    assert "fetching" not in done.stdout
