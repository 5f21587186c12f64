"""Waits of pyplay's own do not count towards a task's `timeout`."""

from __future__ import annotations

import asyncio

import pytest

from pyplay.tasks.deadline import DEADLINE, uncounted


@pytest.mark.parametrize(("at_most", "wait", "reached"), [(None, 0.05, True), (0.01, 99, False)])
def test_the_clock_stops_and_then_runs_again(at_most, wait, reached) -> None:
    steps = []

    async def attempt():
        async with asyncio.timeout(0.01) as deadline:
            DEADLINE.set(deadline)
            with uncounted(at_most):
                await asyncio.sleep(wait)
            steps.append("after the wait")
            await asyncio.sleep(99)

    with pytest.raises(TimeoutError):
        asyncio.run(attempt())
    assert bool(steps) is reached
