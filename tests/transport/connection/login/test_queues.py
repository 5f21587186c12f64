"""Logins to servers that limit concurrent logins."""

from __future__ import annotations

import asyncio

import pytest
from ssh_targets import find_target
from waiting import simulate

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.login.config import SshConfig
from pyplay.transport.connection.login.queues import (
    MAX_STARTUPS,
    RETRY_DELAYS,
    DroppedBeforeBanner,
    LoginQueues,
    first_hop,
)
from pyplay.transport.connection.login.table import NeedsSsh


class Server:
    """Accepts a limited number of concurrent logins, rejects the others, and counts attempts."""

    def __init__(self, room: int, seconds: float = RETRY_DELAYS[0]) -> None:
        self.room, self.seconds, self.inside, self.turned = room, seconds, 0, 0

    async def login(self) -> str:
        if self.inside == self.room:
            self.turned += 1
            raise HostUnreachable("h", "h", "full") from DroppedBeforeBanner()
        self.inside += 1
        await asyncio.sleep(self.seconds)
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


@pytest.mark.parametrize(("seconds", "timeout"), [(0.25, 10), (2.5, 1), (15, 60)])
def test_a_default_server_never_gets_too_many_logins_at_once(seconds, timeout) -> None:
    async def go() -> None:
        queues, server = LoginQueues(), Server(room=MAX_STARTUPS, seconds=seconds)
        await asyncio.gather(*(queues.enter("door", server.login, timeout) for _ in range(40)))
        assert server.turned == 0

    simulate(go())


@pytest.mark.parametrize(
    ("error", "attempts"), [(NeedsSsh("a security key"), 1), (HostUnreachable("h", "h", "no"), 20)]
)
def test_only_a_fallback_to_ssh_is_not_repeated_for_each_name(error, attempts) -> None:
    calls = []

    async def login() -> None:
        calls.append(1)
        await asyncio.sleep(1)
        raise error

    async def go() -> None:
        queues = LoginQueues()
        logins = (queues.unless_ssh_is_needed("account", login, 10) for _ in range(20))
        assert [type(each) for each in await asyncio.gather(*logins, return_exceptions=True)] == [type(error)] * 20

    assert simulate(go()) < 3
    assert len(calls) == attempts


def test_the_names_of_a_silent_server_wait_only_for_the_first_login() -> None:
    async def go() -> None:
        queues = LoginQueues()
        await asyncio.gather(
            *(queues.unless_ssh_is_needed("account", lambda: asyncio.sleep(60), 10) for _ in range(20))
        )

    assert simulate(go()) < 75


def target_of(address: str = "198.51.100.1", *, shares_jumps: bool = True, **options: str) -> object:
    given = ConnectionOptions(host="h", address=address, user="u", **options)
    return first_hop(find_target(given, lambda _: SshConfig([])), shares_jumps=shares_jumps)


@pytest.mark.parametrize(
    ("route", "shares_jumps", "is_one_queue"),
    [
        ("", False, False),
        ("-J bastion,inner", False, True),
        ("-J bastion", True, False),
        ("-o ProxyCommand='ssh -W %h:%p bastion'", True, True),
        ("-o ProxyCommand='ssh -W %h:%p bastion'", False, True),
    ],
)
def test_hosts_share_a_queue_if_each_opens_a_connection_to_one_server(route, shares_jumps, is_one_queue) -> None:
    hops = {target_of(name, shares_jumps=shares_jumps, ssh_common_args=route) for name in ("web1", "web2")}
    assert (len(hops) == 1) == is_one_queue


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
