"""List a project's tasks for a prune: those that the plan has loaded, and those behind the includes that it skipped.

A skipped `include_tasks: web.yml` loads nothing, but the tasks of `web.yml` may still declare their resources. So the
file is read here, without running it. That is impossible if its name is a template.
"""

from __future__ import annotations

from typing import NamedTuple

from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.compile import compile_handlers, role_handlers
from pyplay.language.playbook.include_walk import IncludeWalk
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.language.playbook.walk import tasks_of
from pyplay.state.recording.api import project_reads
lazy from pyplay.run.project import Project

INCLUDES = (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


class Include(NamedTuple):
    """The stable address of an include, and the address of the file or role that it has loaded."""

    address: str
    content: str


class LoadedTasks:
    """The tasks that a plan has loaded. Create it before an `IncludeReader` loads more."""

    def __init__(self, project: Project) -> None:
        loader = project.loader
        self.tasks = [task for task in loader.tasks.values() if not task.implicit]
        sections = (*map(compile_handlers, loader.plays.values()), *map(role_handlers, loader.roles.values()))
        self.handlers = dict.fromkeys(task for blocks in sections for task in tasks_of(blocks))
        self.addresses = {stable_address(task.address) for task in self.tasks}
        self.includes = {stable_address(task.address) for task in self.tasks if task.kind in INCLUDES}
        self.reads = set(project_reads(project))  # those that have decided which tasks the project has
        self.roles = list(loader.roles.values())
        self._in_rescue = {stable_address(task.address): task.address for task in self.tasks if task.in_rescue}

    def rescue_of(self, address: str) -> str:
        """Return the address of the task of a `rescue` section that is at `address` or includes it, or ""."""
        return self._in_rescue.get(Address(stable_address(address)).nearest(self._in_rescue), "")

    def include_of(self, address: str) -> Include | None:
        """Return the innermost include around `address`."""
        if not self.includes:
            return None
        for inner in Address(address).lineage():
            # `stable_address` drops the loop item of an include only if a separator follows it.
            include = Address(stable_address(Address(inner).parent.prefix)).parent.text
            if include in self.includes:
                return Include(include, inner)
        return None


class IncludeReader:
    """Loads the tasks of includes without running them. `unread` has those whose tasks cannot be determined."""

    def __init__(self, project: Project) -> None:
        # This walk renders no template. The variables that would name the file are the very ones in doubt.
        self._walk = IncludeWalk(project.loader)
        self._walked: set[Task] = set()
        self.unread = self._walk.unread

    def with_included(self, task: Task) -> list[Task]:
        """Return `task`, followed by the tasks that it includes at any depth.

        The ledger may have recorded those tasks under other addresses.
        """
        if task not in self._walked:
            self._walked.update(inner for inner, _ in self._walk.walk([task]))
        return self._walk.with_included(task)
