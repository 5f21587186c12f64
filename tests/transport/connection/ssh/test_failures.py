"""Connection errors keep the system's message."""

from __future__ import annotations

import errno

import pytest

from pyplay.transport.connection.ssh.failures import os_error_text


@pytest.mark.parametrize(
    ("error", "said"),
    [
        (OSError(errno.ECONNREFUSED, "Connect call failed ('198.18.0.22', 2)"), "Connection refused"),
        (OSError(errno.EHOSTUNREACH, "Connect call failed ('198.18.0.22', 2)"), "No route to host"),
        (OSError("Multiple exceptions: [Errno 111] Connect call failed ('::1', 2), [Errno 111] Connect call failed ('127.0.0.1', 2)"), "Connection refused"),
        (OSError(errno.ENETUNREACH, "Network is unreachable"), "Network is unreachable"),
    ],
)  # fmt: skip
def test_the_message_of_the_system_is_kept(error: OSError, said: str) -> None:
    assert os_error_text(error) == said
