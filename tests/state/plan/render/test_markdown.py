"""Long lines in a plan's Markdown."""

import pytest

from pyplay.state.plan.render.markdown import _clipped


@pytest.mark.parametrize(("text", "shown"), [("abcdefg", "abcdefg"), ("abcdefgh", "abcdefgh"), ("abcdefghi", "abcde…hi")])  # fmt: skip
def test_only_a_line_that_is_too_long_loses_its_middle(text, shown):
    assert _clipped(text, 8) == shown
