"""Mask secrets in events before any reporter sees them.

Reporters escape text in their own ways (XML, YAML folding, nested JSON), after which a secret can no longer be found.
Values are therefore masked first, once for all reporters.
"""

import datetime as dt
from collections.abc import Callable
from dataclasses import fields
from functools import cache
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.templating.secrecy.short import pair_of
from pyplay.language.templating.secrets import HAS_SECRET_CONTENT, join_fragments
from pyplay.remote.module_utils.no_log import MASK
from pyplay.report.growing import MIN_MEMBERS, RememberingMask
from pyplay.tasks.contract.events import Event, InterruptedTask, Subject, TaskStart
from pyplay.tasks.contract.messages import FileChange, ItemResult, JobReport, TaskResult

type Mask = Callable[[str], str]

_MAX_DECIMAL_BITS = 4096  # longer numbers are skipped, because Python limits conversion to decimal


_UNMASKED_FIELDS = frozenset(
    {
        "time",
        "began",
        "ended",
        "id",
        "task_id",
        "run",
        "play",
        "task",
        "host",
        "hosts",
        "jobs",
        "handlers",
        "stats",
        "action",
        "change",
        "code",
        "severity",
        "origin",
        "length",
    }
)
"""Fields that reporters need unchanged for counting and lookups. `Output` masks them later, when they are printed."""

_RESULT_KEYS = frozenset({
    "after", "after_header", "ansible_facts", "ansible_job_id", "ansible_loop_var", "attempts", "before",
    "before_header", "changed", "cmd", "code", "deprecations", "diff", "dst_binary", "dst_larger", "exception",
    "failed", "failed_when_result", "finished", "help", "invocation", "item", "module_stderr", "module_stdout", "msg",
    "origin", "prepared", "results", "retries", "skip_reason", "skipped", "src_binary", "src_larger", "stderr",
    "stderr_lines", "stdout", "stdout_lines", "unreachable", "warnings",
})  # fmt: skip
"""The keys that reporters and other programs look for in a result. They are never masked.

Otherwise a host could hide a key such as `failed` by causing that word to be treated as a secret.
"""

_DIGEST_KEYS = ("checksum", "md5sum")

_EVENT_TYPES = (Event, Subject, TaskResult, ItemResult, FileChange, JobReport, Diagnostic, InterruptedTask)


def mask_event(event: Any, mask: Mask) -> Any:
    """Return a copy of an event or a warning with all secrets masked. The original is not changed."""
    if isinstance(event, tuple):
        return tuple(mask_event(member, mask) for member in cast("tuple[Any, ...]", event))
    if not isinstance(event, _EVENT_TYPES):
        return mask_value(event, mask)
    if isinstance(event, TaskResult):
        event = event.without_requests()
    changes = {
        name: mask_event(value, mask) for name in _maskable_fields(event.__class__) if (value := getattr(event, name))
    }
    return replace(event, **changes)


@cache
def _maskable_fields(kind: Any) -> tuple[str, ...]:
    # A task's `path` must stay intact, because reporters open that file to show the source line.
    unmasked = _UNMASKED_FIELDS | {"path"} if kind is TaskStart else _UNMASKED_FIELDS
    return tuple(field.name for field in fields(kind) if field.name not in unmasked)


def mask_value(value: Any, mask: Mask) -> Any:
    """Return a copy of `value` with secrets masked, recursively.

    Numbers and dates are masked if their text is a secret.
    """
    if isinstance(value, str):
        return mask(value)
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, int | float | dt.date):
        return _mask_scalar(value, mask)
    if (letters := join_fragments(value)) and MASK in mask(letters):
        return [MASK]
    if isinstance(value, dict | list | tuple):
        members = cast("Any", value)
        if len(members) >= MIN_MEMBERS and isinstance(mask, RememberingMask) and type(members) in (dict, list):
            return mask.members(members, lambda part: _mask_members(part, mask))
        return _mask_members(members, mask)
    if isinstance(value, set | frozenset | bytes):
        text = str(cast("object", value))
        return cast("object", value) if mask(text) == text else mask(text)
    return value


def mask_texts(document: Any, mask: Mask) -> Any:
    """Return one of pyplay's own JSON documents with its strings masked. Its keys and numbers stay."""
    if is_map(document):
        return {key: mask_texts(member, mask) for key, member in document.items()}
    if is_list(document):
        return [mask_texts(member, mask) for member in document]
    return mask(document) if isinstance(document, str) else document


def _mask_members(value: Any, mask: Mask) -> Any:
    if not isinstance(value, dict):
        return [mask_value(member, mask) for member in value]
    members = cast("dict[Any, Any]", value)
    return _rebuild_lines(members, {_mask_key(key, mask): _mask_member(members, key, mask) for key in members})


def _mask_key(key: Any, mask: Mask) -> Any:
    is_standard_key = isinstance(key, str) and (key in _RESULT_KEYS or key.startswith("_ansible_"))
    if isinstance(key, tuple):  # masked as a value, it would become a list, which cannot be a key
        return mask(str(cast("object", key)))
    return key if is_standard_key else mask_value(key, mask)


def _mask_member(members: dict[Any, Any], key: Any, mask: Mask) -> Any:
    """Return `members[key]` with secrets masked.

    A short secret is too common a string to mask everywhere, so it is recognised only together with the name of its
    key. After `dict2items`, that name is in `members["key"]` and the secret is in `members["value"]`.
    """
    if key in _DIGEST_KEYS and members.get(HAS_SECRET_CONTENT):
        return MASK
    pair = pair_of(members.get("key") if key == "value" and "key" in members else key, members[key])
    return MASK if pair is not None and mask(pair) == MASK else mask_value(members[key], mask)


def _rebuild_lines(members: dict[Any, Any], masked: dict[Any, Any]) -> dict[Any, Any]:
    """Rebuild `stdout_lines` and the like from the masked text, since a secret may span several lines."""
    for name, text in members.items():
        masked_text = masked.get(name)  # if keys were masked, this may be missing or belong to another key
        if isinstance(text, str) and isinstance(masked_text, str) and text != masked_text:
            lines = f"{name}_lines"
            if lines in masked and members.get(lines) == text.splitlines():
                masked[lines] = masked_text.splitlines()
    return masked


def _mask_scalar(value: float | dt.date, mask: Mask) -> Any:
    if isinstance(value, int) and value.bit_length() > _MAX_DECIMAL_BITS:
        return value
    text = str(value)
    masked = mask(text)
    return value if masked == text else masked
