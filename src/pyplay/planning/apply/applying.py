"""Apply a plan: run its playbooks, record the changes in the ledger, remove old resources, and print a summary.

`apply_plan` does those in order. `ApplyProgress` saves the pending handlers and other debts as the run goes on, so that
the next apply can run them. A host that stops at a contradiction makes the exit code `CONTRADICTED`.

Removals come last, and only after tasks that have succeeded, so that a failed apply leaves the old resources in place.
If only the last handlers have failed, a prune goes ahead and runs them again (see `failures`).
"""

from __future__ import annotations

from contextlib import contextmanager, nullcontext
from functools import partial
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.documents import update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Transaction
from pyplay.ledger.resources.model import Change
from pyplay.ledger.runs import amend
from pyplay.planning.apply.applier import Applier, ReplacementProgress
from pyplay.planning.apply.apply_mode import ApplyMode
from pyplay.planning.apply.debts import ApplyDebts
from pyplay.planning.apply.failures import Failures
from pyplay.planning.apply.task_checks import CAUSED_BY_PLAYBOOK
from pyplay.planning.apply.with_ledger import ApplyRecording, record_apply
from pyplay.planning.model.approvals import Approvals
from pyplay.planning.model.basis import planned_hosts
from pyplay.planning.model.removals import by_scope
from pyplay.planning.model.reports import key_of
from pyplay.planning.model.steps import HostStatus, Plan, Step
from pyplay.planning.record.applied_steps import AppliedSteps
from pyplay.planning.record.debts import loads_among
from pyplay.planning.record.pending_handlers import PendingNotifications, handler_labels, stored_handlers
from pyplay.planning.record.task_reads import ReadLoggingMode
from pyplay.planning.remove.common.order import in_order
from pyplay.planning.remove.execute.remover import FAILED, Remover
from pyplay.planning.remove.prune_plan import restricting_option
from pyplay.planning.remove.pruning import TaskOutcome, name_suspects, prune, recheck_orphans
from pyplay.planning.render.contradictions import CONTRADICTION
from pyplay.planning.render.plan_text import NO_CHANGES, pluralize, with_actions
from pyplay.planning.render.secret_diffs import note_secret_files
from pyplay.report.shown import one_line
from pyplay.run.resume.pending_handlers import handler_key
from pyplay.run.resume.unfinished import unfinished_hosts
from pyplay.run.stack_names import playbook_name
from pyplay.tasks.contract.exit_codes import INTERRUPTED

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Generator, Iterable, Iterator, Sequence

    from pyplay.language.playbook.model import Play, Task
    from pyplay.ledger.locks import Locks
    from pyplay.ledger.model import Key
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.apply.task_checks import ApplyOptions
    from pyplay.planning.calls.login_guard import LoginGuard
    from pyplay.planning.model.removals import Removal
    from pyplay.planning.record.recorded_runs import Recording
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_handlers import ByHost
    from pyplay.scheduler.batch import Batch
    from pyplay.scheduler.context import Observer, RunContext
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.scheduler.run import LoadedPlaybook
    from pyplay.tasks.contract.executor import StoppedTask
    from pyplay.tasks.contract.messages import Round, TaskResult


CONTRADICTED = 6
"""The exit code of an apply when a host or the ledger differs from the plan."""

_MAX_NAMED_TASKS = 6
_CHANGES_BY_VERB = {
    "created": (Change.CREATE,),
    "updated": (Change.UPDATE,),
    "replaced": (Change.REPLACE, Change.CREATE_THEN_REMOVE),
    "removed": (Change.REMOVE,),
}


