"""Hosts for tests: connections of every kind, and an event loop per test."""

from __future__ import annotations

import asyncio
import contextlib
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

from embedded_hosts import USER, EmbeddedHost, Fleet, HostRules
from waiting import PATIENCE, SkippingLoop

from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.local import LocalConnection
from pyplay.transport.connection.open import Connector, load_ssh
from pyplay.transport.shipping.build import ModuleBuilder
from pyplay.transport.shipping.client import RunnerClient
from pyplay.transport.shipping.search import ModuleSearch

if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Coroutine

    from pyplay.transport.shipping.module_call import PipelinePlace

LAB = os.environ.get("PYPLAY_LAB")
LAB_DIR = Path(os.environ.get("LAB_DIR", "/var/tmp/lab"))
IS_DEBIAN_13 = os.environ.get("LAB_SUITE") == "trixie"
"""Whether the lab runs that release. It has no apt-key, and its host h3 has sudo-rs and the Rust coreutils."""


def _pythons() -> list[Path]:
    """Return the interpreters to try: those of pyenv and of PYPLAY_PYTHONS (separated by colons), the oldest first.

    A directory in its path says the version of each, and each minor version counts once.
    If there are none, this Python is the only one.
    """
    found = [*Path("~/.pyenv/versions").expanduser().glob("3.*/bin/python")]
    found += [Path(word) for word in os.environ.get("PYPLAY_PYTHONS", "").split(":") if word]
    by_version = {int(re.findall(r"3\.(\d+)", str(path))[-1]): path for path in sorted(found)}
    return [by_version[minor] for minor in sorted(by_version)] or [Path(sys.executable)]


PYTHONS = _pythons()
OLDEST_AND_NEWEST = PYTHONS[:: max(1, len(PYTHONS) - 1)]


def drive(coroutine: Coroutine[object, object, object], seconds: float = PATIENCE) -> object:
    """Run a test's coroutine to its end, in a loop of its own."""
    with asyncio.Runner(loop_factory=SkippingLoop) as runner:
        return runner.run(asyncio.wait_for(coroutine, seconds))


def ssh_options(fleet: Fleet, host: EmbeddedHost, **changes: object) -> ConnectionOptions:
    """Return the options that reach an embedded host."""
    values: dict[str, object] = {
        "host": host.name,
        "address": "127.0.0.1",
        "port": host.port,
        "user": USER,
        "private_key_file": str(fleet.key_file),
        "ssh_common_args": f"-F none -o UserKnownHostsFile={fleet.known_hosts} -o IdentityAgent=none",
    }
    return ConnectionOptions(**{**values, **changes})


@contextlib.asynccontextmanager
async def embedded(
    tmp_path: Path, count: int = 1, host_class: type[EmbeddedHost] = EmbeddedHost, **rules: object
) -> AsyncIterator[tuple[Fleet, Connector]]:
    """Yield running embedded hosts and a connector."""
    fleet = Fleet(tmp_path / "fleet", [f"e{number}" for number in range(1, count + 1)], HostRules(**rules))
    fleet.hosts = [host_class(host.name, host.home, rules=host.rules) for host in fleet.hosts]
    await fleet.start()
    connector = Connector()
    try:
        yield fleet, connector
    finally:
        await connector.close()
        await fleet.stop()


@contextlib.asynccontextmanager
async def ssh_transport(**limits: Any) -> AsyncIterator[Any]:
    """Yield an `SshTransport` with other limits than the usual ones."""
    transport = load_ssh().SshTransport(**limits)
    try:
        yield transport
    finally:
        await transport.close()


class SharedDiskConnector(Connector):
    """Reaches this machine for every kind of connection, like a remote host that shares the controller's disk."""

    async def _connect(self, options: ConnectionOptions) -> LocalConnection:
        return LocalConnection(options)


def local_options(**changes: object) -> ConnectionOptions:
    """Return the options of a local connection."""
    return ConnectionOptions(**{"kind": "local", "host": "localhost", "address": "localhost", **changes})


def lab_options(**changes: object) -> ConnectionOptions:
    """Return the options that reach the lab's first host."""
    values: dict[str, object] = {
        "host": "h1",
        "address": "198.18.0.11",
        "user": "deploy",
        "private_key_file": str(LAB_DIR / "id_ed25519"),
        "ssh_common_args": f"-F none -o UserKnownHostsFile={LAB_DIR / 'known_hosts'} -o IdentityAgent=none",
    }
    return ConnectionOptions(**{**values, **changes})


def lab_exec(host: str, command: str) -> str:
    """Run a shell line as root inside a host of the lab, without SSH."""
    words = [str(LAB), "exec", host, "--", "sh", "-c", command]
    return subprocess.run(words, capture_output=True, text=True, check=False).stdout


@contextlib.asynccontextmanager
async def runner(
    interpreter: str | None = None, become: object = None, **options: object
) -> AsyncIterator[RunnerClient]:
    """Yield a Runner on this machine."""
    connector = Connector()
    try:
        connection = await connector.open(local_options(**options))
        client = await RunnerClient.start(connection, become, interpreter, host="localhost", address="localhost")
        try:
            yield client
        finally:
            await client.close()
    finally:
        await connector.close()


def builder(*library: Path) -> ModuleBuilder:
    """Return a builder that finds modules in these directories, then the built-in ones."""
    return ModuleBuilder(ModuleSearch(None, module_path=[str(folder) for folder in library]))


def write_module(folder: Path, name: str, text: str) -> Path:
    """Write a module's file."""
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / name
    path.write_text(text)
    return path


async def until(condition: object) -> bool:
    """Wait until `condition()` holds; returns whether it does."""
    for _ in range(PATIENCE * 20):
        if condition():
            return True
        await asyncio.sleep(0.05)
    return bool(condition())


async def call_in_pipeline(client: RunnerClient, module: Any, args: Any, place: PipelinePlace) -> Any:
    """Return the answer to a call that has `place` in a pipeline."""
    return await (await client.session()).send(client.prepare(module, args), place)
