"""CI runs every function, and a sample of each costly table."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest
from selection import HEAVY, is_heavy, sample

ROWS = [f"t.py::test_x[{number}]" for number in range(400)]


@pytest.mark.parametrize("share", [0, 0.001, 0.5, 1])
def test_a_table_keeps_a_case(share):
    assert sample("seed", dict.fromkeys(ROWS[:2], share))


def test_a_seed_chooses_its_own_share_of_the_cases():
    one, again, other = (sample(seed, dict.fromkeys(ROWS, 0.1)) for seed in ("a", "a", "b"))
    assert one == again != other
    assert 20 < len(one) < 60


def test_new_cases_do_not_change_which_others_run():
    before, after = sample("a", dict.fromkeys(ROWS[200:], 0.1)), sample("a", dict.fromkeys(ROWS, 0.1))
    assert after & set(ROWS[200:]) == before


@pytest.mark.parametrize("name", HEAVY)
def test_what_is_left_out_exists(name):
    path, _, function = name.partition("::")
    tree = ast.parse((Path(__file__).parents[1] / path).read_text())
    assert not function or function in [getattr(node, "name", "") for node in tree.body]
    assert is_heavy(f"{path}::{function or 'test_any'}[a::b]")
