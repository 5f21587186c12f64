"""Parse a module's output into its result.

The output comes from a host, which is not trusted. Its size and nesting depth are therefore limited, parsing takes
linear time, and `sanitizer` cleans up the result.
"""

from __future__ import annotations

import json
import re
from itertools import islice
from typing import Any, cast

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import Result
from pyplay.transport.shipping.sanitizer import sanitize

# Together, the failed attempts to parse JSON may scan FAILED_SCAN_FACTOR times the length of the output, plus
# MIN_FAILED_SCAN characters.
FAILED_SCAN_FACTOR = 8
MIN_FAILED_SCAN = 1 << 20
MAX_DEPTH = 100
"""The maximum nesting depth of a result. It is limited because other code walks results recursively."""
MAX_VALUES = 5_000_000
"""The maximum number of values, or lines of output, in a result.

Each value takes about 70 bytes of memory, and several processes hold a copy.
"""
_JSON_VALUE = re.compile(r"""(?:[^",\[{]++|"(?:[^"\\\n]++|\\.)*+"?)*+(?:[,\[{]|\Z)""")
_LINE_ENDS = "\n\r\v\f\x1c\x1d\x1e\x85\u2028\u2029"


@dataclass(frozen=True, slots=True)
class CallResult:
    """The exit status and the output of one module call.

    `rc` is -N if signal N killed the module. `streamed` counts the bytes that the module sent to the call's `sink`.
    `files` is the report of the call's `watch`.
    """

    rc: int
    stdout: bytes
    stderr: bytes
    streamed: int = 0
    files: bytes = b""


def parse_result(call: CallResult, limit: int = MAX_VALUES) -> Result:
    """Return the JSON object that a module printed. If there is none, return a failed result that shows the output.

    Text around the object, such as a login banner, is skipped with a warning.

    The object, not the exit status, decides whether the call failed. If the exit status is not 0 but the object reports
    no failure, a warning is added.

    A result with more than `limit` values or lines of output is replaced by a failure.
    """
    text = call.stdout.decode("utf-8", "surrogateescape")
    if _has_too_many_values(text, limit):
        return _rejection(call, f"has more than {limit} values")
    located = _find_object(text)
    if located is None:
        return _failure_without_result(call, text)
    result, extra_output = located
    if _is_too_deep(result, text):
        return _rejection(call, f"is nested more than {MAX_DEPTH} levels deep")
    if has_too_many_lines(result, limit):
        return _rejection(call, f"has more than {limit} lines of output")
    sanitize(result)
    if extra_output:
        _warn(result, f"the module printed extra output around its result: {_truncate(extra_output)}")
    if call.rc and "failed" not in result and not result.get("rc"):
        stderr = _truncate(call.stderr.decode("utf-8", "replace").strip())
        _warn(
            result,
            f"the module exited with status {call.rc}, and its result does not say why"
            + (f": {stderr}" if stderr else ""),
        )
    return result


def has_too_many_lines(result: Result, limit: int = MAX_VALUES) -> bool:
    """Whether `stdout_lines` or `stderr_lines` of `result` would have more than `limit` lines."""
    return any(
        isinstance(text, str) and len(text) > limit and sum(map(text.count, _LINE_ENDS)) > limit
        for text in (result.get("stdout"), result.get("stderr"))
    )


def _has_too_many_values(text: str, limit: int) -> bool:
    """Whether `text` has more than `limit` JSON values, estimated from the commas and brackets outside of strings."""
    if len(text) <= limit or sum(map(text.count, ",[{")) <= limit:
        return False
    return next(islice(_JSON_VALUE.finditer(text), limit, None), None) is not None


def _rejection(call: CallResult, reason: str) -> Result:
    return {"failed": True, "changed": False, "msg": f"the module's result {reason}", "rc": call.rc}


def _warn(result: Result, text: str) -> None:
    result["warnings"] = [*(result.get("warnings") or ()), text]


def _find_object(text: str) -> tuple[dict[str, Any], str] | None:
    """Return the last JSON object in `text` that starts at the beginning of a line, and the text around it.

    A hostile host could print a million lines that look like the start of an object. To keep the time linear, failed
    attempts have a budget. Once the budget is used up, only the last line that starts with `{` is tried.
    """
    decoder = json.JSONDecoder()
    offset = 0 if text.startswith("{") else _next_start(text, 0)
    best: tuple[dict[str, Any], int, int] | None = None
    budget = FAILED_SCAN_FACTOR * len(text) + MIN_FAILED_SCAN
    while offset >= 0:
        value, end, cost = _try_decode(decoder, text, offset)
        if isinstance(value, dict):
            best = cast("dict[str, Any]", value), offset, end
        budget -= cost
        offset = _next_start(text, end)
        if budget < 0 <= offset:
            offset = text.rfind("\n{") + 1
    if best is None:
        return None
    result, start, end = best
    return result, (text[:start] + text[end:]).strip()


def _try_decode(decoder: json.JSONDecoder, text: str, offset: int) -> tuple[object, int, int]:
    """Decode the JSON value at `offset`, and return (value, end offset, 0).

    For invalid JSON, return (None, `offset`, cost). The cost is the number of characters scanned. It includes the
    text before `offset`, because `json` scans that text to compute the line number of the error.
    """
    try:
        return *decoder.raw_decode(text, offset), 0
    except json.JSONDecodeError as error:
        return None, offset, error.pos + error.pos - offset
    except ValueError, RecursionError:  # too many digits or levels; the error has no position
        return None, offset, 2 * len(text) - offset


def _is_too_deep(result: Result, text: str) -> bool:
    """Whether `result`, which was parsed from `text`, is nested more than `MAX_DEPTH` levels deep."""
    if text.count("{") + text.count("[") <= MAX_DEPTH:
        return False
    level: list[Any] = [result]
    for _ in range(MAX_DEPTH):
        deeper: list[Any] = []
        for container in level:
            deeper += [
                member
                for member in (container.values() if type(container) is dict else container)  # pyright: ignore[reportUnknownVariableType]  # JSON
                if type(member) is dict or type(member) is list  # pyright: ignore[reportUnknownArgumentType]  # JSON
            ]
        if not deeper:
            return False
        level = deeper
    return True


def _next_start(text: str, offset: int) -> int:
    """Return the offset of the next line after `offset` that starts with `{`, or -1 if there is none."""
    position = text.find("\n{", offset)
    return position + 1 if position >= 0 else -1


def _failure_without_result(call: CallResult, text: str) -> Result:
    error = call.stderr.decode("utf-8", "replace")
    result: Result = {
        "failed": True,
        "changed": False,
        "msg": _failure_message(call.rc, error),
        "rc": 128 - call.rc if call.rc < 0 else call.rc,  # as reported by a shell, through which Ansible runs modules
        "module_stdout": text,
        "module_stderr": error,
    }
    if "Traceback (most recent call last)" in error:
        result["exception"] = error
    return result


def _failure_message(rc: int, error: str) -> str:
    lines = error.strip().splitlines()
    if "Traceback (most recent call last)" in error and lines:
        return f"Task failed: Module failed: {_format_crash(lines[-1])}"
    if rc < 0:
        return f"the module was killed by signal {-rc}"
    last = f": {_truncate(lines[-1])}" if lines else ""
    return f"the module exited with status {rc} and returned no result{last}"


def _format_crash(line: str) -> str:
    """Reformat the last line of a traceback as `message (ExceptionClass)`."""
    kind, colon, detail = line.partition(": ")
    return f"{detail} ({kind})" if colon else line


def _truncate(text: str) -> str:
    return text if len(text) <= 200 else text[:200] + "…"
