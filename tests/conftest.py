"""Settings for all tests: how hypothesis runs, and which comparisons with ansible-core are `slow`."""

from __future__ import annotations

from collections import Counter

import pytest
from hypothesis import settings

settings.register_profile("pyplay", deadline=None)  # the time of an example depends on the machine, not on pyplay
settings.load_profile("pyplay")

SAMPLE = 8


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark all but every eighth parity case of a file as slow: ansible-core takes seconds for each."""
    counts: Counter[object] = Counter()
    for item in items:
        if item.get_closest_marker("parity") and not item.get_closest_marker("slow"):
            if counts[item.path] % SAMPLE:
                item.add_marker(pytest.mark.slow)
            counts[item.path] += 1
