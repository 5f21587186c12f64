"""The directories in which a task searches for files that it names by a relative path."""

from pyplay.language.playbook.action_table import traits_of
lazy from pyplay.language.playbook.model import Play, Task


def subdirectory(task: Task | None) -> str:
    """Return the role subdirectory, such as `templates`, that the `first_found` lookup searches for `task`."""
    return "files" if task is None else traits_of(task.resolved_action).subdir


def search_path(play: Play, task: Task | None) -> tuple[str, ...]:
    """Return the directories in which `task` searches for relative paths, nearest first."""
    if task is None:
        return (play.basedir,)
    return tuple(dict.fromkeys((*task.role_paths, *task.search_dirs, play.basedir)))
