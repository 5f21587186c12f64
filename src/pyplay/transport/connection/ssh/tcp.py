"""Open the TCP connection for SSH, trying each address of the host name in turn."""

import asyncio
import json
import socket
import sys
from typing import Any

from pyplay.transport.connection.login.qos import set_class
lazy from pyplay.transport.connection.login.target import SshTarget

_PROGRAM = """\
import json, socket, sys
try:
    answer = {"addresses": socket.getaddrinfo(sys.argv[1], *map(int, sys.argv[2:]))}
except socket.gaierror as error:
    answer = {"error": error.args}
print(json.dumps(answer))
"""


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


async def resolve(name: str, port: int, family: int) -> list[Any]:
    """Return what `socket.getaddrinfo` returns for a TCP connection. Raises OSError, such as `socket.gaierror`.

    The resolver of macOS uses system frameworks that crash in a fork of a process which has already used them. Workers
    are forks, and fork again for plugins. So on macOS each look-up runs in a new process.
    """
    if sys.platform == "darwin":
        return await resolve_in_new_process(name, port, family)
    return list(await asyncio.get_running_loop().getaddrinfo(name, port, family=family, type=socket.SOCK_STREAM))


async def resolve_in_new_process(name: str, port: int, family: int) -> list[Any]:
    """Like `resolve`, but let a new Python process ask the system's resolver."""
    numbers = [str(int(number)) for number in (port, family, socket.SOCK_STREAM)]
    pipe = asyncio.subprocess.PIPE
    child = await asyncio.create_subprocess_exec(
        sys.executable, "-I", "-S", "-c", _PROGRAM, name, *numbers, stdin=pipe, stdout=pipe, stderr=pipe
    )
    try:
        output, errors = await child.communicate(b"")
    finally:
        if child.returncode is None:  # the look-up was cancelled or has timed out
            child.kill()
    if child.returncode:
        last_line = errors.decode("utf-8", "replace").strip().rpartition("\n")[2]
        raise socket.gaierror(socket.EAI_FAIL, last_line or f"the resolver exited with status {child.returncode}")
    answer = json.loads(output)
    if "error" in answer:
        raise socket.gaierror(*answer["error"])
    return [(*entry[:4], tuple(entry[4])) for entry in answer["addresses"]]
