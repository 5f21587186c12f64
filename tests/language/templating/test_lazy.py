"""Lazy containers read as dicts and lists, whatever is done to them."""

from __future__ import annotations

import copy
import json
import pickle
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from linear import runs_linearly

from pyplay.language.templating.lazy import LazyList, LazyMap


def double(value: Any) -> Any:
    """A fake renderer: a tuple is a template for twice its number."""
    return value[0] * 2 if isinstance(value, tuple) else value


RAW = st.lists(st.integers(-9, 9) | st.tuples(st.integers(-9, 9)), max_size=6)


@pytest.mark.long
@given(RAW)
def test_a_lazy_list_reads_as_a_list(raw: list[Any]) -> None:
    expected = [double(value) for value in raw]

    def lazy() -> LazyList:
        return LazyList(double, raw)

    assert lazy() == expected
    assert expected == lazy()
    assert list(lazy()) == expected
    assert [*lazy()] == expected
    assert lazy() + [1] == [*expected, 1]  # noqa: RUF005  # what is tested
    assert [1] + lazy() == [1, *expected]  # noqa: RUF005  # what is tested
    assert lazy() * 2 == expected * 2
    assert lazy()[::-1] == expected[::-1]
    assert list(reversed(lazy())) == expected[::-1]
    assert sorted(lazy()) == sorted(expected)
    assert json.dumps(lazy()) == json.dumps(expected)
    assert repr(lazy()) == repr(expected)
    assert copy.deepcopy(lazy()) == expected
    assert type(pickle.loads(pickle.dumps(lazy()))) is list
    assert lazy().copy() == expected
    assert all(value in lazy() and lazy().index(value) == expected.index(value) for value in expected)
    assert [lazy().count(value) for value in expected] == [expected.count(value) for value in expected]
    assert lazy() < [*expected, 1]
    assert lazy() <= expected
    assert not lazy() > expected
    assert lazy() >= expected
    popped = lazy()
    assert [popped.pop() for _ in expected] == expected[::-1]
    ordered = lazy()
    ordered.sort(reverse=True)
    assert ordered == sorted(expected, reverse=True)
    removed = lazy()
    for value in expected:
        removed.remove(value)
    assert removed == []


@given(RAW)
def test_a_lazy_map_reads_as_a_dict(raw: list[Any]) -> None:
    source = {f"k{number}": value for number, value in enumerate(raw)}
    expected = {key: double(value) for key, value in source.items()}

    def lazy() -> LazyMap:
        return LazyMap(double, source)

    assert lazy() == expected
    assert expected == lazy()
    assert dict(lazy()) == expected
    assert {**lazy()} == expected
    assert list(lazy().items()) == list(expected.items())
    assert list(lazy().values()) == list(expected.values())
    assert [lazy()[key] for key in expected] == list(expected.values())
    assert [lazy().get(key) for key in expected] == list(expected.values())
    assert lazy().get("none", 1) == 1
    assert lazy() | {"z": 1} == expected | {"z": 1}
    assert {"z": 1} | lazy() == {"z": 1} | expected
    assert json.dumps(lazy()) == json.dumps(expected)
    assert repr(lazy()) == repr(expected)
    assert copy.deepcopy(lazy()) == expected
    assert type(pickle.loads(pickle.dumps(lazy()))) is dict
    assert lazy().copy() == expected
    assert [lazy().pop(key) for key in expected] == list(expected.values())
    assert [lazy().setdefault(key, 0) for key in expected] == list(expected.values())
    if expected:
        assert lazy().popitem() == list(expected.items())[-1]


def test_members_are_rendered_only_when_read_and_only_once() -> None:
    seen: list[Any] = []

    def note(value: Any) -> Any:
        if isinstance(value, tuple):
            seen.append(value)
            return value[0]
        return value

    lazy = LazyMap(note, {"a": (1,), "b": (2,)})
    assert [lazy["a"], lazy["a"], len(lazy), "b" in lazy, list(lazy)] == [1, 1, 2, True, ["a", "b"]]
    assert seen == [(1,)]


@pytest.mark.parametrize("expression", ["names | map('extract', table, 'id')", "names | select('in', names)"])
def test_a_container_is_not_copied_for_each_item_that_is_looked_up(make_templar: Any, expression: str) -> None:
    def work(count: int) -> None:
        table = {f"name{n}": {"id": n} for n in range(count)}
        assert len(make_templar(names=list(table), table=table).evaluate(expression)) == count

    assert runs_linearly(work, 30)
