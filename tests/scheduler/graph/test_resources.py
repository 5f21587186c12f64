"""The keys of paths, which a host can choose through its facts."""

from __future__ import annotations

from pyplay.scheduler.graph.resources import path_key


def test_a_very_deep_path_counts_as_somewhere_below_its_first_components() -> None:
    key, exact = path_key("/a" * 20_000)
    assert not exact
    assert path_key("/a" * 64) == (key, True)
