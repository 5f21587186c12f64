"""Tell the live view how far a module call has come: the bytes of its transfer, and whether its host is silent."""

import asyncio
from collections.abc import Callable, Generator
from contextlib import contextmanager

from pyplay.tasks.contract.messages import Activity, ActivityKind
lazy from pyplay.transport.shipping.call_status import CallStatus

INTERVAL = 0.25
"""Seconds between two looks at a call. A call that ends sooner reports nothing."""
SILENT_AFTER = 3
"""A host counts as silent once it has left a ping unanswered for this many seconds."""


@contextmanager
def reporting(status: CallStatus, host: str, task_id: int, emit: Callable[[Activity], None]) -> Generator[None]:
    """Within the block, report each change of `status`. Afterwards, withdraw the reports."""
    loop = asyncio.get_running_loop()
    reported: dict[ActivityKind, int] = {}

    def report(kind: ActivityKind, done: int, total: int = 0) -> None:
        if done != reported.get(kind, 0):
            reported[kind] = done
            emit(Activity(host, task_id, kind, done, total))

    def look() -> None:
        nonlocal timer
        timer = loop.call_later(INTERVAL, look)
        silence = 0 if status.session is None else int(status.session.silence())
        report("sent", status.sent, status.blob_size)
        report("received", status.received)
        report("silent", silence if silence >= SILENT_AFTER else 0)

    timer = loop.call_later(INTERVAL, look)
    try:
        yield
    finally:
        timer.cancel()
        for kind in reported:
            report(kind, 0)
