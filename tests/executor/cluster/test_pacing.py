"""Batches fit the line, and repeats get rarer without missing the end of an outage."""

from __future__ import annotations

import pytest

from pyplay.executor.cluster.requests import BatchSize, next_repeat
from pyplay.executor.cluster.responses import BATCH_BYTES


@pytest.mark.parametrize("round_trip", [0.001, 0.08, 2])
def test_batches_grow_on_a_wide_line_and_shrink_when_it_narrows(round_trip):
    size = BatchSize(3)

    def settle(rate):
        for _ in range(20):
            size.adapt(size.limit, round_trip + 4 * size.limit / rate, round_trip)
        return size.limit

    assert settle(10_000_000) == BATCH_BYTES
    assert 4 * settle(16_000) / 16_000 <= 3


def test_jitter_does_not_shrink_batches():
    size = BatchSize(3)
    for seconds in (0.1, 0.1, 2.5, 1, 2.9):
        size.adapt(size.limit, seconds, 0.08)
    assert size.limit == BATCH_BYTES


@pytest.mark.parametrize(("expected", "times"), [(0, [3, 9, 21, 30, 33, 36]), (4, [11, 23, 30, 33, 36, 39])])
def test_repeats_back_off_until_the_timeout(expected, times):
    assert [next_repeat(silence, expected, 3, 30) for silence in [0, *times[:-1]]] == times
