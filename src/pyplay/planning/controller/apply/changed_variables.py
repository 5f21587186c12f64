"""Notice the variables that an apply changes outside its tasks' results: in their files, and in the inventory.

A task may write `host_vars` or a file of `vars_files`, or create a machine that a refresh of the inventory then finds.
The plan has used the old values. So the tasks that read those variables run unchecked (see `unplanned`).
"""

from __future__ import annotations

import os
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import CONTROLLER
from pyplay.plan.snapshot.replay import Replay
from pyplay.recording.worker.attachments import steps_of

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.language.playbook.model import Task
    from pyplay.planning.worker.apply.unplanned import UnplannedTasks
    from pyplay.run.project import Project
    from pyplay.scheduler.batch import Batch
    from pyplay.tasks.contract.messages import TaskResult


class ChangedVariables:
    """Tells `unplanned` of the changed variables of `project`, whenever `update` is called."""

    def __init__(self, project: Project, unplanned: UnplannedTasks) -> None:
        self._project = project
        self._unplanned = unplanned
        self._batch: Batch | None = None
        self._may_have_written = False  # whether a task has acted on the controller
        self._is_due = False  # whether the files must be looked at again
        self._before_refresh: dict[str, Any] | None = None

    def batch_made(self, batch: Batch) -> None:
        """Note the next `batch`, whose play may have other files."""
        if self._batch is None or batch.play is not self._batch.play or batch.play.vars_files:
            self._is_due = self._may_have_written
        self._batch = batch

    def task_acted(self, task: Task, result: TaskResult) -> None:
        """Note that `task` may have changed something."""
        action = traits_of(task.resolved_action)
        if action.writes_here or any((step.scope or result.host) == CONTROLLER for step in steps_of(result)):
            self._is_due = self._may_have_written = True

    def refresh_began(self) -> None:
        """Note that the inventory is about to be read again, after a task that may have changed it."""
        self.update()
        self._before_refresh = self._hosts()

    def update(self) -> None:
        """Report what has changed since the last call."""
        if self._before_refresh is not None:
            before, self._before_refresh = self._before_refresh, None
            now = self._hosts()
            for host in now:
                if now[host] != before.get(host, now[host]):
                    self._unplanned.stop_checking(host)
            if now != before:
                self._unplanned.add_variables(now, ("groups", "hostvars"))
        replay = inputs.view()
        if self._is_due and self._batch is not None and isinstance(replay, Replay):
            self._is_due = False
            names: set[str] = set()
            for path in self._paths(self._batch):
                if (planned := replay.planned_content(path)) is not None:
                    names.update(self._names_in(path, planned), self._names_in(path, None))
            if names:
                self._unplanned.add_variables({*self._project.inventory.hosts, *self._batch.hosts}, names)

    def _hosts(self) -> dict[str, Any]:
        """Return all that the inventory says about each host."""
        inventory = self._project.inventory
        return {
            name: [dict(host.vars), *((group.name, dict(group.vars)) for group in inventory.groups_of(host))]
            for name, host in inventory.hosts.items()
        }

    def _paths(self, batch: Batch) -> Iterator[str]:
        if batch.vars_files is not None:
            yield from map(inputs.abspath, batch.vars_files.paths)
        for basedir in {batch.play.basedir, *(files.basedir for files in self._project.inventory.vars_files)}:
            for kind in ("group_vars", "host_vars"):
                for directory, _, names in inputs.walk(inputs.abspath(os.path.join(basedir, kind))):  # noqa: PTH118  # str paths
                    yield from (os.path.join(directory, name) for name in names)  # noqa: PTH118

    def _names_in(self, path: str, content: bytes | None) -> list[str]:
        """Return the variables in `content`, or else in the file `path`. The run itself reports a broken file."""
        with suppress(AuthorError):
            value = load_file(path, vault=self._project.vault, data=content)
            return [name for part in (value if is_list(value) else [value]) if is_map(part) for name in part]
        return []
