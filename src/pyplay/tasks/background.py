"""Async tasks: start them in the background on the host and poll until they finish."""

from __future__ import annotations

import asyncio
import os
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from typing import Any
lazy import secrets

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.language.templating.omit import OMIT
from pyplay.tasks.contract.messages import JobState
from pyplay.tasks.contract.values import number, resolve_keyword, variable
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.shapes import Result
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.tasks.actions.base import Remote
lazy from pyplay.transport.shipping.client import AsyncJob

GRACE_SECONDS = 5.0  # how long a fast host may take to answer the last poll
JOB_START_SECONDS = 300.0  # time added to a job's own limit, for logging in, sending the module and starting it


@dataclass(frozen=True, slots=True)
class Background:
    """The async settings of a task.

    Attributes:
        seconds: The time limit.
        poll: The poll interval in seconds, or 0 for no polling.
        directory: The directory for status files on the host, or None for the default.
    """

    seconds: int
    poll: int
    directory: str | None = None

    def job(self) -> AsyncJob:
        """Return a new job with a unique id."""
        return AsyncJob(f"j{secrets.randbelow(10**12):012d}.{os.getpid()}", self.seconds, self.directory)


def background_of(templar: Templar, task: Task, settings: Settings) -> Background | None:
    """Return the async settings of `task`, or None if it does not run in the background."""
    if task.async_seconds is None:
        return None
    rendered = resolve_keyword(templar, task.async_seconds, "async")
    seconds = 0 if rendered is OMIT else int(number(rendered, "async"))
    if seconds <= 0:
        return None
    poll = (
        settings.poll_interval
        if task.poll is None
        else int(number(resolve_keyword(templar, task.poll, "poll"), "poll"))
    )
    directory = variable(templar, "ansible_async_dir")
    return Background(seconds, max(0, poll), settings.async_dir if directory is None else str(directory))


async def wait_for_job(
    remote: Remote,
    started: Result,
    background: Background,
    sleep: Callable[[float], Awaitable[Any]],
    on_status: Callable[[JobState, dict[str, Any]], None],
    *,
    grace: float = GRACE_SECONDS,
) -> Result:
    """Poll a job until it finishes and return its result, reconnecting if necessary.

    `started` is the result of the call that started the job, and `on_status` is called with each status. The time limit
    is wall-clock time, however long each poll takes. The last poll begins at its end, and may take `grace` seconds.
    Raises HostUnreachable if the host is still unreachable when the time is up.
    """
    if "ansible_job_id" not in started:
        return {**started, "failed": True, "msg": "the host did not return an id for the async job"}
    args = {"jid": started["ansible_job_id"], "_async_dir": background.directory}
    clock = asyncio.get_running_loop().time
    deadline, slept = clock() + background.seconds, 0.0
    status, unreachable, is_last = started, None, False
    while not is_last:
        remaining = max(0, min(deadline - clock(), background.seconds - slept))
        interval, is_last = min(background.poll, remaining), remaining <= background.poll
        await sleep(interval)
        slept += interval
        try:
            async with asyncio.timeout_at(max(deadline, clock() + grace)):
                status, unreachable = await remote.module("async_status", args, check_mode=False), None
        except HostUnreachable as error:
            unreachable = error
            continue
        except TimeoutError:
            unreachable = await _no_answer_error(remote, background.seconds)
            break
        if status.get("finished") or status.get("failed"):
            break
        if not is_last:
            on_status(JobState.POLL, status)
    if unreachable is not None:
        raise unreachable
    on_status(JobState.OK if _has_succeeded(status) else JobState.FAILED, {**started, **status})
    if not status.get("finished"):
        msg = f"async task did not complete within the requested time - {background.seconds}s"
        return {"failed": True, "changed": False, "msg": msg, "async_result": status}
    with suppress(TimeoutError):  # the job's result is still valid; only its status file stays
        async with asyncio.timeout(grace):
            await remote.module("async_status", {**args, "mode": "cleanup"}, check_mode=False)
    return status


async def start_job(start: Awaitable[Result], seconds: float) -> Result:
    """Await `start`, the call that starts a job, and return its result. Return a failure after `seconds`."""
    with suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            return await start
    return {"failed": True, "changed": False, "msg": f"the host did not start the async job within {seconds:g} s"}


async def _no_answer_error(remote: Remote, seconds: int) -> HostUnreachable:
    """Return the error for a host that did not answer before the job's time was over."""
    connection, _ = await remote.route()
    return HostUnreachable(connection.host, connection.address, f"no answer after the job's time limit of {seconds} s")


def _has_succeeded(status: Mapping[str, Any]) -> bool:
    return bool(status.get("finished")) and not status.get("failed") and status.get("rc") in (None, 0, "0")
