"""The output lines of meta actions."""

from __future__ import annotations

import pytest

from pyplay.report.lines import meta_lines
from pyplay.scheduler.meta import BATCH_ACTIONS, HOST_ACTIONS


@pytest.mark.parametrize("action", BATCH_ACTIONS)
def test_a_global_meta_action_is_reported_once(action: str) -> None:
    (line,) = meta_lines(action, ())
    assert line.startswith("META: ")


@pytest.mark.parametrize("action", HOST_ACTIONS)
def test_a_per_host_meta_action_is_reported_for_each_host(action: str) -> None:
    assert len(meta_lines(action, ["a", "b"])) == 2


def test_the_host_is_named() -> None:
    assert meta_lines("end_host", ["{a}", "b"]) == ["META: ending play for {a}", "META: ending play for b"]
