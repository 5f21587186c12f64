"""Go through the tasks of blocks in the order in which they are written, without running them.

Everything that examines a play without a host uses this walk. Listings and resume use it as it is. The checks before
a run (`run/checks/plays.py`) and `include_walk.py`, which follows includes, are subclasses of `Visitor`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pyplay.language.playbook.model import Block, Task


class Position(NamedTuple):
    """Where a task stands.

    Attributes:
        certain: Whether every run gets there. A `rescue` section is never certain; a visitor may know more reasons.
        rescued: Whether a `rescue` handles the task's failure.
        cleanup: Whether the task is in a `rescue` or `always` section.
    """

    certain: bool = True
    rescued: bool = False
    cleanup: bool = False


_START = Position()


class Visitor:
    """Walks through blocks. A subclass may leave tasks out, and lead the walk into the tasks that a task brings in."""

    ends_of_roles = False  # whether to visit the tasks that `marks_end_of_role` recognizes

    def walk(self, items: Iterable[Task | Block], position: Position = _START) -> Iterator[tuple[Task, Position]]:
        """Yield each task with its position: of each block the tasks, then `rescue`, then `always`."""
        for item in items:
            if isinstance(item, Block):
                yield from self.walk(item.tasks, position._replace(rescued=True) if item.rescue else position)
                if item.guarded:
                    yield from self.walk(item.rescue, position._replace(certain=False, cleanup=True))
                    yield from self.walk(item.always, position._replace(cleanup=True))
            elif self.ends_of_roles or not marks_end_of_role(item):
                yield from self.visit(item, position)

    def visit(self, task: Task, position: Position) -> Iterable[tuple[Task, Position]]:
        """Return what the walk yields for `task`."""
        return ((task, position),)


class WithEndsOfRoles(Visitor):
    """Also visits the task that marks the end of a role. It is all that there is of a role without tasks."""

    ends_of_roles = True


class AsWritten(Visitor):
    """Visits the tasks of a block that loops or retries, in place of the include that stands for it."""

    def visit(self, task: Task, position: Position) -> Iterable[tuple[Task, Position]]:
        """Return `task`, or the tasks of its block."""
        return ((task, position),) if task.body is None else self.walk([task.body], position)


walk = Visitor().walk


def tasks_of(items: Iterable[Task | Block]) -> list[Task]:
    """Return all tasks, at any depth."""
    return [task for task, _ in walk(items)]


def marks_end_of_role(item: Task | Block) -> bool:
    """Whether `item` is the internal `meta` task that the compiler adds after a role. It never runs."""
    return not isinstance(item, Block) and item.implicit and item.args.get("_raw_params") != "flush_handlers"
