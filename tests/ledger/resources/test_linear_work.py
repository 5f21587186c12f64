"""Whatever the shape of a host's reports, the work and the bytes that they cause grow linearly."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from linear import is_straight, lines_run
from report_shapes import SHAPES, process

if TYPE_CHECKING:
    from pathlib import Path


@pytest.mark.long
@pytest.mark.gate_cases("edits in a row")
@pytest.mark.parametrize("name", SHAPES)
def test_lines_and_bytes_grow_linearly(name: str, tmp_path: Path) -> None:
    sizes: list[int] = []
    process(SHAPES[name], 60, tmp_path / "warm-up")  # imports and caches
    lines = [lines_run(lambda n=n: sizes.append(process(SHAPES[name], n, tmp_path / f"{n}"))) for n in (20, 40, 60)]
    assert is_straight(*lines), lines
    assert is_straight(*sizes), sizes
