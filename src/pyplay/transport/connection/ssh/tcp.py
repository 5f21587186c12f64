"""Open the TCP connection for SSH, trying each address of the host name in turn."""

from __future__ import annotations

import asyncio
import socket
from typing import TYPE_CHECKING, Any

from pyplay.transport.connection.login.qos import set_class
from pyplay.transport.connection.ssh.resolver import resolve

if TYPE_CHECKING:
    from pyplay.transport.connection.login.target import SshTarget


async def connect_socket(target: SshTarget) -> socket.socket:
    """Connect to the first address that answers. Raises OSError, TimeoutError."""
    loop = asyncio.get_running_loop()
    async with asyncio.timeout(target.connect_timeout):
        addresses = await _addresses(target)
        last_error: OSError | None = None
        for family, kind, protocol, _, address in addresses:
            sock = socket.socket(family, kind, protocol)
            sock.setblocking(False)  # noqa: FBT003  # the library's signature
            try:
                set_class(sock, target.service_class)
                if target.bind_address:
                    sock.bind((target.bind_address, 0))
                await loop.sock_connect(sock, address)
            except OSError as error:
                last_error = error
                sock.close()
            except BaseException:
                sock.close()
                raise
            else:
                return sock
    raise last_error or OSError(f"no address for {target.address}")


async def _addresses(target: SshTarget) -> list[Any]:
    """Return the target's socket addresses. An IP address is parsed directly, which avoids the resolver's thread."""
    for family in (socket.AF_INET, socket.AF_INET6):
        try:
            socket.inet_pton(family, target.address)
        except OSError:
            continue
        address = (target.address, target.port) + ((0, 0) if family is socket.AF_INET6 else ())
        return [(family, socket.SOCK_STREAM, 0, "", address)]
    return await resolve(target.address, target.port, target.family)
