from __future__ import annotations

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin


def test_errors_without_a_location_get_one_and_others_keep_theirs() -> None:
    mine, given = Origin("a.yml", 3, 1), Origin("site.yml", 1, 1)
    error = PlaybookError([Diagnostic("x", "one"), Diagnostic("y", "two", mine)])
    placed = error.with_origin(given)
    assert type(placed) is PlaybookError
    assert [d.origin for d in placed.diagnostics] == [given, mine]
