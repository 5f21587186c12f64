"""Track which replacements an apply has started, and on which hosts it failed. `removals` decides from that."""

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.state.recording.worker.api import TriggerHistory, steps_of
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.state.plan.model.replacements import Replacement
lazy from pyplay.tasks.contract.messages import TaskResult


class ReplacementProgress:
    """Tracks the progress of an apply's replacements, in which a new resource takes the place of an old one.

    Attributes:
        history: What the tasks changed on each host.
        started: The replacements that have started, by host, task address (see `stable_address`) and loop item.
        failed_hosts: The hosts that became unreachable or had a failed task, even a rescued one. There is one
            exception: a task that manages no resource, such as a command, may fail under `ignore_errors`.
    """

    def __init__(self) -> None:
        self.history = TriggerHistory()
        self.started: dict[tuple[str, str, int], Replacement] = {}
        self.failed_hosts: set[str] = set()

    def result_received(self, task: Task, result: TaskResult) -> None:
        """Note the changes of `result`, the replacements that it has started, and whether its host has failed."""
        self.history.add(result.host, steps_of(result))
        is_tolerated = result.ignored and not (task.lifecycle or traits_of(task.resolved_action).may_manage)
        # A `retried` failure only starts its block again, and so counts as none.
        if result.unreachable or (result.failed and not (is_tolerated or result.retried)):
            self.failed_hosts.add(result.host)
        for step in steps_of(result):
            if step.replacement is not None:
                self.started[result.host, stable_address(step.address), step.item] = step.replacement
