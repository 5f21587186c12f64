"""A host can choose numbers that all have one hash. Sets of them would take quadratic time."""

from __future__ import annotations

import sys
from typing import Any

import pytest

from pyplay.language.templating.filters.plain import freeze
from pyplay.scheduler.includes import hashable_key


@pytest.mark.parametrize("key", [freeze, hashable_key])
def test_the_keys_of_colliding_numbers_do_not_collide(key: Any) -> None:
    assert len({hash(key({"a": [number * sys.hash_info.modulus]})) for number in range(100)}) == 100


def test_equal_numbers_are_one_member_of_a_set() -> None:
    assert len({freeze(each) for each in (1, 1.0, True, "0x1", 1.5, float("inf"))}) == 4
