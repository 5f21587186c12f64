"""Observe an apply (the run that carries out a plan) in the controller, and count what it does on each host.

An apply is an ordinary run with `Applier` as its observer. Afterwards, `cli` reads the applier to print the summary and
to decide which replaced resources may be removed. A *step* is the plan's entry for one task or loop item on one host.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from functools import cached_property
from typing import TYPE_CHECKING

from pyplay.engine.context import Observer
from pyplay.engine.planning.unplanned import UnplannedTasks
from pyplay.plan.approvals import stable_address
from pyplay.plan.model import HostStatus, Plan, Step, Verdict
from pyplay.plan.replacements.history import History
from pyplay.playbook.action_table import traits_of
from pyplay.resources.model import Change

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.engine.iterator import PlayIterator
    from pyplay.plan.replacements.model import Replacement
    from pyplay.playbook.model import Task
    from pyplay.resources.model import Resource
    from pyplay.workers.contract.messages import Round, TaskResult


class ReplacementProgress:
    """Tracks the progress of an apply's replacements, in which a new resource takes the place of an old one.

    Attributes:
        history: What the tasks changed on each host.
        started: The replacements that have started, by host, task address (see `stable_address`) and loop item.
        failed_hosts: The hosts that became unreachable or had a failed task, even a rescued one. There is one
            exception: a task that manages no resource, such as a command, may fail under `ignore_errors`.
    """

    def __init__(self) -> None:
        self.history = History()
        self.started: dict[tuple[str, str, int], Replacement] = {}
        self.failed_hosts: set[str] = set()

    def result_received(self, task: Task, result: TaskResult) -> None:
        """Process a result."""
        self.history.add(result.host, result.steps)
        if result.unreachable or (
            result.failed and (task.lifecycle or traits_of(task.resolved_action).may_manage or not result.ignored)
        ):
            self.failed_hosts.add(result.host)
        for step in result.steps:
            if step.replacement is not None:
                self.started[result.host, stable_address(step.address), step.item] = step.replacement


class Applier(Observer):
    """Observes the apply of `plan`.

    `contradicted` maps each host that no longer matched the plan to the result that stopped it.
    """

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.changes: Counter[Change] = Counter()
        self.actions = 0
        self.replacing = ReplacementProgress() if any(plan.replacements) else None
        self.unplanned = UnplannedTasks(plan)
        self.contradicted: dict[str, TaskResult] = {}
        self._first_reporters: dict[int, str] = {}  # the first host that reported a change, by the change's hash
        self._done: defaultdict[str, Counter[str]] = defaultdict(Counter)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return `rounds`, annotated with the tasks and variables that the plan could not predict."""
        del iterator
        return self.unplanned.rounds(task, rounds)

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Record the handlers that were notified by a task that the plan could not predict."""
        self.unplanned.notified(result, handlers)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Count the steps of a result."""
        del iterator
        self.unplanned.result_received(task, result)
        planned = self.plan.hosts.get(result.host)
        if result.halts and (planned is None or planned.status is HostStatus.PLANNED):
            self.contradicted[result.host] = result
        if self.replacing is not None:
            self.replacing.result_received(task, result)
        for step in result.steps:
            # The old resource is removed later, if at all, so count only the change to the new resource.
            removes_later = step.replacement and step.replacement.change is Change.CREATE_THEN_REMOVE
            self.changes.update(
                resource.change if removes_later else step.change_of(resource)
                for resource in step.resources
                if not self._is_duplicate(result.host, step, resource)
            )
            if step.replacement is None:
                self.actions += step.verdict is Verdict.ACTION
            elif step.replacement.removes_first:
                self.actions += step.replacement.actions
            ran = result.ignored if step.verdict is Verdict.FAILURE else not step.open_ended
            self._done[result.host][stable_address(step.address)] += ran

    def _is_duplicate(self, host: str, step: Step, resource: Resource) -> bool:
        """Whether another host has already reported this change in the same task.

        If several hosts delegate a task to one machine at the same time, each may find the resource missing.
        """
        if not resource.changes:
            return False
        change = hash((resource.endpoint or step.scope or host, resource.id, resource.change, step.address))
        return self._first_reporters.setdefault(change, host) != host

    def needs_planned_order(self, task: Task) -> bool:
        """Whether the plan expects `task` to fail or to remove an old resource.

        The dependency graph does not account for failures or removals. The graph strategy must therefore run the tasks
        around `task` one at a time.
        """
        address = stable_address(task.address)
        return address in self._removing_addresses or (
            task.ignore_errors is not True and address in self._failing_addresses
        )

    @cached_property
    def _removing_addresses(self) -> set[str]:
        return {
            stable_address(step.address) for _, step, replacement in self.plan.replacements if replacement.removes_first
        }

    @cached_property
    def _failing_addresses(self) -> set[str]:
        hosts = (host for host in self.plan.hosts.values() if host.status is HostStatus.PLANNED)
        return {
            stable_address(step.address) for host in hosts for step in host.steps if step.verdict is Verdict.FAILURE
        }

    def not_applied(self, host: str) -> list[Step]:
        """Return the planned changes and actions that `host` did not reach."""
        done = self._done[host].copy()
        remaining: list[Step] = []
        for step in self.plan.hosts[host].steps:
            if step.verdict in (Verdict.NONE, Verdict.CHANGE, Verdict.ACTION):
                task = stable_address(step.address)
                done[task] -= 1
                if done[task] < 0 and step.is_work:
                    remaining.append(step)
        return remaining
