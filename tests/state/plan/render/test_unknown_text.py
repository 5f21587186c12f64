"""A placeholder is never drawn as the deletion of the lines that it may stand for."""

from __future__ import annotations

import difflib

import pytest

from pyplay.language.templating.unknowns.value import AFTER_APPLY
from pyplay.state.plan.render.document import without_unknown_deletions


@pytest.mark.parametrize(
    ("before", "after", "changes"),
    [
        pytest.param("a b c", "a ?", [], id="the rest is unknown"),
        pytest.param("a v=1 } x } c", "a v=? } c", [], id="a value may have several lines"),
        pytest.param("port=80 b c", "port=81 ?", ["-port=80", "+port=81"], id="a known change stays"),
        pytest.param("a b c", "a new ?", ["+new"], id="a new line replaces nothing"),
        pytest.param("gone a b", "a ?", ["-gone"], id="a known deletion stays"),
        pytest.param("a b", "a v=? b", ["+v=?"], id="a new line with an unknown value"),
        pytest.param("", "?", ["+?"], id="a new file"),
    ],
)
def test_only_known_changes_are_left(before, after, changes):
    def text(words):
        return "".join(f"{word}\n" for word in words.split()).replace("?", AFTER_APPLY)

    diff = without_unknown_deletions({"before": text(before), "after": text(after)})
    sides = (diff[side].replace(AFTER_APPLY, "?").split() for side in ("before", "after"))
    assert [line for line in list(difflib.unified_diff(*sides))[2:] if line[0] in "+-"] == changes
