"""Run the handlers of removed resources: nginx must be reloaded when a site's file goes, as it was when it came.

`notified_handlers` says which handlers those are. To run them, the host's plays run once more without their tasks.

    a prune           runs the handlers; those of a rolling play run in the host's batch, or stay pending
    an undo           runs them with `--run-handlers`, and otherwise leaves them pending
    `destroy --only`  leaves them pending
    a whole destroy   only names them

If a host refuses new logins after the removals, its handlers run in every case, since a restart of sshd may fix that.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from copy import deepcopy

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.history.pending_work import ByHost, PendingWork, notification_work, task_key
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Play, Task
from pyplay.ledger.model import Claim, Key
from pyplay.run.pending_work.tracker import PendingTracker
from pyplay.run.project import Project
from pyplay.scheduler.iterator import PlayIterator
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.state.plan.model.removals import Removal
from pyplay.state.recording.api import pending_store
from pyplay.state.removal.common.batches import HostTask, RemovalBatch
from pyplay.state.removal.execute.handler_variables import HandlerVariables
from pyplay.state.removal.execute.in_batches import CarryOut, in_batches
from pyplay.state.removal.execute.notified_handlers import pending_of, read_by_handlers
from pyplay.state.removal.execute.partial_runs import PartialRuns
from pyplay.state.removal.execute.removal_reporter import FAILED
from pyplay.state.removal.execute.removal_work import RemovalWork
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.recording.api import Recording
lazy from pyplay.state.removal.execute.derived_files import DerivedFiles
lazy from pyplay.state.removal.execute.remover import Remover

type FindPlaybooks = Callable[[], Sequence[str]]


class _Notifications(PendingTracker):
    """A handler that fails for lack of something that was removed can never succeed, so its host continues."""

    def ignores_failure(self, iterator: PlayIterator, task: Task, result: TaskResult) -> bool:
        return self.fails_at_removed(iterator, task, result)


class RemovalHandlers:
    """Carries out batches of removals together with their handlers, and records the `other_work` that they leave.

    The handlers are those of `playbooks`. Without playbooks, they are left pending. A prune also passes the `recording`
    of its apply, and the apply's `answers` to `vars_prompt`, by the play's address and the variable.

    Attributes:
        code: The exit code of the handlers so far.
        keeps_pending: Whether the handlers that do not run stay pending. After a whole destroy, they do not.
        manually_reverted: The removals that somebody has already made by hand. The service may not have been reloaded
            since, so they notify their handlers, too.
        derived: In a prune, what repeats the tasks that have read a removed path.
        rolling_plays: In a prune, the addresses of the plays whose hosts are back in service.
    """

    def __init__(
        self,
        remover: Remover,
        stack: str,
        playbooks: Sequence[LoadedPlaybook],
        recording: Recording | None = None,
        answers: Mapping[tuple[str, str], object] | None = None,
    ) -> None:
        self._remover = remover
        self._is_prune = recording is not None
        self._is_deferring = not playbooks  # whether the handlers are left pending
        self._store = pending_store(remover.project, remover.console, remover.ledger, stack)
        self.runs = PartialRuns(remover, self._store, playbooks, recording, answers)
        self.variables = HandlerVariables(remover, self.runs, follows_apply=self._is_prune)
        self.other_work = RemovalWork(remover, stack, self._store, recording.run if recording else "")
        self.code = 0
        self.keeps_pending = True
        self.manually_reverted: Sequence[Removal] = ()
        self.derived: DerivedFiles | None = None
        self.rolling_plays: Collection[str] = ()
        self._waiting: defaultdict[str, dict[str, PendingWork]] = defaultdict(dict)  # the handlers that stay pending

    def pending_for(self, undone: Collection[Claim]) -> dict[HostTask, dict[str, PendingWork]]:
        """Return the handlers that are already pending for the tasks of the `undone` claims."""
        tasks = {(claim.host, task_key(claim.address)): HostTask(claim.host, claim.address) for claim in undone}
        pending: defaultdict[HostTask, dict[str, PendingWork]] = defaultdict(dict)
        for host in {host for host, _ in tasks}:
            for work in self._store.handlers(host):
                if task := tasks.get((host, work.task)):
                    pending[task][work.key] = work
        return dict(pending)

    def carry_out(
        self, batches: Sequence[RemovalBatch], carry_out_batch: CarryOut, find_playbooks: FindPlaybooks | None = None
    ) -> None:
        """Have `carry_out_batch` carry out each of `batches`. Raises AuthorError.

        Handlers that were to stay pending still run on a host that then refuses the login, since no later apply could
        run them. `find_playbooks` returns the playbooks that have those handlers.
        """
        runs = self.runs
        if find_playbooks and not runs.playbooks and any(self._needing_login(batch.removals) for batch in batches):
            with suppress(AuthorError):  # the playbook may be gone
                project = with_playbooks(self._remover.project, find_playbooks())
                runs.playbooks, runs.project = project.load_plays(), project
        in_batches(self._remover, batches, carry_out_batch, runs.workers(batches))

    def carry_out_batch(self, batch: RemovalBatch, earlier: ByHost | None = None) -> set[str]:
        """Carry out the removals of `batch`, run their handlers, and return the hosts on which one of those fails.

        The `earlier` handlers were pending before these removals, and run too. Raises AuthorError.
        """
        remover, removals = self._remover, batch.removals
        earlier = earlier or {}
        keys = {removal.key for removal in removals}
        manually_reverted = [removal for removal in self.manually_reverted if removal.key in keys]
        planned = pending_of(removals, batch.rollout, earlier) if self.keeps_pending else {}
        self._log_in_ahead(removals)

        # Record all pending work before the removals, so that a crash cannot lose it.
        keep_work_of = self.other_work.add([*removals, *manually_reverted])
        for host, handlers in earlier.items():
            self._store.adopt(host, handlers.values())
        self._save(planned)

        # A file that a handler such as postmap must still read goes after the handlers.
        late_keys = set["Key"]() if self._is_deferring else read_by_handlers(removals)
        after_handlers = [removal for removal in removals if removal.key in late_keys]
        done_before = len(remover.recorder.done)
        remover.carry_out([removal for removal in removals if removal.key not in late_keys])
        done = remover.recorder.done[done_before:]

        # Drop the pending work of the removals that have failed. A removal that follows the handlers has not been tried
        # yet, and counts as made if another one has succeeded on its machine.
        changed_machines = {removal.machine for removal in done}
        notifying = [*done, *manually_reverted, *(each for each in after_handlers if each.machine in changed_machines)]
        keep_work_of(notifying)
        # Of the handlers stored above, keep only those that a completed removal notifies, or that were waiting before.
        due = pending_of(notifying, batch.rollout, earlier)
        for host, handlers in planned.items():
            for key in handlers.keys() - due.get(host, {}).keys() - self._waiting[host].keys():
                self._store.withdraw(host, handlers[key])
        self._save({host: due.get(host, {}) for host in planned})

        failed = self._run_handlers(notifying, due, earlier)
        if failed:  # a handler that is still pending will need its file
            after_handlers = [each for each in after_handlers if each.claim.host not in remover.waiting_hosts]
        remover.carry_out(after_handlers)
        return failed

    def _needing_login(self, removals: Iterable[Removal]) -> list[Removal]:
        """Return the `removals` that notify handlers on the machine that they change, and so may lock those out."""
        guard, known_hosts = self._remover.guard, self.runs.project.inventory.hosts
        # The guard opens no connections if it is set to ignore lockouts, or is already undoing one.
        if not (guard and guard.opens_connections):
            return []
        notifying = (each for each in removals if each.notifications.handlers)
        return [each for each in notifying if each.machine == each.claim.host and each.machine in known_hosts]

    def _log_in_ahead(self, removals: Sequence[Removal]) -> None:
        """Open the handlers' connections before the removals. Once a file is gone, sshd may refuse new logins."""
        plays = self.runs.plays
        if not plays:
            return
        hosts_by_play: defaultdict[Play, set[str]] = defaultdict(set)
        for removal in self._needing_login(removals):
            own_plays = (play for play in plays if Address(removal.claim.address).is_inside(play.address))
            hosts_by_play[next(own_plays, plays[0])].add(removal.claim.host)
        if hosts_by_play:
            kept_open = {removal.machine for removal in removals if removal.probe.may_lock_out}
            self.runs.workers().session.log_in(hosts_by_play, kept_open, regular_mode())

    def _save(self, pending: ByHost) -> None:
        """Store the `pending` handlers of some hosts, besides those that stay pending there."""
        for host, handlers in pending.items():
            for work in {**self._waiting[host], **handlers}.values():
                self._store.add(host, work)
        self._store.save()

    def _run_handlers(self, removals: Sequence[Removal], due: ByHost, earlier: ByHost) -> set[str]:
        """Run the handlers that are `due`, or leave them pending. Return the hosts on which one fails."""
        deferred = self._deferred(removals, due, earlier)
        if self.keeps_pending:
            for host, keys in deferred.items():
                self._waiting[host] |= {key: due[host][key] for key in keys}
        to_run = {
            host: [work for key, work in handlers.items() if key not in deferred.get(host, ())]
            for host, handlers in due.items()
        }
        hosts = sorted(host for host, handlers in to_run.items() if handlers)
        pending = _Notifications(self.runs, self._store, self._warn)
        for host in hosts:
            pending.carry_over(host, to_run[host])
        derived = self.derived
        # Hosts with `earlier` handlers have failed in them, and so are still out of service.
        outdated = derived.begin(removals, derived.hosts, () if earlier else self.rolling_plays) if derived else {}
        hosts = sorted({*hosts, *outdated})
        failed = self._flush(removals, pending, hosts, outdated, needs_all_plays=bool(earlier)) if hosts else set[str]()
        for host in hosts:
            self._waiting[host] |= pending.of(host)
        self._remover.waiting_hosts = sorted(host for host, handlers in self._waiting.items() if handlers)
        if failed:  # a failure may end the run early, so every host with a handler left counts as failed
            failed.update(filter(pending.of, hosts))
        return failed

    def _deferred(self, removals: Sequence[Removal], due: ByHost, earlier: ByHost) -> dict[str, set[str]]:
        """Return the keys of the `due` handlers that stay pending, by host.

        This tests new logins. A host that refuses one runs its handlers now, since no later apply could reach it.
        """
        deferred: defaultdict[str, set[str]] = defaultdict(set)
        if self._is_deferring:
            deferred.update((host, set(handlers)) for host, handlers in due.items())
        for removal in removals:
            for host, _play, name in removal.notifications.handlers:
                # A handler in `notifications.pending` belongs to a rolling play, and must not run on a host in service.
                # A host with `earlier` handlers has failed in them and is still out of service, so it need not wait.
                if name in removal.notifications.pending and host in due and host not in earlier:
                    deferred[host].add(notification_work(name, "").key)
        deferred.update((host, set(due[host])) for host in self._remover.hosts.unreachable.intersection(due))
        guard = self._remover.guard
        refusing = guard.refusing(deferred) if guard and deferred and self.runs.playbooks else ()
        if refusing:
            self._remover.reporter.print_line(
                f"A new login fails on {', '.join(sorted(refusing))}, so the handlers run now."
            )
        return {host: keys for host, keys in deferred.items() if host not in refusing}

    def report_pending(self) -> None:
        """Name the handlers that are still pending after all batches."""
        if hosts := self._remover.waiting_hosts:
            is_certain = self.code or self._is_deferring or self._is_prune
            condition = "" if is_certain else " if the playbook still defines them"
            waiting = ((host, work) for host in hosts for work in self._waiting[host].values())
            names = ", ".join(sorted({self._store.name_of(host, work) for host, work in waiting}))
            self._remover.reporter.print_line(
                f"Handlers are still pending on {', '.join(hosts)}; the next apply runs them{condition}: {names}."
            )

    def _warn(self, warning: Diagnostic) -> None:
        """Show the warning that a handler is dropped because it needs something removed. That fails a prune."""
        if warning.code == "handler-given-up":  # `HandlerReport` reports all else
            self.runs.report.give_up_next()
            self._remover.project.warn(warning)
            if self._is_prune:
                self.code = max(self.code, FAILED)

    def _flush(
        self,
        removals: Sequence[Removal],
        pending: PendingTracker,
        hosts: Sequence[str],
        outdated: Mapping[str, int],
        *,
        needs_all_plays: bool,
    ) -> set[str]:
        """Run the plays that have the handlers of `removals` on `hosts`, and return the hosts that have failed.

        `outdated` has the id of the first play in which each host repeats a task (see `derived_files`).
        """
        runs, derived = self.runs, self.derived
        addresses = {play for removal in removals for _, play, _ in removal.notifications.handlers}
        needs_all_plays = needs_all_plays or "" in addresses  # the play of such a handler is not known
        first = min(outdated.values(), default=math.inf)
        plays = [play for play in runs.plays if needs_all_plays or play.address in addresses or play.id >= first]
        observer, selects = pending, self.variables.before_handlers(hosts)
        if derived and outdated:
            observer, selects = derived.observing(pending), derived.selects
        try:
            failed = runs.run(plays, hosts, observer, selects, is_limited=not outdated)
            pending.end_includes(() if failed else hosts)
        finally:
            # Store the deferred notifications again, since a handler that has just run may listen to one of them, too.
            self._save({host: {} for host in hosts})
        if failed:
            self.code = max(self.code, runs.workers().context.failed_hosts.exit_code)
        return failed


def with_playbooks(project: Project, playbooks: Sequence[str]) -> Project:
    """Return a project like `project` that has `playbooks`, and a copy of the inventory. Raises AuthorError."""
    other = Project(replace(project.request, playbooks=playbooks), project.caller, earlier=project)
    other.inventory = deepcopy(project.inventory)
    return other