def apply_plan(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    plan: Plan,
    options: ApplyOptions,
    *,
    guard: LoginGuard,
    locks: Locks | None = None,
    fingerprint: str = "",
) -> int:
    """Run the playbooks, check each task against `plan`, and return the exit code. Raises AuthorError as a run does.

    A plan from a file has a `fingerprint`, by which the ledger lets it be applied only once.
    """
    applier = Applier(plan, project.store, options)
    progress = ApplyProgress(project, console, playbooks, applier, plan)
    if options.no_refresh and console.history:
        console.history().journal.add("unrefreshed")
    with record_apply(project, plan, locks, fingerprint) as recording:
        note_secret_files(plan, project.secret_files, recording.ledger if recording and project.options.diff else None)
        ledger_view = recording.recorder.ledger_view if recording else None
        mode = ApplyMode(plan, options, project.loader.tasks.values(), ledger_view)
        progress.begin(recording)
        if recording is not None:  # the apply has a ledger
            _prepare_recorder(recording, project, plan, progress)

        try:
            try:
                code = guard.run_playbooks(
                    project,
                    console,
                    playbooks,
                    project.caller.zygote,
                    mode=ReadLoggingMode(mode) if recording else mode,
                    observer=progress,
                    keeps_workers=recording is not None,
                    observing=recording.observing if recording else nullcontext,
                    tracking=progress.tracking,
                )
            finally:
                progress.write()  # the pending handlers must survive an error, too
            code = _check_logins(guard, recording, plan, code)
        except LedgerError as error:
            console.write_note("The ledger has stopped the apply. A task that was running may have finished since.\n")
            _write_summary(project, console, applier, error.exit_code)
            raise
        except (AuthorError, KeyboardInterrupt):  # such as a wrong vault password, or Ctrl-C while the workers start
            progress.end(finished=())
            if recording is not None and not applier.may_have_acted:
                recording.release_plan()
            elif recording is not None:
                recording.recorder.taint_triggered(applier.reached_with_triggers)
            raise

        # The plan was marked as applied beforehand, because after a crash nobody could tell whether it had been.
        # If the apply has changed nothing, the mark is taken back, and the plan can be used again.
        is_carried_out = code == 0 and plan.has_work  # the mark then stays: the plan's removals are still to come
        if recording is not None and not applier.may_have_acted and not is_carried_out:
            recording.release_plan()
        if recording is not None and recording.recorder.changed:
            console.write_note(f"Recorded as run {recording.run}.\n")
        _write_summary(project, console, applier, code)

        retried = _hosts_to_retry(applier, progress, guard, code)
        has_run_all_tasks = code == 0 or bool(retried)
        # A handler that includes tasks is pending until they have all run, which is certain only after a success.
        progress.end_includes(finished=[host for host in plan.hosts if has_run_all_tasks and host not in retried])
        is_whole_run = has_run_all_tasks and not restricting_option(project)  # such as `--tags`
        progress.end(finished=plan.hosts if is_whole_run else (), keeping_handlers=retried)
        if recording is not None:
            new_remover = partial(Remover, project, console, recording.ledger, guard)
            outcome = _outcome_of_tasks(applier, progress, code, retried)
            code = _end_recording(new_remover, playbooks, recording, applier, outcome)
            AppliedSteps(recording.ledger, recording.stack).end(plan, progress.succeeded, applier.has_run)
            recording.unread_trees.record(progress.succeeded if is_whole_run else (), project.secrets.mask)
        if has_run_all_tasks and code != INTERRUPTED:
            progress.removals_ended()
    return CONTRADICTED if applier.contradicted and code != INTERRUPTED else code


def _prepare_recorder(recording: ApplyRecording, project: Project, plan: Plan, progress: ApplyProgress) -> None:
    # After a crash, an open intent also stands for its task's handlers. So those must be saved before it is closed.
    recording.recorder.before_closing = progress.write
    recording.recorder.ledger_view.loads = loads_among(plan.debts)
    recording.recorder.is_partial = bool(restricting_option(project))
    # If a loop stops early, the recorder must know which items have not started, since they may have intents.
    recording.recorder.items_from = partial(_items_from, project, Approvals(plan))


def _has_removals(plan: Plan) -> bool:
    return any(plan.replacements) or plan.orphans.has_work


def _check_logins(guard: LoginGuard, recording: ApplyRecording | None, plan: Plan, code: int) -> int:
    """Have `guard` check that the logins still work, after tasks that ended with `code`. Return the new exit code.

    The ledger's readings are taken while `guard` still has its connections. But removals log in anew and change the
    hosts once more, so if the plan has any, the readings are taken after them.
    """
    if code == INTERRUPTED:
        return code
    if recording is None or _has_removals(plan):
        may_go_on = guard.check()
    else:
        may_go_on = guard.check(partial(recording.last_reading.read_in, may_read=guard.may_read))
    if code == 0 and not may_go_on:
        return FAILED
    return code


