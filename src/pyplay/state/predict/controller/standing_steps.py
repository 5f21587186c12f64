"""In the controller, find the *standing* steps of a plan: those that are just as in their host's last apply.

A mail role may run twenty `postconf` commands in every apply. The plan's text counts them in one line, so that the one
which a commit has changed stands out. The evidence is each step's digest (see `signatures`), which the last
successful apply has left in the ledger.

A step is also new if it follows from a new one. The restart after a changed file is listed, although the last apply
has restarted that service, too. So this module follows variables, notifications and includes from step to step.

A change is standing only if the last apply has reversed it (see `recording.controller.reversals`).

Only a routine action can be standing: one that runs on a converged host. If the host's state guards it (see `guards`),
one run is no evidence of that. A cluster's bootstrap has also run in the last apply, if that was the first.
"""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Collection, Sequence
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.resume.journal import names_set_by
from pyplay.state.plan.model.steps import Expectation, Plan, Step, Verdict
from pyplay.state.predict.controller.guards import Guard, Guards
from pyplay.state.recording.api import PlannedReversals
from pyplay.state.recording.worker.api import Signature, steps_of
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.state.recording.api import StepSignatures


class _Origin(NamedTuple):
    """The task that has set a variable, notified a handler or included tasks: its digest, and whether it is new."""

    digest: str = ""
    is_new: bool = False


class _HostHistory:
    """What the tasks of one host have set, included and notified so far in the plan."""

    def __init__(self) -> None:
        self.variables: dict[str, _Origin] = {}
        self.includes: dict[str, _Origin] = {}  # the undecided ones, by how the addresses of their tasks begin
        self.handlers: dict[str, bool] = {}  # by address: whether a new step has notified it
        self.latest = _Origin()  # that of the result whose handlers are notified next
        self.occurrences = Counter[str]()  # by digest
        self.position = -1  # that of the latest standing step, among the steps that the last apply has run
        self.has_new_step = False


