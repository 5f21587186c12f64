"""Keep the debts of an apply up to date, so that a failure or a crash leaves them on record. There are three kinds.

`Owing.CUT_OFF`: a task that no undo takes back, such as a command, was sent to a host and has not answered.

`Owing.LOAD`: one task has changed a resource, and a second one has yet to act on that, much as a handler would:

    - template: {src: rules.j2, dest: /etc/nftables.conf}
      register: rules
    - command: nft -f /etc/nftables.conf  # this loads the change
      when: rules is changed

A task counts as loading a change if its condition or loop reads the registered result, and it then does something that
no undo takes back. The run's record lists the tasks whose changes were loaded. So an undo or a prune knows which of its
own changes need a load, too.

`Owing.UNIT`: a service runs on after a removal has taken its unit file. This module only ends such debts.
"""

from __future__ import annotations

from collections import defaultdict
from itertools import chain
from typing import TYPE_CHECKING

from pyplay.base.source.read_log import VARIABLE
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import TaskKind
from pyplay.ledger.runs import amend
from pyplay.plan.model.steps import Verdict
from pyplay.recording.controller.debts import end_unit_debts, load_debt, loaded_tasks, tasks_to_load
from pyplay.recording.worker.attachments import reads_of, steps_of
from pyplay.recording.worker.item_recorder import contacts_host
from pyplay.run.history.owed import Debt, Owing
from pyplay.run.resume.pending_handlers import task_key

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from pyplay.language.playbook.model import Task
    from pyplay.plan.model.steps import Plan
    from pyplay.recording.controller.recorded_runs import Recording
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_store import StoredHandlers
    from pyplay.tasks.contract.executor import StoppedTask
    from pyplay.tasks.contract.messages import TaskResult


class ApplyDebts:
    """Adds debts to `record` and ends them, as the apply of `plan` goes on. The caller saves the record."""

    def __init__(self, project: Project, plan: Plan, recording: Recording, record: StoredHandlers) -> None:
        self._project = project
        self._plan = plan
        self._recording = recording
        self._record = record
        # By host, the keys of the debts that it had before this apply.
        self._earlier = {host: {debt.key for debt in record.debts(host)} for host in plan.hosts}
        self._irreversible_on: defaultdict[str, set[str]] = defaultdict(set)  # hosts, by stable address
        for host, planned in plan.hosts.items():
            for address in {step.address for step in planned.steps if step.irreversible}:
                self._irreversible_on[stable_address(address)].add(host)
        # The tasks whose changes another task loads, as with the `template` above: in any earlier run, and in this one.
        # This run's list begins with those for which a load is still owed.
        self._needed_load_before = loaded_tasks(recording.ledger, recording.stack)
        self._need_load = tasks_to_load(plan.debts)
        # By host, variable and task key: the changes that the variable holds, as `rules` does those of the `template`.
        self._changes: defaultdict[str, dict[str, dict[str, list[Debt]]]] = defaultdict(dict)

    def sending(self, task: Task, hosts: Iterable[str]) -> None:
        """Count `task` as cut off until it answers, so that even a crash leaves that on record."""
        for host in self._irreversible_on.get(stable_address(task.address), set[str]()).intersection(hosts):
            self._record.owe(host, self._cut_off(task))

    def interrupted(self, stopped: Iterable[StoppedTask]) -> None:
        """End the debts of the interrupted tasks that have not begun, or have finished."""
        for each in stopped:
            # `begun` counts the loop items that may have reached the host. It is None if the worker has not said.
            if each.begun == 0 or each.state == "finished":
                self._answered(each.host, self._project.loader.tasks[each.task_id], has_run=each.begun != 0)

    def result_received(self, task: Task, result: TaskResult) -> None:
        """Note that `task` has answered, which changes it has loaded, and which ones its variables hold."""
        if not result.in_doubt:
            self._answered(result.host, task, has_run=not (result.unreachable or result.skipped))
        reads = reads_of(result)
        variables = self._changes[result.host]
        read_changes: dict[str, list[Debt]] = {}
        if variables:
            read_names = {read.name for read in reads.all if read.kind == VARIABLE}
            for name in read_names & variables.keys():
                read_changes.update(variables[name])
        if read_changes and _may_load(task, result):
            self._load(result, read_changes)
        # A `set_fact` passes on the changes that it has read.
        for name in result.store.get("set_facts", {}).get(result.host, ()):
            variables[name] = read_changes
        if result.register:
            variables[result.register] = self._changes_in(task, result)

    def end(self, finished: Collection[str]) -> None:
        """End the debts that the `finished` hosts have met by running the whole playbook, and report the others."""
        for host in finished:
            for debt in self._record.debts(host):
                if debt.kind is not Owing.UNIT:
                    self._settle(host, debt)
        end_unit_debts(self._project, self._recording.ledger, self._record, finished)
        self._record.tell_debts(self._plan.hosts)

    def _name_of(self, task: Task) -> str:
        return self._project.secrets.mask(str(task.label))

    def _cut_off(self, task: Task) -> Debt:
        return Debt(Owing.CUT_OFF, task_key(task.address), self._name_of(task))

    def _answered(self, host: str, task: Task, *, has_run: bool) -> None:
        if host in self._irreversible_on.get(stable_address(task.address), ()):
            debt = self._cut_off(task)
            # If the task was cut off in an earlier run, only running it now makes up for that.
            if has_run or debt.key not in self._earlier[host]:
                self._settle(host, debt)

    def _settle(self, host: str, debt: Debt) -> None:
        """End `debt`. If an earlier run has left it, `pyplay status` shows it, and must learn of its end."""
        self._record.settle(host, debt, is_in_status=debt.key in self._earlier.get(host, ()))

    def _changes_in(self, task: Task, result: TaskResult) -> dict[str, list[Debt]]:
        """Return a possible debt for each change in `result`, under the key of `task`.

        If an earlier run has loaded the task's changes, the host is owed these at once.
        """
        key = task_key(task.address) if result.changed else ""
        if not key or task.kind is TaskKind.HANDLER:
            return {}
        changed = (step for step in steps_of(result) if any(resource.changes for resource in step.resources))
        debts = [load_debt(task.address, step.key, self._name_of(task)) for step in changed]
        if key in self._needed_load_before:
            for debt in debts:
                self._record.owe(result.host, debt)
        owed = (debt for debt in self._plan.debts.get(result.host, ()) if debt.kind is Owing.LOAD)
        debts += (debt for debt in owed if debt.subject.startswith(key))
        return {key: debts} if debts else {}

    def _load(self, result: TaskResult, changes: dict[str, list[Debt]]) -> None:
        """Record that the task of `result` acts on `changes`. Their debts end if it has succeeded."""
        if not self._need_load.issuperset(changes):
            self._need_load.update(changes)
            amend(self._recording.ledger, self._recording.run, loaded=sorted(self._need_load))
        has_failed = (result.failed or result.unreachable) and not result.ignored
        for debt in chain.from_iterable(changes.values()):
            if has_failed or result.includes:  # the included tasks are still to come
                self._record.owe(result.host, debt)
            else:
                self._settle(result.host, debt)


def _may_load(task: Task, result: TaskResult) -> bool:
    """Whether `task` has done something that no undo takes back, has tried to, or has passed that on to others."""
    if result.skipped or task.kind is TaskKind.HANDLER:
        return False
    if not contacts_host(task):
        return bool(result.includes or result.notify)
    return any(step.irreversible or step.may_write or step.verdict is Verdict.FAILURE for step in steps_of(result))