def _hosts_to_retry(applier: Applier, progress: ApplyProgress, guard: LoginGuard, code: int) -> Collection[str]:
    """Return the hosts whose failed handlers run again after the prune. There are none if anything else has failed."""
    plan = applier.plan
    failed = progress.unfinished
    # Every unfinished host must have run all its tasks, and have failed only in the handlers after them.
    if code != FAILED or not failed <= progress.failures.after_all_tasks:
        return ()
    if not failed <= _pruned_hosts(plan):  # a failed host has nothing to prune, so no orphan is the cause
        return ()
    if _replaced_later(plan):  # `create_before_destroy` asks for an apply without any failure
        return ()
    # A failed host has also missed a planned change of a task, or cannot be expected to answer any more.
    if any(applier.has_missed_changes(host, of_handlers=False) or not guard.may_read(host) for host in failed):
        return ()
    return failed


def _outcome_of_tasks(applier: Applier, progress: ApplyProgress, code: int, retried: Collection[str]) -> TaskOutcome:
    others = (host for host in applier.plan.hosts if host not in retried)
    return TaskOutcome(
        code=code,
        failed=progress.failures.hosts,
        incomplete=[host for host in others if applier.plan.orphans.has_work and applier.has_missed_changes(host)],
        failed_handlers={host: dict(progress.of(host)) for host in retried},
        on_handlers_succeeded=progress.mended,
        answers=applier.answers,
    )


def _end_recording(
    new_remover: Callable[[], Remover],
    playbooks: Sequence[LoadedPlaybook],
    recording: ApplyRecording,
    applier: Applier,
    outcome: TaskOutcome,
) -> int:
    """Remove the replaced resources and then the orphans, and record how that leaves the rest. Return the exit code."""
    replacer = new_remover()
    pruner = new_remover()
    reading = recording.last_reading
    if any(applier.plan.replacements):
        code = _remove_old_resources(replacer, applier, recording.stack, recording.run, code=outcome.code)
        outcome = replace(outcome, code=code)
    code = prune(pruner, playbooks, recording, applier.plan.orphans, outcome)
    # The rest comes last, because a removal refuses an entry that has changed since the plan.
    recording.recorder.taint_triggered(applier.reached_with_triggers)
    if _has_removals(applier.plan) and code != INTERRUPTED:
        reading.read_after_removals([*replacer.done, *pruner.done], pruner.guard)
    for note in reading.record():
        pruner.console.write_note(note)
    return code


def _items_from(project: Project, plan: Approvals, host: str, task_id: int, position: int) -> list[tuple[str, str]]:
    """Return the address and key of a task's planned loop items, from `position` on."""
    address = project.loader.tasks[task_id].address
    return [(address, key) for key in plan.keys_from(host, address, position)]


def _write_summary(project: Project, console: Console, applier: Applier, code: int) -> None:
    advice = _advice_lines(project, applier) if applier.contradicted else ()
    lines = (*_contradiction_lines(applier), *advice, *_summary_lines(applier, code))
    console.write_note("".join(one_line(project.secrets.mask(line)) + "\n" for line in lines))


