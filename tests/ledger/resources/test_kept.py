"""Which undo data may be stored without encryption."""

import pytest

from pyplay.ledger.resources.kept import without_secrets


@pytest.mark.parametrize(
    ("secret", "stored"),
    [
        ((), {"written": "w", "live": "l", "altered": {"mode": "1"}, "lost": ["content"]}),
        (("mode",), {"written": "w", "altered": {}, "lost": ["content", "live"]}),
        (("content",), {"altered": {"mode": "1"}, "lost": ["content", "live", "written"]}),
    ],
)
def test_what_may_hold_a_secret_is_named_as_lost(secret, stored):
    assert without_secrets({"content": "c", "written": "w", "live": "l", "altered": {"mode": "1"}}, secret) == stored
