"""The Runner on the lab's hosts: real sudo, real Debian, every Python."""

from __future__ import annotations

import asyncio
import contextlib
from typing import TYPE_CHECKING, Any

import pytest
from hosts import LAB, builder, drive, lab_exec, lab_options, until, write_module

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import BecomeOptions
from pyplay.transport.connection.open import Connector
from pyplay.transport.shipping.client import RunnerClient
from pyplay.transport.shipping.result import parse_result
from pyplay.transport.shipping.session import SessionLimits

if TYPE_CHECKING:
    from collections.abc import AsyncIterator
    from pathlib import Path

pytestmark = [pytest.mark.lab, pytest.mark.skipif(not LAB, reason="no lab"), pytest.mark.full]

PYTHONS = lab_exec("h1", "ls -d /opt/pythons/3.*/bin/python3.* | grep -v config | grep -v gdb").split() if LAB else []


@contextlib.asynccontextmanager
async def there(become: BecomeOptions | None = None, interpreter: str | None = None) -> AsyncIterator[RunnerClient]:
    """Yield a Runner on the lab's first host."""
    connector = Connector()
    try:
        connection = await connector.open(lab_options())
        client = await RunnerClient.start(connection, become, interpreter, host="h1", address="198.18.0.11")
        try:
            yield client
        finally:
            await client.close()
    finally:
        await connector.close()


async def ask(client: RunnerClient, folder: Path, text: str) -> dict[str, Any]:
    """Run a module of this text."""
    write_module(folder, "probe.py", text)
    return parse_result(await client.call(builder(folder).build("probe"), {}))


@pytest.mark.parametrize("python", PYTHONS, ids=lambda path: path.rpartition("/")[2])
def test_every_python_of_the_host(python: str) -> None:
    async def go() -> None:
        async with there(BecomeOptions(), python) as client:
            assert parse_result(await client.call(builder().build("ping"), {}))["ping"] == "pong"

    drive(go())


def test_modules_that_need_them_find_the_hosts_packages(tmp_path: Path) -> None:
    async def go() -> None:
        async with there(BecomeOptions()) as client:
            assert client.interpreter.path == "/usr/bin/python3"
            answer = await ask(client, tmp_path, "import apt, json\nprint(json.dumps({'apt': apt.__name__}))\n")
            assert answer == {"apt": "apt"}

    drive(go())


def test_a_become_runner_sees_a_changed_group_file(tmp_path: Path) -> None:
    text = "import json, os\nprint(json.dumps({'ppid': os.getppid()}))\n"

    async def go() -> None:
        async with there(BecomeOptions()) as client, there() as plain:
            before = [await ask(each, tmp_path, text) for each in (client, plain)]
            assert [await ask(each, tmp_path, text) for each in (client, plain)] == before
            lab_exec("h1", "touch /etc/group")
            after = [await ask(each, tmp_path, text) for each in (client, plain)]
            assert after[0] != before[0]
            assert after[1] == before[1]

    drive(go())


def test_a_command_runs_to_its_end_on_a_host_that_was_given_up(tmp_path: Path) -> None:
    mark = f"/tmp/cut-{tmp_path.parent.name}"
    line = f"touch {mark}.began; until rm {mark}.go; do sleep 0.1; done; touch {mark}.ended"
    text = f"import subprocess\nsubprocess.call({line!r}, shell=True)\n"

    def exists(suffix: str) -> bool:
        return "yes" in lab_exec("h3", f"rm {mark}.{suffix} && echo yes || true")

    async def go() -> None:
        connector = Connector()
        options = lab_options(host="h3", address="198.18.0.13")
        limits = SessionLimits(heartbeat=3, patience=3)
        client = await RunnerClient.start(
            await connector.open(options), BecomeOptions(), host="h3", address="198.18.0.13", limits=limits
        )
        call = asyncio.create_task(ask(client, tmp_path, text))
        assert await until(lambda: exists("began"))
        process = await asyncio.create_subprocess_exec(str(LAB), "cut", "h3")
        await process.wait()
        try:
            with pytest.raises(HostUnreachable, match=r"has been silent.*may still be running"):
                await call
            lab_exec("h3", f"touch {mark}.go")
            assert await until(lambda: exists("ended"))
            assert await until(lambda: client.marker not in lab_exec("h3", "ps ax -o args"))
        finally:
            process = await asyncio.create_subprocess_exec(str(LAB), "heal", "h3")
            await process.wait()
            await client.close()
            await connector.close()

    drive(go(), 90)


def test_nothing_remains_after_a_close(tmp_path: Path) -> None:
    async def go() -> str:
        async with there(BecomeOptions()) as client:
            await ask(client, tmp_path, "print('{}')")
            marker = client.marker
            assert marker in lab_exec("h1", "ps ax -o args")
        return marker

    marker = drive(go())
    assert drive(until(lambda: marker not in lab_exec("h1", "ps ax -o args")))
    assert "pyplay" not in lab_exec("h1", "ls -A /tmp /var/tmp /root /home/deploy")
