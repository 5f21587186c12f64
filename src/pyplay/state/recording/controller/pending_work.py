"""Keep pending work in the ledger, so that the next apply finishes it, whoever starts that apply.

`run.pending_work` decides when work is pending; this module is its backend. It also answers two questions:

- Which loads are pending? A task has changed a file, and the run ended before a later task with `when: conf is
  changed` could load it. The next apply makes the first task report `changed` again.
- Which services have stopped? A service that keeps running after its unit file was removed counts as pending work
  until it stops.
"""

import shlex
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from functools import cached_property, partial

from pyplay.history.pending_work import PendingKind, PendingWork
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.pending import PENDING, PendingValues, WorkKey
from pyplay.ledger.kinds.renaming import stack_digest
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.locks import running_elsewhere
from pyplay.ledger.model import Document, Holder, Transaction
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.selection import Fetched, Selection
from pyplay.run.pending_work.store import PendingStore
from pyplay.run.stack_names import playbooks_of_command
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.state.calls.direct_calls import DirectCallFailure, call_hosts
lazy from pyplay.state.calls.direct_mode import DirectAccess


class LedgerWork:
    """Implements `LedgerBackend` for the ledger and stack that `opening` yields. The methods raise LedgerError.

    `OptionalLedgerWork` in `commands.unrecorded` overrides `_read` and `_write`.
    """

    def __init__(self, project: Project, opening: Callable[[], AbstractContextManager[tuple[Ledger, str]]]) -> None:
        self._project = project
        self._opening = opening
        self._pending: dict[str, dict[str, PendingWork]] = {}  # by host and key
        # The same work as it is stored, by (host, key). Several inventories may have a host of the same name, so a
        # row's `WorkKey` adds `marks` to the key. They identify the machine for which the work was recorded.
        self._rows: defaultdict[tuple[str, str], dict[WorkKey, str]] = defaultdict(dict)
        self._unsaved: defaultdict[str, dict[WorkKey, str | None]] = defaultdict(dict)  # by host; None deletes
        self._written: dict[tuple[str, str], Document] = {}  # as they were stored, by kind and name
        self.running: dict[str, Holder] = {}  # by host, another running apply, whose pending work is ignored here

    @cached_property
    def _stored(self) -> dict[str, PendingValues]:
        return self._read()

    def _read(self) -> dict[str, PendingValues]:
        with self._opening() as (ledger, stack):
            return self._read_from(ledger, stack)

    def _read_from(self, ledger: Ledger, stack: str) -> dict[str, PendingValues]:
        """Return the documents of `stack`, by host."""
        prefix = stack_digest(stack)
        by_host = {name.removeprefix(prefix): values for name, values in PENDING.read_all(ledger, prefix).items()}
        # Ignore the hosts on which another process is applying this stack. It records each action as interrupted until
        # the action answers, and it runs its own handlers.
        holders = running_elsewhere(ledger, by_host) if by_host else {}
        self.running = {host: holder for host, holder in holders.items() if holder.stack == stack}
        return {host: values for host, values in by_host.items() if host not in self.running}

    def hosts(self) -> list[str]:
        """Return the hosts that may have pending work."""
        return [*self._stored]

    def of(self, host: str) -> Mapping[str, PendingWork]:
        """Return the work that is pending on `host`, by key."""
        if host not in self._pending:
            values = self._stored.get(host, {})
            pending = self._pending[host] = {}
            for row, value in values.items():
                # Skip the work that was recorded for another machine with the same host name.
                if self._project.identities.owes(host, row.marks):
                    pending[row.key] = PendingWork.parse(row.key, value)
                    self._rows[host, row.key][row] = value
        return self._pending[host]

    def put(self, host: str, work: PendingWork) -> None:
        """Make `work` pending."""
        if work.key in self.of(host):
            self.delete(host, work.key)
        row = WorkKey(work.key, self._project.identities.mark(host))
        self._pending[host][work.key] = work
        self._rows[host, work.key][row] = work.value
        self._unsaved[str.__str__(host)][row] = work.value

    def delete(self, host: str, key: str) -> None:
        """Clear the work that `of` has under `key`."""
        del self._pending[host][key]
        unsaved = self._unsaved[str.__str__(host)]
        for row, value in self._rows.pop((host, key)).items():
            unsaved[row] = None
            # After a change of address, `host` may or may not be the machine that was notified. The work then stays
            # pending, with a further mark which says that `host` has done it.
            if marks := self._project.identities.after_run(host, row.marks):
                unsaved[WorkKey(key, marks)] = value

    def save(self) -> None:
        """Write the changes."""
        if self._unsaved:
            self._write()

    def _write(self) -> None:
        with self._opening() as (ledger, stack):
            changes = {stack_digest(stack) + host: each for host, each in self._unsaved.items()}
            keys = set(map(PENDING.key, changes))
            # An apply writes often, so reuse the documents of the last write instead of reading them again. If another
            # process has changed one since, its version differs, and the write ends in a conflict.
            known = Fetched({}, {}, self._written) if keys <= self._written.keys() else None
            view = prefetched(ledger, Selection(documents=keys), rows=known)
            written: dict[tuple[str, str], Document] = {}

            def build_transaction() -> Transaction:
                transaction = Transaction()
                for name, changed_rows in changes.items():
                    written[PENDING.key(name)] = _add_write(view, name, changed_rows, transaction)
                return transaction

            update(view, build_transaction)
        self._written |= written
        self._unsaved.clear()


