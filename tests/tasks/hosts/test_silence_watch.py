"""The user hears of a silent host once, and not of a slow task."""

from __future__ import annotations

import asyncio
import math
import re

import pytest
from waiting import simulate

from pyplay.tasks.hosts.open_calls import OpenCalls
from pyplay.tasks.hosts.silence import SilenceWatch
from pyplay.transport.shipping.call_status import CallState, CallStatus


class Session:
    """A Runner that answers no ping from the time `since` on."""

    host, alive = "db1", True

    def __init__(self, since, patience=300):
        self.since, self.patience = since, patience

    def silence(self):
        return max(0, asyncio.get_running_loop().time() - self.since)

    def patience_left(self):
        return self.patience - self.silence()


def warnings_during(wait):
    """Return the second and the text of each warning that the coroutine function `wait` causes."""
    warnings = []

    def warn(diagnostic):
        warnings.append((round(asyncio.get_running_loop().time()), re.sub(r"\d\d:\d\d:\d\d", "T", diagnostic.message)))

    simulate(wait(SilenceWatch(warn)))
    return warnings


@pytest.mark.parametrize(
    ("session", "expected"),
    [
        (Session(math.inf), []),
        (Session(20), [(35, "db1 has been silent for 15 s; pyplay waits until about T, 285 s from now")]),
        (Session(0, math.inf), [(15, "db1 has been silent for 15 s; pyplay waits without a limit")]),
    ],
)
def test_two_calls_to_one_delegate(session, expected):
    async def wait(watch):
        calls, first, second = OpenCalls(watch), *(CallStatus(CallState.SENT, session) for _ in range(2))
        with calls.tracking("web1", 1, first), calls.tracking("web2", 1, second):
            await asyncio.sleep(100)

    assert warnings_during(wait) == expected


def test_a_login_is_reported_but_not_the_time_at_a_prompt():
    async def wait(watch):
        with watch.waiting("db1", limit=60):
            with watch.prompting():
                await asyncio.sleep(30.5)
            await asyncio.sleep(30)

    message = "db1 has been silent for 15 s during the login; pyplay waits until about T, 45 s from now"
    assert warnings_during(wait) == [(45, message)]


def test_a_raw_command_is_reported_unless_a_runner_answers_for_its_host():
    async def wait(watch):
        status = CallStatus(CallState.SENT, Session(math.inf))
        with watch.waiting("db1", status):
            pass
        with watch.waiting("db1", CallStatus(CallState.SENT)), watch.waiting("bare", CallStatus(CallState.SENT)):
            await asyncio.sleep(30)

    assert [text.partition(";")[0] for _, text in warnings_during(wait)] == ["bare has not answered for 15 s"]
