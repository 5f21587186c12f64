"""What a Runner does when its controller falls silent, goes away or cancels."""

from __future__ import annotations

import asyncio
import sys
from contextlib import asynccontextmanager
from typing import TYPE_CHECKING

import pytest
from hosts import builder, drive, local_options, until, write_module
from waiting import shell_wait

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.tasks.hosts.open_calls import OpenCalls
from pyplay.transport.connection.open import Connector
from pyplay.transport.shipping.call_status import CallState, CallStatus
from pyplay.transport.shipping.client import RunnerClient
from pyplay.transport.shipping.frames import FrameKind, encode_frame
from pyplay.transport.shipping.module_call import PipelinePlace
from pyplay.transport.shipping.result import parse_result

if TYPE_CHECKING:
    from pathlib import Path

HEAD, AHEAD = PipelinePlace(1), PipelinePlace(1, [])


@asynccontextmanager
async def started():
    connector = Connector()
    connection = await connector.open(local_options())
    client = await RunnerClient.start(connection, None, sys.executable)
    try:
        yield client, await client.session()
    finally:
        await client.close()
        await connector.close()


def shell(client: RunnerClient, folder: Path, line: str):
    """Return a call whose output goes straight to the Runner."""
    write_module(folder, "line.py", f"import os\nos.chdir({str(folder)!r})\nos.system({line!r})\nprint('{{}}')\n")
    return client.prepare(builder(folder).build("line"), {})


def fall_silent(session) -> None:
    """Send nothing more, and make the Runner exit soon after it becomes idle."""
    session._write(encode_frame(FrameKind.SETUP, 0, {"heartbeat": 0.1}))
    session._write = lambda _data: None


async def start_pipeline(client, session, folder: Path, line: str):
    """Start `line`, with a call sent ahead that would make the file `ahead`. Return the calls and their answers."""
    calls = [shell(client, folder, line), shell(client, folder, "touch ahead")]
    answers = asyncio.gather(session.send(calls[0], HEAD), session.send(calls[1], AHEAD), return_exceptions=True)
    assert await until((folder / "began").exists)
    return calls, answers


@pytest.mark.parametrize("how", ["closed", "given up"])
def test_a_command_outlives_its_controller_and_nothing_follows_it(tmp_path: Path, how: str) -> None:
    line = f"touch began; {shell_wait('go')}; head -c 9000000 /dev/zero && touch ended"

    async def go() -> None:
        async with started() as (client, session):
            _, answers = await start_pipeline(client, session, tmp_path, line)
            if how == "closed":
                session.detach()
            else:
                session._abandon(HostUnreachable("h", "h", "silent"))
            (tmp_path / "go").touch()
            assert await session._process.wait() in (0, -1)  # the shell in front of the Runner may get SIGHUP
            assert await until((tmp_path / "ended").exists)
            assert isinstance((await answers)[0], HostUnreachable)

    drive(go())
    assert not (tmp_path / "ahead").exists()


@pytest.mark.long
def test_a_silent_controller_finds_the_result_and_a_new_runner(tmp_path: Path) -> None:
    async def go() -> None:
        async with started() as (client, session):
            pending = session.send(shell(client, tmp_path, f"{shell_wait('go')}; sleep 0.3; touch ended"))
            fall_silent(session)
            (tmp_path / "go").touch()
            answer = await pending
            assert (parse_result(answer).get("failed"), (tmp_path / "ended").exists()) == (None, True)
            assert await session._process.wait() == 0
            assert parse_result(await client.call(builder().build("ping"), {}))["ping"] == "pong"

    drive(go())


@pytest.mark.long
@pytest.mark.parametrize("controller", ["awake", "gone", "was suspended"])
def test_a_call_sent_ahead_needs_a_sign_of_life(tmp_path: Path, controller: str) -> None:
    async def go() -> None:
        async with started() as (client, session):
            session._heartbeat.stop()
            line = f"touch began; {shell_wait('go')}; sleep 1.2"  # long enough to count as silence
            _, results = await start_pipeline(client, session, tmp_path, line)
            if controller == "gone":
                fall_silent(session)
            elif controller == "was suspended":
                session._clock_offset = lambda: float("inf")
            (tmp_path / "go").touch()
            await results

    drive(go())
    assert (tmp_path / "ahead").exists() == (controller == "awake")


@pytest.mark.long
@pytest.mark.parametrize(
    ("trap", "finish", "state"),
    [(":", False, CallState.CANCELLED), ("trap '' TERM", False, CallState.RUNNING), (":", True, CallState.RUNNING)],
    ids=["obeys", "a child ignores SIGTERM", "must finish"],
)
def test_an_interrupt_learns_what_became_of_each_call(tmp_path: Path, trap: str, state, *, finish: bool) -> None:
    async def go() -> None:
        async with started() as (client, session):
            first = shell(client, tmp_path, f"{trap}; touch began; {shell_wait('go')}; touch ended")
            first, second = replace(first, module=replace(first.module, finish=finish)), shell(client, tmp_path, ":")
            answers = asyncio.gather(session.send(first, HEAD), session.send(second, AHEAD), return_exceptions=True)
            assert await until((tmp_path / "began").exists)
            stopped = session.interrupt()
            assert client.alive  # or the next loop item would replace it, and its answers would be lost
            assert await until(lambda: (first.status.state, second.status.state) == (state, CallState.NOT_STARTED))
            (tmp_path / "go").touch()
            await stopped.wait()
            await session.close()
            await answers

    drive(go())
    assert (tmp_path / "ended").exists() == (state is CallState.RUNNING)


def test_no_call_starts_after_an_interrupt() -> None:
    async def go() -> None:
        calls = OpenCalls()
        stopped = calls.interrupt([("web1", 1)])
        with pytest.raises(asyncio.CancelledError), calls.tracking("web1", 1, CallStatus()):
            pass
        assert [task.state for task in await stopped] == ["cancelled"]

    drive(go())
