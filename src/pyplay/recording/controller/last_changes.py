"""Record the inputs from which each task last changed its host, so that no older plan rolls that change back.

For example, you save a plan that deploys release 2 with a command, and a colleague then applies release 3. No resource
shows that, so only this record makes your plan stale.

A task is recorded again only if its inputs differ from the recorded ones. So a scheduled apply of an unchanged project
leaves other plans valid, even if one of its commands has the current time in its arguments.

Each host has one document: a list of records, one for each run that is the last to have changed some task.

    "run"       the name of the run
    "serial"    the ledger's count of writes, by which the run is newer or older than a plan
    "plan"      the fingerprint of its saved plan, or ""
    "inputs"    the keyed digest of all that the user supplied (see `plan.snapshot.supplied`)
    "tasks"     by `task_key`, the keyed digest of the task's signatures, or "" if it has none

Before schema 10, the document is a single record without "inputs" and "tasks". It stands for all tasks of the host.
"""

from __future__ import annotations

from collections import defaultdict
from functools import cache
from typing import TYPE_CHECKING, Any

from pyplay.base.source.shapes import is_map
from pyplay.ledger.documents import CHANGED
from pyplay.plan.model.basis import planned_hosts
from pyplay.recording.controller.host_documents import HostDocuments
from pyplay.run.resume.pending_handlers import task_key

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator, Mapping

    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.steps import Plan

_Record = dict[str, Any]


class LastChanges:
    """The record for `stack`, as the apply of `plan` uses it. The methods raise LedgerError.

    `inputs` is the digest of the plan's inputs, and `fingerprint` that of its file, or "".
    """

    def __init__(self, ledger: Ledger, stack: str, plan: Plan, *, inputs: str, fingerprint: str) -> None:
        self._ledger = ledger
        self._documents = HostDocuments(ledger, CHANGED, stack)
        self._plan = plan
        self._fingerprint = fingerprint
        self._inputs = inputs
        self._previous: dict[str, Any] = {}  # by host, the document that `begin` has replaced

        # Hosts share most of their addresses and signatures.
        self._key_of = cache(task_key)
        self._keyed = cache(self._keyed_digest)

    def _keyed_digest(self, text: str) -> str:
        return self._ledger.codec.digest(text, secret=True)[:16]

    def stale_reasons(self) -> Iterator[str]:
        """Yield a message for each host on which a newer apply has run a task of the plan from different inputs."""
        if self._plan.ledger is None:
            return
        recorded = self._documents.read()
        for host, _ in planned_hosts(self._plan):
            for record in _records_in(recorded.get(host)):
                is_newer = record["serial"] > self._plan.ledger.serial
                is_own = self._fingerprint and record["plan"] == self._fingerprint
                if is_newer and not is_own and (conflict := self._conflict(host, record)):
                    yield f"the newer run {record['run']} {conflict}"
                    break

    def _conflict(self, host: str, record: _Record) -> str:
        """Return how the run of `record` conflicts with the plan for `host`, or "" if it does not."""
        if "tasks" not in record:
            return f"applied this playbook to {host}"
        differing = record["tasks"].keys() - self._with_same_inputs(record, self._signatures(host))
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

        def replacing(host: str, previous: Any) -> Any:
            self._previous[host] = previous
            return self._updated(host, previous, due[host], run, serial=serial)

        self._documents.write(due, replacing)

    def end(self, changed: Mapping[str, Collection[str]], run: str, project_tasks: Iterable[str]) -> None:
        """Record the tasks that `run` has `changed`, by host and address, and restore the records of the others.

        `project_tasks` has the address of each task in the project, or is empty if the run has not loaded them all.
        """
        serial = self._next_serial()
        existing = set(map(self._key_of, project_tasks))

        def replacing(host: str, current: Any) -> Any:
            previous = self._previous.get(host, current)
            return self._updated(host, previous, changed.get(host, ()), run, serial=serial, existing=existing)

        self._documents.write({*changed, *self._previous}, replacing)

    def _updated(
        self, host: str, body: Any, addresses: Iterable[str], run: str, *, serial: int, existing: Collection[str] = ()
    ) -> Any:
        """Return the document `body` of `host` after `run` has changed the tasks at `addresses`.

        A recorded task that is not among the `existing` ones may have been renamed, and so changes with any new task.
        """
        records = _records_in(body)
        signatures = self._signatures(host)
        recorded = {task for record in records for task in record.get("tasks", ())}
        unchanged = {task for record in records for task in self._with_same_inputs(record, signatures)}
        changed = set(map(self._key_of, addresses)) - unchanged
        if not changed:
            return body
        if existing and not changed <= recorded:
            changed |= recorded.difference(existing)
        remaining: list[_Record] = []
        for record in records:
            if "tasks" not in record:
                remaining.append(record)
            elif tasks := {task: digest for task, digest in record["tasks"].items() if task not in changed}:
                remaining.append({**record, "tasks": tasks})
        tasks = {task: signatures.get(task, "") for task in sorted(changed)}
        inputs = self._keyed(self._inputs)
        return [*remaining, {"run": run, "serial": serial, "plan": self._fingerprint, "inputs": inputs, "tasks": tasks}]

    def _with_same_inputs(self, record: _Record, signatures: Mapping[str, str]) -> set[str]:
        """Return the tasks of `record` that have the same inputs in the plan: all of them, or all that they use."""
        tasks: Mapping[str, str] = record.get("tasks", {})
        if record.get("inputs") == self._keyed(self._inputs):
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


def _records_in(body: Any) -> list[_Record]:
    return [dict(body)] if is_map(body) else body or []
