"""Mark the reports of resources that an earlier task of the same apply, such as a command, has already written to.

The state that such a report calls "before" is not the state before the apply. A rollback must not restore it, and a
removal must not make its content readable again. A command may write outside the watched directories, so the report is
compared with the plan, which saw each path before any command ran.
"""

from functools import cache
from itertools import dropwhile

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.claims import Report, own_attributes
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import Resource, ResourceId
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import HostPlan, Plan, Step, Verdict
lazy from pyplay.ledger.observed_files import ObservedChanges


class CommandFiles:
    """Compares the resources of tasks that follow a command with what `plan` has found."""

    def __init__(self, plan: Plan, changes: ObservedChanges) -> None:
        self._plan = plan
        self._planned = cache(self._planned_after_command)
        self._first_seen = cache(self._first_observations)
        self._changes = changes

    def _planned_after_command(self, host: str) -> dict[ResourceId, Resource]:
        """Return the resources of the steps from the first command on that were missing, or have `found` undo data."""

        def is_no_command(step: Step) -> bool:
            return not (traits_of(step.action).runs_command and step.verdict in (Verdict.ACTION, Verdict.UNDECIDED))

        steps = dropwhile(is_no_command, self._plan.hosts.get(host, HostPlan()).steps)
        resources = (resource for step in steps for resource in step.resources)
        return {each.id: each for each in resources if each.before is None or "found" in each.undo_data}

    def _first_observations(self, host: str) -> dict[Key, Resource]:
        """Return each resource as the first step that names it found it."""
        steps = reversed(self._plan.hosts.get(host, HostPlan()).steps)
        return {key_of(host, step, each): each for step in steps for each in (*step.outlook.preview, *step.managed)}

    def _is_interim(self, host: str, report: Report) -> bool:
        """Whether the task of `report` changed a resource that was no longer as the plan found it."""
        if not report.resource.changes or (planned := self._first_seen(host).get(report.key)) is None:
            return False
        seen, found = own_attributes(planned.before), report.resource.before
        if seen is None or found is None:
            return (seen is None) != (found is None)
        return any(found.get(name, value) != value for name, value in seen.items())

    def revised(self, host: str, report: Report) -> Report:
        """Return `report` with its file as the plan has found it. Note a path that the plan has found missing."""
        if self._is_interim(host, report):
            report = replace(
                report, resource=replace(report.resource, undo_data={**report.resource.undo_data, "interim": True})
            )
        resource = report.resource
        planned = self._planned(host).get(report.key.id) if resource.changes else None
        if planned is None:
            return report
        if "found" in planned.undo_data:
            return replace(
                report,
                resource=replace(resource, undo_data={**resource.undo_data, "found": planned.undo_data["found"]}),
            )
        if report.key.kind == "path" and resource.before:
            self._changes.created[report.key.scope].append(report.key.identity)
        return report
