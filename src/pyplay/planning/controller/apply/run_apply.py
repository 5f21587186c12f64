"""Apply a plan: run its playbooks, record the changes in the ledger, remove old resources, and print a summary.

`apply_plan` does those in order. A host that stops at a contradiction makes the exit code `CONTRADICTED`.

Removals come last, and only after tasks that have succeeded, so that a failed apply leaves the old resources in place.
If only the last handlers have failed, a prune goes ahead and runs them again (see `failures`). A rolling play
prunes some orphans in each host's own batch (see `batch_prune`).
"""

from __future__ import annotations

from contextlib import nullcontext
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
from pyplay.plan.model.approvals import Approvals
from pyplay.plan.model.removals import by_scope
from pyplay.plan.model.reports import key_of
from pyplay.plan.model.steps import HostStatus, Plan, Step
from pyplay.plan.render.contradictions import CONTRADICTION
from pyplay.plan.render.plan_text import NO_CHANGES, pluralize, with_actions
from pyplay.plan.render.secret_diffs import note_secret_files
from pyplay.planning.controller.apply.apply_observer import Applier, ReplacementProgress
from pyplay.planning.controller.apply.batch_prune import BatchPrune
from pyplay.planning.controller.apply.progress import ApplyProgress, pruned_hosts, replaced_later
from pyplay.planning.controller.apply.stale_plan import ApplyRecording, record_apply
from pyplay.planning.worker.apply.apply_mode import ApplyMode
from pyplay.planning.worker.apply.task_checks import CAUSED_BY_PLAYBOOK
from pyplay.recording.controller.applied_actions import AppliedActions
from pyplay.recording.controller.debts import loads_among
from pyplay.recording.controller.first_reading import read_unchecked
from pyplay.recording.controller.rebuilt_hosts import findings_of_rebuilt, forget_rebuilt
from pyplay.recording.controller.step_signatures import AppliedSteps
from pyplay.recording.worker.task_reads import ReadLoggingMode
from pyplay.removal.common.batches import RemovalBatch, Schedule
from pyplay.removal.common.order import in_order
from pyplay.removal.execute.in_batches import in_batches
from pyplay.removal.execute.remover import FAILED, Remover
from pyplay.removal.prune_plan import restricting_option
from pyplay.removal.pruning import TaskOutcome, name_suspects, prune, recheck_orphans
from pyplay.report.shown import one_line
from pyplay.tasks.contract.exit_codes import INTERRUPTED

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Sequence

    from pyplay.calls.login_guard import LoginGuard
    from pyplay.ledger.locks import Locks
    from pyplay.ledger.model import Key
    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.removals import Removal
    from pyplay.planning.worker.apply.task_checks import ApplyOptions
    from pyplay.recording.controller.recorded_runs import Recording
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.scheduler.run import LoadedPlaybook
    from pyplay.tasks.contract.messages import TaskResult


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
    inputs: str,
    fingerprint: str = "",
) -> int:
    """Run the playbooks, check each task against `plan`, and return the exit code. Raises AuthorError as a run does.

    `inputs` is the digest of the plan's inputs. A plan from a file has a `fingerprint`, by which the ledger lets it be
    applied only once.
    """
    applier = Applier(plan, project.store, options)
    progress = ApplyProgress(project, console, playbooks, applier, plan)
    if options.no_refresh and console.history:
        console.history().journal.add("unrefreshed")
    with record_apply(project, plan, locks, inputs=inputs, fingerprint=fingerprint) as recording:
        note_secret_files(plan, project.secret_files, recording.ledger if recording and project.options.diff else None)
        ledger_view = recording.recorder.ledger_view if recording else None
        mode = ApplyMode(plan, options, project.loader.tasks.values(), ledger_view)
        progress.begin(recording)
        pruner = Remover(project, console, recording.ledger, guard) if recording else None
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
                    observer=BatchPrune(progress, applier, pruner, recording) if pruner and recording else progress,
                    keeps_workers=recording is not None,
                    has_own_batches=True,
                    observing=recording.observing if recording else nullcontext,
                    tracking=progress.tracking,
                )
            finally:
                progress.write()  # the pending handlers must survive an error, too
            code = _check_logins(guard, recording, plan, code)
        except LedgerError as error:
            console.write_note("A ledger error stopped the apply. Tasks that were running may have completed.\n")
            _write_summary(project, console, applier, error.exit_code)
            raise
        except (AuthorError, KeyboardInterrupt):  # such as a wrong vault password, or Ctrl-C while the workers start
            progress.end(finished=())
            _record_changed_tasks(project, recording, applier, is_whole_run=False)
            if recording is not None and not applier.may_have_acted:
                recording.release_plan()
            elif recording is not None:
                recording.recorder.taint_triggered(applier.reached_with_triggers)
            raise

        _record_changed_tasks(project, recording, applier, is_whole_run=not restricting_option(project))
        # The plan was marked as applied beforehand, because after a crash nobody could tell whether it had been.
        # If the apply has changed nothing, the mark is taken back, and the plan can be used again.
        is_carried_out = code == 0 and plan.has_work  # the mark then stays: the plan's removals are still to come
        if recording is not None and not applier.may_have_acted and not is_carried_out:
            recording.release_plan()
        _write_summary(project, console, applier, code, recording)

        retried = _hosts_to_retry(applier, progress, guard, code)
        has_run_all_tasks = code == 0 or bool(retried)
        # A handler that includes tasks is pending until they have all run, which is certain only after a success.
        progress.end_includes(finished=[host for host in plan.hosts if has_run_all_tasks and host not in retried])
        is_whole_run = has_run_all_tasks and not restricting_option(project)  # such as `--tags`
        progress.end(finished=plan.hosts if is_whole_run else (), keeping_handlers=retried)
        if recording is not None and pruner is not None:
            outcome = _outcome_of_tasks(applier, progress, code, retried)
            code = _end_recording(pruner, playbooks, recording, applier, outcome, succeeded=progress.succeeded)
            _record_actions(project, recording, applier, progress.succeeded, is_whole_run=is_whole_run)
            _record_rebuilt_hosts(project, console, recording, plan, progress)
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
    if not project.request.no_refresh:
        recording.last_reading.intact = read_unchecked(project, recording.ledger, recording.stack, plan)


