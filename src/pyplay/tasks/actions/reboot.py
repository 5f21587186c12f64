"""reboot: restart the host, and wait until it has booted again."""

import asyncio
import shlex
import time
from datetime import UTC, datetime
from typing import Any

from pyplay.base.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options
from pyplay.tasks.actions.reconnect import MIN_ATTEMPT_SECONDS, HostNotReadyError, wait_until
lazy from pyplay.base.source.shapes import Result

TRAITS = {"terse_errors": True, "makes": (), "fence": True}
OPTIONS = {
    "options": {
        "boot_time_command": {
            "type": "str",
            "default": "cat /proc/sys/kernel/random/boot_id",
            "doc": "Command whose output changes with each boot.",
        },
        "connect_timeout": {
            "type": "float",
            "aliases": ["connect_timeout_sec"],
            "blank_unset": True,
            "doc": "Connection timeout in seconds.",
        },
        "msg": {"type": "str", "default": "Reboot initiated by pyplay", "doc": "The message for logged-in users."},
        "post_reboot_delay": {
            "type": "float",
            "default": 0,
            "aliases": ["post_reboot_delay_sec"],
            "doc": "Seconds to wait after shutdown before reconnecting.",
        },
        "pre_reboot_delay": {
            "type": "float",
            "default": 0,
            "aliases": ["pre_reboot_delay_sec"],
            "doc": "Seconds to wait before shutdown, rounded down to whole minutes.",
        },
        "reboot_command": {"type": "str", "doc": "Command to run instead of shutdown."},
        "reboot_timeout": {
            "type": "float",
            "default": 600,
            "aliases": ["reboot_timeout_sec"],
            "doc": "Seconds to wait for the host to come back.",
        },
        "search_paths": {
            "type": "list",
            "elements": "str",
            "default": ["/sbin", "/bin", "/usr/sbin", "/usr/bin", "/usr/local/sbin"],
            "doc": "Directories to search for the shutdown program.",
        },
        "test_command": {"type": "str", "default": "whoami", "doc": "Command that must succeed after the reboot."},
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {"rebooted": "Whether the host was rebooted.", "elapsed": "The duration in seconds."},
}
_OPTIONS = Options("reboot", OPTIONS)

_ATTEMPT_SECONDS = 30.0
_RETRY_DELAY = 2.0


async def run(call: ActionCall) -> Result:
    """Reboot the host. Raises ActionFailed if it does not come back in time."""
    args = _OPTIONS.check(call.args)
    if args.get("reboot_command") == "":
        raise ActionFailed("reboot_command cannot be empty: leave the option out, or pass omit")
    if await call.remote.is_local():
        raise ActionFailed(
            "Running reboot with local connection would reboot the control node.", elapsed=0, rebooted=False
        )
    if call.check_mode:
        return {"changed": True, "elapsed": 0, "rebooted": True}
    started = time.monotonic()
    boot_id_command: str = args["boot_time_command"]
    old_boot_id = await _command_output(call, boot_id_command, max(args["reboot_timeout"], MIN_ATTEMPT_SECONDS))
    await _shut_down(call, args)
    await asyncio.sleep(args["post_reboot_delay"])
    try:
        await _wait_for_new_boot(call, args, old_boot_id)
    except HostNotReadyError as error:
        elapsed = int(time.monotonic() - started)
        raise ActionFailed(
            f"Timed out waiting for the host to come back: {error}", elapsed=elapsed, rebooted=True
        ) from error
    return {"changed": True, "elapsed": int(time.monotonic() - started), "rebooted": True}


async def _command_output(call: ActionCall, command: str, seconds: float) -> str:
    try:
        async with asyncio.timeout(seconds):
            result = await call.remote.raw(command)
    except TimeoutError:
        raise ActionFailed(f"{command}: no answer within {seconds:g} seconds", rebooted=False) from None
    if result["rc"]:
        # ansible-core names this key `reboot` here, and `rebooted` in its other results.
        raise ActionFailed(f"{command}: {result['stderr'].strip()}", reboot=False)
    return str(result["stdout"]).strip()


async def _shut_down(call: ActionCall, args: dict[str, Any]) -> None:
    """Run the shutdown command. Losing the connection is expected."""
    delay = max(0, args["pre_reboot_delay"])
    minutes = int(delay // 60)
    command = _shutdown_command(args, minutes)
    start = datetime.now(UTC).isoformat()
    try:
        async with asyncio.timeout(args["reboot_timeout"]):  # detecting a dead connection can take minutes
            result = await call.remote.raw(command)
    except HostUnreachable, RunnerError, TimeoutError:
        return
    # A silent exit status of 255 only means that the shutdown ended the SSH session.
    if result["rc"] > 0 and not (result["rc"] == 255 and not result["stderr"].strip()):
        raise ActionFailed(
            f"Reboot command failed, error was: {result['stdout']} {result['stderr']}".strip(),
            rebooted=False,
            start=start,
            elapsed=0,
        )
    await asyncio.sleep(minutes * 60)


def _shutdown_command(args: dict[str, Any], minutes: int) -> str:
    """Return a shell line that runs `reboot_command`, or else shutdown from `search_paths`. Alpine has only reboot.

    The program keeps the host's own PATH, because it may be a script that needs it.
    """
    paths = shlex.quote(":".join(args["search_paths"]))
    if command := args.get("reboot_command"):
        return command if command.startswith("/") else f"PATH={paths}:$PATH; {command}"
    error_message = shlex.quote(f"shutdown not found in {', '.join(args['search_paths'])}")
    return (
        f"set -- shutdown -r +{minutes} {shlex.quote(args['msg'])}; "
        "grep -qsx ID=alpine /etc/os-release && set -- reboot; "
        f's=$(PATH={paths}; command -v $1) || {{ echo {error_message} >&2; exit 127; }}; shift; $s "$@"'
    )


async def _wait_for_new_boot(call: ActionCall, args: dict[str, Any], old_boot_id: str) -> None:
    boot_id_command, test = args["boot_time_command"], args["test_command"]
    connect_timeout: float | None = args.get("connect_timeout")

    is_testing = False  # still true after an attempt that was cut off during the test command

    async def attempt() -> None:
        nonlocal is_testing
        is_testing = False
        await call.remote.reset(connect_timeout)
        result = await call.remote.raw(boot_id_command)
        if result["rc"] or str(result["stdout"]).strip() in ("", old_boot_id):
            raise HostNotReadyError("the host has not rebooted yet")
        is_testing = True
        result = await call.remote.raw(test)
        is_testing = False
        if result["rc"]:
            raise HostNotReadyError(f"{test} fails: {result['stderr'] or result['stdout']}".strip())

    try:
        await wait_until(
            attempt,
            seconds=args["reboot_timeout"],
            pause=_RETRY_DELAY,
            attempt_timeout=_ATTEMPT_SECONDS + (connect_timeout or 0),
        )
    except HostNotReadyError as error:
        if is_testing:  # `error` may be from an earlier attempt, when the host was still down
            raise HostNotReadyError(f"the host has rebooted, but {test} did not finish") from error
        raise
