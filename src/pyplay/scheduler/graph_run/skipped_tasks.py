"""Report the tasks that a host skips because a dependency failed (graph strategy).

Under the linear strategy, a failed host silently disappears from later tasks. The graph strategy shows each of those
tasks as skipped, with the name of the failed task, which is called `upstream` here.
"""

from collections.abc import Iterator

from pyplay.language.playbook.model import Task, TaskKind
from pyplay.scheduler.state import HostState, step
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.graph.names import TaskNames


def report_skipped(context: RunContext, task: Task, host: str, upstream: str) -> None:
    """Count and report that `host` skips `task` because the task called `upstream` failed."""
    values = {"changed": False, "skipped": True, "skip_reason": f"upstream failed: {upstream}"}
    result = TaskResult(host=host, task_id=task.id, result=values, skipped=True, upstream=upstream)
    context.stats.skipped(host)
    context.reporter.host_ended(result, action=task.resolved_action)


class SkippedTasks:
    """The tasks that failed hosts will not run. Each is reported as skipped when the other hosts reach it."""

    def __init__(self, names: TaskNames) -> None:
        self._names = names
        self._hosts: dict[Task, dict[str, str]] = {}  # task -> host -> name of the task that failed
        self._handlers: dict[Task, dict[str, str]] = {}  # the same, for the pending handlers of failed hosts
        self._reversed_tasks: list[Task] = []

    def add(self, host: str, before: HostState, after: HostState, upstream: str) -> None:
        """Record the tasks that `host` skips by moving from the state `before` to `after`."""
        for task in set(_remaining_tasks(before)).difference(_remaining_tasks(after)):
            self._hosts.setdefault(task, {}).setdefault(host, upstream)
        for handler in after.pending_handlers if after.failed else ():
            self._handlers.setdefault(handler, {})[host] = upstream
        self._reversed_tasks = sorted(self._hosts, key=self._names.position, reverse=True)

    def before(self, task: Task | None) -> Iterator[tuple[Task, dict[str, str]]]:
        """Remove and yield the tasks that come before `task`, each with the hosts that skip it.

        If `task` is None, all tasks are yielded, followed by the skipped handlers.
        """
        while self._reversed_tasks and (task is None or self._names.is_before(self._reversed_tasks[-1], task)):
            earlier = self._reversed_tasks.pop()
            if hosts := self.take(earlier):
                yield earlier, hosts
        if task is None:
            yield from (
                (handler, self.take(handler)) for handler in sorted(self._handlers, key=lambda handler: handler.id)
            )

    def take(self, task: Task) -> dict[str, str]:
        """Remove and return the hosts that skip `task`. Each host is mapped to the name of its failed task."""
        return self._hosts.pop(task, {}) or self._handlers.pop(task, {})


def _remaining_tasks(state: HostState) -> Iterator[Task]:
    while True:
        state, task = step(state)
        if task is None:
            return
        if task.kind is not TaskKind.META and not state.in_handlers:
            yield task
