"""A project that uses the everyday modules."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """Return a directory with `everyday.yml` and its files. Like /tmp on macOS, it is reached through a link."""
    (tmp_path / "private/project/tree").mkdir(parents=True)
    (tmp_path / "link").symlink_to("private")
    project = tmp_path / "link/project"
    shutil.copy(Path(__file__).with_name("everyday.yml"), project)
    (project / "tree/leaf").write_text('#!/bin/sh\necho leaf "$1"\n')
    (project / "tree/left-out").touch()
    os.utime(project / "tree/left-out", (10**9, 10**9))
    os.utime(project / "tree/leaf", (1e9 + 0.75, 1e9 + 0.75))
    for kind in ("gztar", "zip"):
        shutil.make_archive(str(project / "tree"), kind, project, "tree", owner="root", group="root")
    return project
