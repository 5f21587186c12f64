"""Record the pending work, other than handlers, that removals leave.

One kind is a "load". For example, a `command` task with `when: rules is changed` loads a firewall's rules. Once their
file is reverted, that load is pending, so the next apply reports the file's task as changed. The other kind is a
service that keeps running without its unit file, and has yet to be stopped.
"""

import posixpath
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence

from pyplay.history.pending_work import PendingKind, PendingWork, load_work, task_key, unit_work
from pyplay.ledger.claims import by_claimant
from pyplay.ledger.kinds.run import amend
from pyplay.ledger.resources.kinds import kind_of
from pyplay.run.pending_work.store import PendingStore
from pyplay.state.plan.model.removals import Removal, by_scope
from pyplay.state.plan.render.removals_document import pending_work_document
from pyplay.state.plan.render.removals_text import pending_work_lines
from pyplay.state.recording.api import discard_ended_units, loaded_tasks, tasks_to_load
lazy from pyplay.state.removal.execute.remover import Remover


class RemovalWork:
    """The pending work of the removals of `stack`, kept in `store`. A prune also passes the `run` of its apply.

    Attributes:
        loaded: The `task_key` of each task whose changes another task loads, as with `when: rules is changed`.
    """

    def __init__(self, remover: Remover, stack: str, store: PendingStore, run: str = "") -> None:
        self._remover = remover
        self._store = store
        self._run = run
        self.loaded = loaded_tasks(remover.ledger, stack)
        self._pending_before = set[str]()  # the tasks whose load was pending even before the removals

    def add(self, removals: Sequence[Removal]) -> Callable[[Iterable[Removal]], None]:
        """Add the work of `removals` before they are made, so that a crash cannot lose it.

        Return a function to call with the removals that were made. It drops the work of the others. The caller saves
        the store after each step.
        """
        already_loaded = self._tasks_with_new_resources(removals)
        hosts = {claim.host for removal in removals for claim in removal.claims}
        earlier = {host: self._store.other_work(host) for host in hosts}
        self._pending_before |= tasks_to_load({each.claim.host: earlier[each.claim.host] for each in removals})
        added = set(self._work_of(removals, already_loaded))
        added.difference_update((host, work) for host in earlier for work in earlier[host])
        for host, work in added:
            self._store.add(host, work)

        def keep_only(made: Iterable[Removal]) -> None:
            for host, work in added.difference(self._work_of(made, already_loaded)):
                self._store.withdraw(host, work)

        return keep_only

    def discard_unneeded_loads(self, removals: Iterable[Removal]) -> None:
        """Drop the pending loads of the changes that `removals` have undone, if no task ever loaded those changes."""
        for claim in (claim for removal in removals for claim in removal.claims):
            if task_key(claim.address) not in self.loaded:
                self._store.discard(claim.host, load_work(claim.address, claim.item, claim.shown_name))

    def report(self, hosts: Collection[str]) -> None:
        """Save, log and print the work that is pending on `hosts`, without the services that have stopped since."""
        discard_ended_units(self._remover.project, self._remover.ledger, self._store, hosts)
        self._store.save()
        self._store.log_other_work(hosts)
        for line in pending_work_lines(
            pending_work_document({host: self._store.other_work(host) for host in sorted(hosts)})
        ):
            self._remover.reporter.print_line(line)

    def drop_all(self, hosts: Collection[str]) -> None:
        """Drop the pending work of `hosts` after a destroy, including handlers. Only a service to be stopped stays."""
        if self._pending_before:  # so that an undo of the destroy makes those loads pending again
            amend(self._remover.ledger, self._remover.project.run_id, loaded=sorted(self._pending_before))
        for host in hosts:
            for work in (*self._store.handlers(host), *self._store.other_work(host)):
                if work.kind is not PendingKind.UNIT:
                    self._store.discard(host, work)

    def _tasks_with_new_resources(self, removals: Sequence[Removal]) -> set[tuple[str, ...]]:
        """In a prune, return the tasks and loop items that have nothing but new resources once `removals` are made.

        For example, a task now writes `v2.conf`, and its `v1.conf` is pruned. The task has changed in this apply, so
        the tasks that load its changes have already run, and the removal leaves no load pending. A tree, such as an
        unpacked archive, always counts as new, because a task has one release at a time.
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

    def _work_of(
        self, removals: Iterable[Removal], already_loaded: Collection[object]
    ) -> Iterator[tuple[str, PendingWork]]:
        """Yield the work that `removals` leave, with its host: a change to load, or a service to stop."""
        for removal in removals:
            if not removal.changes:
                continue
            for claim in removal.claims:
                if self.loaded and task_key(claim.address) in self.loaded and claim.claimant not in already_loaded:
                    yield claim.host, load_work(claim.address, claim.item, claim.shown_name)
            if removal.probe.runs_on and not removal.entry.is_hidden:  # it leaves a service running
                unit = posixpath.basename(removal.key.identity)
                yield removal.claim.host, unit_work(removal.machine, unit)