def _summary_lines(applier: Applier, code: int) -> Iterator[str]:
    """Yield the summary: what was not applied or not planned, and the counts."""
    # Whether the counts are the whole truth. They are not if a task was cut off, and so may have done some work.
    is_complete = True
    hosts_by_tasks: dict[str, list[str]] = {}
    for host, planned in applier.plan.hosts.items():
        if planned.status is not HostStatus.PLANNED:
            continue
        not_applied = applier.not_applied(host)
        if not not_applied:
            continue
        cut_off = applier.cut_off(host)
        if cut_off:
            is_complete = False
            yield f"Perhaps partly applied on {host}: {_format_task_names(cut_off)}; a new plan shows what is left"
        begun = {step.address for step in cut_off}
        others = [step for step in not_applied if step.address not in begun]
        if others:
            failed = [step for step in others if (host, stable_address(step.address)) in applier.failed_steps]
            hosts_by_tasks.setdefault(_format_task_names(others, failed), []).append(host)
    yield from (f"Not applied on {', '.join(hosts)}: {tasks}" for tasks, hosts in hosts_by_tasks.items())
    yield from _unshown_lines(applier)
    heading = "Applied" if is_complete else "Applied apart from that"
    counts = _format_counts(applier, code)
    if counts == NO_CHANGES and code == 0 and applier.plan.orphans.has_work:
        yield f"{heading}: {counts} by tasks. The prune follows."
    else:
        yield f"{heading}: {counts}."


def _contradiction_lines(applier: Applier) -> Iterator[str]:
    """Yield where each contradicted host has stopped, and why."""
    for host, result in applier.contradicted.items():
        yield f"{host} no longer matches the plan, and stopped at '{result.name or result.action}':"
        reasons = ["(hidden by no_log)"] if result.private else _reasons_of(result)
        yield from (f"  {reason}" for reason in reasons)


def _reasons_of(stopped: TaskResult) -> Sequence[str]:
    """Return how a host differs from the plan. A contradiction ends a loop, so it is in the result of the last item."""
    return stopped.result.get("results", [stopped.result])[-1].get(CONTRADICTION, ())


def _advice_lines(project: Project, applier: Applier) -> Iterator[str]:
    """Yield what to do about contradicted hosts. What the apply has caused itself would stop the next one, too."""
    if project.callback_variables:
        for plugin, names in project.callback_variables.items():
            yield f"The callback {plugin} has set values that it did not set for the plan: {', '.join(sorted(names))}."
        yield "If it needs a program or a connection for that, name it in the setting plan_callbacks."
        yield "A task that uses a value which differs each time needs a plain run."
    elif all(CAUSED_BY_PLAYBOOK in _reasons_of(result) for result in applier.contradicted.values()):
        yield "A new plan would stop there, too. Apply it without --strict."
    else:
        yield "Make a new plan."


def _format_counts(applier: Applier, code: int) -> str:
    """Return the totals of an apply whose tasks ended with `code`, such as "2 created, 1 updated"."""
    counts: dict[str, int] = {}
    for verb, kinds in _CHANGES_BY_VERB.items():
        counts[verb] = sum(applier.changes[kind] for kind in kinds)
    # Under `create_before_destroy`, a new resource counts as a replacement only if the old one is to be removed.
    replaced = sum(count for host, count in applier.successors.items() if not applier.keeps_old_resources(host, code))
    counts["created"] = max(0, counts["created"] - replaced)
    counts["replaced"] += replaced
    changes = ", ".join(f"{count} {verb}" for verb, count in counts.items() if count)
    failed = f" ({applier.failed_actions} failed)" if applier.failed_actions else ""
    return with_actions(changes, applier.actions) + failed


def _unshown_lines(applier: Applier) -> Iterator[str]:
    """Yield the changes that the plan did not show. Hosts with the same ones are named together."""
    hosts_by_lines: dict[tuple[str, ...], list[str]] = {}
    for host, lines in sorted(applier.unshown.items()):
        if lines:
            hosts_by_lines.setdefault(tuple(dict.fromkeys(lines)), []).append(host)
    for lines, hosts in hosts_by_lines.items():
        yield f"Changed on {', '.join(hosts)}, but not shown as a change in the plan:"
        yield from (f"  {line}" for line in lines)


def _format_task_names(steps: Sequence[Step], failed: Sequence[Step] = ()) -> str:
    failed_addresses = {step.address for step in failed}
    names: list[str] = []
    for step in steps:
        name = step.title or step.name
        names.append(f"{name} (failed)" if step.address in failed_addresses else name)
    names = list(dict.fromkeys(names))
    shown = ", ".join(names[:_MAX_NAMED_TASKS])
    others = names[_MAX_NAMED_TASKS:]
    return f"{shown} and {pluralize(len(others), 'more task')}" if others else shown


