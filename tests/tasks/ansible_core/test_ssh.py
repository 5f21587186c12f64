"""ansible-core's ssh waits for a silent host as long as pyplay would."""

from __future__ import annotations

import pytest

from pyplay.tasks.ansible_core.ssh import keepalive_arguments
from pyplay.transport.connection.base import ConnectionOptions


@pytest.mark.parametrize(
    ("config", "arguments", "expected"),
    [
        ("", "", (30, 9)),
        ("", "-o ServerAliveInterval=10", (10, 3)),
        ("", "-o ServerAliveInterval=0", (0, 3)),
        ("Host box\n  ServerAliveInterval 7\n  ServerAliveCountMax 2\n", "", (7, 2)),
        ("Host other\n  ServerAliveInterval 7\n", "", (30, 9)),
    ],
)
def test_the_users_own_values_stay(tmp_path, config: str, arguments: str, expected: tuple[int, int]) -> None:
    (tmp_path / "config").write_text(config)
    options = ConnectionOptions(
        kind="ssh", host="box", address="box", ssh_args=f"-F '{tmp_path}/config'", ssh_extra_args=arguments
    )
    assert keepalive_arguments(options) == " -o ServerAliveInterval={} -o ServerAliveCountMax={}".format(*expected)
