"""Keep pending work in the ledger, so that the next apply finishes it, whoever starts that apply.

`run.pending_work` decides when work is pending; this module is its backend. It also answers the questions about
pending work that need the ledger or the hosts: which changes must be loaded, and which services have stopped.
"""

from __future__ import annotations

import shlex
from collections import defaultdict
from contextlib import nullcontext
from functools import cached_property, partial
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.history.pending_work import PendingKind, PendingWork, name_digest
from pyplay.ledger.documents import PENDING, update
from pyplay.ledger.locks import running_elsewhere
from pyplay.ledger.model import Document, Holder, Transaction
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.runs import read_runs
from pyplay.ledger.selection import Fetched, Selection
from pyplay.run.pending_work.store import PendingStore
from pyplay.run.stack_names import playbooks_of_command

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence
    from contextlib import AbstractContextManager

    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.state.calls.direct_mode import DirectAccess


class LedgerWork:
    """The `LedgerBackend` in the ledger and stack that `opening` yields. Its methods raise LedgerError.

    Each stack and host has a document, which maps the `key` of each `PendingWork` to its `value`. Since schema 5, the
    key is followed by a newline and the marks that say on which host the work is pending, since several inventories may
    have a host of that name (see `HostIdentities.owes`).
    """

    def __init__(self, project: Project, opening: Callable[[], AbstractContextManager[tuple[Ledger, str]]]) -> None:
        self._project = project
        self._opening = opening
        self._pending: dict[str, dict[str, PendingWork]] = {}  # by host and key
        self._rows: defaultdict[tuple[str, str], dict[str, str]] = defaultdict(dict)  # their parts of the documents
        self._unsaved: defaultdict[str, dict[str, str | None]] = defaultdict(dict)  # by host; None deletes
        self._written: dict[tuple[str, str], Document] = {}  # as they were stored, by kind and name
        self.running: dict[str, Holder] = {}  # by host, another process whose entries were omitted when they were read

    @cached_property
    def _bodies(self) -> dict[str, dict[str, str]]:
        return self._read()

    def _read(self) -> dict[str, dict[str, str]]:
        with self._opening() as (ledger, stack):
            return self._read_from(ledger, stack)

    def _read_from(self, ledger: Ledger, stack: str) -> dict[str, dict[str, str]]:
        """Return the bodies of the documents of `stack`, by host. A document is named by stack digest and host."""
        prefix = name_digest(stack)
        by_host = {each.name.removeprefix(prefix): each.body for each in ledger.documents(PENDING, prefix)}
        # A running apply records each action as cut off until it answers, and it runs its own handlers.
        holders = running_elsewhere(ledger, by_host) if by_host else {}
        self.running = {host: holder for host, holder in holders.items() if holder.stack == stack}
        return {host: body for host, body in by_host.items() if host not in self.running}

    def hosts(self) -> list[str]:
        """Return the hosts that may have pending work."""
        return [*self._bodies]

    def of(self, host: str) -> Mapping[str, PendingWork]:
        """Return the work that is pending on `host`, by key."""
        if host not in self._pending:
            body = self._bodies.get(host, {})
            pending = self._pending[host] = {}
            for stored_name, value in body.items():
                key, _, marks = stored_name.partition("\n")
                if self._project.identities.owes(host, marks):  # and not another host of the same name
                    pending[key] = PendingWork.parse(key, value)
                    self._rows[host, key][stored_name] = value
        return self._pending[host]

    def put(self, host: str, work: PendingWork) -> None:
        """Make `work` pending."""
        if work.key in self.of(host):
            self.delete(host, work.key)
        stored_name = f"{work.key}\n{self._project.identities.mark(host)}"
        self._pending[host][work.key] = work
        self._rows[host, work.key][stored_name] = self._unsaved[str.__str__(host)][stored_name] = work.value

    def delete(self, host: str, key: str) -> None:
        """Clear the work that `of` has under `key`."""
        del self._pending[host][key]
        unsaved = self._unsaved[str.__str__(host)]
        for stored_name, value in self._rows.pop((host, key)).items():
            unsaved[stored_name] = None
            # If it is not certain that `host` is the one that was notified, the handler stays pending for that one.
            if marks := self._project.identities.after_run(host, stored_name.partition("\n")[2]):
                unsaved[f"{key}\n{marks}"] = value

    def save(self) -> None:
        """Write the changes."""
        if self._unsaved:
            self._write()

    def _write(self) -> None:
        with self._opening() as (ledger, stack):
            changes = {(PENDING, name_digest(stack) + host): each for host, each in self._unsaved.items()}
            # An apply writes after many tasks. What it wrote last need not be read: a wrong version is a conflict.
            known = Fetched({}, {}, self._written) if changes.keys() <= self._written.keys() else None
            view = prefetched(ledger, Selection(documents=changes), rows=known)
            written: dict[tuple[str, str], Document] = {}

            def transaction() -> Transaction:
                old = {name: view.document(*name) for name in changes}
                new = {name: replace(old[name], body=_changed(old[name].body, changes[name])) for name in changes}
                for name, each in new.items():
                    written[name] = replace(each, version=each.version + 1) if each.body else Document(*name)
                return _writing(list(new.values()))

            update(view, transaction)
        self._written |= written
        self._unsaved.clear()


