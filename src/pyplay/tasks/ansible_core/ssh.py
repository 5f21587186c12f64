"""What pyplay does about the `ssh` that ansible-core runs: it limits a host's silence, and ends the shared logins."""

import asyncio
import struct
from contextlib import suppress
from functools import cache
from pathlib import Path

from pyplay.transport.connection.login.config import SshConfigError, SshConfigs
from pyplay.transport.connection.login.target import plan_login
lazy from pyplay.transport.connection.base import ConnectionOptions

_CONFIGS = SshConfigs()
_HELLO = struct.pack("!3I", 8, 1, 4)
_TERMINATE = struct.pack("!3I", 8, 0x10000005, 0)
_EXIT_SECONDS = 2


@cache
def keepalive_arguments(options: ConnectionOptions) -> str:
    """Return the arguments with which ssh gives up on a silent host when pyplay would. The user's own values stay."""
    try:
        target = plan_login(options, _CONFIGS.get).target
    except SshConfigError:  # ssh judges for itself
        return ""
    return f" -o ServerAliveInterval={target.keepalive:.0f} -o ServerAliveCountMax={target.keepalive_count}"


async def close_masters(directory: Path) -> None:
    """End the ssh processes whose control sockets are in `directory`, as `ssh -O exit` would.

    Source: PROTOCOL.mux of OpenSSH. A program for each of 500 hosts would add seconds to a run.
    """
    for path in directory.glob("*"):  # noqa: ASYNC240  # a few local entries
        with suppress(OSError):
            async with asyncio.timeout(_EXIT_SECONDS):
                reader, writer = await asyncio.open_unix_connection(path)
                try:
                    writer.write(_HELLO + _TERMINATE)
                    await reader.read()
                finally:
                    writer.close()
