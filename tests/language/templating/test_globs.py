"""A pattern from a host cannot make `fileglob` search without end."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.language.templating.globs import matching_files

if TYPE_CHECKING:
    from pathlib import Path


def test_a_pattern_that_multiplies_paths_leaves_the_event_loop_and_then_fails(tmp_path: Path) -> None:
    for name in "abcdefghij":
        (tmp_path / name).mkdir()
    pattern = f"{tmp_path}{'/*/..' * 30}/*"
    with pytest.raises(BlockingLookup):
        without_blocking(matching_files, pattern)
    with pytest.raises(OSError, match="more than 10000 names"):
        matching_files(pattern, limit=10_000)


@pytest.mark.parametrize("levels", [1500, 100_000])
def test_a_pattern_may_have_any_number_of_levels(tmp_path: Path, levels: int) -> None:
    assert matching_files(f"{tmp_path}{'/*' * levels}") == []
