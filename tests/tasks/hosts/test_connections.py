"""Connections and Runners are opened once, shared, reopened silently, and closed when no longer needed."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.base.diagnostics.errors import BecomeError, HostUnreachable, RunnerError
from pyplay.tasks.hosts.connection_options import Destination
from pyplay.tasks.hosts.connections import Connections
from pyplay.tasks.hosts.login_limiter import MIN_WINDOW
from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
from pyplay.transport.connection.become.start import NotStarted
from pyplay.transport.connection.ssh.time_limits import SlowLogin

if TYPE_CHECKING:
    from collections.abc import Coroutine


@dataclass(eq=False)
class Thing:
    """A fake connection or Runner that a test can mark as dead."""

    over: Any = None
    alive: bool = True
    renewals: int = 0
    silent: bool = False
    idle: bool = True
    answers: bool = True

    def expect_changes(self) -> None:
        """A real Runner would check its login closely."""

    async def answers_within(self, _seconds: float) -> bool:
        await asyncio.sleep(0)
        return self.answers

    def renew(self) -> None:
        self.renewals += 1

    async def close(self) -> None:
        await asyncio.sleep(0)
        self.alive = False


@dataclass
class Network:
    """A fake transport that counts connections and starts Runners. The next starts raise the errors in `trouble`."""

    opened: list[Thing] = field(default_factory=list)
    started: list[Thing] = field(default_factory=list)
    released: list[ConnectionOptions] = field(default_factory=list)
    trouble: list[Exception | None] = field(default_factory=list)
    by_options: dict[ConnectionOptions, Thing] = field(default_factory=dict)
    pause: float = 0.0  # seconds that a start takes

    async def open(self, options: ConnectionOptions) -> Thing:
        await asyncio.sleep(0)
        known = self.by_options.get(options)
        if known is None or not known.alive:
            known = self.by_options[options] = Thing()
            self.opened.append(known)
        return known

    async def release(self, options: ConnectionOptions) -> None:
        self.released.append(options)
        thing = self.by_options.pop(options, None)
        if thing is not None:
            await thing.close()

    async def close(self) -> None:
        for options in list(self.by_options):
            await self.release(options)

    async def start(self, connection: Any, destination: Destination) -> Any:
        del destination
        await asyncio.sleep(self.pause)  # a slow start is what is tested
        error = self.trouble.pop(0) if self.trouble else None
        if error is not None:
            raise error
        self.started.append(Thing(connection))
        return self.started[-1]


def to(host: str, **become: Any) -> Destination:
    options = ConnectionOptions(host=host, address=host)
    return Destination(connection=options, become=BecomeOptions(**become) if become else None)


@pytest.fixture
def network() -> Network:
    return Network()


def work(network: Network, what: Any) -> Any:
    async def run() -> Any:
        return await what(Connections(network, network.start))

    coroutine: Coroutine[Any, Any, Any] = run()
    return asyncio.run(coroutine)


def test_many_tasks_share_one_runner(network: Network) -> None:
    async def what(connections: Connections) -> None:
        runners = await asyncio.gather(*(connections.runner(to("a"), f"h{n}") for n in range(50)))
        assert len({id(runner) for runner in runners}) == 1
        await connections.runner(to("a", user="root"), "h1")

    work(network, what)
    assert (len(network.opened), len(network.started)) == (1, 2)


def test_a_dead_runner_and_a_dead_connection_are_made_again(network: Network) -> None:
    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        network.started[0].alive = False
        await connections.runner(to("a"), "a")
        assert len(network.opened) == 1
        network.opened[0].alive = network.started[1].alive = False
        await connections.runner(to("a"), "a")

    work(network, what)
    assert (len(network.opened), len(network.started)) == (2, 3)


def test_a_connection_over_which_a_runner_fell_silent_is_made_again(network: Network) -> None:
    """The connection still looks alive, and detecting its death could take minutes."""

    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        network.started[0].alive, network.started[0].silent = False, True
        await connections.runner(to("a"), "a")
        assert len(network.opened) == 2
        await connections.runner(to("a", user="root"), "a")
        assert len(network.opened) == 2

    work(network, what)


def test_a_connection_over_which_another_runner_lives_is_kept(network: Network) -> None:
    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        await connections.runner(to("a", user="root"), "a")
        network.started[0].alive, network.started[0].silent = False, True
        await connections.runner(to("a"), "a")

    work(network, what)
    assert (len(network.opened), len(network.started)) == (1, 3)


def test_options_that_differ_only_in_timeouts_share_a_connection(network: Network) -> None:
    patient = Destination(connection=ConnectionOptions(host="a", address="a", timeout=99))

    async def what(connections: Connections) -> None:
        assert await connections.runner(to("a"), "a") is await connections.runner(patient, "a")

    work(network, what)


def test_a_connection_that_turns_out_to_be_dead_is_made_again_once(network: Network) -> None:
    lost = HostUnreachable("a", "a", "lost")

    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        network.started[0].alive = False
        network.trouble = [lost]
        await connections.runner(to("a"), "a")
        assert len(network.opened) == 2
        network.started[1].alive = False
        network.trouble = [lost, lost]
        with pytest.raises(HostUnreachable):
            await connections.runner(to("a"), "a")

    work(network, what)


def test_a_new_connection_that_fails_is_not_tried_twice(network: Network) -> None:
    async def what(connections: Connections) -> None:
        network.trouble = [HostUnreachable("a", "a", "lost")]
        with pytest.raises(HostUnreachable):
            await connections.runner(to("a"), "a")
        assert len(network.opened) == 1
        await connections.runner(to("a"), "a")

    work(network, what)


def test_a_refused_become_is_remembered_until_the_connection_is_reset(network: Network) -> None:
    async def what(connections: Connections) -> None:
        network.trouble = [BecomeError("sudo", "root", "wrong password")]
        for _ in range(3):
            with pytest.raises(BecomeError):
                await connections.runner(to("a", user="root"), "a")
        assert network.trouble == []
        await connections.runner(to("a", user="other"), "a")
        await connections.reset("a")
        await connections.runner(to("a", user="root"), "a")

    work(network, what)


def test_unused_connections_are_closed(network: Network) -> None:
    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        await connections.runner(to("shared"), "a")
        await connections.runner(to("shared"), "b")
        await connections.release(["a"])
        assert [options.host for options in network.released] == ["a"]
        await connections.release(["b"])
        assert [options.host for options in network.released] == ["a", "shared"]

    work(network, what)
    assert not any(runner.alive for runner in network.started)


def test_a_task_right_after_a_reset_gets_a_new_connection(network: Network) -> None:
    async def what(connections: Connections) -> None:
        old = await connections.runner(to("a"), "a")
        resetting = asyncio.create_task(connections.reset("a"))
        await asyncio.sleep(0)
        new = await connections.runner(to("a"), "a")
        await resetting
        assert new is not old
        assert new.alive

    work(network, what)


def test_a_reset_leaves_the_calls_of_other_local_hosts(network: Network) -> None:
    async def what(connections: Connections) -> None:
        near = ConnectionOptions(host="localhost", address="localhost", kind="local")
        local = Destination(connection=near, become=None)
        root = Destination(connection=near, become=BecomeOptions(user="root"))
        shared: Any = await connections.runner(local, "a")
        assert await connections.runner(local, "b") is shared
        network.trouble = [BecomeError("sudo", "root", "wrong password")]
        with pytest.raises(BecomeError):
            await connections.runner(root, "a")
        await connections.reset("a")
        assert (network.released, shared.alive, shared.renewals) == ([], True, 1)
        assert await connections.runner(local, "a") is shared
        await connections.runner(root, "a")  # what was refused is tried again
        await connections.reset("c")
        assert shared.renewals == 1

    work(network, what)


def test_closing_twice_leaves_the_connection_made_in_between(network: Network) -> None:
    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        first = asyncio.create_task(connections.release(["a"]))
        await asyncio.sleep(0)
        second = asyncio.create_task(connections.release(["b"]))
        new = await connections.runner(to("a"), "c")
        await asyncio.gather(first, second)
        assert new.alive
        assert new.over.alive
        assert len(network.released) == 1

    work(network, what)


def test_stopping_a_start_that_others_wait_for_makes_the_host_unreachable(network: Network) -> None:
    starting, never = asyncio.Event(), asyncio.Event()

    async def start(connection: Any, destination: Destination) -> Any:
        starting.set()
        await never.wait()

    async def run() -> None:
        connections = Connections(network, start)
        waiting = asyncio.create_task(connections.runner(to("a"), "a"))
        await starting.wait()
        await connections.close()
        with pytest.raises(HostUnreachable, match="closed while it was being opened"):
            await waiting

    asyncio.run(run())


def test_one_task_that_gives_up_does_not_stop_the_others(network: Network) -> None:
    async def what(connections: Connections) -> None:
        first = asyncio.create_task(connections.runner(to("a"), "a"))
        second = asyncio.create_task(connections.runner(to("a"), "b"))
        await asyncio.sleep(0)
        first.cancel()
        assert (await second).alive

    work(network, what)


def silence() -> RunnerError:
    error = RunnerError("no answer within 30 s")
    error.__cause__ = NotStarted(None, "no answer within 30 s")
    return error


def slow_login() -> HostUnreachable:
    error = HostUnreachable("a", "a", "no answer from port 22 within 10 s")
    error.__cause__ = SlowLogin("no answer from port 22 within 10 s")
    return error


@pytest.mark.long
@pytest.mark.parametrize("error", [silence(), slow_login()])
def test_a_host_that_times_out_under_load_is_tried_once_more(network: Network, error: Exception) -> None:
    """With many hosts on a slow machine, starting too many at once must not make any of them unreachable."""
    names = [f"h{number}" for number in range(MIN_WINDOW + 1)]

    async def what(connections: Connections) -> None:
        network.trouble = [None] * MIN_WINDOW + [error]
        await asyncio.gather(*(connections.runner(to(name), name) for name in names))

    network.pause = 0.15  # long enough for late logins to stop being counted
    work(network, what)
    assert len(network.started) == len(names)


@pytest.mark.parametrize("error", [silence(), slow_login()])
def test_a_host_that_times_out_alone_is_not_tried_again(network: Network, error: Exception) -> None:
    async def what(connections: Connections) -> None:
        network.trouble = [error]
        with pytest.raises(type(error), match="no answer"):
            await connections.runner(to("a"), "a")

    work(network, what)


@pytest.mark.long
def test_other_errors_are_not_retried_under_load(network: Network) -> None:
    async def what(connections: Connections) -> None:
        network.trouble = [None] * MIN_WINDOW + [RunnerError("there is no Python")]
        with pytest.raises(RunnerError, match="there is no Python"):
            await asyncio.gather(*(connections.runner(to(name), name) for name in "abc"))

    network.pause = 0.15
    work(network, what)


async def next_run(earlier: Connections, network: Network) -> Connections:
    await earlier.set_aside()
    connections = Connections(network, network.start)
    connections.take_over(earlier)
    return connections


@pytest.mark.parametrize("answers", [True, False])
def test_the_next_run_uses_a_spare_connection_only_if_it_answers(network: Network, *, answers: bool) -> None:
    later = Network()

    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        network.started[0].answers = answers
        connections = await next_run(connections, later)
        first, second = await asyncio.gather(*(connections.runner(to("a"), "a") for _ in range(2)))
        assert first is second is (network if answers else later).started[0]
        assert network.opened[0].alive == answers
        await connections.close()

    work(network, what)
    assert not any(thing.alive for each in (network, later) for thing in (*each.opened, *each.started))


def test_the_next_run_gets_no_become_error_and_no_runner_of_another_user(network: Network) -> None:
    async def what(connections: Connections) -> None:
        await connections.runner(to("a"), "a")
        await connections.runner(to("a", user="app"), "a")
        network.trouble.append(BecomeError("sudo", "root", "not allowed"))
        with pytest.raises(BecomeError):
            await connections.runner(to("a", user="root"), "a")
        connections = await next_run(connections, Network())
        assert [runner.alive for runner in network.started] == [True, False]
        assert (await connections.runner(to("a", user="root"), "a")).over is network.opened[0]

    work(network, what)


def test_a_login_closes_the_spare_logins_of_other_users_to_its_host(network: Network) -> None:
    def login(host: str, user: str) -> Destination:
        return Destination(connection=ConnectionOptions(host=host, address=host, user=user))

    async def what(connections: Connections) -> None:
        for host in ("a", "b"):
            await connections.runner(login(host, "deploy"), host)
        await connections.set_aside()
        await connections.runner(login("a", "root"), "a")
        assert [connection.alive for connection in network.opened] == [False, True, True]

    work(network, what)
