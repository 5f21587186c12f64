"""How often both SSH clients repeat a login that a ProxyCommand's jump host has ended."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

import pytest
from hosts import drive, embedded, ssh_options
from waiting import simulate

from pyplay.base.diagnostics.errors import HostUnreachable, NoAnswer
from pyplay.transport.connection.login.queues import (
    ClosedByJumpHost,
    DroppedBeforeBanner,
    LoginQueues,
    closed_on_route,
)

if TYPE_CHECKING:
    from pathlib import Path

CLOSED = "Connection closed by 192.0.2.1 port 22"
BEFORE_BANNER = "kex_exchange_identification: Connection closed by remote host\r\n"
OUTER = f"{BEFORE_BANNER}Connection closed by UNKNOWN port 65535\r\n"  # from the ssh that runs the ProxyCommand


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        (BEFORE_BANNER + CLOSED, DroppedBeforeBanner),
        (OUTER + BEFORE_BANNER + CLOSED, DroppedBeforeBanner),
        ("kex_exchange_identification: read: Connection reset by peer\nConnection reset by ::1 port 22", DroppedBeforeBanner),
        (CLOSED, ClosedByJumpHost),
        (OUTER + CLOSED, ClosedByJumpHost),
        (OUTER, type(None)),
    ],
)  # fmt: skip
def test_only_the_line_before_shows_a_drop(output: str, expected: type) -> None:
    assert type(closed_on_route(output)) is expected


@pytest.mark.parametrize(("others_get_through", "expected"), [(False, 2), (True, 7)])
def test_an_unexplained_close_counts_as_a_drop_if_others_get_through(
    *, others_get_through: bool, expected: int
) -> None:
    attempts = 0

    async def accepted() -> None:
        pass

    async def closed() -> None:
        nonlocal attempts
        attempts += 1
        raise HostUnreachable("h", "h", "closed") from ClosedByJumpHost()

    async def go() -> None:
        queues = LoginQueues()
        await queues.enter("bastion" if others_get_through else "another bastion", accepted, 60)
        with pytest.raises(HostUnreachable):
            await queues.enter("bastion", closed, 60)

    simulate(go())
    assert attempts == expected


@pytest.mark.long
@pytest.mark.parametrize("kind", ["ssh", pytest.param("openssh", marks=pytest.mark.needs("ssh"))])
@pytest.mark.parametrize(
    ("output", "shown", "logins"),
    [(CLOSED, CLOSED, 2), ("ops@bastion: Permission denied (publickey).", "Permission denied", 1)],
)
def test_retries_do_not_repeat_a_refused_login(tmp_path: Path, kind: str, output: str, shown: str, logins: int) -> None:
    proxy = tmp_path / "proxy"
    proxy.write_text(f'#!/bin/sh\necho >>"$0.log"\necho {shlex.quote(output)} >&2\n')
    proxy.chmod(0o755)

    async def go() -> None:
        async with embedded(tmp_path) as (fleet, connector):
            options = ssh_options(
                fleet, fleet.hosts[0], kind=kind, retries=3, ssh_common_args=f"-F none -o ProxyCommand={proxy}"
            )
            await (await connector.open(options)).start(["true"])

    with pytest.raises(HostUnreachable, match=shown) as caught:
        drive(go())
    assert not isinstance(caught.value, NoAnswer)  # which the check of a new login would retry
    assert (tmp_path / "proxy.log").read_text().count("\n") == logins
