"""Record the debts that removals leave.

For example, a `command` task with `when: rules is changed` loads a firewall's rules. Once their file is reverted,
the host is owed that load, so the next apply reports the file's task as changed. Another debt is a service that keeps
running without its unit file, and has yet to be stopped.
"""

from __future__ import annotations

import posixpath
from typing import TYPE_CHECKING

from pyplay.ledger.claims import by_claimant
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.runs import amend
from pyplay.plan.model.removals import Removal, by_scope
from pyplay.plan.render.removals_document import owed_document
from pyplay.plan.render.removals_text import owed_lines
from pyplay.recording.controller.debts import end_unit_debts, load_debt, loaded_tasks, tasks_to_load
from pyplay.run.history.owed import Debt, Owing
from pyplay.run.resume.pending_handlers import task_key

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator, Sequence

    from pyplay.removal.execute.remover import Remover
    from pyplay.run.resume.pending_store import StoredHandlers


class RemovalDebts:
    """The debts of the removals of `stack`, which are kept in `stored`. A prune also passes the `run` of its apply.

    Attributes:
        loaded: The `task_key` of each task whose changes another task loads, as with `when: rules is changed`.
    """

    def __init__(self, remover: Remover, stack: str, stored: StoredHandlers, run: str = "") -> None:
        self._remover = remover
        self._stored = stored
        self._run = run
        self.loaded = loaded_tasks(remover.ledger, stack)
        self._unloaded = set[str]()  # the tasks whose load was owed even before the removals

    def owe(self, removals: Sequence[Removal]) -> Callable[[Iterable[Removal]], None]:
        """Add the debts of `removals` before they are made, so that a crash cannot lose them.

        Return a function to call with the removals that were made. It drops the debts of the others. The caller saves
        `stored` after each step.
        """
        already_loaded = self._tasks_with_new_resources(removals)
        owed = self._debts_of(removals, already_loaded)
        new_debts = {(host, debt) for host, debt in owed if debt not in self._stored.debts(host)}
        hosts = {removal.claim.host for removal in removals}
        self._unloaded |= tasks_to_load({host: self._stored.debts(host) for host in hosts})
        for host, debt in new_debts:
            self._stored.owe(host, debt)

        def keep_only(made: Iterable[Removal]) -> None:
            for host, debt in new_debts.difference(self._debts_of(made, already_loaded)):
                self._stored.settle(host, debt, is_in_status=False)

        return keep_only

    def end_unloaded(self, removals: Iterable[Removal]) -> None:
        """End the debts for the changes that an undo has reverted by `removals`, before anything has loaded them."""
        for claim in (claim for removal in removals for claim in removal.claims):
            debt = load_debt(claim.address, claim.item, claim.shown_name)
            is_owed = any(each.key == debt.key for each in self._stored.debts(claim.host))
            if is_owed and task_key(claim.address) not in self.loaded:
                self._stored.settle(claim.host, debt)

    def report(self, hosts: Collection[str]) -> None:
        """Print what `hosts` are owed besides handlers, and tell the status."""
        end_unit_debts(self._remover.project, self._remover.ledger, self._stored, hosts)
        self._stored.save({})
        self._stored.tell_debts(hosts)
        for line in owed_lines(owed_document({host: self._stored.debts(host) for host in sorted(hosts)})):
            self._remover.print_line(line)

    def drop_all(self, hosts: Collection[str]) -> None:
        """Drop the pending handlers and debts of `hosts` after a destroy. Only a service to be stopped stays owed."""
        if self._unloaded:  # so that an undo of the destroy owes those loads again
            amend(self._remover.ledger, self._remover.project.run_id, loaded=sorted(self._unloaded))
        for host in hosts:
            for key in self._stored.stored(host):
                self._stored.remove_earlier(host, key)
            for debt in self._stored.debts(host):
                if debt.kind is not Owing.UNIT:
                    self._stored.settle(host, debt)

    def _tasks_with_new_resources(self, removals: Sequence[Removal]) -> set[tuple[str, ...]]:
        """In a prune, return the tasks and loop items that have nothing but new resources once `removals` are made.

        Say that a task now writes `v2.conf`, and its `v1.conf` is pruned. The task has changed in this apply, so the
        tasks that load its changes have already run, and the removal leaves no debt. A tree, such as an unpacked
        archive, always counts as new, because a task has one release at a time.
        """
        if not (self._run and self.loaded):
            return set()
        ledger = self._remover.ledger
        leaving = {removal.key for removal in removals}
        new = {each.entry.key for each in ledger.changes(self._run) if each.before is None and not each.observation}
        entries = [entry for scope in by_scope(removals) for entry in ledger.entries(scope).values()]
        new |= {entry.key for entry in entries if kind_of(entry.key.kind).is_tree}
        staying_by_task = by_claimant(entry for entry in entries if entry.key not in leaving)
        return {task for task, staying in staying_by_task.items() if all(entry.key in new for entry in staying)}

    def _debts_of(self, removals: Iterable[Removal], already_loaded: Collection[object]) -> Iterator[tuple[str, Debt]]:
        """Yield each debt that `removals` leave, with its host: a change to load, or a service to stop."""
        for removal in removals:
            if not removal.changes:
                continue
            for claim in removal.claims:
                if self.loaded and task_key(claim.address) in self.loaded and claim.claimant not in already_loaded:
                    yield claim.host, load_debt(claim.address, claim.item, claim.shown_name)
            if removal.probe.runs_on and not removal.entry.is_hidden:  # it leaves a service running
                unit = posixpath.basename(removal.key.identity)
                yield removal.claim.host, Debt(Owing.UNIT, f"{removal.machine} {unit}", unit)