def _record_changed_tasks(
    project: Project, recording: ApplyRecording | None, applier: Applier, *, is_whole_run: bool
) -> None:
    if recording is not None:
        project_tasks = [task.address for task in project.loader.tasks.values()] if is_whole_run else ()
        recording.last_changes.end(applier.changed_tasks(), recording.run, project_tasks)


def _record_actions(
    project: Project, recording: ApplyRecording, applier: Applier, succeeded: Collection[str], *, is_whole_run: bool
) -> None:
    """Record what the apply has run, so that the next plan can show what differs."""
    AppliedSteps(recording.ledger, recording.stack).end(applier.plan, succeeded, applier.has_run)
    AppliedActions(recording.ledger, recording.stack, project.secrets.mask).record(
        applier.plan,
        succeeded,
        applier.has_run,
        has_all_tasks=not restricting_option(project),
        has_all_hosts=not project.options.limit,
    )
    recording.unread_trees.record(succeeded if is_whole_run else (), project.secrets.mask)
    recording.last_reading.record_command_paths(succeeded, is_partial=bool(restricting_option(project)))


def _record_rebuilt_hosts(
    project: Project, console: Console, recording: Recording, plan: Plan, progress: ApplyProgress
) -> None:
    """Record which rebuilt hosts now have this stack, and tell the status which other playbooks they lack."""
    if not restricting_option(project):
        is_complete = not (project.options.limit or progress.unfinished)  # no other host is to get this stack
        forget_rebuilt(recording.ledger, recording.stack, None if is_complete else progress.succeeded)
    if console.history is not None:
        for finding in findings_of_rebuilt(project, recording.ledger, recording.stack, plan.hosts):
            console.history().add_finding(finding)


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
    if not failed <= pruned_hosts(plan):  # a failed host has nothing to prune, so no orphan is the cause
        return ()
    if replaced_later(plan):  # `create_before_destroy` asks for an apply without any failure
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
    pruner: Remover,
    playbooks: Sequence[LoadedPlaybook],
    recording: ApplyRecording,
    applier: Applier,
    outcome: TaskOutcome,
    *,
    succeeded: Collection[str],
) -> int:
    """Remove the replaced resources and then the orphans, and record how that leaves the rest. Return the exit code."""
    replacer = Remover(pruner.project, pruner.console, pruner.ledger, pruner.guard)
    reading = recording.last_reading
    if any(applier.plan.replacements):
        code = _remove_old_resources(replacer, applier, recording, code=outcome.code)
        outcome = replace(outcome, code=code)
    code = prune(pruner, playbooks, recording, applier.plan.orphans, outcome)
    # The rest comes last, because a removal refuses an entry that has changed since the plan.
    recording.recorder.taint_triggered(applier.reached_with_triggers)
    if _has_removals(applier.plan) and code != INTERRUPTED:
        reading.read_after_removals([*replacer.done, *pruner.done], pruner.guard)
    for note in reading.record(succeeded):
        pruner.console.write_note(note)
    return code


