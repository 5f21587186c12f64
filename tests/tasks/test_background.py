"""Waiting for background jobs: the time limit follows the clock, whatever the host does."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest
from waiting import SimulatedLoop

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.tasks.background import Background, start_job, wait_for_job

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

STARTED = {"ansible_job_id": "j1", "started": True, "finished": False}


@dataclass
class Host:
    """A fake remote whose answers come from a coroutine. It counts the polls."""

    answer: Callable[[int], Awaitable[dict[str, Any]]]
    asked: int = 0
    waited: float = 0
    told: list[Any] = field(default_factory=list)

    async def module(self, name: str, args: Any, *, check_mode: bool) -> dict[str, Any]:
        assert (name, check_mode) == ("async_status", False)
        self.asked += 1
        return await self.answer(self.asked)

    async def route(self) -> Any:
        return SimpleNamespace(host="h", address="a"), None

    def wait(self, seconds: int, poll: int, grace: float = 0.1) -> dict[str, Any]:
        job = Background(seconds, poll)
        waiting = wait_for_job(
            self, dict(STARTED), job, asyncio.sleep, lambda *told: self.told.append(told), grace=grace
        )  # type: ignore[arg-type]
        with asyncio.Runner(loop_factory=SimulatedLoop) as runner:
            try:
                return runner.run(waiting)
            finally:
                self.waited = runner.get_loop().time()


async def _hang(asked: int) -> dict[str, Any]:
    del asked
    await asyncio.Event().wait()
    return {}


async def _away(asked: int) -> dict[str, Any]:
    await asyncio.sleep(0.4)
    raise HostUnreachable("h", "a", f"no answer {asked}")


@pytest.mark.parametrize(
    ("answer", "message"), [(_hang, "no answer after the job's time limit of 2 s"), (_away, "no answer")]
)
def test_an_unreachable_host_costs_no_more_than_the_time_of_the_job(
    answer: Callable[[int], Awaitable[dict[str, Any]]], message: str
) -> None:
    host = Host(answer)
    with pytest.raises(HostUnreachable, match=message):
        host.wait(2, 1)
    assert 2 <= host.waited <= 2.5


def test_a_host_that_comes_back_in_time_is_polled_again() -> None:
    async def answer(asked: int) -> dict[str, Any]:
        if asked == 1:
            raise HostUnreachable("h", "a", "away")
        return {**STARTED, "finished": asked > 2, "rc": 0}

    assert Host(answer).wait(5, 1)["rc"] == 0


def test_a_job_that_takes_too_long_fails() -> None:
    async def answer(asked: int) -> dict[str, Any]:
        del asked
        return dict(STARTED)

    assert "did not complete within the requested time" in Host(answer).wait(1, 1)["msg"]


def test_a_cleanup_without_an_answer_does_not_hold_the_result_back() -> None:
    async def answer(asked: int) -> dict[str, Any]:
        return {"finished": True, "rc": 0} if asked == 1 else await _hang(asked)

    host = Host(answer)
    assert host.wait(5, 0)["rc"] == 0
    assert host.waited < 30


def test_a_job_that_is_never_started_fails() -> None:
    assert "did not start the async job" in asyncio.run(start_job(_hang(0), 0.01))["msg"]


def test_a_slow_answer_from_before_the_time_limit_is_not_the_last_word() -> None:
    async def slow(asked: int) -> dict[str, Any]:
        await asyncio.sleep(6)
        return {"finished": asked > 1}

    assert Host(slow).wait(20, 16, grace=10) == {"finished": True}
