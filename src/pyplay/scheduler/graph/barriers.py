"""Dependencies around barriers.

A barrier is a task whose inputs and effects are unknown, such as a shell command. To be safe, it runs after all earlier
tasks and before all later ones.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.scheduler.graph.model import Dependency, Reason
from pyplay.scheduler.graph.units import label_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.language.playbook.model import DependsOn, Task


def barrier_dependencies(
    tasks: Sequence[Task], why: Callable[[Task], str], *, absolute: bool = False
) -> Iterator[Dependency]:
    """Yield dependencies that order each barrier after all earlier tasks and before all later ones.

    `why(task)` returns the reason that the task is a barrier, or "" if it is not one.

    If `absolute` is false, a barrier that is under a `depends_on` only orders the other tasks under the same
    (innermost) `depends_on`. The commands in a block with `depends_on` therefore keep their order without holding up
    other tasks. A task with its own `depends_on` is alone in its group, so it orders nothing.
    """
    last_barrier: dict[DependsOn | None, tuple[Task, str]] = {}
    tasks_since: defaultdict[DependsOn | None, list[Task]] = defaultdict(list)
    for task in tasks:
        groups = (None,) if absolute else (None, *task.depends_on)
        reason = why(task)
        for group in groups:
            if group in last_barrier:
                barrier, detail = last_barrier[group]
                yield Dependency(task, barrier, Reason.BARRIER, barrier.origin, detail)
            if reason and group is groups[-1]:
                detail = f"'{label_of(task)}' is a barrier: {reason}"
                yield from (
                    Dependency(task, earlier, Reason.BARRIER, task.origin, detail)
                    for earlier in tasks_since.pop(group, ())
                )
                last_barrier[group] = task, detail
            else:
                tasks_since[group].append(task)
