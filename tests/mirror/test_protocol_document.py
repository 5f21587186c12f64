"""The tables of the protocol document name existing tests."""

from __future__ import annotations

import re
from pathlib import Path

HERE = Path(__file__).parent
DOCUMENT = HERE.parents[1] / "docs/reference/mirror-protocol.md"


def test_the_tables_name_existing_tests() -> None:
    named = set(re.findall(r"`(test_\w+)`", DOCUMENT.read_text()))
    defined = {
        name
        for directory in (HERE, HERE.parent / "content")
        for path in directory.glob("test_*.py")
        for name in re.findall(r"^def (test_\w+)\(", path.read_text(), re.MULTILINE)
    }
    assert len(named) > 30
    assert named - defined - {"test_real_terraform"} == set()
