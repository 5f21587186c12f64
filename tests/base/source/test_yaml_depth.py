"""Text that is nested too deeply gets a clear error, whichever limit it hits: the parser's, Python's or JSON's."""

from __future__ import annotations

import pytest

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.yaml import load_text

DEEP = 3000


@pytest.mark.parametrize(
    "text",
    [
        pytest.param("a: " + "[" * DEEP + "]" * DEEP, id="lists in one line"),
        pytest.param("{a: " * DEEP + "1" + "}" * DEEP, id="mappings in one line"),
        pytest.param('{"a": ' + "[" * DEEP + "]" * DEEP + "}", id="JSON"),
        pytest.param("\n".join("  " * i + "a:" for i in range(1500)), id="lines"),
        pytest.param("- " * DEEP, id="lists of lists"),
        pytest.param("a: " + "[" * 600 + "]" * 600, id="more than Python takes"),
    ],
)
def test_deep_nesting_is_an_error_with_a_hint(text: str) -> None:
    with pytest.raises(PlaybookError) as caught:
        load_text(text, "deep.yml")
    (fault,) = caught.value.diagnostics
    assert fault.code == "nested-too-deep"
    assert "max_nesting" in fault.help
    assert fault.origin is not None
    assert fault.origin.line


def test_ordinary_nesting_is_read() -> None:
    assert load_text("a: " + "[" * 100 + "]" * 100, "flat.yml")
