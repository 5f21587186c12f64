"""Apply a plan: run its playbooks, record the changes in the ledger, remove old resources, and print a summary.

`apply_plan` has the steps. What an apply does with the ledger is divided into `FEATURES`, which attach to those steps.
"""

from collections.abc import Sequence
from contextlib import nullcontext
from functools import partial

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.inputs import view
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.locks import Locks
from pyplay.run.console import Console
from pyplay.run.project import Project
from pyplay.scheduler.bystanders import WithoutHosts
from pyplay.scheduler.context import Observer
from pyplay.state.apply.controller import features
from pyplay.state.apply.controller.apply_observer import ApplyObserver
from pyplay.state.apply.controller.baselines import take_baselines
from pyplay.state.apply.controller.progress import ApplyFeature, ApplyProgress, NewRevision
from pyplay.state.apply.controller.removals import Removals, hosts_to_retry, hosts_with_removals
from pyplay.state.apply.controller.revisions import Revisions, RollbackRemovals
from pyplay.state.apply.controller.stale_plan import ApplyRecording, record_apply
from pyplay.state.apply.controller.summary import write_summary
from pyplay.state.apply.worker.apply_mode import ApplyMode
from pyplay.state.apply.worker.task_checks import ApplyOptions
from pyplay.state.lockout.login_guard import LoginGuard
from pyplay.state.plan.model.approvals import Approvals
from pyplay.state.plan.model.steps import Plan
from pyplay.state.plan.render.secret_diffs import note_secret_files
from pyplay.state.plan.snapshot.replay import Replay
from pyplay.state.recording.api import Recording, loads_among
from pyplay.state.recording.worker.api import ReadLoggingMode
from pyplay.state.removal.api import FAILED, Reverts
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.scheduler.run import LoadedPlaybook

CONTRADICTED = 6
"""The exit code of an apply when a host or the ledger differs from the plan."""

FEATURES: Sequence[type[ApplyFeature]] = (
    features.ChangedTasks,
    features.SavedPlan,
    features.Effects,
    Removals,
    # The rest follows the removals, because a removal refuses an entry that has changed since the plan.
    features.Triggers,
    features.Readings,
    features.HostRecords,
    Revisions,
)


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
    source: NewRevision | Reverts | None = None,
) -> int:
    """Run the playbooks, check each task against `plan`, and return the exit code. Raises AuthorError as a run does.

    `inputs` is the digest of the plan's inputs. A plan from a file has a `fingerprint`, by which the ledger lets it be
    applied only once. `source` says where its revision comes from.
    """
    _announce_to_history(console, plan, options)
    observer = ApplyObserver(plan, project, options)
    with record_apply(project, plan, locks, inputs=inputs, fingerprint=fingerprint) as recording:
        ledger = recording.ledger if recording and project.options.diff else None
        note_secret_files(plan.in_full, project.secret_files, ledger)
        apply = ApplyProgress(project, console, playbooks, observer, guard=guard, recording=recording, source=source)
        attached = _attach_features(apply, recording) if recording else []
        _run_tasks(apply, options, recording, attached)
        for feature in attached:
            feature.tasks_ended()
        write_summary(project, console, observer, apply.code, recording, revert_hint=apply.revert_hint)
        _end_pending_work(apply)
        for feature in attached:
            feature.end()
        _conclude_history(apply)
    # This comes last, because a failure would keep the other hosts from being pruned and recorded as complete.
    if apply.code == 0 and guard.report_unaccepted_lockouts():
        apply.code = FAILED
    return CONTRADICTED if observer.contradicted and apply.code != INTERRUPTED else apply.code


def _announce_to_history(console: Console, plan: Plan, options: ApplyOptions) -> None:
    """Tell the history of the apply before it can fail, so that an early error counts for its hosts."""
    if console.history is None:
        return
    history = console.history()
    history.intend()  # records the hosts that the run is meant for
    history.attempts.held.update(hosts_with_removals(plan))  # they count as finished only at `_conclude_history`
    if options.no_refresh:  # such an apply must not count as having checked the hosts for drift
        history.journal.add("unrefreshed")


def _conclude_history(apply: ApplyProgress) -> None:
    """Let the history count the hosts with removals as finished, now that the removals have ended.

    `_announce_to_history` has held them back. They stay so if the tasks have failed, except in a rollback.
    """
    if apply.history is None or apply.code == INTERRUPTED:
        return
    if apply.has_run_all_tasks:
        apply.history.attempts.release()
    elif isinstance(apply.source, Reverts):  # its hosts are reverted in their own batches
        apply.history.attempts.release(except_on=apply.unreverted)


