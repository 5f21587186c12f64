"""Warn about blocks that loop or retry, and do something else than they seem to."""

from collections.abc import Sequence
from typing import Any

from pyplay.base.source.text import SourceMap
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.mentions import variables_in
from pyplay.language.playbook.parallel import registered_names
from pyplay.language.playbook.workspace import Workspace
lazy from pyplay.language.playbook.model import Task


def warn_if_misleading(
    workspace: Workspace, include: Task, raw: SourceMap, when: Sequence[Any], tasks: Sequence[Task]
) -> None:
    """Warn about the block `raw`, for which `include` stands. `when` is its own, and `tasks` are all that it has."""
    if include.loop is None and raw.get("rescue"):
        workspace.warn(
            "rescue-after-retries", "this 'rescue' runs once, after the last attempt, and not between attempts",
            raw.key_origins.get("rescue"), length=len("rescue"),
            hint="to recover between attempts, move the tasks and the 'rescue' into an inner block, and end that "
            "'rescue' with 'fail'; to run it after the last attempt, move it to a block around this one",
        )  # fmt: skip
    if include.loop is not None and (names := variables_in(when) & _names_set_by(tasks)):
        workspace.warn(
            "when-before-items",
            f"this 'when' is judged for all items before the first one runs, so it never sees the '{min(names)}' "
            "that the block sets",
            raw.key_origins.get("when"), length=len("when"),
            hint="move the tasks and the 'when' into an inner block, or end the loop with 'loop_control.break_when'",
        )  # fmt: skip


def _names_set_by(tasks: Sequence[Task]) -> set[str]:
    names = set[str]()
    for task in tasks:
        names |= registered_names(task)
        if traits_of(task.resolved_action).is_set_fact:
            names.update(map(str, task.args))
    return names