def _add_write(ledger: Ledger, name: str, changes: Mapping[WorkKey, str | None], transaction: Transaction) -> Document:
    """Add the write that makes `changes` to the document `name`. Return the document as it will be stored then."""
    stored = PENDING.stored(ledger, name)
    values = {row: value for row, value in {**stored.value, **changes}.items() if value is not None}
    if values:
        transaction.put.append(stored.with_value(values))
        return PENDING.new(ledger, name, values, stored.document.version + 1)
    if stored.exists:
        transaction.remove.append(stored.document)
    else:
        transaction.unchanged.append(stored.document)
    return PENDING.new(ledger, name, {})


def in_ledger(project: Project, ledger: Ledger, stack: str) -> LedgerWork:
    """Return the pending work of `stack` in an open ledger."""
    return LedgerWork(project, lambda: nullcontext((ledger, stack)))


def pending_store(project: Project, console: Console | None, ledger: Ledger | None, stack: str) -> PendingStore:
    """Return the store for the pending work of `stack`, which writes to `ledger` if there is one."""
    history = console.history() if console and console.history else None
    backend = None if ledger is None else in_ledger(project, ledger, stack)
    return PendingStore(project, playbooks_of_command(project, stack), backend, history, writes_ledger=True)


def loads_among(pending: Mapping[str, Iterable[PendingWork]]) -> dict[str, set[str]]:
    """Return, by host, the tasks or loop items that must report `changed` because of a `pending` load, as digests."""
    return {host: {work.subject for work in each if work.kind is PendingKind.LOAD} for host, each in pending.items()}


def tasks_to_load(pending: Mapping[str, Iterable[PendingWork]]) -> set[str]:
    """Return the `task_key` of each task that must report `changed` on some host, because of a `pending` load."""
    return {work.task for each in pending.values() for work in each if work.kind is PendingKind.LOAD}


def loaded_tasks(ledger: Ledger, stack: str, since: str = "") -> set[str]:
    """Return the `task_key` of each task whose change another task acted on, in the run `since` or a later one."""
    return {key for run in read_runs(ledger) if run.stack == stack and run.name >= since for key in run.loaded or ()}


def ended_units(project: Project, ledger: Ledger, pending: Mapping[str, Iterable[PendingWork]]) -> set[PendingWork]:
    """Ask the hosts which `pending` work is over, because its service has stopped or has a unit file again."""
    by_machine: defaultdict[str, list[PendingWork]] = defaultdict(list)
    for unit in {work for each in pending.values() for work in each if work.kind is PendingKind.UNIT}:
        by_machine[unit.machine].append(unit)
    if not by_machine:
        return set()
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
        pattern = shlex.quote(unit.replace("@.", "@*."))  # the template `app@.service` covers `app@1.service`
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
