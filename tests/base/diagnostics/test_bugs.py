"""Fatal errors: a bug names its report, a lack of resources is not a bug, and reporting never fails."""

from __future__ import annotations

import errno
import os
import subprocess
import sys
from textwrap import dedent
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.base.diagnostics.bugs import describe_crash, is_out_of_resources

if TYPE_CHECKING:
    from pathlib import Path


@pytest.mark.parametrize("number", [errno.EAGAIN, errno.EMFILE, errno.ENFILE, errno.ENOMEM])
def test_a_lack_of_system_resources_is_not_a_bug(number: int) -> None:
    message, help_ = describe_crash(OSError(number, os.strerror(number)))
    assert message == f"out of system resources: {os.strerror(number)}"
    assert "ulimit" in help_


def test_running_out_of_memory_is_not_a_bug() -> None:
    assert is_out_of_resources(MemoryError())
    assert "out of memory" in describe_crash(MemoryError())[0]


def test_a_bug_goes_to_a_report(tmp_path: Path) -> None:
    message, help_ = describe_crash(FileNotFoundError(errno.ENOENT, "nothing there"), str(tmp_path))
    (report,) = tmp_path.iterdir()
    assert message == "internal error in pyplay: FileNotFoundError: [Errno 2] nothing there"
    assert f"report this bug and attach {report}" in help_
    assert "FileNotFoundError" in report.read_text()


def test_a_bug_is_reported_where_no_report_can_be_written(tmp_path: Path) -> None:
    message, help_ = describe_crash(KeyError("x"), str(tmp_path / "gone"))
    assert message == "internal error in pyplay: KeyError: 'x'"
    assert help_.startswith("please report this bug; the report file could not be written: ")


BROKEN = """
    import sys
    from pyplay.cli.main import main
    from pyplay.tasks.task_run import TaskRun

    async def run(self):
        raise ZeroDivisionError("a bug")

    TaskRun.run = run
    main(sys.argv[1:])
"""


@pytest.mark.long
@pytest.mark.parametrize(("more", "traceback"), [([], False), (["-vvv"], True)])
def test_a_bug_is_reported(tmp_path: Path, more: list[str], traceback: Any) -> None:
    (tmp_path / "site.yml").write_text("- hosts: localhost\n  gather_facts: false\n  tasks:\n    - debug:\n")
    command = [sys.executable, "-c", dedent(BROKEN), "site.yml", *more]
    environment = {"PATH": "/usr/bin:/bin", "TMPDIR": str(tmp_path), "HOME": str(tmp_path)}
    done = subprocess.run(
        command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False, timeout=60
    )
    (report,) = tmp_path.glob("pyplay-bug-*")
    assert done.returncode == 4  # the worker has ended, so the outcome of its task is unknown
    assert "outcome unknown; internal error" in done.stdout
    assert f"please report this bug and attach {report}" in done.stdout
    assert "ZeroDivisionError: a bug" in report.read_text()
    assert ("Traceback" in done.stderr) is traceback


@pytest.mark.long
def test_a_bug_outside_of_a_loop_item_fails_only_its_own_host(tmp_path: Path) -> None:
    (tmp_path / "site.yml").write_text("- {hosts: all, gather_facts: false, tasks: [{debug: , loop: [1, 2]}]}")
    broken = """
        import sys
        from pyplay.cli.main import main
        from pyplay.tasks.task_run import TaskRun

        async def pause(self):
            1 / (self.host != "a")

        TaskRun.pause = pause
        main(sys.argv[1:])
    """
    command = [sys.executable, "-c", dedent(broken), "site.yml", "-i", "a,b", "-f", "1"]
    done = subprocess.run(
        command, cwd=tmp_path, env={"HOME": str(tmp_path)}, capture_output=True, text=True, check=False
    )
    assert "Task failed: unexpected ZeroDivisionError" in done.stdout
    assert "ok: [b] => (item=2)" in done.stdout
