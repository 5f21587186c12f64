"""command: what its result holds."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from conftest import RunModule


def test_an_empty_argv_is_reported_as_a_list(module: RunModule) -> None:
    result = module("command", argv=[])
    assert (result["rc"], result["cmd"]) == (257, [])
