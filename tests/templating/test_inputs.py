"""Templates report that they will read the clock before they do."""

from __future__ import annotations

import pytest

from pyplay.config.settings import load_settings
from pyplay.plugins.api.standard import standard_environment
from pyplay.source.text import Trusted
from pyplay.templating.scope import MapScope
from pyplay.templating.templar import Templar


@pytest.mark.parametrize(
    ("expression", "count"), [("now()", 1), ("'%Y' | strftime", 1), ("'/' | realpath is exists", 0)]
)
def test_reading_the_clock_is_reported(expression: str, count: int) -> None:
    told: list[None] = []
    environment = standard_environment(load_settings({}, "/"), on_clock_read=lambda: told.append(None))
    Templar(environment, MapScope({})).render(Trusted("{{ " + expression + " }}"))
    assert len(told) == count
