"""How one call of a module ended, and reading its answer."""

from __future__ import annotations

import json
from itertools import islice
from typing import Any, cast

from pyplay.shipping.sanitizer import sanitize
from pyplay.startup.dataclass import dataclass
from pyplay.startup.patterns import late_pattern

IN_VAIN = 8  # failed parsing may scan this many times the length of the output
AT_LEAST = 1 << 20  # characters that failed parsing may always scan
MAX_DEPTH = 100
"""The maximum nesting depth of a result. Consumers traverse it recursively and indent by level."""
MAX_VALUES = 5_000_000
"""How many values, or lines of output, a result may have: each takes about 70 bytes, in several processes."""
_MEMBER = late_pattern(r"""(?:[^",\[{]++|"(?:[^"\\\n]++|\\.)*+"?)*+(?:[,\[{]|\Z)""")
_LINE_ENDS = "\n\r\v\f\x1c\x1d\x1e\x85\u2028\u2029"


@dataclass(frozen=True, slots=True)
class CallResult:
    """Exit status (minus the signal's number if one ended it) and output of one call. `streamed`: bytes to the sink."""

    rc: int
    stdout: bytes
    stderr: bytes
    streamed: int = 0


def parse_result(call: CallResult, limit: int = MAX_VALUES) -> dict[str, Any]:
    """Return the JSON object that a module wrote, or a failed result that shows what it wrote instead.

    Text around the object (a profile's greeting, a deprecation notice) is skipped with a warning. The object decides
    the outcome; a non-zero exit status that it does not mention also causes a warning. A result with more than `limit`
    values or lines is refused.
    """
    text = call.stdout.decode("utf-8", "surrogateescape")
    if _too_many_members(text, limit):
        return _refused(call, f"has more than {limit} values")
    located = _find_object(text)
    if located is None:
        return _no_answer(call, text)
    result, around = located
    if _too_deep(result, text):
        return _refused(call, f"is nested more than {MAX_DEPTH} levels deep")
    if has_too_many_lines(result, limit):
        return _refused(call, f"has more than {limit} lines of output")
    sanitize(result)
    if around:
        _warn(result, f"the module printed extra output around its result: {_short(around)}")
    if call.rc and "failed" not in result and not result.get("rc"):
        stderr = _short(call.stderr.decode("utf-8", "replace").strip())
        _warn(
            result,
            f"the module exited with status {call.rc}, and its result does not say why"
            + (f": {stderr}" if stderr else ""),
        )
    return result


def has_too_many_lines(result: dict[str, Any], limit: int = MAX_VALUES) -> bool:
    """Whether `stdout_lines` or `stderr_lines` of `result` would have more than `limit` members."""
    return any(
        isinstance(text, str) and len(text) > limit and sum(map(text.count, _LINE_ENDS)) > limit
        for text in (result.get("stdout"), result.get("stderr"))
    )


def _too_many_members(text: str, limit: int) -> bool:
    """Whether `text` has more than `limit` commas and opening brackets outside of JSON's strings."""
    if len(text) <= limit or sum(map(text.count, ",[{")) <= limit:
        return False
    return next(islice(_MEMBER.finditer(text), limit, None), None) is not None


def _refused(call: CallResult, reason: str) -> dict[str, Any]:
    return {"failed": True, "changed": False, "msg": f"the module's result {reason}", "rc": call.rc}


def _warn(result: dict[str, Any], text: str) -> None:
    result["warnings"] = [*(result.get("warnings") or ()), text]


def _find_object(text: str) -> tuple[dict[str, Any], str] | None:
    """Return the JSON object and the text around it. It is all of `text`, or starts on the last line that opens one.

    This takes linear time, because a host may write a million lines that look like the start of an object. After too
    much failed parsing, only the last such line is tried.
    """
    decoder = json.JSONDecoder()
    at = 0 if text.startswith("{") else _next_start(text, 0)
    best: tuple[dict[str, Any], int, int] | None = None
    left = IN_VAIN * len(text) + AT_LEAST
    while at >= 0:
        value, end, cost = _decoded(decoder, text, at)
        if isinstance(value, dict):
            best = cast("dict[str, Any]", value), at, end
        left -= cost
        at = _next_start(text, end)
        if left < 0 <= at:
            at = text.rfind("\n{") + 1
    if best is None:
        return None
    result, start, end = best
    return result, (text[:start] + text[end:]).strip()


def _decoded(decoder: json.JSONDecoder, text: str, at: int) -> tuple[object, int, int]:
    """Return the JSON value at `at`, its end, and the number of characters scanned without success.

    For invalid JSON, that is None, `at`, and a positive count: json also scans the lines before an error.
    """
    try:
        return *decoder.raw_decode(text, at), 0
    except json.JSONDecodeError as error:
        return None, at, error.pos + error.pos - at
    except (ValueError, RecursionError):  # too many digits or levels; the error has no position
        return None, at, 2 * len(text) - at


def _too_deep(result: dict[str, Any], text: str) -> bool:
    """Whether `result`, read from `text`, is nested more than LEVELS deep."""
    if text.count("{") + text.count("[") <= MAX_DEPTH:
        return False
    level: list[Any] = [result]
    for _ in range(MAX_DEPTH):
        deeper: list[Any] = []
        for one in level:
            deeper += [
                member
                for member in (one.values() if type(one) is dict else one)  # pyright: ignore[reportUnknownVariableType]  # JSON
                if type(member) is dict or type(member) is list  # pyright: ignore[reportUnknownArgumentType]  # as above
            ]
        if not deeper:
            return False
        level = deeper
    return True


def _next_start(text: str, at: int) -> int:
    """Return where the next line that starts with a brace begins, or -1 if none does."""
    position = text.find("\n{", at)
    return position + 1 if position >= 0 else -1


def _no_answer(call: CallResult, text: str) -> dict[str, Any]:
    error = call.stderr.decode("utf-8", "replace")
    result: dict[str, Any] = {
        "failed": True,
        "changed": False,
        "msg": _reason(call.rc, error),
        "rc": 128 - call.rc if call.rc < 0 else call.rc,  # as reported by a shell, through which Ansible runs modules
        "module_stdout": text,
        "module_stderr": error,
    }
    if "Traceback (most recent call last)" in error:
        result["exception"] = error
    return result


def _reason(rc: int, error: str) -> str:
    lines = error.strip().splitlines()
    if "Traceback (most recent call last)" in error and lines:
        return f"Task failed: Module failed: {_crash(lines[-1])}"
    if rc < 0:
        return f"the module was killed by signal {-rc}"
    last = f": {_short(lines[-1])}" if lines else ""
    return f"the module exited with status {rc} and returned no result{last}"


def _crash(line: str) -> str:
    """Reformat the last line of a traceback as `message (ExceptionClass)`."""
    kind, colon, detail = line.partition(": ")
    return f"{detail} ({kind})" if colon else line


def _short(text: str) -> str:
    return text if len(text) <= 200 else text[:200] + "…"