def _items_from(project: Project, plan: Approvals, host: str, task_id: int, position: int) -> list[tuple[str, str]]:
    """Return the address and key of a task's planned loop items, from `position` on."""
    address = project.loader.tasks[task_id].address
    return [(address, key) for key in plan.keys_from(host, address, position)]


def _write_summary(
    project: Project, console: Console, applier: Applier, code: int, recording: Recording | None = None
) -> None:
    if recording is not None and (recording.recorder.changed or recording.recorder.has_observed_files):
        console.write_note(f"Recorded as run {recording.run}.\n")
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
            yield f"Possibly partly applied on {host}: {_format_task_names(cut_off)}; plan again to see what remains"
        begun = {step.address for step in cut_off}
        others = [step for step in not_applied if step.address not in begun]
        if others:
            failed = [step for step in others if (host, stable_address(step.address)) in applier.failed_steps]
            hosts_by_tasks.setdefault(_format_task_names(others, failed), []).append(host)
    yield from (f"Not applied on {', '.join(hosts)}: {tasks}" for tasks, hosts in hosts_by_tasks.items())
    yield from _unshown_lines(applier)
    yield from applier.watched.lines()
    heading = "Applied" if is_complete else "Applied, not counting interrupted tasks"
    counts = _format_counts(applier, code)
    if counts == NO_CHANGES and applier.watched.has_files:
        yield f"{heading}: {counts}, except for the files above."
    elif counts == NO_CHANGES and code == 0 and applier.plan.orphans.has_work:
        is_in_batches = any(removal.rolling_play for removal in applier.plan.orphans.removals)
        yield f"{heading}: {counts} by tasks." + ("" if is_in_batches else " Pruning next.")
    else:
        yield f"{heading}: {counts}."


def _contradiction_lines(applier: Applier) -> Iterator[str]:
    """Yield where each contradicted host has stopped, and why."""
    for host, result in applier.contradicted.items():
        yield f"{host} no longer matches the plan, so the apply stopped there at '{result.name or result.action}':"
        yield from _reason_lines(result)
        if second := applier.stopped_in_always.get(host):
            yield f"On {host}, the apply also stopped in the `always` section, at '{second.name or second.action}':"
            yield from _reason_lines(second)


def _reason_lines(stopped: TaskResult) -> list[str]:
    reasons = ["(hidden by no_log)"] if stopped.private else _reasons_of(stopped)
    return [f"  {reason}" for reason in reasons]


def _reasons_of(stopped: TaskResult) -> Sequence[str]:
    """Return how a host differs from the plan. A contradiction ends a loop, so it is in the result of the last item."""
    return stopped.result.get("results", [stopped.result])[-1].get(CONTRADICTION, ())


def _advice_lines(project: Project, applier: Applier) -> Iterator[str]:
    """Yield what to do about contradicted hosts. What the apply has caused itself would stop the next one, too."""
    if project.callback_variables:
        for plugin, names in project.callback_variables.items():
            yield f"The callback {plugin} set values that it did not set during planning: {', '.join(sorted(names))}."
        yield "During planning, a callback may run programs or open connections only if plan_callbacks lists it."
        yield "If a value differs in every run, use a regular run instead of plan and apply."
    elif all(CAUSED_BY_PLAYBOOK in _reasons_of(result) for result in applier.contradicted.values()):
        yield "A new plan would stop at the same task. Apply without --strict."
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


def _remove_old_resources(remover: Remover, applier: Applier, recording: Recording, *, code: int) -> int:
    """Remove the old resources of `create_before_destroy` tasks, and return the final exit code.

    `code` is the exit code of the apply's tasks. If any task failed on a host, that host keeps its old resources. This
    holds even if the failure was rescued, because the rescue may have switched back to the old resources.
    """
    run = recording.run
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

    def carry_out(batch: RemovalBatch) -> Collection[str]:
        remover.carry_out(batch.removals)
        return ()

    with remover.as_run(recording.stack, "prune", ordered):
        valid = list(recheck_orphans(remover, ordered, run))
        in_batches(remover, Schedule(recording.rollouts()).batches(valid), carry_out)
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
