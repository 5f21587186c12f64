"""Waiting for a host to answer lasts as long as requested, however the attempts fail."""

from __future__ import annotations

import asyncio
from types import SimpleNamespace
from typing import Any

import pytest
from waiting import simulate

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.tasks.actions import reboot
from pyplay.tasks.actions.base import ActionFailed
from pyplay.tasks.actions.reconnect import HostNotReadyError, wait_until


async def hang() -> None:
    await asyncio.Event().wait()


async def refuse() -> None:
    raise HostUnreachable("h", "h", "port 22: refused")


def attempts(*attempt_timeout: Any) -> Any:
    """Return the given attempts in order, and then repeat the last one."""
    left = list(attempt_timeout)

    async def attempt() -> None:
        now = left.pop(0) if len(left) > 1 else left[0]
        await now()

    return attempt


@pytest.mark.parametrize("attempt", [hang, refuse], ids=["hangs", "refuses"])
def test_the_time_is_measured_by_the_clock(attempt: Any) -> None:
    async def wait() -> None:
        with pytest.raises(HostNotReadyError):
            await wait_until(attempts(attempt), seconds=40, pause=5, attempt_timeout=600, min_attempt_timeout=1)

    assert simulate(wait()) == pytest.approx(40)


def test_an_attempt_that_was_cut_off_does_not_hide_why_the_one_before_it_failed() -> None:
    with pytest.raises(HostNotReadyError, match="port 22: refused"):
        simulate(
            wait_until(attempts(refuse, hang), seconds=0.3, pause=0.01, attempt_timeout=60, min_attempt_timeout=0.1)
        )


def test_the_first_attempt_has_time_to_succeed() -> None:
    assert simulate(wait_until(lambda: asyncio.sleep(2), seconds=0.01, pause=0.01, attempt_timeout=60)) == 2


def test_the_first_command_of_a_reboot_has_a_time_limit() -> None:
    remote = SimpleNamespace(is_local=lambda: asyncio.sleep(0, result=False), raw=lambda _: hang())
    call: Any = SimpleNamespace(args={"reboot_timeout": 0.1}, check_mode=False, remote=remote)
    with pytest.raises(ActionFailed, match="boot_id: no answer within 5 seconds"):
        simulate(reboot.run(call))


@pytest.mark.long
def test_a_reboot_names_the_test_command_that_hangs() -> None:
    outputs = iter(["old boot", "", "old boot", "new boot"])

    async def raw(command: str) -> dict[str, Any]:
        if command == "hang":
            await hang()
        return {"rc": 0, "stdout": next(outputs), "stderr": ""}

    remote = SimpleNamespace(is_local=lambda: asyncio.sleep(0, result=False), raw=raw, reset=lambda _: asyncio.sleep(0))
    call: Any = SimpleNamespace(args={"reboot_timeout": 3, "test_command": "hang"}, check_mode=False, remote=remote)
    with pytest.raises(ActionFailed, match="has rebooted, but hang did not finish"):
        asyncio.run(reboot.run(call))