def _remove_old_resources(remover: Remover, applier: Applier, stack: str, run: str, *, code: int) -> int:
    """Remove the old resources of `create_before_destroy` tasks, and return the final exit code.

    `run` is the apply's name in the ledger, and `code` is the exit code of its tasks. If any task failed on a host,
    that host keeps its old resources. This holds even if the failure was rescued, because the rescue may have switched
    back to the old resources.
    """
    replacing = applier.replacing or ReplacementProgress()
    _taint_missed(remover.ledger, applier.plan, replacing)
    due_removals: list[Removal] = []
    kept_removals: list[Removal] = []
    kept_hosts: set[str] = set()
    for host, _, replacement in applier.plan.replacements:
        if replacement.removals and not replacement.removes_first:
            if applier.keeps_old_resources(host, code):
                kept_hosts.add(host)
                kept_removals += replacement.removals
            else:
                due_removals += replacement.removals
    if kept_hosts:
        remover.print_line(
            f"The old resources on {', '.join(sorted(kept_hosts))} are kept until an apply finishes without failures."
        )
        name_suspects(remover, kept_removals, replacing.failed_hosts, run)
    removed = (removal for each in replacing.started.values() if each.removes_first for removal in each.removals)
    if any(removal.changes and removal.loss for removal in (*removed, *due_removals)):
        amend(remover.ledger, run, replaced=True)  # an undo would remove the new resources, and lack the old ones
    if not due_removals:
        return code
    ordered = [removal for group in by_scope(due_removals).values() for removal in in_order(group)]
    with remover.as_run(stack, "prune", ordered):
        remover.carry_out(list(recheck_orphans(remover, ordered, run)))
    remover.print_line(f"Old resources: {remover.totals}.")
    return remover.code


def _taint_missed(ledger: Ledger, plan: Plan, replacing: ReplacementProgress) -> None:
    """Mark resources as tainted if they were due for replacement, but their host stopped before reaching the task.

    Their `replace_triggered_by` trigger has fired and will not fire again. The next apply replaces a tainted resource
    even without a trigger.
    """
    missed: set[Key] = set()
    for host, step, replacement in plan.replacements:
        has_started = (host, stable_address(step.address), step.item) in replacing.started
        if not has_started and replacing.history.has_fired(host, replacement.watches):
            triggered = replacement.reapplied or replacement.resources
            due = (resource for resource in step.managed if resource.id in triggered)
            missed.update(key_of(host, step, resource) for resource in due)
    for scope in {key.scope for key in missed}:
        update(ledger, partial(_taint_batch, ledger, scope, missed))


def _taint_batch(ledger: Ledger, scope: str, keys: set[Key]) -> Transaction:
    entries = ledger.entries(scope)
    return Transaction(put=[replace(entry, tainted=True) for key, entry in entries.items() if key in keys])


