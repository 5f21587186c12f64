from __future__ import annotations

import pytest
from devices import COLLECTIONS, Rack


@pytest.fixture
def rack(pyplay):
    """Stand-ins for devices, and the command line with their inventory and the collections."""
    if not COLLECTIONS:
        pytest.skip("PYPLAY_NETWORK_COLLECTIONS names no collections")
    with Rack(pyplay) as rack:
        yield rack
