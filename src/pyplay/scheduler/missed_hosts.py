"""Warn where one host decides for several, and so work is left undone without a word.

These checks evaluate templates that the run itself does not. So they give up at anything that may have an effect.
"""

from collections.abc import Sequence
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.model import Task
from pyplay.scheduler.render import without_effects
lazy from pyplay.scheduler.batch import Batch

_MAX_HOST_READS, _MIN_HOSTS = 1024, 4


def check_condition(batch: Batch, task: Task, hosts: Sequence[str]) -> None:
    """Warn if the `when` that has skipped `task` for the first of `hosts`, and so for all, is true for another."""

    def holds(host: str) -> Any:
        return without_effects(batch.renderer.conditions, task.when, host, task)

    if holds(hosts[0]) is not False:
        return
    other = next((host for host in _sample(batch, hosts) if holds(host)), None)
    if other is None:
        return
    message = f"'when' is true for {other}, but only {hosts[0]} is asked, so the task is skipped for all hosts"
    hint = "write a condition about all hosts, with `hostvars`, or let each host decide: `end_host`, or no `run_once`"
    origin = origin_of(task.when[-1]) or task.origin
    batch.context.reporter.warn(Diagnostic("first-host-decides", message, origin, help=hint, severity=Severity.WARNING))


def _sample(batch: Batch, hosts: Sequence[str]) -> list[str]:
    """Return the hosts after the first whose condition is evaluated. Each evaluation may read the whole inventory."""
    inventory = batch.context.inventory
    count = max(_MIN_HOSTS, _MAX_HOST_READS // max(1, len(inventory.hosts)))
    if len(hosts) <= count + 1:
        return list(hosts[1:])
    # A condition that differs between hosts mostly does so by group, or singles out the last host.
    first_by_groups: dict[frozenset[str], str] = {}
    for host in hosts:
        if host in inventory.hosts:
            first_by_groups.setdefault(frozenset(inventory.group_names(inventory.hosts[host])), host)
    preferred = dict.fromkeys([hosts[0], hosts[-1], *first_by_groups.values(), *hosts])
    return list(preferred)[1 : count + 1]


def check_delegates(batch: Batch, handler: Task, host: str, delegates: Sequence[str | None]) -> None:
    """Warn if one task has notified `handler` for several `delegates` of `host`, and it runs for only one of them."""
    if handler.delegate_to is None or handler.loop is not None:
        return
    if without_effects(batch.renderer.value, handler.delegate_to, host, handler) not in delegates:
        return
    message = f"the handler '{handler.label}' is notified for several delegates, but runs only once, for the last"
    hint = "let the handler loop over the delegates, or give them a play of their own"
    warning = Diagnostic("handler-delegates", message, handler.origin, help=hint, severity=Severity.WARNING)
    batch.context.reporter.warn(warning)
