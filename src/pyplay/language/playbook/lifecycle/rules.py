"""The parsed `lifecycle` rules of a task, modelled on Terraform's `lifecycle` block.

`parse.py` builds them on the controller, and workers evaluate them. The values are not rendered yet: each may be a
template, which is evaluated per host and loop item.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.action_table import DATA, traits_of
from pyplay.language.playbook.keywords import TASK_FIELDS
from pyplay.language.playbook.workspace import is_template
lazy from pyplay.language.playbook.model import Task

EVENTS = ("before_create", "after_create", "before_update", "after_update", "before_destroy", "after_destroy")
ON_FAILURE = ("halt", "continue", "taint")
FORCE_DESTROY = "force_destroy"
FLAGS = ("prevent_destroy", "destroy", "create_before_destroy", FORCE_DESTROY)
TRIGGERED_BY = "replace_triggered_by"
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
    """All lifecycle rules of one task. None means that a rule is not set. `places` holds each rule's location."""

    prevent_destroy: Any = None
    destroy: Any = None
    create_before_destroy: Any = None
    force_destroy: Any = None
    replace_triggered_by: Any = None
    ignore_changes: Any = None
    precondition: tuple[Check, ...] = ()
    postcondition: tuple[Check, ...] = ()
    action_trigger: tuple[Trigger, ...] = ()
    places: Mapping[str, Origin | None] = field(default_factory=dict[str, "Origin | None"])
    own: frozenset[str] = frozenset()  # the rules written on the task itself

    @property
    def conditions(self) -> list[Any]:
        """All conditions in the rules. They are Jinja expressions, written without `{{ }}`."""
        checks = [check.condition for check in (*self.precondition, *self.postcondition)]
        return checks + [condition for trigger in self.action_trigger for condition in trigger.condition or ()]

    @property
    def values(self) -> list[Any]:
        """All values that may be templates, apart from the conditions and the actions."""
        return [
            *(getattr(self, name) for name in (*FLAGS, TRIGGERED_BY, "ignore_changes")),
            *(check.error_message for check in (*self.precondition, *self.postcondition)),
            *([trigger.events, trigger.on_failure] for trigger in self.action_trigger),
        ]

    @property
    def actions(self) -> list[Task]:
        """The tasks of all triggers."""
        return [action for trigger in self.action_trigger for action in trigger.actions]


@dataclass(frozen=True, slots=True)
class Reference:
    """One entry of `replace_triggered_by`. It names a task, and optionally a loop item or an attribute."""

    task: str
    item: Any = None
    attribute: str = ""


def reference_of(value: Any, origin: Origin | None) -> Reference:
    """Parse one entry of `replace_triggered_by`. Raises PlaybookError if it is malformed."""
    parts = value if is_map(value) else {"task": value}
    are_strings = isinstance(parts.get("task"), str) and isinstance(parts.get("attribute", ""), str)
    if not are_strings or parts.keys() - {"task", "item", "attribute"}:
        hint = f"write the name or id of a task, or {{task: NAME, item: ITEM, attribute: NAME}}; {DATA} holds a value"
        raise PlaybookError.of("bad-lifecycle", f"'{TRIGGERED_BY}' takes tasks", origin_of(value) or origin, help=hint)
    return Reference(**parts)


def literal_references(task: Task) -> list[Reference]:
    """Return the entries of the task's `replace_triggered_by` whose task name is not a template."""
    raw = task.lifecycle and task.lifecycle.replace_triggered_by
    entries = raw if is_list(raw) else [raw] if raw else []
    references = (reference_of(entry, None) for entry in entries)
    return [reference for reference in references if not is_template(reference.task)]


def asks_for_replacement(task: Task) -> bool:
    """Whether the task's old resource is removed when the task starts to manage a different one.

    An example is a `copy` task whose `dest` was edited. A task opts in by having `lifecycle` or an id. Playbooks
    written for Ansible have neither, so their behaviour does not change.
    """
    return bool(task.lifecycle or task.own_id or "pyplay_id" in task.vars)


def check_recordable(action: Task) -> None:
    """Raise PlaybookError if the task `action` cannot run without its playbook.

    Actions that run when a resource is destroyed are stored in the ledger, pyplay's database, and are run from there.
    """
    row = traits_of(action.resolved_action)
    used = [f"'{keyword.name}'" for keyword in TASK_FIELDS if keyword.needs_playbook and getattr(action, keyword.field)]
    if any(option in action.args for option in row.local_file) and not action.args.get("remote_src"):
        used.append("a file on the controller")
    if (not row.contacts_host and row.name != "fail") or is_template(action.action):
        used.append(action.action)
    if used:
        message = f"a destroy action runs without its playbook, so it cannot use {used[0]}"
        raise PlaybookError.of(
            "bad-lifecycle", message, action.origin, help="use plain module calls, such as command or uri"
        )


def option_path(text: Any) -> tuple[Any, ...] | None:
    """Split an entry of `ignore_changes` into the option and the keys inside it. Return None if it is malformed.

    For example, `groups[0]` becomes `("groups", 0)`, and `labels.app` becomes `("labels", "app")`.
    """
    match = _OPTION.match(text) if isinstance(text, str) else None
    path: list[Any] = [match[0]] if match else []
    while match is not None and match.end() < len(text):
        match = _MEMBER.match(text, match.end())
        if match is not None:
            path.append(int(match[1]) if match[1] else match[match.lastindex or 0])
    return None if match is None else tuple(path)
