"""pause: wait for a given time, or for the user's input."""

import asyncio
import datetime as dt
import time
from typing import Any

from pyplay.base.source.text import may_be_evaluated
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options
lazy from pyplay.base.source.diagnostic_text import escape
lazy from pyplay.base.source.shapes import Result

TRAITS = {"once_per_batch": True, "result_keys": ("user_input",), "fence": True}
OPTIONS = {
    "options": {
        "seconds": {"type": "float", "doc": "Seconds to wait; fractions are ignored."},
        "minutes": {"type": "float", "doc": "Minutes to wait; fractions are ignored."},
        "prompt": {"type": "raw", "doc": "The prompt; without a duration, the task waits for an answer."},
        "echo": {"type": "bool", "default": True, "doc": "Show the input as it is typed."},
    },
    "mutually_exclusive": [["minutes", "seconds"]],
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {
        "user_input": "The user's input.",
        "delta": "The duration in seconds.",
        "stdout": "The duration as text.",
    },
}
_OPTIONS = Options("pause", OPTIONS)

_NOT_INTERACTIVE_WARNING = "Not waiting for response to prompt as stdin is not interactive"


async def run(call: ActionCall) -> Result:
    """Wait, and return any typed text as `user_input`."""
    seconds, unit = _duration(call.args)
    args = _OPTIONS.check(call.args)
    echo: bool = args["echo"]
    started, start_clock = dt.datetime.now().astimezone().replace(tzinfo=None), time.monotonic()
    result: Result = {"echo": echo, "rc": 0, "stderr": "", "start": str(started), "user_input": ""}
    if seconds is not None:
        await call.prompter.show(f"Pausing for {seconds:g} seconds" + ("" if echo else " (output is hidden)"))
    if seconds is None or call.prompter.interactive:
        await _prompt(call, result, seconds, echo=echo)
    else:
        await asyncio.sleep(seconds)
    elapsed = time.monotonic() - start_clock
    result["stop"] = str(dt.datetime.now().astimezone().replace(tzinfo=None))
    result["delta"] = int(elapsed)
    rounded = round(elapsed / 60.0, 2) if unit == "minutes" else round(elapsed, 2)
    result["stdout"] = f"Paused for {rounded} {unit}"
    return result


async def _prompt(call: ActionCall, result: Result, seconds: float | None, *, echo: bool) -> None:
    if not call.prompter.interactive:
        result["warnings"] = [_NOT_INTERACTIVE_WARNING]
        return
    lines = [] if seconds is None else ["(ctrl+C then 'C' = continue early, ctrl+C then 'A' = abort)"]
    prompt = call.args.get("prompt") or ("Press enter to continue, Ctrl+C to interrupt" if seconds is None else "")
    if prompt:
        if not may_be_evaluated(prompt):  # only user-written text may contain terminal control codes
            prompt = escape(str(prompt).replace("\r\n", "\n"))
        hidden_note = "" if echo else " (output is hidden)"
        lines += [f"[{call.task.name or 'pause'}]", f"{prompt}{hidden_note}:"]
    result["user_input"] = await call.prompter.pause("\n".join(lines), echo=echo, seconds=seconds) or ""
    if not echo:
        call.templar.environment.secrets.add(result["user_input"])


def _duration(args: dict[str, Any]) -> tuple[float | None, str]:
    """Return (seconds to wait, unit for reporting the time). The seconds are None if the task waits for an answer."""
    units = [name for name in ("seconds", "minutes") if args.get(name) is not None]
    if len(units) > 1:
        raise ActionFailed("parameters are mutually exclusive: minutes|seconds")
    if not units:
        return None, "minutes"
    (name,) = units
    try:
        amount = int(args[name])
    except TypeError, ValueError:
        raise ActionFailed(f"argument '{name}' is not an integer: {args[name]!r}") from None
    return float(max(1, amount) if name == "seconds" else max(1, amount * 60)), name
