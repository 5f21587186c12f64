"""Hosts whose shell and tools are all BusyBox."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from private_system import _BIND, _call, in_private_system

BUSYBOX = shutil.which("busybox")
DEMO = Path(__file__).parents[2] / "examples/demo.py"
pytestmark = pytest.mark.skipif(BUSYBOX is None, reason="needs busybox")


def with_busybox(project: Path, *arguments: str | Path) -> str:
    """Run Python with `arguments`, where the system's directories of programs hold only BusyBox and Python."""
    programs, python = project.parent / "programs", Path(sys.executable).resolve()
    if not programs.exists():
        programs.mkdir()
        shutil.copy(BUSYBOX, programs / "busybox")
        for name in {*subprocess.check_output([BUSYBOX, "--list"], text=True).split()} - {"busybox"}:
            (programs / name).symlink_to("busybox")
        if python.parent == Path("/usr/bin"):
            shutil.copy(python, programs)
        if not (programs / "python3").exists():
            (programs / "python3").symlink_to(python)

    def run() -> subprocess.CompletedProcess[str]:
        for directory in {Path(name).resolve() for name in ("/bin", "/sbin", "/usr/bin", "/usr/sbin")}:
            _call("mount", bytes(programs), bytes(directory), None, _BIND, None)
        assert Path("/bin/sh").resolve().name == "busybox"
        return subprocess.run(
            [sys.executable, *arguments], cwd=project, env={**os.environ, "PATH": "/usr/bin", "HOME": str(project)},
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
        )  # fmt: skip

    done = in_private_system(project.parent, (), run)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


@pytest.mark.long
def test_everyday_tasks_converge_with_busybox(project):
    run = ("-m", "pyplay", "-i", "box,", "-c", "local", "-e", f"top={project} system=Linux", "everyday.yml")
    assert "could not be gathered" not in with_busybox(project, *run)
    again = with_busybox(project, *run, "--diff")
    assert "changed=0" in again, again


@pytest.mark.long
@pytest.mark.full
def test_the_demo_over_ssh(project):
    assert "The second run changed nothing on 1 hosts" in with_busybox(project, DEMO, "--dir", "demo", "--hosts", "1")
