"""Watch the files that a `script` changes. It runs outside the Runner, so one call begins its watch and one ends it.

A script must run as it would without the watch, also on a host that has no Python. So no error here fails its task.
"""

import asyncio
import os
from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager, suppress
from typing import cast

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PyplayError
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.calls.protocol import observing_call
from pyplay.state.recording.worker.api import machine_behind
from pyplay.tasks.file_watch import FileWatch
from pyplay.tasks.hand_over import LINUX
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.state.recording.worker.api import ItemRecorder

_END_SECONDS = 15  # the script may have rebooted the host, or changed its network


@asynccontextmanager
async def watching_script(recorder: ItemRecorder, watch: FileWatch) -> AsyncGenerator[None]:
    """Add to `watch` the report on the block, if the host has a Runner for it. Raises HostUnreachable."""
    refuse_ahead()
    item = recorder.item
    key = os.urandom(8).hex()  # pairs the call that begins the watch with the one that ends it

    def remote_for(step: str) -> TaskRemote:
        own_watch = FileWatch({**watch.request, step: key}, watch.reports)
        request = replace(recorder.probe_request(), check_mode=False, watch=own_watch)
        return cast("TaskRemote", item.context.remote(replace(request, lost=item.loop_state.lost.get(item.target))))

    has_begun = False
    remote = remote_for("begins")
    if remote.request.lost is None:
        await remote.reach()
        with suppress(PyplayError):
            has_begun = await _has_runner(remote) and await _begin(recorder, remote)
    yield
    if has_begun:
        with suppress(PyplayError, TimeoutError):
            async with asyncio.timeout(_END_SECONDS):
                await examine(remote_for("ends"), *observing_call(()), Terms())


async def _has_runner(remote: TaskRemote) -> bool:
    """Whether the script's user has a Runner, or gets one without any effect on later tasks. Raises PyplayError."""
    destination = await remote.resolve()
    connections = remote.access.connections
    if destination.connection.plugin is not None or destination.start.has_own_login:  # no Runner outlasts a call
        return False
    if connections.is_open(destination):
        return True
    # A process of another user would keep a later script from deleting that user.
    if destination.become is not None and destination.become.user != "root":
        return False
    runner = await connections.runner(destination, remote.request.owner)
    return runner.interpreter.system == LINUX  # elsewhere, a module call hands the host over to ansible-core


async def _begin(recorder: ItemRecorder, remote: TaskRemote) -> bool:
    finding = await examine(remote, *observing_call(()), Terms(identify=True))
    if finding.machine and recorder.ledger_view is not None:
        connection, _ = await remote.route()
        machine = machine_behind(connection, recorder.item.target)
        recorder.ledger_view.machines.note(machine, finding.machine, connection, recorder.item)
    return not finding.result.get("failed")
