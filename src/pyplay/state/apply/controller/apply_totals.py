"""Count the changes and actions of an apply, for the last line of its summary."""

from collections import Counter

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.model import Change, Resource
from pyplay.state.plan.model.steps import Step, Verdict
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.state.plan.model.approvals import Approvals
lazy from pyplay.tasks.contract.messages import TaskResult


class ApplyTotals:
    """The totals of an apply. `approvals` finds the planned steps of a task.

    Attributes:
        changes: The number of resources, by what has happened to them.
        actions: The number of actions that have run, such as commands.
        failed_actions: The number of actions of an `action_trigger` that failed.
        successors: By host, the number of resources that `create_before_destroy` has created.
    """

    def __init__(self, approvals: Approvals) -> None:
        self._approvals = approvals
        self.changes: Counter[Change] = Counter()
        self.actions = 0
        self.failed_actions = 0
        self.successors: Counter[str] = Counter()
        self._first_reporters: dict[int, str] = {}  # the first host that reported a change, by the change's hash

    def add(self, task: Task, result: TaskResult, step: Step) -> None:
        """Count `step`, which is one of the steps of `result`."""
        self._count_changes(result.host, step)
        self._count_actions(task, result, step)

    def _count_changes(self, host: str, step: Step) -> None:
        # Under `create_before_destroy`, the old resource is removed later, if at all. So only the new one counts here.
        removes_later = step.replacement is not None and step.replacement.change is Change.CREATE_THEN_REMOVE
        for resource in step.resources:
            if not self._is_duplicate(host, step, resource):
                change = resource.change if removes_later else _outcome_of(step, resource)
                self.changes[change] += 1
        if removes_later:
            successors = (each for each in step.resources if step.change_of(each) is Change.CREATE_THEN_REMOVE)
            self.successors[host] += sum(successor.change is Change.CREATE for successor in successors)

    def _count_actions(self, task: Task, result: TaskResult, step: Step) -> None:
        has_failed = is_failed_trigger(task, step)
        if has_failed:
            self.failed_actions += 1
        if step.replacement is None:
            planned = self._approvals.own_steps(result.host, step.address, step.item)
            is_counted = result.changed or not any(each.harmless for each in planned)  # as in the plan's totals
            if (is_counted and is_performed_action(task, result, step)) or has_failed:
                self.actions += 1
        elif step.replacement.removes_first:
            self.actions += step.replacement.actions

    def _is_duplicate(self, host: str, step: Step, resource: Resource) -> bool:
        """Whether another host has already reported this change in the same task.

        If several hosts delegate a task to one machine at the same time, each may find the resource missing.
        """
        if not resource.changes:
            return False
        change = hash((resource.endpoint or step.scope or host, resource.id, resource.change, step.address))
        return self._first_reporters.setdefault(change, host) != host


def is_performed_action(task: Task, result: TaskResult, step: Step) -> bool:
    """Whether `step` is an action that has really run. Check mode and `changed_when` only report a change."""
    if step.verdict is not Verdict.ACTION or result.check_mode:
        return False
    if task.changed_when and step.address == task.address and traits_of(task.resolved_action).may_manage:
        return any(call.changed for call in step.calls)  # the module itself must have reported a change
    return True


def _outcome_of(step: Step, resource: Resource) -> Change:
    """Return what has happened to a resource. A replacement whose new resource was not made is only a removal."""
    change = step.change_of(resource)
    return Change.REMOVE if change is Change.REPLACE and resource.after is None else change


def is_failed_trigger(task: Task, step: Step) -> bool:
    """Whether `step` is an action of the `action_trigger` of `task`, and has failed."""
    return bool(task.lifecycle) and step.verdict is Verdict.FAILURE and step.address != task.address