def _attach_features(apply: ApplyProgress, recording: ApplyRecording) -> list[ApplyFeature]:
    """Connect the ledger's recorder and the `FEATURES` to `apply`, and return the features after they have begun."""
    feature_types = list(FEATURES)
    if isinstance(apply.source, Reverts):
        feature_types[feature_types.index(Removals)] = RollbackRemovals
    attached = [feature_type(apply, recording) for feature_type in feature_types]
    apply.observer.changed_variables.awaited_sources = recording.awaited_sources
    recorder = recording.recorder
    recorder.result_listeners = [feature.result_received for feature in attached]
    # While a task's intent is open, a recovery from a crash notifies the task's handlers. Once the intent is closed,
    # only the pending work has those handlers, so it is saved first.
    recorder.before_closing = apply.pending.save
    # The tasks whose last change was never loaded report a change once more (see `pending_work_tracker`).
    recorder.ledger_view.loads = loads_among(apply.plan.pending_work)
    recorder.is_partial = apply.is_partial
    # The run's record lists skipped hosts with 0 tasks.
    recorder.seen.update(dict.fromkeys(apply.plan.skipped_hosts, 0))
    # If a loop stops early, the recorder must know which items have not started, since they may have intents.
    recorder.items_from = partial(_items_from, apply.project, Approvals(apply.plan))
    for feature in attached:
        feature.begin()
    return attached


def _items_from(project: Project, plan: Approvals, host: str, task_id: int, position: int) -> list[tuple[str, str]]:
    """Return the address and key of a task's planned loop items, from `position` on."""
    address = project.loader.tasks[task_id].address
    return [(address, key) for key in plan.keys_from(host, address, position)]


def _run_tasks(
    apply: ApplyProgress, options: ApplyOptions, recording: Recording | None, attached: Sequence[ApplyFeature]
) -> None:
    """Run the playbooks, check that the logins still work, and set the exit code."""
    observer: Observer = apply
    for feature in attached:
        observer = feature.observing(observer)
    # Skipped hosts enter the plays to give variables to the others, or to be compared with a saved plan. If all hosts
    # are skipped (none is `working`) and the plan is new, neither is needed.
    if not (apply.working or options.is_saved):
        observer = WithoutHosts(observer, set(apply.plan.skipped_hosts))
    try:
        apply.code = _run_playbooks(apply, options, recording, observer)
        if apply.code != INTERRUPTED and not apply.guard.check(apply.before_disconnecting):
            apply.code = apply.code or FAILED
    except LedgerError as error:
        apply.console.write_note("A ledger error stopped the apply. Tasks that were running may have completed.\n")
        write_summary(apply.project, apply.console, apply.observer, error.exit_code)
        raise
    except AuthorError, KeyboardInterrupt:  # such as a wrong vault password, or Ctrl-C while the workers start
        apply.pending.end(finished=())
        for feature in attached:
            feature.tasks_aborted()
        raise


def _run_playbooks(apply: ApplyProgress, options: ApplyOptions, recording: Recording | None, observer: Observer) -> int:
    """Run the playbooks under the login guard, with the workers in `ApplyMode`, and return the exit code."""
    project = apply.project
    ledger_view = recording and recording.recorder.ledger_view
    baselines = take_baselines(project)
    # Tell the workers whether tasks may write on the controller, and whether the snapshot lacks some contents.
    if isinstance(replay := view(), Replay):
        task_log = replay.own_writes.log if replay.own_writes else ""
        options = replace(options, task_log=task_log, may_lack_files=replay.may_lack_files)
    mode = ApplyMode(apply.plan, options, project.loader.tasks.values(), ledger_view, baselines)
    if baselines or options.task_log:  # the controller makes lookups, too, as for a play's `hosts`
        project.environment.reader = mode.read
    try:
        return apply.guard.run_playbooks(
            project,
            apply.console,
            apply.playbooks,
            project.caller.zygote,
            mode=ReadLoggingMode(mode) if recording else mode,
            observer=observer,
            keeps_workers=recording is not None,
            has_own_batches=True,
            observing=recording.observing if recording else nullcontext,
            tracking=apply.tracking,
        )
    finally:
        apply.pending.save()  # the pending handlers must survive an error, too


def _end_pending_work(apply: ApplyProgress) -> None:
    """Decide which hosts have completed their tasks, and save the work that stays pending."""
    apply.retried = hosts_to_retry(apply)
    apply.has_run_all_tasks = apply.code == 0 or bool(apply.retried)
    # A handler that includes tasks is pending until they have all run, which is certain only after a success.
    if apply.has_run_all_tasks:
        apply.pending.end_includes(host for host in apply.plan.hosts if host not in apply.retried)
    apply.pending.end(finished=apply.working if apply.is_whole_run else (), keeping_handlers=apply.retried)