class StandingSteps:
    """Follows the results of a plan, and compares their steps with the `applied` ones.

    On `pending_hosts`, a run or an undo has left handlers pending, so no handler is as in the last apply.
    """

    def __init__(self, applied: StepSignatures, pending_hosts: Collection[str]) -> None:
        self._applied = applied
        self._pending_hosts = pending_hosts
        self.guards = Guards(pending_hosts)
        self.reversals = PlannedReversals(applied.codec, applied.reversals)
        self._hosts: defaultdict[str, _HostHistory] = defaultdict(_HostHistory)
        self._shared: dict[str, _Origin] = {}  # the variables that a task sets for other hosts, as with `run_once`

    def steps_of(self, task: Task, result: TaskResult) -> list[Step]:
        """Return the steps of `result` with their signatures, and with the standing ones marked.

        This also records the task's guard, variables and includes for later steps, so call it once for each result.
        """
        host = self._hosts[result.host]
        guard = self.guards.guard_of(task, result)
        signatures = result.attachments.signatures if result.attachments else ()
        by_item = {signature.item: self._with_dependencies(task, host, signature) for signature in signatures}
        candidates = {signature.item for signature in signatures if signature.may_stand}
        steps = [
            self._marked(result.host, step, by_item[step.item], guard) if step.item in candidates else step
            for step in steps_of(result)
        ]
        steps = [replace(step, standing=True) if self.reversals.repeats(result.host, step) else step for step in steps]
        self.guards.add(task, result, guard, steps)

        has_new_step = any(step.is_new for step in steps)
        host.has_new_step = host.has_new_step or has_new_step
        is_new = has_new_step or any(each.is_new for each in by_item.values())
        origin = _Origin(_digest([each.digest for each in by_item.values()]), is_new)
        host.latest = origin
        variables = self._shared if task.run_once or task.delegate_facts else host.variables
        variables.update(dict.fromkeys(names_set_by(result), origin))
        if result.includes and steps:
            host.includes[stable_address(Address(task.address).prefix)] = origin
        return steps

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Note that the latest result of its host notifies `handlers`."""
        host = self._hosts[result.host]
        is_new = host.latest.is_new or result.host in self._pending_hosts
        for handler in handlers:
            host.handlers[handler.address] = host.handlers.get(handler.address, False) or is_new

    def _with_dependencies(self, task: Task, host: _HostHistory, signature: Signature) -> _Origin:
        """Combine `signature` with those of the tasks that the item depends on. It is new if one of them is."""
        if not signature.digest:
            return _Origin(is_new=True)
        address = stable_address(task.address)
        includes = [origin for start, origin in host.includes.items() if address.startswith(start)]
        sources = [*includes, *self._origins(host, signature.unknown_names)]
        digest = _digest([address, signature.digest, *(each.digest for each in sources if each.digest)])
        host.occurrences[digest] += 1  # a loop may have got one item a second time

        is_new = any(each.is_new for each in (*includes, *self._origins(host, signature.names)))
        if task.kind is TaskKind.HANDLER:
            is_new = is_new or host.handlers.get(task.address, True)  # without a notification, it was left pending
        return _Origin(_digest([digest, host.occurrences[digest]]), is_new)

    def _origins(self, host: _HostHistory, names: Collection[str]) -> list[_Origin]:
        tables = host.variables, self._shared
        return [table[name] for name in sorted(names) for table in tables if name in table]

    def _marked(self, host: str, step: Step, origin: _Origin, guard: Guard) -> Step:
        """Return `step` with its signature, and marked as standing if it is."""
        if step.verdict is Verdict.FAILURE:  # its `failed_when` holds, for example
            return step
        step = replace(step, signature=origin.digest)
        is_standing = not origin.is_new and self._is_as_before(host, step) and self._is_routine(host, step, guard)
        return replace(step, standing=is_standing)

    def _is_routine(self, host: str, step: Step, guard: Guard) -> bool:
        """Whether `step` would run on a converged host too, as far as the plan can tell.

        If the host's state decides whether it runs, it is not routine after a change in this plan that may affect that
        state. Otherwise, if it is expected to run, earlier applies must have repeated it.
        """
        if not guard.reads_state or step.is_expected_idle:
            return True
        if guard.follows_change:
            return False
        is_expected_to_run = step.verdict is Verdict.ACTION or step.outlook.expected is Expectation.RUNS
        return not is_expected_to_run or self._applied.was_repeated(host, step)

    def _is_as_before(self, name: str, step: Step) -> bool:
        """Whether the last apply has run `step` in the same order, or has skipped it and nothing says it runs now.

        This advances the host's `position`, so call it in the order of the steps.
        """
        host = self._hosts[name]
        position = self._applied.position(name, step)
        if position is not None:
            is_in_order = position > host.position  # of two commands that write one file, the later one counts
            host.position = max(host.position, position)
            return is_in_order
        if step.verdict is Verdict.ACTION or step.outlook.expected is Expectation.RUNS:
            return False
        # It is unknown whether the step runs, and an earlier new step may change the output that its condition tests.
        if step.outlook.expected is None and host.has_new_step:
            return False
        return self._applied.was_skipped(name, step)


def _digest(parts: Sequence[object]) -> str:
    return hashlib.sha256(ascii(parts).encode()).hexdigest()[:24] if parts else ""


def without_standing(plan: Plan, machines: Collection[str]) -> Plan:
    """Return `plan` without standing steps on or for `machines`, whose last apply cannot be compared."""
    if not machines:
        return plan
    hosts = dict(plan.hosts)
    for name, host in plan.hosts.items():
        is_rebuilt = name in machines
        steps = (replace(step, standing=False) if is_rebuilt or step.scope in machines else step for step in host.steps)
        hosts[name] = replace(host, steps=tuple(steps))
    return replace(plan, hosts=hosts)
