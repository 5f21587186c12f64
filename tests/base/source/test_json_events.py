"""Valid JSON is read as JSON, and its values still know where they were written."""

from __future__ import annotations

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyplay.base.source.text import Trusted, origin_of
from pyplay.base.source.vault import VaultText
from pyplay.base.source.yaml import load_text

TEXTS = st.text(st.sampled_from('a"\\{}[],: \n\t\x7f\x85\u2028\xa0é😀<'), max_size=6)
VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | TEXTS,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(TEXTS, inner, max_size=3),
    max_leaves=8,
)


@pytest.mark.long
@given(value=VALUES, indent=st.sampled_from([None, 1, "\t"]), escaped=st.booleans())
def test_what_json_writes_is_read_back(value: object, indent: int | str | None, *, escaped: bool) -> None:
    text = json.dumps([value], indent=indent, ensure_ascii=escaped)
    assert json.dumps(load_text(text, "a.json")) == json.dumps([value])


def test_values_have_their_places_and_markers_their_meaning() -> None:
    text = '{"a": 0, "raw": {\n"__ansible_unsafe": "{{ x }}"},\n "key": {"__ansible_vault": "x"}, "a": "last"}'
    data = load_text(text, "a.json", duplicates="error")
    assert [type(data[key]) for key in ("a", "raw", "key")] == [Trusted, str, VaultText]
    assert (data["raw"], origin_of(data["a"])[:3]) == ("{{ x }}", ("a.json", 3, 40))


@pytest.mark.parametrize(("text", "value"), [('{"a": 1e-07}', 1e-07), ("{a: 1e-07}", "1e-07")])
def test_only_json_has_the_numbers_of_json(text: str, value: object) -> None:
    assert load_text(text, "a.yml") == {"a": value}
