"""wait_for_connection: wait until modules can run on the host."""

import asyncio
import time

from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options
from pyplay.tasks.actions.reconnect import HostNotReadyError, wait_until
lazy from pyplay.base.source.shapes import Result

TRAITS = {"terse_errors": True, "makes": (), "waits": True}
OPTIONS = {
    "options": {
        "connect_timeout": {"type": "float", "default": 5, "doc": "Connection timeout for each attempt, in seconds."},
        "delay": {"type": "float", "default": 0, "doc": "Seconds to wait before the first attempt."},
        "sleep": {"type": "float", "default": 1, "doc": "Seconds between attempts."},
        "timeout": {"type": "float", "default": 600, "doc": "Seconds to wait before giving up."},
    },
    "check_mode": "none",
    "diff": False,
    "platforms": "all",
    "returns": {"elapsed": "The duration in seconds."},
}
_OPTIONS = Options("wait_for_connection", OPTIONS)

# The time that a slow host gets to start the program that runs modules, in addition to the connect timeout.
_RUNNER_START_SECONDS = 30.0


async def run(call: ActionCall) -> Result:
    """Run ping over a new connection until it answers."""
    args = _OPTIONS.check(call.args)
    if call.check_mode:
        return {"skipped": True}
    started = time.monotonic()

    async def attempt() -> None:
        await call.remote.reset(args["connect_timeout"])
        result = await call.remote.module("ping", {"data": "pong"}, check_mode=False)
        if result.get("ping") != "pong":
            raise HostNotReadyError(str(result.get("msg") or "ping test failed"))

    await asyncio.sleep(args["delay"])
    try:
        await wait_until(
            attempt,
            seconds=args["timeout"],
            pause=args["sleep"],
            attempt_timeout=args["connect_timeout"] + _RUNNER_START_SECONDS,
        )
    except HostNotReadyError as error:
        elapsed = int(time.monotonic() - started)
        raise ActionFailed(f"timed out waiting for ping module test: {error}", elapsed=elapsed) from error
    return {"elapsed": int(time.monotonic() - started)}
