"""The directories in which the relative file names of a task are searched."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.playbook.action_table import traits_of

if TYPE_CHECKING:
    from pyplay.playbook.model import Play, Task


def subdirectory(task: Task | None) -> str:
    """Return the role subdirectory in which `first_found` searches files for the module of `task`."""
    return "files" if task is None else traits_of(task.resolved_action).subdir


def search_path(play: Play, task: Task | None) -> tuple[str, ...]:
    """Return the directories where relative file names of `task` are searched, nearest first."""
    if task is None:
        return (play.basedir,)
    role = task.role
    roles = () if role is None else (role.path, *(parent.path for parent in role.parents))
    return tuple(dict.fromkeys((*roles, *task.search_dirs, play.basedir)))
