"""Locks by machine and resource. Edges order the tasks of one host; locks also part hosts that share a machine."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.graph.kinds import PACKAGES, kind_of
from pyplay.graph.preview import Preview
from pyplay.graph.slots import Claim
from pyplay.inventory.model import LOCALHOST_NAMES

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.graph.analysis import HostGroup
    from pyplay.graph.variables import PlayVariables
    from pyplay.playbook.model import Task

_HERE = "localhost"


class Locks:
    """The locks of one stage. `finishes` says whether the module of a task is marked `finish`."""

    def __init__(self, variables: PlayVariables, changing: set[str], finishes: Callable[[Task], bool]) -> None:
        self._variables, self._changing, self._finishes = variables, changing, finishes
        self._connections = dict(zip(variables.hosts, variables.values("ansible_connection"), strict=True))
        self._databases: dict[Task, str] = {}

    def claims(self, task: Task, host: str, group: HostGroup) -> list[Claim]:
        """Return the locks that `task` holds while it runs for `host`."""
        if task not in self._databases:
            kind = kind_of(task)
            self._databases[task] = kind.database or (PACKAGES if not kind.independent and self._finishes(task) else "")
        keys = {use.key for use in group.uses[task] if use.writes and not use.assumed}
        if self._databases[task]:
            keys.add((self._databases[task],))
        return [Claim((machine, key), 1) for machine in self._machines(task, host) for key in keys] if keys else []

    def _machines(self, task: Task, host: str) -> Sequence[str]:
        names = Preview(self._variables, host, self._changing).texts(task.delegate_to, task) if task.delegate_to else ()
        return list({_HERE if self._is_here(name, task) else name for name in names or (host,)})

    def _is_here(self, name: str, task: Task) -> bool:
        return name in LOCALHOST_NAMES or "local" in (self._connections.get(name), task.connection)
