"""A lock that a newer release has written asks for an upgrade; a damaged one does not."""

from __future__ import annotations

import pytest

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import read_lock


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("module a/b 1.0.0 installed h1:x", "upgrade pyplay"),
        ("format 2", "upgrade pyplay"),
        ("format=2", "upgrade pyplay"),
        ("role a 1.0 installed h1:x h2:y", "upgrade pyplay"),
        ("collection a.b 1.0.0 installed h1:x signed=yes", "upgrade pyplay"),
        ("provider a/b 1.0.0 linux_amd64 https://example.com/ h3:x", "upgrade pyplay"),
        ("role a 1.0 installed", "remove the line"),
        ("collection a.b one installed h1:x", "remove the line"),
        ("=======", "keep the lines"),
    ],
)
def test_the_advice_for_an_unknown_line(tmp_path, line, advice):
    (tmp_path / "lock").write_text(f"{line}\n")
    with pytest.raises(ContentError) as caught:
        read_lock(tmp_path / "lock")
    assert caught.value.diagnostics[0].help.startswith(advice)
