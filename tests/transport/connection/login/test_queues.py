"""Logins to servers that limit concurrent logins."""

from __future__ import annotations

import asyncio

import pytest
from ssh_targets import find_target
from waiting import simulate

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.login.config import SshConfig
from pyplay.transport.connection.login.queues import RETRY_DELAYS, DroppedBeforeBanner, LoginQueues, server_key


class Server:
    """Accepts a limited number of concurrent logins, rejects the others, and counts attempts."""

    def __init__(self, room: int) -> None:
        self.room, self.inside, self.turned = room, 0, 0

    async def login(self) -> str:
        if self.inside == self.room:
            self.turned += 1
            raise HostUnreachable("h", "h", "full") from DroppedBeforeBanner()
        self.inside += 1
        await asyncio.sleep(RETRY_DELAYS[0])
        self.inside -= 1
        return "in"


def test_all_logins_succeed_and_few_need_a_second_attempt() -> None:
    async def go() -> None:
        queues, server = LoginQueues(), Server(room=1)
        found = await asyncio.gather(*(queues.enter("door", server.login, 60) for _ in range(20)))
        assert found == ["in"] * 20
        assert server.turned < 60  # without the queue it would be 190

    simulate(go())


def test_other_errors_are_not_tried_again() -> None:
    calls = 0

    async def refuse() -> None:
        nonlocal calls
        calls += 1
        raise HostUnreachable("h", "h", "refused")

    async def go() -> None:
        with pytest.raises(HostUnreachable, match="refused"):
            await LoginQueues().enter("door", refuse, 60)

    simulate(go())
    assert calls == 1


def test_logins_do_not_time_out_one_after_another_at_a_server_that_fell_silent() -> None:
    async def go() -> None:
        queues, server = LoginQueues(), Server(room=1)
        await asyncio.gather(*(queues.enter("door", server.login, 60) for _ in range(2)))  # there is a queue now
        together = asyncio.Barrier(20)  # no login ends before all have begun
        async with asyncio.timeout(30):
            await asyncio.gather(*(queues.enter("door", together.wait, 0.01) for _ in range(20)))

    simulate(go())


def target_of(**options: str) -> object:
    given = ConnectionOptions(host="h", address="198.51.100.1", user="u", **options)
    return server_key(find_target(given, lambda _: SshConfig([])))


def test_a_jump_host_has_its_own_queue() -> None:
    """A login that uses a limited server as its own jump host must not deadlock."""
    near, far = target_of(), target_of(ssh_common_args="-J u@198.51.100.1")
    assert near != far
    assert near == target_of(ssh_common_args="-o ServerAliveInterval=5")

    async def go() -> None:
        queues, server = LoginQueues(), Server(room=1)
        await asyncio.gather(
            *(queues.enter(door, server.login, 60) for door in (near, near, far, far))
        )  # all servers are limited now
        assert await queues.enter(far, lambda: queues.enter(near, server.login, 60), 60) == "in"

    simulate(go())
