"""Speed up a plan by logging in to the hosts of a play's later batches while an earlier batch is planned.

A plan changes nothing, so no host depends on the batch before it. But a login must be one that the plan would make
anyway. So it is made only for the first task that runs on the host, and only if nothing before that task can skip it or
change how the host is reached. The first batch must have passed that task, so that a wrong password is not tried on
many hosts.
"""

from collections.abc import Sequence
from typing import cast

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.scheduler.context import Observer, RunContext
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.selection import flushes_handlers, refreshes_inventory
from pyplay.tasks.contract.messages import LoginRound, TaskResult
from pyplay.tasks.loops import has_loop
from pyplay.tasks.run_mode import reads_ahead
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.iterator import PlayIterator


class EarlyLogins(ForwardingObserver):
    """Keeps up to `forks` hosts logged in, counting those of the current batch."""

    def __init__(self, observer: Observer) -> None:
        super().__init__(observer)
        self._batch: Batch | None = None
        self._later_hosts: dict[str, bool] = {}  # in the order of their batches: whether the login has been requested
        self._first_task: Task | None = None

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        """Note the hosts of a play."""
        in_order = super().host_order(play, hosts)
        self._later_hosts = dict.fromkeys(in_order, False)
        return in_order

    def batch_made(self, batch: object) -> None:
        """Note that the hosts of `batch` log in by themselves."""
        super().batch_made(batch)
        self._batch = cast("Batch", batch)
        for host in self._batch.hosts:
            self._later_hosts.pop(host, None)

    def batch_began(self, context: RunContext, play: Play, iterator: PlayIterator, hosts: Sequence[str]) -> None:
        """Find the task for which the batch logs in."""
        super().batch_began(context, play, iterator, hosts)
        self._first_task = None
        if self._later_hosts and hosts and reads_ahead(context.settings, context.options):
            task = _first_task_on_host(iterator, hosts[0])
            if task is not None and _is_the_same_for_later_hosts(context, task):
                self._first_task = task

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Once the first task has worked on one host, log in to as many later hosts as there are free forks."""
        super().result_received(iterator, task, result)
        if self._batch is None or task is not self._first_task or result.failed or result.unreachable:
            return
        self._first_task = None
        context = self._batch.context
        free_forks = max(0, context.options.forks - len(self._batch.hosts))
        remaining = [host for host in self._later_hosts if host not in context.failed_hosts.out_of_run]
        hosts = tuple(host for host in remaining[:free_forks] if not self._later_hosts[host])
        if hosts:
            self._later_hosts.update(dict.fromkeys(hosts, True))
            context.pool.dispatch(LoginRound(task.id, hosts, context.recorder.position))


def _is_the_same_for_later_hosts(context: RunContext, task: Task) -> bool:
    """Whether the later batches begin with `task`, too, and with the variables that their hosts have now."""
    if context.settings.gathering == "smart" and traits_of(task.resolved_action).gathers_facts:
        return False  # each host decides by its cached facts
    in_play = (each for each in context.loader.tasks.values() if each.play_id == task.play_id)
    return not any(map(_may_set_variables_of_others, in_play))


def _may_set_variables_of_others(task: Task) -> bool:
    return bool(task.delegate_facts) or traits_of(task.resolved_action).changes_inventory or refreshes_inventory(task)


def _first_task_on_host(iterator: PlayIterator, host: str) -> Task | None:
    """Return the task with which every host of the play first runs a module on itself, or None if that is unknown."""
    state, task = iterator.peek(host)
    while task is not None and _is_passed_without_effect(task):
        state, task = iterator.step(state)
    if task is None or task.when or task.run_once or task.delegate_to is not None or has_loop(task):
        return None
    traits = traits_of(task.resolved_action)
    # `ahead` and `detects` are set for actions that call a module, such as `copy` and `package`.
    calls_module = traits.ahead or traits.detects or traits.gathers_facts
    return task if calls_module and not traits.waits else None


def _is_passed_without_effect(task: Task) -> bool:
    """Whether `task` neither contacts its own host, nor sets a variable, nor decides which tasks follow."""
    if task.kind is TaskKind.META:
        return flushes_handlers(task)
    traits = traits_of(task.resolved_action)
    is_delegated_module = task.delegate_to is not None and bool(traits.ahead or traits.name == "uri")
    return (is_delegated_module or traits.name == "debug") and task.register is None
