"""Keep the pending work of an apply up to date, so that a failure or a crash leaves it on record.

Besides handlers, an apply that has a ledger tracks two kinds of work.

`CUT_OFF`: a task that cannot be undone, such as a command, was sent to a host and has not answered.

`LOAD`: one task has changed a resource, and a second one has yet to act on that, much as a handler would:

    - template: {src: rules.j2, dest: /etc/nftables.conf}
      register: rules
    - command: nft -f /etc/nftables.conf  # this loads the change
      when: rules is changed

If the apply stops in between, the next one reports the first task as changed once more. A task counts as loading a
change if its condition or loop reads the registered result, and it then does something that cannot be undone. The
run's record lists the tasks whose changes were loaded. So an undo or a prune knows which of its changes need a load.

`UNIT` work comes only from removals. An apply clears it once the service has stopped.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from itertools import chain

from pyplay.base.source.read_log import VARIABLE
from pyplay.history.pending_work import (
    PendingKind,
    PendingWork,
    cut_off_work,
    from_stored_form,
    load_work,
    notification_work,
    task_key,
)
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.ledger.kinds.run import amend
from pyplay.run.pending_work.store import PendingStore
from pyplay.run.pending_work.tracker import PendingTracker
from pyplay.run.stack_names import playbook_name
from pyplay.state.plan.model.steps import Verdict
from pyplay.state.recording.api import discard_ended_units, loaded_tasks, pending_store, tasks_to_load
from pyplay.state.recording.worker.api import contacts_host, reads_of, steps_of
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.apply.controller.apply_observer import ApplyObserver
lazy from pyplay.state.recording.api import Recording
lazy from pyplay.tasks.contract.executor import StoppedTask


class PendingWorkTracker(PendingTracker):
    """Tracks the pending work of an apply. Without a `recording`, it keeps only handlers, as a regular run does."""

    _writable_store: PendingStore  # an apply always has one

    def __init__(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        observer: ApplyObserver,
        recording: Recording | None,
    ) -> None:
        ledger, stack = (recording.ledger, recording.stack) if recording else (None, "")
        super().__init__(observer, pending_store(project, console, ledger, stack), console.warn)
        self._project = project
        self._recording = recording
        self._plan = plan = observer.plan
        self._playbook_of = {play.id: path for path, plays in playbooks for play in plays}
        # By host, the handlers that earlier runs left pending. The store takes them over when the host's play begins.
        self._unadopted = {host: from_stored_form(handlers) for host, handlers in plan.pending_handlers.items()}
        for host, handlers in self._unadopted.items():
            self.carry_over(host, handlers)

        self._irreversible_on: defaultdict[str, set[str]] = defaultdict(set)  # hosts, by stable address
        for host, planned in plan.hosts.items() if recording else ():
            for address in {step.address for step in planned.steps if step.irreversible}:
                self._irreversible_on[stable_address(address)].add(host)
        self._planned_loads: defaultdict[tuple[str, str], list[PendingWork]] = defaultdict(list)  # by host and task
        for host, pending in plan.pending_work.items():
            for work in pending:
                if work.kind is PendingKind.LOAD:
                    self._planned_loads[host, work.task].append(work)
        # Both sets name tasks like the `template` above, whose changes a later task loads. The first is from earlier
        # runs. The second is this run's, and starts with the tasks for which a load is still pending.
        self._needed_load_before = loaded_tasks(recording.ledger, recording.stack) if recording else set[str]()
        self._need_load = tasks_to_load(plan.pending_work)
        # By host, variable and task key: the changes that the variable holds, as `rules` does those of the `template`.
        self._changes: defaultdict[str, dict[str, dict[str, list[PendingWork]]]] = defaultdict(dict)

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Take over the handlers that earlier runs left pending for `hosts`, and tell the store the playbook's name."""
        for host in hosts:
            self._writable_store.adopt(host, self._unadopted.pop(host, ()))
        self.save()
        self._writable_store.playbook = playbook_name(self._project, self._playbook_of[play.id])
        super().play_began(play, hosts)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Count `task` as cut off until it answers, so that even a crash leaves that on record."""
        if irreversible_on := self._irreversible_on.get(stable_address(task.address)):
            for host in irreversible_on.intersection(host for each in rounds for host in each.hosts):
                self._writable_store.add(host, cut_off_work(task.address, self._name_of(task)))
        return super().rounds(iterator, task, rounds)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Update the pending work of the host that has answered."""
        if _hides_change(task, result):
            for name in (name for step in steps_of(result) for name in step.notify):
                self.add(result.host, notification_work(name, task.address))
        super().result_received(iterator, task, result)
        if not result.in_doubt:
            self._answered(result.host, task, has_run=not (result.unreachable or result.skipped))
        if self._recording is not None:
            self._follow_changes(self._recording, task, result)

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Save which tasks are cut off. After a signal, the process ends with the run."""
        super().interrupted(stopped)
        for each in stopped:
            # `begun` counts the loop items that may have reached the host. It is None if the worker has not said.
            if each.begun == 0 or each.state == "finished":
                self._answered(each.host, self._project.loader.tasks[each.task_id], has_run=each.begun != 0)
        self.end(finished=())

    def end(self, finished: Collection[str], keeping_handlers: Collection[str] = ()) -> None:
        """Clear the work that the `finished` hosts have done by running the whole playbook, and save the rest."""
        if self._recording is not None:
            # A host that was `passed_by` has left a play early, as through `end_host`, so it has not run every task.
            complete = [host for host in finished if host not in self.passed_by]
            for host in complete:
                for work in self._writable_store.other_work(host):
                    if work.kind is not PendingKind.UNIT:
                        self._writable_store.discard(host, work)
            discard_ended_units(self._project, self._recording.ledger, self._writable_store, complete)
            self._writable_store.log_other_work(self._plan.hosts)
        self.drop_handlers(host for host in finished if host not in keeping_handlers)
        self.save()

    def _name_of(self, task: Task) -> str:
        return self._project.secrets.mask(str(task.label))

    def _answered(self, host: str, task: Task, *, has_run: bool) -> None:
        """Clear the `CUT_OFF` work that `rounds` added for `task`, now that its outcome on `host` is known."""
        if host in self._irreversible_on.get(stable_address(task.address), ()):
            work = cut_off_work(task.address, self._name_of(task))
            if has_run:
                self._writable_store.discard(host, work)
            else:  # `withdraw` keeps the work if an earlier run left it, since the task has still not run
                self._writable_store.withdraw(host, work)

    def _follow_changes(self, recording: Recording, task: Task, result: TaskResult) -> None:
        """Record a load if `task` acts on changes in the variables that it read. Then note the variables it sets."""
        variables = self._changes[result.host]
        read_changes: dict[str, list[PendingWork]] = {}
        for read in reads_of(result).all if variables else ():
            if read.kind == VARIABLE:
                read_changes.update(variables.get(read.name, {}))
        if read_changes and _may_load(task, result):
            self._load(recording, result, read_changes)
        # A `set_fact` passes on the changes that it has read.
        for name in result.store.get("set_facts", {}).get(result.host, ()):
            variables[name] = read_changes
        if result.register:
            variables[result.register] = self._changes_in(task, result)

    def _changes_in(self, task: Task, result: TaskResult) -> dict[str, list[PendingWork]]:
        """Return a possible load for each change in `result`, under the key of `task`.

        If an earlier run has shown that this task's changes need a load, the loads are also stored as pending now, so
        that they survive a failure before the loading task.
        """
        if not result.changed or task.kind is TaskKind.HANDLER:
            return {}
        key = task_key(task.address)
        changed = (step for step in steps_of(result) if any(resource.changes for resource in step.resources))
        loads = [load_work(task.address, step.key, self._name_of(task)) for step in changed]
        if key in self._needed_load_before:
            for work in loads:
                self._writable_store.add(result.host, work)
        loads += self._planned_loads.get((result.host, key), ())
        return {key: loads} if loads else {}

    def _load(self, recording: Recording, result: TaskResult, changes: dict[str, list[PendingWork]]) -> None:
        """Record that the task of `result` acts on `changes`. Their load is done if it has succeeded."""
        if not self._need_load.issuperset(changes):
            self._need_load.update(changes)
            amend(recording.ledger, recording.run, loaded=sorted(self._need_load))
        has_failed = (result.failed or result.unreachable) and not result.ignored
        for work in chain.from_iterable(changes.values()):
            if has_failed or result.includes:  # the included tasks are still to come
                self._writable_store.add(result.host, work)
            else:
                self._writable_store.discard(result.host, work)


def _hides_change(task: Task, result: TaskResult) -> bool:
    """Whether `task` has failed after a change that the next apply would not see, so that its handlers must be kept.

    There are two cases: a call to a network device got no answer, or a lifecycle rule failed after the task's change.
    """
    if result.uncommitted is not None and result.in_doubt:  # `uncommitted` is set only for a device
        return True
    has_failed = (result.failed or result.unreachable) and not result.ignored
    return bool(task.lifecycle and result.notify and has_failed)


def _may_load(task: Task, result: TaskResult) -> bool:
    """Whether `task` counts as loading a change: it did or tried something irreversible, or started other tasks."""
    if result.skipped or task.kind is TaskKind.HANDLER:
        return False
    if not contacts_host(task):
        return bool(result.includes or result.notify)
    return any(step.irreversible or step.may_write or step.verdict is Verdict.FAILURE for step in steps_of(result))
