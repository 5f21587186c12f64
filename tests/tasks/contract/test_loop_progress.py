"""Finding the finished items of a loop in its changed list."""

import datetime as dt

import pytest

from pyplay.tasks.contract.loop_progress import digest, match


@pytest.mark.parametrize(
    ("old", "new", "runs", "is_unclear"),
    [  # capitals are finished; `runs` are the new positions that are not
        pytest.param("aAA", "aaa", [0], False, id="the same list goes by position"),
        pytest.param("AbC", "axc", [1], False, id="a corrected item"),
        pytest.param("AbC", "ac", [], False, id="a removed item"),
        pytest.param("ABc", "bc", [1], False, id="a removed finished item"),
        pytest.param("AbC", "cxba", [1, 2], False, id="another order and a new item"),
        pytest.param("Aa", "ax", [1], False, id="one of equal items corrected in place"),
        pytest.param("aA", "xa", [0], False, id="the first of equal items corrected in place"),
        pytest.param("aA", "xaa", [0, 1], False, id="equal items that have moved"),
        pytest.param("Aa", "aaa", [1, 2], False, id="one more equal item"),
        pytest.param("aA", "a", [], True, id="one of equal items is gone"),
        pytest.param("Ab", "xb", [0, 1], True, id="a finished item may have been rewritten"),
        pytest.param("Ab", "xy", [0, 1], True, id="all values differ"),
    ],
)
def test_items_are_matched(old, new, runs, is_unclear):
    finished = {position for position, item in enumerate(old) if item.isupper()}
    found = match(old.lower(), new, finished, uses_positions=False)
    done = {found.positions.get(position) for position in finished}
    assert ([position for position in range(len(new)) if position not in done], found.is_unclear) == (runs, is_unclear)


def test_a_finished_item_that_has_moved_is_unclear_if_the_task_sees_positions():
    assert match("abc", "ac", {0, 2}, uses_positions=True).is_unclear
    assert not match("abc", "axc", {0, 2}, uses_positions=True).is_unclear


def test_digests_tell_values_apart_but_not_the_order_of_keys():
    assert digest({"a": 1, "b": {2, 3}}) == digest({"b": {3, 2}, "a": 1})
    values = [1, "1", True, None, "", [1], {1: 1, "a": 2}, {1: 2, "a": 2}, dt.date(2026, 1, 1), "\udc80"]
    assert len({*map(digest, values)}) == len(values)
