"""The lifecycle rules of a task. Values are raw: each may be a template, evaluated per host and loop item."""

from __future__ import annotations

import re
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Task

EVENTS = ("before_create", "after_create", "before_update", "after_update")
ON_FAILURE = ("halt", "continue", "taint")
FLAGS = ("prevent_destroy", "destroy")
EVERYTHING = "all"

_OPTION = re.compile(r"[A-Za-z_]\w*")
_MEMBER = re.compile(r"""\[(\d+)\]|\["([^"]*)"\]|\['([^']*)'\]|\.(\w+)""")


@dataclass(frozen=True, slots=True)
class Check:
    """A precondition or postcondition."""

    condition: Any
    error_message: Any
    origin: Origin | None


@dataclass(frozen=True, slots=True, kw_only=True)
class Trigger:
    """Tasks that run in order when one of `events` happens and `condition` holds."""

    events: Any
    condition: Any
    actions: tuple[Task, ...]
    on_failure: Any


@dataclass(frozen=True, slots=True, kw_only=True)
class Rules:
    """All rules of one task. None means that a flag is not set; `places` says where each rule stands."""

    prevent_destroy: Any = None
    destroy: Any = None
    ignore_changes: Any = None
    precondition: tuple[Check, ...] = ()
    postcondition: tuple[Check, ...] = ()
    action_trigger: tuple[Trigger, ...] = ()
    places: Mapping[str, Origin | None] = field(default_factory=dict[str, "Origin | None"])


def option_path(text: Any) -> tuple[Any, ...] | None:
    """Return the option and the keys within it that an entry of `ignore_changes` names; None if it is malformed."""
    match = _OPTION.match(text) if isinstance(text, str) else None
    path: list[Any] = [match[0]] if match else []
    while match is not None and match.end() < len(text):
        match = _MEMBER.match(text, match.end())
        if match is not None:
            path.append(int(match[1]) if match[1] else match[match.lastindex or 0])
    return None if match is None else tuple(path)
