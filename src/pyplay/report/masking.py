"""Mask secrets in events before any reporter sees them.

Reporters escape text in their own ways (XML, YAML folding, nested JSON), after which a secret can no longer be found.
Values are therefore masked first, once for all reporters.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import fields
from functools import cache
from typing import TYPE_CHECKING, Any, cast

from pyplay.diagnostics.model import Diagnostic
from pyplay.remote.module_utils.no_log import MASK
from pyplay.report.events import Event, Subject, TaskStart
from pyplay.startup.dataclass import replace
from pyplay.templating.secrecy.short import pair_of
from pyplay.templating.secrets import join_fragments
from pyplay.workers.contract.messages import ItemResult, JobReport, TaskResult

if TYPE_CHECKING:
    from collections.abc import Callable

    Mask = Callable[[str], str]

_LONG = 4096  # bits; Python refuses to write longer numbers in decimal


_STRUCTURE = frozenset(
    {
        "time",
        "id",
        "task_id",
        "run",
        "play",
        "task",
        "host",
        "hosts",
        "handlers",
        "stats",
        "action",
        "code",
        "severity",
        "origin",
        "length",
    }
)
"""Fields that reporters count, match or look things up by. `Output` masks these when they are written."""

_PARTS = (Event, Subject, TaskResult, ItemResult, JobReport, Diagnostic)


def masked_event(event: Any, mask: Mask) -> Any:
    """Return a copy of an event or a warning in which no secret can be read; the engine's own values stay intact."""
    if isinstance(event, tuple):
        return tuple(masked(event, mask))
    if not isinstance(event, _PARTS):
        return masked(event, mask)
    if isinstance(event, TaskResult):
        event = event.without_requests()
    changes = {
        name: masked_event(value, mask) for name in _maskable(event.__class__) if (value := getattr(event, name))
    }
    return replace(event, **changes)


@cache
def _maskable(kind: Any) -> tuple[str, ...]:
    kept = _STRUCTURE | {"path"} if kind is TaskStart else _STRUCTURE  # the task's line is read from that file
    return tuple(field.name for field in fields(kind) if field.name not in kept)


def masked(value: Any, mask: Mask) -> Any:
    """Return `value` with all texts in it masked, and the numbers and dates that represent a secret."""
    if isinstance(value, str):
        return mask(value)
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, int | float | dt.date):
        return _scalar(value, mask)
    if isinstance(value, dict):
        members = cast("dict[Any, Any]", value)
        shown = {masked(key, mask): _member(members, key, mask) for key in members}
        return _with_lines(members, shown)
    if (letters := join_fragments(value)) and MASK in mask(letters):
        return [MASK]
    if isinstance(value, list | tuple):
        return [masked(member, mask) for member in cast("list[Any]", value)]
    return value


def _member(members: dict[Any, Any], key: Any, mask: Mask) -> Any:
    """Return one member masked; a short secret is known by its name, which `dict2items` puts under `key`."""
    pair = pair_of(members.get("key") if key == "value" and "key" in members else key, members[key])
    return MASK if pair is not None and mask(pair) == MASK else masked(members[key], mask)


def _with_lines(members: dict[Any, Any], shown: dict[Any, Any]) -> dict[Any, Any]:
    """Rebuild `stdout_lines` and the like from the masked text, since a secret may span several lines."""
    for name, text in members.items():
        masked_text = shown.get(name)  # missing, or another member's, where keys were masked
        if isinstance(text, str) and isinstance(masked_text, str) and text != masked_text:
            lines = f"{name}_lines"
            if lines in shown and members.get(lines) == text.splitlines():
                shown[lines] = masked_text.splitlines()
    return shown


def _scalar(value: float | dt.date, mask: Mask) -> Any:
    if isinstance(value, int) and value.bit_length() > _LONG:
        return value
    text = str(value)
    shown = mask(text)
    return value if shown == text else shown
