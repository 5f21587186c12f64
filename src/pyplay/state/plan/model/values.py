"""Values in the form that a plan stores: plain data, with `Pending` for values that only the apply will know.

An apply checks a task's arguments against the planned ones. If the plan has `{dest: /etc/motd, content: Pending}`, any
content with the known parts of that text agrees with it, but no other `dest`. Both sides go through `to_stored` first,
so that a tuple equals a list, and a date its text. That loses types on purpose; `codec` is what keeps them.
"""

from __future__ import annotations

import datetime as dt
import re
from typing import Any, cast

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.templating.unknowns.value import AFTER_APPLY, Unknown
from pyplay.state.plan.model.traits import TEMPORARY_PATH
from pyplay.tasks.contract.value_types import JSON_SCALARS

# The placeholder of a whole `{% if %}` has a line of its own, although the block may turn out to be empty.
_PLACEHOLDER = re.compile(rf"{re.escape(AFTER_APPLY)}(?:\r?\n|\r)?|{re.escape(TEMPORARY_PATH)}")
_ABSENT = sentinel("_ABSENT")


@dataclass(frozen=True, slots=True)
class Pending:
    """The stored form of an unknown value. `reason` says what it depends on; `text` shows its known parts."""

    reason: str
    text: str


def to_stored(value: Any) -> Any:
    """Return `value` in the form that a plan stores: JSON data, with `Pending` in place of unknown values."""
    if isinstance(value, str):
        return str.__str__(value)
    if isinstance(value, Unknown):
        return Pending(value.reason, value.text)
    if is_map(value):
        return {
            str.__str__(str(key)): element if element.__class__ in JSON_SCALARS else to_stored(element)
            for key, element in value.items()
        }
    if isinstance(value, (list, tuple)):
        return [to_stored(element) for element in cast("list[Any]", value)]
    if isinstance(value, (dt.date, dt.time)):
        return value.isoformat()
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    return value if value is None or isinstance(value, (int, float)) else str(value)


def is_known(value: object) -> bool:
    """Whether `value` contains no `Pending` at any depth."""
    if isinstance(value, (str, int)):
        return True
    if is_map(value):
        return all(map(is_known, value.values()))
    if is_list(value):
        return all(map(is_known, value))
    return not isinstance(value, Pending)


def may_become(partial_text: str, text: str) -> bool:
    """Whether `partial_text` equals `text` for some values of its placeholders. Final newlines are ignored."""
    first, *others = _PLACEHOLDER.split(partial_text.rstrip("\r\n"))
    if not others:
        return text.rstrip("\r\n") == first
    if not text.startswith(first):
        return False
    *middle, last = others
    position = len(first)
    for known_text in middle:
        position = text.find(known_text, position)
        if position < 0:
            return False
        position += len(known_text)
    return text[position:].rstrip("\r\n").endswith(last)


def agrees(planned: object, actual: object) -> bool:
    """Whether `actual` matches `planned`.

    A `Pending` matches a text that has its known parts, any other value, and also a value removed by `omit`.
    """
    if isinstance(planned, Pending):
        return not isinstance(actual, str) or may_become(planned.text, actual)
    if is_map(planned) and is_map(actual):
        return not differences(planned, actual)
    if is_list(planned) and is_list(actual):
        if len(planned) == len(actual):
            return all(map(agrees, planned, actual, strict=True))
        omitted = len(planned) - len(actual)  # only an unknown element can have turned out to be `omit`
        return 0 < omitted <= sum(isinstance(element, Pending) for element in planned)
    return planned == actual


def differences(planned: Any, actual: Any) -> list[str]:
    """Return the keys under which the mapping `actual` does not agree with the mapping `planned`."""
    if planned == actual:
        return []
    return [key for key in {**planned, **actual} if not agrees(planned.get(key, _ABSENT), actual.get(key, _ABSENT))]
