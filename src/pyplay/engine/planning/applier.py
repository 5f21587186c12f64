"""Counts what an apply does, host by host."""

from __future__ import annotations

from collections import Counter, defaultdict
from functools import cached_property
from typing import TYPE_CHECKING

from pyplay.engine.context import Observer
from pyplay.engine.planning.unforeseen import Unforeseen
from pyplay.plan.approvals import lasting
from pyplay.plan.model import HostStatus, Plan, Step, Verdict
from pyplay.plan.replacements.history import History
from pyplay.playbook.action_table import traits_of
from pyplay.resources.model import Change

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.engine.iterator import PlayIterator
    from pyplay.plan.replacements.model import Replacement
    from pyplay.playbook.model import Task
    from pyplay.workers.contract.messages import Round, TaskResult


class Replacing:
    """The task outcomes that affect an apply's replacements.

    Attributes:
        history: What they changed.
        begun: The replacements that hosts reached, by host, lasting address and item.
        troubled: The hosts on which a task failed, rescued or not. `ignore_errors` excuses commands and reads.
    """

    def __init__(self) -> None:
        self.history = History()
        self.begun: dict[tuple[str, str, int], Replacement] = {}
        self.troubled: set[str] = set()

    def took(self, task: Task, result: TaskResult) -> None:
        """Process a result."""
        self.history.add(result.host, result.steps)
        if result.unreachable or (
            result.failed and (task.lifecycle or traits_of(task.resolved_action).may_manage or not result.ignored)
        ):
            self.troubled.add(result.host)
        for step in result.steps:
            if step.replacement is not None:
                self.begun[result.host, lasting(step.address), step.item] = step.replacement


class Applier(Observer):
    """Follows the apply of `plan`. `contradicted` holds the result that stopped a host."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.changes: Counter[Change] = Counter()
        self.actions = 0
        self.replacing = Replacing() if any(plan.replacements) else None
        self.unforeseen = Unforeseen(plan)
        self.contradicted: dict[str, TaskResult] = {}
        self._done: defaultdict[str, Counter[str]] = defaultdict(Counter)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return `rounds`, annotated with the tasks and variables that the plan could not predict."""
        del iterator
        return self.unforeseen.rounds(task, rounds)

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Record the handlers that the plan could not see."""
        self.unforeseen.notified(result, handlers)

    def took(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Count the steps of a result."""
        del iterator
        self.unforeseen.took(task, result)
        planned = self.plan.hosts.get(result.host)
        if result.halts and (planned is None or planned.status is HostStatus.PLANNED):
            self.contradicted[result.host] = result
        if self.replacing is not None:
            self.replacing.took(task, result)
        for step in result.steps:
            waits = step.replacement and step.replacement.change is Change.CREATE_THEN_REMOVE  # the old one may stay
            self.changes.update(each.change if waits else step.change_of(each) for each in step.resources)
            if step.replacement is None:
                self.actions += step.verdict is Verdict.ACTION
            elif step.replacement.removes_first:
                self.actions += step.replacement.actions
            ran = result.ignored if step.verdict is Verdict.FAILURE else not step.open_ended
            self._done[result.host][lasting(step.address)] += ran

    def needs_planned_order(self, task: Task) -> bool:
        """Whether the plan has `task` fail or remove an old resource. The graph knows about neither."""
        address = lasting(task.address)
        return address in self._removing or (task.ignore_errors is not True and address in self._failures)

    @cached_property
    def _removing(self) -> set[str]:
        return {lasting(step.address) for _, step, each in self.plan.replacements if each.removes_first}

    @cached_property
    def _failures(self) -> set[str]:
        hosts = (host for host in self.plan.hosts.values() if host.status is HostStatus.PLANNED)
        return {lasting(step.address) for host in hosts for step in host.steps if step.verdict is Verdict.FAILURE}

    def not_applied(self, host: str) -> list[Step]:
        """Return the planned changes and actions that `host` did not reach."""
        done = self._done[host].copy()
        left: list[Step] = []
        for step in self.plan.hosts[host].steps:
            if step.verdict in (Verdict.NONE, Verdict.CHANGE, Verdict.ACTION):
                task = lasting(step.address)
                done[task] -= 1
                if done[task] < 0 and step.is_work:
                    left.append(step)
        return left
