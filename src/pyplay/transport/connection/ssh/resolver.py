"""Look up a host's addresses in a way that is safe in a forked process.

The resolver of macOS uses system frameworks that crash in a fork of a process which has already used them. Workers are
forks, and fork again for plugins. So on macOS each look-up runs in a new process.
"""

from __future__ import annotations

import asyncio
import json
import socket
import sys
from typing import Any

_PROGRAM = """\
import json, socket, sys
try:
    answer = {"addresses": socket.getaddrinfo(sys.argv[1], *map(int, sys.argv[2:]))}
except socket.gaierror as error:
    answer = {"error": error.args}
print(json.dumps(answer))
"""


async def resolve(name: str, port: int, family: int) -> list[Any]:
    """Return what `socket.getaddrinfo` returns for a TCP connection. Raises OSError, such as `socket.gaierror`."""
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
