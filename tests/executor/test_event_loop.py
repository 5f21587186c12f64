"""A worker's clock, which leaves out the time for which the process was stopped."""

from __future__ import annotations

import asyncio
import signal
import time
from types import SimpleNamespace

import pytest

from pyplay.executor import worker


@pytest.mark.parametrize(("continued", "expected"), [(True, "answered"), (False, "timed out")])
def test_a_time_limit_does_not_run_out_during_a_suspension(monkeypatch, expected: str, *, continued: bool) -> None:
    async def go() -> str:
        try:
            async with asyncio.timeout(600):
                monkeypatch.setattr(worker, "time", SimpleNamespace(monotonic=lambda: time.monotonic() + 3600))
                if continued:
                    signal.raise_signal(signal.SIGCONT)
                for _ in range(3):
                    await asyncio.sleep(0)
        except TimeoutError:
            return "timed out"
        return "answered"

    before = signal.getsignal(signal.SIGCONT)
    try:
        with asyncio.Runner(loop_factory=worker.SuspendableLoop) as runner:
            assert runner.run(go()) == expected
    finally:
        signal.signal(signal.SIGCONT, before)