def in_ledger(project: Project, ledger: Ledger, stack: str) -> LedgerWork:
    """Return the pending work of `stack` in an open ledger."""
    return LedgerWork(project, lambda: nullcontext((ledger, stack)))


def pending_store(project: Project, console: Console | None, ledger: Ledger | None, stack: str) -> PendingStore:
    """Return the store for the pending work of `stack`, which writes to `ledger` if there is one."""
    history = console.history() if console and console.history else None
    backend = None if ledger is None else in_ledger(project, ledger, stack)
    return PendingStore(project, playbooks_of_command(project, stack), backend, history, writes_ledger=True)


def loads_among(pending: Mapping[str, Iterable[PendingWork]]) -> dict[str, set[str]]:
    """Return by host the subjects of the `pending` work for which a task is to report a change."""
    return {host: {work.subject for work in each if work.kind is PendingKind.LOAD} for host, each in pending.items()}


def tasks_to_load(pending: Mapping[str, Iterable[PendingWork]]) -> set[str]:
    """Return the `task_key` of each task that is to report a change for the `pending` work of any host."""
    return {work.task for each in pending.values() for work in each if work.kind is PendingKind.LOAD}


def loaded_tasks(ledger: Ledger, stack: str, since: str = "") -> set[str]:
    """Return the `task_key` of each task on whose change another has acted, in the run `since` or a later one."""
    return {key for run in read_runs(ledger) if run.stack == stack and run.name >= since for key in run.loaded or ()}


def ended_units(project: Project, ledger: Ledger, pending: Mapping[str, Iterable[PendingWork]]) -> set[PendingWork]:
    """Return the `pending` work whose service has stopped, or has a unit file again, according to its machine."""
    by_machine: defaultdict[str, list[PendingWork]] = defaultdict(list)
    for unit in {work for each in pending.values() for work in each if work.kind is PendingKind.UNIT}:
        by_machine[unit.machine].append(unit)
    if not by_machine:
        return set()
    from pyplay.state.calls.direct_calls import DirectCallFailure, call_hosts  # noqa: PLC0415  # it loads the workers' code

    calls = {machine: partial(_have_ended, [unit.name for unit in units]) for machine, units in by_machine.items()}
    ended: set[PendingWork] = set()
    for machine, answer in call_hosts(project, ledger, calls).items():
        if not isinstance(answer, DirectCallFailure):
            ended.update(unit for unit in by_machine[machine] if unit.name in answer)
    return ended


async def _have_ended(units: Sequence[str], connect: DirectAccess) -> list[str]:
    """The direct call that returns those of `units` which are not active, or whose unit file is found."""
    remote = connect.probing({"ansible_become": False})
    ended: list[str] = []
    for unit in units:
        pattern = shlex.quote(unit.replace("@.", "@*."))  # a template stands for all its instances
        result = await remote.raw(f"systemctl list-units --state=active --no-legend --plain -- {pattern}")
        if result.get("rc") == 0 and "not-found" not in str(result.get("stdout")).split():
            ended.append(unit)
    return ended


def discard_ended_units(project: Project, ledger: Ledger, store: PendingStore, hosts: Iterable[str]) -> None:
    """Clear the work of `hosts` that is among the `ended_units`."""
    pending = {host: store.other_work(host) for host in hosts}
    ended = ended_units(project, ledger, pending)
    for host, work in pending.items():
        for unit in ended.intersection(work):
            store.discard(host, unit)


def _changed(body: dict[str, str] | None, changes: dict[str, str | None]) -> dict[str, str]:
    changed = dict(body or {})
    for stored_name, value in changes.items():
        if value is None:
            changed.pop(stored_name, None)
        else:
            changed[stored_name] = value
    return changed


def _writing(documents: Sequence[Document]) -> Transaction:
    """Return the transaction that stores `documents`, and deletes those that have become empty."""
    emptied = [document for document in documents if document.version and not document.body]  # 0 if it is not stored
    absent = [document for document in documents if not (document.version or document.body)]
    return Transaction(put=[document for document in documents if document.body], remove=[*emptied], unchanged=absent)
