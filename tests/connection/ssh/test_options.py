"""Connection options are built in the event loop, without a thread."""

from __future__ import annotations

from typing import TYPE_CHECKING

import asyncssh
from hosts import drive, embedded, ssh_options
from profiled import calls_of

if TYPE_CHECKING:
    from pathlib import Path


def test_a_login_starts_no_thread_for_its_options(tmp_path: Path) -> None:
    async def go() -> None:
        async with embedded(tmp_path) as (fleet, connector):
            await connector.open(ssh_options(fleet, fleet.hosts[0]))

    with calls_of(asyncssh.SSHClientConnectionOptions.prepare) as in_this_thread:
        drive(go())
    assert len(in_this_thread) == 1
