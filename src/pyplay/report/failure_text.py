"""Lay out a failed result for a person: the message first, then the output as text, then the other values."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import ResultView, is_list
from pyplay.report.dump import dump
from pyplay.report.failures import EXITED_WITH, failure_reason, plain_message, without_contradiction
from pyplay.report.shown import clean

_TEXT_KEYS = ("stdout", "stderr", "module_stdout", "module_stderr", "exception")
_NEVER_SHOWN = frozenset({"msg", "stdout_lines", "stderr_lines", "unreachable", "evaluated_to", "failed_when_result"})
_SHOWN_WITH_V = frozenset({
    "ansible_facts", "ansible_index_var", "ansible_job_id", "ansible_loop", "ansible_loop_var", "changed",
    "changed_when_result", "date", "delta", "elapsed", "end", "finished", "results_file", "start", "started",
})  # fmt: skip
_MIN_QUOTED_LENGTH = 40  # shorter output may occur in the message by chance
_SCRIPT_DIRECTORY = re.compile(r"/pyplay-\w{10}/")
_ADDRESS = re.compile(r"\b\d{1,3}(?:\.\d{1,3}){3}\b")


@dataclass(frozen=True, slots=True)
class FailureText:
    """The text of one failure, not escaped yet.

    Attributes:
        message: The first line of the message.
        details: The other lines, indented.
        cause: What a summary shows in place of the message: the last line of a failed command's standard error, or
            why a host is unreachable, without its address.
    """

    message: str
    details: tuple[str, ...] = ()
    cause: str = ""

    def likeness(self, host: str, *, unreachable: bool) -> tuple[str, str]:
        """Return two keys: the text, and the text without the host's name. Equal failures share one of them."""
        text = _SCRIPT_DIRECTORY.sub("/", "\n".join((self.message, *self.details)))
        text = _ADDRESS.sub("", text) if unreachable else text
        return text, re.sub(rf"(?<!\w){re.escape(host)}(?!\w)", "\0", text) if host in text else text


def failure_text(result: ResultView, action: str, host: str, *, private: bool, verbosity: int) -> FailureText:
    """Return the text of the failed `result` of `host`. `private` means that the task has `no_log`."""
    if private:
        return FailureText("the result is hidden by no_log")
    result = without_contradiction(result)
    values = clean(result, verbosity=verbosity, action=action)
    place = f" ({result.get('_ansible_origin')})"  # the source line below the failure has it
    msg = plain_message(_as_text(result.get("msg") or ""), host).removesuffix(place)
    if msg == f"{EXITED_WITH} {values.get('rc')}.":
        del values["rc"]
    reason = failure_reason({**result, "msg": msg}).strip()
    message = "\n".join(dict.fromkeys(filter(None, (reason, msg.strip())))) or "the task failed"
    first, *more = message.split("\n")
    details = [f"  {line}" for line in more]
    shown_texts = [message]
    for key in _TEXT_KEYS:
        text = _as_text(values.pop(key, None) or "").rstrip()
        is_repeated = text == message or (len(text) >= _MIN_QUOTED_LENGTH and any(text in t for t in shown_texts))
        if text and not is_repeated:
            shown_texts.append(text)
            details += [f"  {key}:", *(f"    {line}" for line in text.split("\n"))]
    if "assertion" in values:
        details += _value_lines("assertion", values.pop("assertion"))
        details += [f"    {line}" for line in result.get("_ansible_compared") or ()]
    hidden = _NEVER_SHOWN if verbosity else _NEVER_SHOWN | _SHOWN_WITH_V | {str(result.get("ansible_loop_var"))}
    for key in sorted(values, key=str):
        if key not in hidden and values[key] not in (None, "") and values[key] != message:
            details += _value_lines(key, values[key])
    if result.get("unreachable"):
        return FailureText(first, tuple(details), re.sub(r"^\S+: ", "", first))
    cause = _as_text(result.get("stderr") or "").strip().rpartition("\n")[2]
    return FailureText(first, tuple(details), cause if result.get("rc") and reason == msg.strip() else "")


def _value_lines(key: object, value: Any) -> Iterator[str]:
    text = value.rstrip("\n") if isinstance(value, str) else dump(value)
    if "\n" in text:
        yield f"  {key}:"
        yield from (f"    {line}" for line in text.split("\n"))
    else:
        yield f"  {key}: {text}"


def _as_text(value: Any) -> str:
    """Return a message or an output as text. A list of strings, such as a `fail_msg`, gives one line for each."""
    if is_list(value) and all(isinstance(line, str) for line in value):
        value = "\n".join(value)
    return value.replace("\r\n", "\n") if isinstance(value, str) else dump(value)
