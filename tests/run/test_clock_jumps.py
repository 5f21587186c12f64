"""Time limits hold while the clock of controller and host is set forward or back."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from hosts import PYTHONS

if TYPE_CHECKING:
    from command_line import CommandLine

FAKETIME = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
TASKS = """
- {shell: "echo +2h > new; mv new clock; sleep 1", timeout: 100}
- {shell: "sleep 1; echo +4h > new; mv new clock; sleep 2", async: 100, poll: 1}
- set_fact: {late: "{{ now().timestamp() }}"}
- {shell: "echo +2h > new; mv new clock; sleep 600", timeout: 3, ignore_errors: true}
- {shell: "sleep 1; echo +0h > new; mv new clock; sleep 600", async: 4, poll: 1, ignore_errors: true}
- {shell: "sleep 1; echo -2h > new; mv new clock", async: 100, poll: 0}
- {wait_for: {path: never, timeout: 4}, ignore_errors: true}
- assert: {that: late | float - now().timestamp() > 5 * 3600}
"""


@pytest.mark.long
@pytest.mark.skipif(FAKETIME is None, reason="libfaketime is not installed")
@pytest.mark.skipif(
    not any(path.parts[-3].startswith("3.6.") for path in PYTHONS),
    reason="the host needs an old Python: libfaketime breaks time.sleep from 3.11 on",
)
def test_no_limit_ends_early_or_late(pyplay: CommandLine) -> None:
    pyplay.write({"clock": "+0h\n"})
    clock = {"FAKETIME_TIMESTAMP_FILE": str(pyplay.root / "clock"), "FAKETIME_NO_CACHE": "1", "NO_FAKE_STAT": "1"}
    done = pyplay.play(
        TASKS,
        "-e",
        f"ansible_python_interpreter={PYTHONS[0]}",
        LD_PRELOAD=str(FAKETIME),
        FAKETIME_DONT_FAKE_MONOTONIC="1",
        **clock,
    )
    assert done.code == 0, done.out + done.err
    assert "ignored=3" in done.out
    assert "Timed out after 3" in done.out
    assert "Timeout when waiting" in done.out
