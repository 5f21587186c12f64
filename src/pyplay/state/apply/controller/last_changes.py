"""Record the inputs from which each task last changed its host, so that no older plan reverts that change.

For example, you save a plan that deploys release 2 with a command, and a colleague then applies release 3. No resource
shows that, so only this record makes your plan stale.

A task is recorded again only if its inputs differ from the recorded ones. So a scheduled apply of an unchanged project
leaves other plans valid, even if one of its commands has the current time in its arguments.

`HostRecord.changes` has one `LastChange` for each run that is the last to have changed some task.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cache

from pyplay.history.pending_work import task_key
from pyplay.ledger.kinds.host_record import Edit, HostRecord, LastChange, edit_records, records_by_host
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.steps import Plan

_Changes = tuple[LastChange, ...]


class LastChanges:
    """Checks and updates the last changes of `stack` for the apply of `plan`. The methods raise LedgerError.

    `inputs` is the digest of all that the user supplied to the plan, and `fingerprint` identifies its saved file, if
    any. A step's signature is a digest of all that decides what it does. A serial is the ledger's count of writes.
    """

    def __init__(self, ledger: Ledger, stack: str, plan: Plan, *, inputs: str, fingerprint: str) -> None:
        self._ledger = ledger
        self._stack = stack
        self._plan = plan
        self._fingerprint = fingerprint
        self._inputs = inputs
        self._previous: dict[str, _Changes] = {}  # by host, what `begin` has replaced

        # Hosts share most of their addresses and signatures.
        self._key_of = cache(task_key)
        self._keyed = cache(self._keyed_digest)

    def _keyed_digest(self, text: str) -> str:
        return self._ledger.codec.digest(text, secret=True)[:16]

    def stale_reasons(self) -> Iterator[str]:
        """Yield a message for each host on which a newer apply has run a task of the plan from different inputs."""
        if self._plan.ledger is None:
            return
        records = records_by_host(self._ledger, self._stack)
        for host, _ in planned_hosts(self._plan):
            for change in records[host].changes if host in records else ():
                is_newer = change.serial > self._plan.ledger.serial
                is_own = self._fingerprint and change.plan == self._fingerprint
                if is_newer and not is_own and (conflict := self._conflict(host, change)):
                    yield f"the newer run {change.run} {conflict}"
                    break

    def _conflict(self, host: str, change: LastChange) -> str:
        """Return how the run of `change` conflicts with the plan for `host`, or "" if it does not."""
        if change.tasks is None:  # an older ledger does not say which tasks were changed
            return f"applied this playbook to {host}"
        differing = change.tasks.keys() - self._with_same_inputs(change, self._signatures(host))
        for step in self._plan.hosts[host].steps:
            if self._key_of(step.address) in differing:
                return f"applied this playbook to {host} with different inputs for '{step.name or step.action}'"
        return ""

    def begin(self, run: str) -> None:
        """Record the tasks that `run` is about to change. After a crash, they count as changed."""
        serial = self._next_serial()
        due: dict[str, list[str]] = {}
        for name, host in planned_hosts(self._plan):
            if addresses := [step.address for step in host.steps if step.counts_as_work and step.is_new]:
                due[name] = addresses

        def with_due_tasks(record: HostRecord) -> HostRecord:
            host = record.host
            self._previous[host] = record.changes
            return record._replace(changes=self._updated(host, record.changes, due[host], run, serial=serial))

        edit_records(self._ledger, self._stack, Edit(due, with_due_tasks))

    def end(self, changed: Mapping[str, Collection[str]], run: str, project_tasks: Iterable[str]) -> None:
        """Record the tasks that `run` has `changed`, by host and address. Revert what `begin` recorded for the rest.

        `project_tasks` has the address of each task in the project, or is empty if the run has not loaded them all.
        """
        serial = self._next_serial()
        existing = set(map(self._key_of, project_tasks))

        def with_changed_tasks(record: HostRecord) -> HostRecord:
            host = record.host
            previous = self._previous.get(host, record.changes)
            changes = self._updated(host, previous, changed.get(host, ()), run, serial=serial, existing=existing)
            return record._replace(changes=changes)

        edit_records(self._ledger, self._stack, Edit({*changed, *self._previous}, with_changed_tasks))

    def _updated(
        self,
        host: str,
        changes: _Changes,
        addresses: Iterable[str],
        run: str,
        *,
        serial: int,
        existing: Collection[str] = (),
    ) -> _Changes:
        """Return the `changes` of `host` after `run` has changed the tasks at `addresses`.

        `existing` has the keys of the project's tasks, if they are known. A recorded task that is not among them may
        have been renamed. So if `run` has changed a task without a record, the vanished tasks count as changed too.
        """
        signatures = self._signatures(host)
        recorded = {task for change in changes for task in change.tasks or ()}
        unchanged = {task for change in changes for task in self._with_same_inputs(change, signatures)}
        changed = set(map(self._key_of, addresses)) - unchanged
        if not changed:
            return changes
        if existing and not changed <= recorded:
            changed |= recorded.difference(existing)
        remaining: list[LastChange] = []
        for change in changes:
            if change.tasks is None:
                remaining.append(change)
            elif tasks := {task: digest for task, digest in change.tasks.items() if task not in changed}:
                remaining.append(change._replace(tasks=tasks))
        tasks = {task: signatures.get(task, "") for task in sorted(changed)}
        return (*remaining, LastChange(run, serial, self._fingerprint, self._keyed(self._inputs), tasks))

    def _with_same_inputs(self, change: LastChange, signatures: Mapping[str, str]) -> set[str]:
        """Return the tasks of `change` for which the plan has the same project inputs, or the same signature."""
        tasks = change.tasks or {}
        if change.inputs == self._keyed(self._inputs):
            return set(tasks)
        return {task for task, digest in tasks.items() if digest and digest == signatures.get(task)}

    def _signatures(self, host: str) -> dict[str, str]:
        """Return, by task, the digest of the signatures of the plan's steps on `host`, if all its steps have one."""
        by_task: defaultdict[str, list[str]] = defaultdict(list)
        for step in self._plan.hosts[host].steps if host in self._plan.hosts else ():
            by_task[self._key_of(step.address)].append(step.signature)
        return {task: self._keyed(" ".join(signatures)) for task, signatures in by_task.items() if all(signatures)}

    def _next_serial(self) -> int:
        """Return the ledger's count of writes after the next one, which is above that of every earlier plan."""
        return self._ledger.serial() + 1
