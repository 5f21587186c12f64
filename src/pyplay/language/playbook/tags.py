"""Decide which tasks `--tags` and `--skip-tags` select.

A task tagged `always` runs unless it is skipped explicitly. A task tagged `never` runs only if one of its tags is
requested. On the command line, `all`, `tagged` and `untagged` select whole groups of tasks.

Source: the Ansible documentation, "Tags".
"""

from collections.abc import Collection, Iterable

ALL, ALWAYS, NEVER, TAGGED, UNTAGGED = "all", "always", "never", "tagged", "untagged"


def split_tags(values: Iterable[object]) -> list[str]:
    """Return the individual tags in `values`, splitting on commas."""
    return [part for value in values for part in (word.strip() for word in str(value).split(",")) if part]


def matches(tags: Iterable[object], only: Collection[str], skip: Collection[str]) -> bool:
    """Whether a task that has these `tags` runs.

    `only` is the value of `--tags`, where empty means all tasks. `skip` is the value of `--skip-tags`.
    """
    task_tags = set(map(str, tags)) or {UNTAGGED}
    return _is_selected(task_tags, only) and not _is_skipped(task_tags, skip)


def _is_selected(task_tags: set[str], only: Collection[str]) -> bool:
    if not only:
        only = (ALL,)
    if ALWAYS in task_tags or not task_tags.isdisjoint(only):
        return True
    if ALL in only and NEVER not in task_tags:
        return True
    return TAGGED in only and task_tags != {UNTAGGED} and NEVER not in task_tags


def _is_skipped(task_tags: set[str], skip: Collection[str]) -> bool:
    if not skip:
        return False
    if ALL in skip:
        return ALWAYS not in task_tags or ALWAYS in skip
    return not task_tags.isdisjoint(skip) or (TAGGED in skip and task_tags != {UNTAGGED})
