"""A file with switches behaves as before, until one of them is on."""

from __future__ import annotations

import os

import pytest
from mutations import mutants_of, with_switches

SOURCE = """
from __future__ import annotations
import functools

@functools.wraps(max)
def judge(name, size):
    seen = ["é", f"{size < 3}"]
    seen.append(name)
    return (size < 3 and
            name), len(seen) + 1
""".encode()


@pytest.mark.parametrize(
    ("new", "value"),
    [("size <= 3", ("a", 4)), ("name", ("a", 4)), ("None", (False, 3)), ("len(seen)", (False, 3))],
)
def test_a_switch_makes_its_change(tmp_path, new, value):
    (mutant,) = (each for each in mutants_of("a.py", SOURCE) if each.new == new)
    names = {}
    exec(with_switches(SOURCE, {7: mutant}, tmp_path), names)
    assert names["judge"]("a", 3) == (False, 4)
    (tmp_path / f"{os.nice(0)}/on/7").mkdir(parents=True)
    assert names["judge"]("a", 3) == value
