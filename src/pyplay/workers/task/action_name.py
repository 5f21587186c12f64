"""Tasks that name their module by a template: `action: "{{ ansible_facts.pkg_mgr }} name=x"`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import PlaybookError
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.builtin import resolve_action
from pyplay.source.text import origin_of
from pyplay.startup.dataclass import replace
from pyplay.variables.trust import resolve_tracking_data

if TYPE_CHECKING:
    from pyplay.playbook.model import Task
    from pyplay.templating.templar import Templar
    from pyplay.workers.task.module_defaults import ModuleNames


def resolved(task: Task, templar: Templar, names: ModuleNames) -> tuple[Task, bool]:
    """Return `task` with the name of its module rendered for one host and item, and whether data went into it.

    Raises PlaybookError if the name is invalid or the action must be known at parse time. It does so too if a host may
    have chosen the name and the action acts on the controller. Templating errors propagate.
    """
    value, untrusted = resolve_tracking_data(task.action, templar)
    origin = origin_of(task.action) or task.origin
    if not isinstance(value, str) or not value.strip():
        raise PlaybookError.of("action-name", f"action is not a module name: {value!r}", origin)
    name = value.strip()
    full = resolve_action(name)
    traits = traits_of(full)
    if traits.statement:
        raise PlaybookError.of(
            "action-name", f"'{name}' cannot be named by a template", origin,
            help=f"use '{name}:' as the task's key, and put templates in its arguments",
        )  # fmt: skip
    named = replace(task, action=name, resolved_action=full)
    if untrusted and ((traits.file and not traits.harmless) or names.action_plugin(named)):
        raise PlaybookError.of(
            "action-name", f"'{name}' runs on the controller, but its name came from a result", origin,
            help=f"use '{name}:' as the task's key, and 'when' to select the hosts that need it",
        )  # fmt: skip
    return named, untrusted
