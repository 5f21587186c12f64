"""Carry the controller's rsync over the connection that the host's worker has: into a zone, or after a password.

rsync's remote shell is a script that only talks to two named pipes. A second script, which the worker has started on
the controller, joins those to its own streams. The first message is the command for the host, ended by a zero byte.
"""

import asyncio
import os
import shlex
from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager, closing

from pyplay.tasks.actions.base import ActionFailed, Remote
lazy from pyplay.transport.connection.base import Process

_JOIN = r"""
d=$(mktemp -d) || exit
trap 'rm -rf "$d"' EXIT
trap exit HUP
mkfifo "$d/up" "$d/down" && printf %s "$0" >"$d/shell" || exit
printf '%s\0' "$d"
cat "$d/up" &
exec >&-
cat >"$d/down"
wait
"""
_REMOTE_SHELL = r"""
shift
exec 3<&0
(exec >"${0%/*}/up" 2>/dev/null; printf '%s\0' "$*"; exec cat <&3) &
exec cat "${0%/*}/down"
"""
_PIECE_BYTES = 1 << 18
_MAX_ERROR_BYTES = 1 << 16


class Bridge:
    """`options` are for rsync. Once that has ended, `status` and `errors` are those of its other side."""

    def __init__(self, directory: str) -> None:
        self.options = ["--blocking-io", "--rsh=" + shlex.join(["sh", f"{directory}/shell"])]
        self.is_used, self.status, self.errors = False, 0, b""

    async def carry(self, joint: Process, remote: Remote, shell: str) -> None:
        """Start the command that rsync names, and pass the streams on until it has ended."""
        try:
            command, data = await _read_field(joint)
            self.is_used = True
            with closing(await remote.start([shell, "-c", command])) as far:
                far.write(data)
                sending = asyncio.create_task(_copy(joint, far))
                sending.add_done_callback(lambda _: far.write_eof())
                try:
                    await asyncio.gather(_copy(far, joint), self._keep_errors(far))
                    self.status = await far.wait()
                finally:
                    sending.cancel()
                    await asyncio.gather(sending, return_exceptions=True)
        finally:
            joint.write_eof()  # only now may rsync end

    async def _keep_errors(self, far: Process) -> None:
        while piece := await far.read_error(_PIECE_BYTES):
            self.errors = (self.errors + piece)[:_MAX_ERROR_BYTES]


@asynccontextmanager
async def open_bridge(remote: Remote, shell: str) -> AsyncGenerator[Bridge]:
    """Yield a bridge to the host of `remote`, for one rsync. Raises HostUnreachable, ActionFailed."""
    with closing(await remote.start(["sh", "-c", _JOIN, _REMOTE_SHELL], on_controller=True)) as joint:
        bridge = Bridge((await _read_field(joint))[0])
        carrying = asyncio.create_task(bridge.carry(joint, remote, shell))
        try:
            yield bridge
            if bridge.is_used:  # rsync may fail before it needs the host
                await carrying
        finally:
            carrying.cancel()
            await asyncio.gather(carrying, return_exceptions=True)


async def _read_field(joint: Process) -> tuple[str, bytes]:
    """Return the text before the next zero byte, and what has arrived after it."""
    data = b""
    while b"\0" not in data:
        if not (piece := await joint.read(_PIECE_BYTES)):
            reason = os.fsdecode(await joint.read_error(_MAX_ERROR_BYTES)).strip()
            raise ActionFailed(f"cannot make the pipes for rsync on the controller: {reason}")
        data += piece
    field, _, rest = data.partition(b"\0")
    return os.fsdecode(field), rest


async def _copy(source: Process, target: Process) -> None:
    while piece := await source.read(_PIECE_BYTES):
        target.write(piece)
        await target.drain()
