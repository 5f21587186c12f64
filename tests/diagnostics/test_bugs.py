"""Fatal errors: a bug names its report, a lack of resources is not a bug, and reporting never fails."""

from __future__ import annotations

import errno
import os
from typing import TYPE_CHECKING

import pytest

from pyplay.diagnostics.bugs import describe_crash, is_out_of_resources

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
