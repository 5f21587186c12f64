"""Note what commands have written before a task protects it, so that no removal makes that readable again.

A command may write outside the watched directories. But the plan has seen each path before the command ran.
"""

from __future__ import annotations

from functools import cache
from itertools import dropwhile
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.kept import FOUND
from pyplay.plan.model.steps import HostPlan, Step, Verdict

if TYPE_CHECKING:
    from pyplay.ledger.claims import Report
    from pyplay.ledger.observed_files import ObservedChanges
    from pyplay.ledger.resources.model import Resource, ResourceId
    from pyplay.plan.model.steps import Plan


class CommandFiles:
    """Compares the resources of tasks that follow a command with what `plan` has found."""

    def __init__(self, plan: Plan, changes: ObservedChanges) -> None:
        self._plan = plan
        self._planned = cache(self._planned_after_command)
        self._changes = changes

    def _planned_after_command(self, host: str) -> dict[ResourceId, Resource]:
        def is_no_command(step: Step) -> bool:
            return not (traits_of(step.action).runs_command and step.verdict in (Verdict.ACTION, Verdict.UNDECIDED))

        steps = dropwhile(is_no_command, self._plan.hosts.get(host, HostPlan()).steps)
        resources = (resource for step in steps for resource in step.resources)
        return {each.id: each for each in resources if each.before is None or FOUND in each.kept}

    def revised(self, host: str, report: Report) -> Report:
        """Return `report` with its file as the plan has found it. Note a path that the plan has found missing."""
        resource = report.resource
        planned = self._planned(host).get(report.key.id) if resource.changes else None
        if planned is None:
            return report
        if FOUND in planned.kept:
            return replace(report, resource=replace(resource, kept={**resource.kept, FOUND: planned.kept[FOUND]}))
        if report.key.kind == "path" and resource.before:
            self._changes.created[report.key.scope].append(report.key.identity)
        return report