class ApplyProgress(PendingNotifications):
    """Keeps the pending handlers of an apply, and reports them and the progress of the hosts to the history.

    The next apply runs the pending handlers, and `pyplay status` shows them and the hosts. A plain run keeps the same
    records in `run.resume.journal`, along with its checkpoint. An apply cannot be resumed, so it needs no checkpoint.

    Create this object before the apply can fail, so that an early error counts for the apply's hosts.
    """

    def __init__(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        observer: Observer,
        plan: Plan,
    ) -> None:
        super().__init__(observer, plan.owed, self._store, on_run=self._has_run, warn=console.warn)
        self.playbooks = playbooks
        self._project = project
        self._console = console
        self._plan = plan
        # `unfinished_hosts` reads how far the run has got from `playbooks` and these three.
        self.plays: list[tuple[Play, Sequence[str]]] = []
        self.batch: Batch | None = None
        self.batched: set[str] = set()  # the hosts of the current play that have been in a batch
        self.unfinished: set[str] = set()  # the hosts that have failed, or have not come to their end
        self.succeeded: list[str] = []  # the planned hosts that have come through all their tasks
        self.failures = Failures(plan)
        self._history = console.history() if console.history else None
        if self._history is not None:
            self._history.intend()
            # The history counts hosts with later removals as finished only at `removals_ended`.
            self._history.attempts.held.update(_pruned_hosts(plan), _replaced_later(plan))

    def begin(self, recording: Recording | None) -> None:
        """Take over the pending handlers. Without a ledger, they are kept where plain runs keep theirs."""
        ledger = recording.ledger if recording else None
        stack = recording.stack if recording else ""
        self._stored = stored_handlers(self._project, self._console, ledger, stack)
        self._stored.adopt(self._plan.owed)
        self._debts = ApplyDebts(self._project, self._plan, recording, self._stored) if recording else None

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Save what the hosts are owed before `task` is sent."""
        if self._debts is not None:
            self._debts.sending(task, (host for work in rounds for host in work.hosts))
        return super().rounds(iterator, task, rounds)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Note a failure, and update what the host is owed."""
        self.failures.result_received(self.plays[-1][0], iterator, result)
        super().result_received(iterator, task, result)
        if self._debts is not None:
            self._debts.result_received(task, result)

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Save which tasks are cut off. After a signal, the process ends with the run."""
        super().interrupted(stopped)
        if self._debts is not None:
            self._debts.interrupted(stopped)
            self.end(finished=())

    def end(self, finished: Collection[str], keeping_handlers: Collection[str] = ()) -> None:
        """Save what the hosts are still owed. Those that are `finished` have run all tasks of the playbook."""
        if self._debts is not None:
            # A host that is `passed_by` has left a play early, through `end_host` or the like.
            self._debts.end([host for host in finished if host not in self.passed_by])
        self.write([host for host in finished if host not in keeping_handlers])

    def mended(self, hosts: Collection[str]) -> None:
        """Record that the failed handlers of `hosts` have succeeded after the prune."""
        self.unfinished.difference_update(hosts)
        self.succeeded += hosts
        if self._history is not None:
            self._history.mended(hosts)
            self._history.concluded(self.unfinished)

    def removals_ended(self) -> None:
        """Record that the hosts with removals have succeeded, unless a removal has failed."""
        if self._history is not None:
            self._history.attempts.release()

    @contextmanager
    def tracking(self, context: RunContext) -> Generator[RunContext]:
        """After the scheduler's run, record the hosts that it has left unfinished."""
        yield context
        self.unfinished = set(unfinished_hosts(self, context))
        self.succeeded = [host for host, _ in planned_hosts(self._plan) if host not in self.unfinished]
        if self._history is not None:
            self._history.concluded(self.unfinished)

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Remember the play and its playbook."""
        self.write()
        path = next(name for name, plays in self.playbooks if _contains(plays, play))
        self._stored.playbook = playbook_name(self._project, path)
        self.plays.append((play, hosts))
        self.batch = None
        self.batched = set()
        super().play_began(play, hosts)

    def batch_made(self, batch: object) -> None:
        """Remember the batch, and record its hosts."""
        super().batch_made(batch)
        self.batch = self._batch
        self.batched.update(self._batch.hosts)
        if self._history is not None:
            self._history.hosts_began(self._batch.play.id, self._batch.hosts)

    def add(self, host: str, handlers: Iterable[Task], address: str) -> None:
        """Record that `handlers` are pending, and learn their names."""
        labels = {handler_key(handler): str(handler.label) for handler in handlers}
        self._stored.labels.update(labels)
        self.add_keys(host, labels, address)

    def _store(self, pending: ByHost) -> None:
        if pending and self.batch is not None:
            self._stored.labels.update(handler_labels(self.batch))
        self._stored.save(pending)

    def _has_run(self, host: str, handler: Task) -> None:
        self._stored.has_run(host, handler_key(handler))


def _pruned_hosts(plan: Plan) -> set[str]:
    return {removal.claim.host for removal in plan.orphans.removals if plan.orphans.prunes and removal.changes}


def _replaced_later(plan: Plan) -> set[str]:
    """Return the hosts with old resources that go only after all tasks."""
    return {host for host, _, each in plan.replacements if each.removals and not each.removes_first}


def _contains(plays: Iterable[Play], play: Play) -> bool:
    return any(other.id == play.id for other in plays)
