"""Carry out the removals of an undo in the batches of its run, with their handlers, and optionally with the drain.

A rolling play usually drains a host (takes it out of service) in its `pre_tasks`, and checks and returns it in its
`post_tasks`. With `--run-pre-post-tasks`, an undo runs those two sections around each batch.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.history.pending_work import ByHost, PendingWork, notification_work
from pyplay.history.queries import failed_hosts
from pyplay.language.inventory.patterns import HostNames
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.sections import Section
from pyplay.ledger.kinds.run import RunRecord, amend
from pyplay.report.shown import join_names
from pyplay.scheduler.context import Observer, RunContext
from pyplay.scheduler.graph_run.targets import TaskNeeds
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.rollout import Rollout
from pyplay.state.plan.model.removals import Disposition, Removal, by_machine
from pyplay.state.recording.api import unfinished_of
from pyplay.state.removal.common.batches import HostTask, RemovalBatch, Schedule, batch_notes
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.common.suggested_commands import PRE_POST_OPTION
from pyplay.state.removal.execute.dry_run import DryRun
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.state.removal.execute.removal_handlers import FindPlaybooks, RemovalHandlers
lazy from pyplay.state.removal.execute.remover import Remover


class UndoBatches:
    """The batches in which the undo of `run` makes its `removals`, and runs the handlers that are `pending`.

    With `drains`, each batch of a rolling play also runs the `pre_tasks` and `post_tasks`. A host that the run has left
    unfinished then gets a batch even if it has nothing to undo.
    """

    def __init__(
        self,
        remover: Remover,
        handlers: RemovalHandlers,
        run: RunRecord,
        rollouts: Sequence[Rollout],
        *,
        removals: Sequence[Removal],
        pending: Mapping[HostTask, Mapping[str, PendingWork]],
        drains: bool,
    ) -> None:
        self._remover = remover
        self._handlers = handlers
        self._run = run
        self._pending = pending
        self._drains = drains
        # By play, the hosts on which it began but did not end. Those may still be drained.
        self._unfinished = {play: set(hosts) for play, hosts in unfinished_of(remover.ledger, run).items()}
        failed = set[str]().union(*self._unfinished.values())
        # A version of pyplay before 0.9 recorded no failures in the ledger, so ask the history.
        if run.rollouts is None:
            failed |= failed_hosts(run.name) | {task.host for task in pending}
        self._schedule, self._removals = Schedule(rollouts, failed), removals
        self._maybe_drained = [
            HostTask(host, play)
            for play, hosts in self._unfinished.items()
            for host in sorted(hosts)
            if self._schedule.rollout_at(play).is_rolling and remover.hosts.covers_host(host)
        ]
        # These put their hosts into a batch, even if the hosts have no removal.
        self._tasks = [*pending, *(self._maybe_drained if drains else ())]
        self._plays = {play.address: play for play in handlers.runs.plays}
        self._make_batches()

    def _make_batches(self) -> None:
        """Set `batches`, and `drained`, which maps each play to the hosts that run its `pre_tasks` and `post_tasks`."""
        unreachable = self._remover.hosts.unreachable
        # An unreachable host cannot be drained, so none of its changes is undone, not even those on other machines.
        omitted = unreachable if self._drains else set[str]()
        removals = [each for each in self._removals if each.claim.host not in omitted]
        self.batches = self._schedule.batches(removals, self._tasks, unreachable)
        self.drained: defaultdict[str, list[str]] = defaultdict(list)
        for batch in self.batches:
            if self._drains and batch.rollout.is_rolling:
                self.drained[batch.rollout.play] += batch.hosts
        self._handlers.variables.include_sections(list(self.drained))

    def dry_run(self) -> DryRun:
        """Check that the handlers and sections can run. Hosts that do not answer leave the batches."""
        self._handlers.runs.workers(self.batches)
        dry_run = DryRun(self._handlers.runs, self._handlers.variables, self._due_handlers(), self.drained)
        dry_run.run()
        self._remover.hosts.unreachable |= dry_run.unreachable
        self._make_batches()
        return dry_run

    def _due_handlers(self) -> ByHost:
        """Return the handlers that are to run."""
        due: defaultdict[str, dict[str, PendingWork]] = defaultdict(dict)
        for task in (task for batch in self.batches for task in batch.tasks):
            if task in self._pending:
                due[task.host].update(self._pending[task])
        for removal in (removal for batch in self.batches for removal in batch.removals):
            for host, _play, name in removal.notifications.handlers:
                work = notification_work(name, "")
                due[host][work.key] = work
        return due

    def without_repeated(self, actions: Iterable[Removal]) -> list[Removal]:
        """Return `actions` without the `pre_tasks` and `post_tasks` that run again."""
        plays = [self._plays[address] for address in self.drained if address in self._plays]
        sections = Section(block for play in plays for block in (*play.pre_tasks, *play.post_tasks))
        return [action for action in actions if action.claim.address not in sections]

    def notes(self) -> Iterator[str]:
        """Yield the lines of the preview about the batches, and about the tasks that run around them or are skipped."""
        yield from batch_notes(self.batches, "undo")
        rolling = dict.fromkeys(batch.rollout.play for batch in self.batches if batch.rollout.is_rolling)
        if self._drains and not rolling:
            yield f"No rolling play has anything to undo, so {PRE_POST_OPTION} runs no task."
        for address in rolling:
            play, name = self._plays.get(address), Address(address).steps[-1]
            if self._drains and play:
                yield from _section_lines(name, *self._handlers.variables.preparation.sections[address])
            elif not self._drains and (play is None or play.pre_tasks or play.post_tasks):
                doubt = ", if it has any" if play is None else ""  # only --run-handlers loads the playbook
                yield (
                    f"Warning: the rolling play '{name}' is undone without its pre_tasks and post_tasks{doubt}, "
                    f"such as a drain or a health check. To run them around each batch, add {PRE_POST_OPTION}."
                )
        if self._maybe_drained and not self._drains:
            hosts = join_names([task.host for task in self._maybe_drained])
            command = f"pyplay undo {self._run.name} {PRE_POST_OPTION}"
            yield f"The rolling play did not finish on {hosts}, which may still be drained. To finish it: {command}"

    def carry_out(self, find_playbooks: FindPlaybooks) -> None:
        """Carry out the batches, within `Remover.as_run`. Raises AuthorError."""

        def carry_out_batch(batch: RemovalBatch) -> set[str]:
            earlier: defaultdict[str, dict[str, PendingWork]] = defaultdict(dict)  # handlers pending before the undo
            for task in batch.tasks.intersection(self._pending):
                earlier[task.host] |= self._pending[task]
            if batch.rollout.play in self.drained:
                return self._while_drained(batch, earlier)
            return self._handlers.carry_out_batch(batch, earlier)

        self._remover.omit_unreachable(self._removals, (task.host for task in self._tasks))
        self._handlers.carry_out(self.batches, carry_out_batch, find_playbooks)
        self._handlers.report_pending()

    def repeat_restarts(self, shown: Sequence[Removal]) -> list[Removal]:
        """In the undo of a lockout, repeat the run's service restarts on the machines that still refuse the login.

        For example, a task has restarted sshd with a bad configuration. The undo has restored the file, but sshd must
        restart again to read it. Return `shown` without the repeated tasks.
        """
        guard, runs = self._remover.guard, self._handlers.runs
        if not (guard and guard.undoing and guard.restarts):
            return list(shown)
        refusing = guard.refusing(set(guard.restarts.values()))
        due = {task for task, machine in guard.restarts.items() if machine in refusing}
        repetition = _Repetition(self._remover, due)
        if refusing:
            runs.workers().run(runs.plays, repetition.adapt)
        return [each for each in shown if not (each.is_action and _task_of(each) in repetition.done)]

    def _while_drained(self, batch: RemovalBatch, earlier: ByHost) -> set[str]:
        """Undo `batch` between its `pre_tasks` and `post_tasks`, and return the hosts that have failed."""
        remover, runs, play = self._remover, self._handlers.runs, self._plays[batch.rollout.play]
        impossible = [removal for removal in batch.removals if removal.disposition is Disposition.FAIL]
        failed = {removal.claim.host for removal in impossible}  # such a host stays in service, as it is
        hosts = [host for host in batch.hosts if host not in failed]
        # Record the hosts as unfinished before the drain, so that after a crash another undo can return them to
        # service.
        unfinished = self._unfinished.setdefault(play.address, set())
        unfinished.update(hosts)
        self._save_unfinished()
        failed |= runs.run_section(play, hosts, is_pre=True)

        # Make the removals and run their handlers, then the `post_tasks`, and only then the `late` removals.
        due = [removal for removal in batch.removals if removal.claim.host not in failed]
        late = _managed_by_post_tasks(due, play)
        late_keys = {removal.key for removal in late}
        first = [*impossible, *(removal for removal in due if removal.key not in late_keys)]
        earlier = {host: handlers for host, handlers in earlier.items() if host not in failed}
        failed |= self._handlers.carry_out_batch(replace(batch, removals=first), earlier)
        failed |= remover.recorder.hosts_that_missed(first)
        failed |= runs.run_section(play, [host for host in hosts if host not in failed], is_pre=False)
        unfinished.difference_update(set(hosts) - failed)
        self._save_unfinished()
        if drained := [host for host in hosts if host in failed]:
            remover.reporter.print_line(
                f"The play did not finish on {join_names(drained)}, which may still be drained."
            )
        if failed:
            remover.reporter.fail()
        remover.carry_out([removal for removal in late if removal.claim.host not in failed])
        return failed

    def _save_unfinished(self) -> None:
        unfinished = {play: sorted(hosts) for play, hosts in self._unfinished.items() if hosts}
        amend(self._remover.ledger, self._run.name, unfinished=unfinished or None)


def _task_of(removal: Removal) -> tuple[str, str]:
    return removal.claim.host, stable_address(removal.claim.address)


class _Repetition(Observer):
    """The run that repeats the tasks that are `due`, by host and address. They still see the variables of the apply."""

    def __init__(self, remover: Remover, due: Collection[tuple[str, str]]) -> None:
        self._remover, self._due = remover, due
        self.done: set[tuple[str, str]] = set()

    def adapt(self, context: RunContext) -> RunContext:
        """Return `context`, limited to the hosts and tasks that are due."""
        options = replace(context.options, limit=HostNames(",".join(sorted({host for host, _ in self._due}))))
        return replace(context, options=options, observer=self, targeted=self._leads_to_restart)

    def _leads_to_restart(self, task: Task) -> bool:
        own = stable_address(task.address)
        return any(Address(address).is_at_or_inside(own) for _, address in self._due)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        del iterator
        key = result.host, stable_address(task.address)
        if key in self._due and result.changed and not result.failed:
            self.done.add(key)
            self._remover.reporter.print_line(
                f"Repeated the task '{task.titled(result.name or task.action)}' on {result.host}."
            )


def _section_lines(name: str, pre: Sequence[TaskNeeds], post: Sequence[TaskNeeds]) -> Iterator[str]:
    if not (pre or post):
        yield f"The rolling play '{name}' has no pre_tasks or post_tasks."
        return
    yield f"Each batch of the play '{name}' also runs these tasks:"
    for tasks, when in ((pre, "before the undo"), (post, "after the handlers")):
        yield from (f"    {'  ' * task.depth}! {task.label}  [{when}]" for task in tasks)


def _managed_by_post_tasks(removals: Sequence[Removal], play: Play) -> list[Removal]:
    """Return the `removals` that must follow the `post_tasks`, which would otherwise overwrite them.

    An example is a flag file that takes its host out of service. The removals that wait for such a file are late too.
    But a removal that notifies a handler is never late, since the handlers run before the `post_tasks`.
    """
    section = Section(play.post_tasks)

    def is_late(removal: Removal) -> bool:
        return not removal.notifications.handlers and any(claim.address in section for claim in removal.entry.claims)

    late: list[Removal] = []
    for group in by_machine(removal for removal in removals if removal.changes).values():
        graph = RemovalOrder(group)
        for removal in filter(is_late, group):
            graph.hold_up(removal)
        for removal in group:
            waits_for_late = graph.waits_for(removal) and not removal.notifications.handlers
            if is_late(removal) or waits_for_late:
                late.append(removal)
    return late
