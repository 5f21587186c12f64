"""Order the tasks that touch the same thing on their machine. `language.playbook.uses` says what each touches."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.language.playbook.uses import KeyTree
from pyplay.scheduler.graph.model import Dependency, Reason

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from pyplay.language.playbook.model import Task
    from pyplay.language.playbook.uses import Use


def resource_dependencies(tasks: Sequence[Task], uses: Mapping[Task, Sequence[Use]]) -> Iterator[Dependency]:
    """Yield dependencies that keep two tasks in order if both touch something and one of them changes it."""
    all_uses = [(task, use) for task in tasks for use in uses[task]]
    exact = [(task, use) for task, use in all_uses if not use.assumed]
    yield from _conflicts(exact, Reason.RESOURCE, "{}")
    if len(exact) < len(all_uses):
        yield from _conflicts(all_uses, Reason.BARRIER, "both may touch {}")


def _conflicts(uses: Iterable[tuple[Task, Use]], reason: Reason, detail: str) -> Iterator[Dependency]:
    root = KeyTree()
    for task, use in uses:
        for other, only_parent in dict.fromkeys(root.record(task, use)):
            if other is task:
                continue
            if only_parent:
                yield Dependency(task, other, Reason.ORDER, use.origin, "it may create a parent directory")
            else:
                name = "(hidden by no_log)" if task.no_log or other.no_log else use.name
                yield Dependency(task, other, reason, use.origin, detail.format(name))
