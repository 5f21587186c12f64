"""Record which paths a command has created outside the watched directories, so that no removal widens their modes."""

from __future__ import annotations

from functools import cache
from itertools import dropwhile
from typing import TYPE_CHECKING

from pyplay.language.playbook.action_table import traits_of
from pyplay.plan.model.steps import HostPlan, Step, Verdict
from pyplay.recording.worker.attachments import notes_of

if TYPE_CHECKING:
    from pyplay.ledger.observed_files import ObservedChanges
    from pyplay.ledger.resources.model import ResourceId
    from pyplay.plan.model.steps import Plan
    from pyplay.tasks.contract.messages import TaskResult


class CommandFiles:
    """Notes the paths that `plan` has found missing, and that exist when their tasks run after a command."""

    def __init__(self, plan: Plan, changes: ObservedChanges) -> None:
        self._plan = plan
        self._missing = cache(self._missing_after_command)
        self._changes = changes

    def _missing_after_command(self, host: str) -> set[ResourceId]:
        def is_no_command(step: Step) -> bool:
            return not (traits_of(step.action).runs_command and step.verdict in (Verdict.ACTION, Verdict.UNDECIDED))

        steps = dropwhile(is_no_command, self._plan.hosts.get(host, HostPlan()).steps)
        return {resource.id for step in steps for resource in step.resources if resource.before is None}

    def add(self, result: TaskResult) -> None:
        """Note such paths among those that a task has updated."""
        notes = notes_of(result)
        for report in notes.reports if notes else ():
            is_update = report.key.kind == "path" and report.resource.changes and report.resource.before
            if is_update and report.key.id in self._missing(result.host):
                self._changes.created[report.key.scope].append(report.key.identity)
