"""Aliases in untrusted YAML: a short text must not expand to endless data."""

from __future__ import annotations

import pytest
import yaml

from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.serialization import MAX_MEMBERS, BoundedLoader, check_aliases


def bomb(levels: int, width: int = 9) -> str:
    lines = [f"a0: &a0 [{', '.join('x' * width)}]"]
    lines += [f"a{n}: &a{n} [{', '.join([f'*a{n - 1}'] * width)}]" for n in range(1, levels)]
    return "\n".join(lines)


@pytest.mark.parametrize("text", [bomb(7), bomb(9), bomb(60, 2)])
def test_aliases_that_expand_too_far_are_reported(text: str) -> None:
    with pytest.raises(FilterError, match=f"more than {100 * len(text)} items"):
        check_aliases(yaml.safe_load(text), text)


@pytest.mark.long
@pytest.mark.parametrize(
    "merges", ["[" + "{<<: *a}, " * 2000 + "]", "{<<: [" + "*a, " * 2000 + "]}"], ids=["many", "one"]
)
def test_merge_keys_are_counted_while_they_are_parsed(merges: str) -> None:
    text = f"a: &a {dict.fromkeys(range(2000), 0)}\nb: {merges}"
    with pytest.raises(FilterError, match=f"more than {MAX_MEMBERS} items"):
        yaml.load(text, Loader=BoundedLoader)  # a safe loader


@pytest.mark.parametrize("text", ["a: &a [*a]", "a: &a {b: [1, *a]}", "- &x {y: &z [*x, *z]}"])
def test_data_that_holds_itself_is_reported(text: str) -> None:
    with pytest.raises(FilterError, match="recursive alias"):
        check_aliases(yaml.safe_load(text), text)


@pytest.mark.parametrize(
    "text", [bomb(4), "a: &a {b: 1}\nc: *a\nd: {<<: *a}", "2 * 3", "[1, 2]", "- &a [1]\n- [*a, *a]"]
)
def test_ordinary_aliases_are_taken(text: str) -> None:
    check_aliases(yaml.safe_load(text), text)
    check_aliases(yaml.safe_load(text), text.encode())


@pytest.mark.long
@pytest.mark.full
def test_a_long_text_may_hold_many_members() -> None:
    text = f"[&a 1, *a, {'1, ' * (MAX_MEMBERS + 10)}]"
    check_aliases([1] * (MAX_MEMBERS + 12), text)
