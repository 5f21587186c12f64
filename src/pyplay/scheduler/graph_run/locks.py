"""Locks that keep the graph strategy from changing one resource with two tasks at the same time.

The graph's edges only order the tasks of one host. A lock is keyed by machine and resource, so it also covers different
hosts that share a machine, for example through `delegate_to`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.footprint import PACKAGES
from pyplay.scheduler.graph.footprints import footprint_of
from pyplay.scheduler.graph.preview import Preview
from pyplay.scheduler.graph.slots import SlotRequest
from pyplay.scheduler.graph.variables import HERE

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.language.playbook.model import Task
    from pyplay.scheduler.graph.analysis import HostGroup
    from pyplay.scheduler.graph.variables import PlayVariables


class Locks:
    """Computes the locks for the tasks of one stage, which is a part of a play that runs as one graph (see `stages`).

    `changing` holds the names of the variables that the stage's tasks set. `finishes` returns whether a task's module
    is marked `finish`, which means that it must not be interrupted. A task with such a module may also need the lock on
    the package database.
    """

    def __init__(self, variables: PlayVariables, changing: set[str], finishes: Callable[[Task], bool]) -> None:
        self._variables, self._changing, self._finishes = variables, changing, finishes
        self._databases: dict[Task, str] = {}

    def claims(self, task: Task, host: str, group: HostGroup) -> list[SlotRequest]:
        """Return the locks that `task` holds while it runs for `host`."""
        if task not in self._databases:
            footprint = footprint_of(task)
            self._databases[task] = footprint.database or (
                PACKAGES if not footprint.independent and self._finishes(task) else ""
            )
        keys = {use.key for use in group.uses[task] if use.writes and not use.assumed}
        if self._databases[task]:
            keys.add((self._databases[task],))
        return (
            [SlotRequest((machine, key), 1) for machine in self._machines(task, host) for key in keys] if keys else []
        )

    def _machines(self, task: Task, host: str) -> set[str | None]:
        """Return the machines on which `task` may run for `host`, taking `delegate_to` into account."""
        names = Preview(self._variables, host, self._changing).texts(task.delegate_to, task) if task.delegate_to else ()
        return {self._machine(name, task) for name in names or (host,)}

    def _machine(self, name: str, task: Task) -> str | None:
        is_controller = name in LOCALHOST_NAMES or task.connection == "local"
        return HERE if is_controller else self._variables.machines.get(name, name)
