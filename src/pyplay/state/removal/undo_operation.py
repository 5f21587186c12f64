"""An undo, which reverts the changes that the ledger has recorded for one run.

It locks the hosts, has `run_undo` choose the removals, *probes* them by trying them in check mode, shows them, gets
approval, and carries them out.

A *stack* is one playbook's part of the ledger, and a *scope* is the machine or server that has a resource.

A task "loads" a change if it acts on it, as a `command` with `when: rules is changed` does. After the undo, that load
is pending again (see `RemovalWork`).
"""

from collections.abc import Collection, Generator, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.history.pending_work import task_key
from pyplay.ledger.kinds.moves import moves_since
from pyplay.ledger.kinds.run import RunRecord, amend, holders_of_running
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.moves import move_change
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names
from pyplay.run.console import Console
from pyplay.run.project import Project
from pyplay.scheduler.rollout import Rollout
from pyplay.state.lockout.login_guard import LoginGuard
from pyplay.state.plan.model.removals import Disposition, Orphans, Removal
from pyplay.state.recording.api import (
    loaded_tasks,
    record_restored,
    record_undone,
    restored_task,
    restored_tasks,
    rollback_command,
    rollouts_of,
    undone_hosts,
)
from pyplay.state.recording.worker.api import check_removals, refuse
from pyplay.state.removal.common.batches import combined, playbook_rollouts
from pyplay.state.removal.common.dispositions import keep_needed, keeps_change
from pyplay.state.removal.common.suggested_commands import PRE_POST_OPTION
from pyplay.state.removal.execute.actions import with_actions
from pyplay.state.removal.execute.links import Links
from pyplay.state.removal.execute.notified_handlers import with_all_handlers
from pyplay.state.removal.execute.probing import probe
from pyplay.state.removal.execute.reading import read_states
from pyplay.state.removal.execute.removal_handlers import RemovalHandlers
from pyplay.state.removal.execute.removal_reporter import FAILED
from pyplay.state.removal.execute.remover import Remover
from pyplay.state.removal.execute.undo_batches import UndoBatches
from pyplay.state.removal.shared_steps import (
    conclude,
    confirm,
    current_rollouts,
    lock_scopes,
    report_unknown_outcomes,
    settle_applies,
    with_unknown_outcome,
)
from pyplay.state.removal.undo.file_restore import BLOCKED, FileRestore
from pyplay.state.removal.undo.observed import without_restored
from pyplay.state.removal.undo.remaining_changes import not_undone
from pyplay.state.removal.undo.renames import also_claimed_at, earlier_addresses
from pyplay.state.removal.undo.run_selection import (
    advice_to_undo_another,
    check_can_be_undone,
    check_own_run,
    find_run,
    interrupted_before,
    playbooks_of_run,
    unrecorded_after,
)
from pyplay.state.removal.undo.run_undo import RunUndo
lazy from pyplay.scheduler.run import LoadedPlaybook

_MAY_STILL_FAIL = "Restoring a resource may still fail. If so, undo continues with the others."


@contextmanager
def open_undo(
    project: Project,
    console: Console,
    ledger: Ledger,
    name: str,
    *,
    auto_approve: bool,
    run_handlers: bool,
    drains: bool,
    files_of: Sequence[str],
) -> Generator[UndoOperation]:
    """Yield the undo of the run `name`, whose hosts are locked within the block. Raises AuthorError.

    With `drains`, the `pre_tasks` and `post_tasks` of rolling plays run. With `files_of`, only the files are restored
    that changed while these tasks ran.
    """
    is_preview = project.request.check
    run, stack = find_run(ledger, name, skips_undos=bool(files_of))
    if name == "last":
        check_own_run(project, ledger, run, stack)
    playbooks = list(project.load_plays()) if run_handlers else []
    settle_applies(project, ledger, stack, waits=not is_preview)
    # `last` must name a run with changes to revert. An exception is a run that failed before its first change, but
    # may have left hosts drained (`unfinished`): with `drains`, the undo returns them to service.
    needs_changes = name == "last" and not (drains and run.unfinished) and not files_of
    run = check_can_be_undone(ledger, run.name, is_last=needs_changes)  # it may have ended meanwhile
    moves = moves_since(ledger, run.name)  # it is undone under the new names
    records = (move_change(record, moves) for record in ledger.changes(run.name))
    if files_of:
        changes = FileRestore(ledger, run.name, records, files_of)
    else:
        changes = RunUndo(ledger, run.name, without_restored(records, restored_tasks(ledger, run)))
    guard = LoginGuard(project, console, "undo", auto_approve=auto_approve)
    remover = Remover(project, console, ledger, guard, changes.entry_after_undo)
    scopes = {*changes.scopes, *ledger.scopes(stack)}
    with guard, lock_scopes(remover, scopes, changes.claims_to_lock, stack, "undo", takes=not is_preview) as covered:
        run = check_can_be_undone(ledger, run.name, is_last=False)  # another undo may have come between
        yield UndoOperation(remover, run, stack, changes, covered, playbooks=playbooks, drains=drains)


@contextmanager
def open_lockout_undo(
    project: Project,
    console: Console,
    ledger: Ledger,
    name: str,
    *,
    guard: LoginGuard,
    playbooks: Sequence[LoadedPlaybook],
    is_locked: bool,
) -> Generator[UndoOperation]:
    """Like `open_undo`, for the machines on which `guard` undoes a lockout. With `is_locked`, the caller has locks."""
    run, changes = check_can_be_undone(ledger, name, is_last=False), RunUndo(ledger, name, ledger.changes(name))
    remover = Remover(project, console, ledger, guard, changes.entry_after_undo)
    with lock_scopes(remover, changes.scopes, changes.claims_in, run.stack, "undo", takes=not is_locked) as scopes:
        yield UndoOperation(remover, run, run.stack, changes, scopes, playbooks=playbooks)


class UndoOperation:
    """The undo of `run` in the locked `scopes`. The constructor probes the hosts. With `playbooks`, it runs handlers.

    Attributes:
        reverted_hosts: The hosts of the undo, once it has been carried out without a failure.
    """

    def __init__(
        self,
        remover: Remover,
        run: RunRecord,
        stack: str,
        changes: RunUndo,
        scopes: Sequence[str],
        *,
        playbooks: Sequence[LoadedPlaybook],
        drains: bool = False,
    ) -> None:
        self.remover = remover
        self.stack = stack
        self._run = run
        self._changes = changes
        self._playbooks = playbooks
        self.reverted_hosts: Collection[str] = ()
        self._claims = [claim for scope in scopes for claim in changes.claims_in(scope) if remover.hosts.covers(claim)]
        self._completed = self._completed_hosts()

        with_data = remover.project.request.with_data
        decided = _undo_removals(remover, changes, scopes, self._completed, with_data=with_data)
        remover.reporter.print_line(f"Run {run.name} of {stack}, by {run.who}.")
        self._removals, manually_reverted = self._probe(decided)

        self._handlers = RemovalHandlers(remover, stack, playbooks)
        self._handlers.manually_reverted = manually_reverted
        self._find_loaded_tasks()
        self._add_loads_of_earlier_tasks()
        self._handlers.variables.count_as_changed(self._claims)
        pending = self._handlers.pending_for(self._claims)
        self._pending = sorted({task.host for task in pending})  # the hosts that have pending handlers
        self._has_batches = True  # `_rollouts` clears it if neither the ledger nor the playbook has the run's batches
        self._batches = UndoBatches(
            remover, self._handlers, run, self._rollouts(), removals=self._removals, pending=pending, drains=drains
        )
        actions = self._listed_actions(scopes)
        self._shown = tuple(changes.with_observed_files((*self._removals, *actions)))

    def _find_loaded_tasks(self) -> None:
        """Note the tasks whose changes another task has loaded. Undoing such a change makes its load pending again."""
        work = self._handlers.other_work
        work.loaded = loaded_tasks(self.remover.ledger, self.stack, since=self._run.name)
        # A run of an older version of pyplay has no record of loads, so any command may have loaded an earlier change.
        if self._run.loaded is None:
            work.loaded |= {task_key(claim.address) for claim in self._changes.claims_before_commands()}

    def _listed_actions(self, scopes: Sequence[str]) -> list[Removal]:
        """Return the run's actions, such as commands, to list as not undone. A host with nothing to do has none."""
        changes, hosts = self._changes, self.remover.hosts
        finished = self._completed.difference(self._pending)
        actions = [each for scope in scopes for each in changes.actions.in_scope(scope) if hosts.covers(each.claim)]
        actions = self._batches.without_repeated(each for each in actions if each.claim.host not in finished)
        were_listed_by_earlier_undo = self._run.undone and not self._pending
        return [] if were_listed_by_earlier_undo else actions

    def _probe(self, decided: Sequence[Removal]) -> tuple[list[Removal], list[Removal]]:
        """Return the probed removals with their handlers and actions, and those that somebody has already made."""
        remover = self.remover
        decided = remover.shared.keep_aliased(decided)
        probed = probe(remover, decided, diff=remover.project.request.diff, links=Links(remover.ledger))
        probed = self._changes.after_probe(probed, partial(read_states, remover))

        # A change that was reverted by hand needs no removal, but still notifies its handlers.
        gone = {each.key for each in probed if each.gone}
        manually_reverted = with_all_handlers(each for each in decided if each.changes and each.key in gone)
        handlers = {each.key: each.notifications.handlers for each in manually_reverted}
        probed = [
            each.with_notifications(handlers=handlers.get(each.key, each.notifications.handlers))
            for each in with_all_handlers(probed)
        ]
        return with_actions(probed, undoing=True), manually_reverted

    def _completed_hosts(self) -> set[str]:
        """Return the hosts that an earlier undo has completed, and that this one skips.

        An undo of a whole run with `--with-data` skips none, since data that the earlier undo has left may go now.
        """
        ledger = self.remover.ledger
        if self._changes.is_whole_run:
            return set(() if self.remover.project.request.with_data else undone_hosts(ledger, self._run))
        restored = restored_tasks(ledger, self._run)
        hosts = {claim.host for claim in self._claims}
        return hosts - {claim.host for claim in self._claims if restored_task(claim) not in restored}

    def _rollouts(self) -> list[Rollout]:
        """Return how the plays of the run went through their hosts, or would do now."""
        remover = self.remover
        if remover.undoes_lockout:  # a lockout is undone at once, while the connections are open
            return []
        recorded = rollouts_of(remover.ledger, self._run)
        if self._playbooks:
            return combined(recorded, playbook_rollouts(remover.project, self._handlers.runs.plays))
        # Older versions of pyplay recorded no batches. If there are several hosts, use those that the playbook has now.
        if self._run.rollouts is not None or len({claim.host for claim in self._claims}) < 2:
            return recorded
        current = current_rollouts(remover.project, self._find_playbooks)
        self._has_batches = current is not None
        return current or []

    @property
    def _other_work(self) -> str:
        """The preview's words for what there is to run even without a removal, or "" if there is nothing."""
        if self._playbooks and (self._pending or self._hosts_reverted_manually()):
            return "handlers"
        return "pre_tasks and post_tasks" if self._batches.drained else ""

    def _hosts_reverted_manually(self) -> list[str]:
        """Return the hosts whose handlers are notified by a change that is already reverted, and so is not listed."""
        unlisted = {each.key for each in self._removals if each.disposition is Disposition.RELEASE}
        notifying = (each for each in self._handlers.manually_reverted if each.notifications.handlers)
        return sorted({each.claim.host for each in notifying if each.key in unlisted})

    def _add_loads_of_earlier_tasks(self) -> None:
        """Make the loads of renamed tasks pending under their old addresses, too.

        After an undo, the user may check out the old playbook. Its next apply must then still load the reverted change.
        """
        handlers = self._handlers
        renamed = earlier_addresses(self._run.name, self._removals, self._changes.claims_before)
        earlier = {
            address: olds for address, olds in renamed.items() if task_key(address) in handlers.other_work.loaded
        }
        handlers.other_work.loaded |= {task_key(old) for olds in earlier.values() for old in olds}
        handlers.manually_reverted = [also_claimed_at(each, earlier) for each in handlers.manually_reverted]
        self._removals = [also_claimed_at(each, earlier) for each in self._removals]

    def _unrecorded_action_lines(self) -> Iterator[str]:
        """Yield a line with the actions that the run may have begun without recording them, if there are any."""
        recorded = {removal.claim.name for removal in self._shown if removal.is_action}
        if names := [name for name in self._run.open_actions if name not in recorded]:
            is_running = holders_of_running(self.remover.ledger, [self._run])
            state = "is still running" if is_running else "was interrupted"
            tasks = join_names(names, 20)
            yield f"The run {state}, and has not recorded which of these tasks ran. None is undone: {tasks}."

    def _notes(self, *, ask: bool) -> Iterator[str]:
        yield from self.remover.hosts.notes()
        if any(each.returns and each.changes for each in self._removals):
            yield _MAY_STILL_FAIL
        yield from interrupted_before(self.remover.ledger, self._run)
        yield from unrecorded_after(self.remover.ledger, self._run, {claim.host for claim in self._claims})
        yield from self._unrecorded_action_lines()
        yield from self._changes.notes(self._shown)
        if completed := sorted(self._completed.intersection(claim.host for claim in self._claims)):
            yield f"An earlier undo already rolled back {join_names(completed)}."
        if hosts := self._hosts_reverted_manually():
            yield f"Some changes on {join_names(hosts)} were already reverted. Their handlers are still notified."
        if not self._has_batches:
            yield (
                "Warning: the run recorded no batches, and its playbook cannot be read. "
                "All hosts will be rolled back at once."
            )
        yield from self._batches.notes()
        if self._pending:
            when = "they run now" if self._playbooks else "they will run with --run-handlers, or in the next apply"
            yield f"The run or an earlier undo left handlers pending on {join_names(self._pending)}; {when}."
        elif ask and not self._playbooks and any(removal.notifications.handlers for removal in self._removals):
            yield "To run the handlers immediately, rerun this command with --run-handlers."

    def confirm(self, *, ask: bool) -> int | None:
        """Show the undo. Return None if it is to be carried out, and otherwise the exit code."""
        code = self._show(ask=ask)
        if code is None:
            return None
        unknown_code = report_unknown_outcomes(self.remover, self.stack, self._run.name)
        return self._with_advice(code or unknown_code)

    def _with_advice(self, code: int) -> int:
        """Return `code`. If the undo has failed, first print the `pyplay rollback` command that may succeed instead."""
        remover = self.remover
        if code == FAILED and not remover.undoes_lockout:
            workspace = remover.project.request.workspace
            if command := rollback_command(remover.ledger, self.stack, self._run.name, workspace):
                remover.reporter.print_line(f"To take the whole release back instead: {command}")
        return code

    def _show(self, *, ask: bool) -> int | None:
        """Print the preview, and return what `confirm` does. With `playbooks`, an error in a dry run refuses it."""
        if blocking := self._changes.blocking(self._removals):
            return confirm(self.remover, Orphans(removals=blocking, prunes=True), "undo", ask=ask, refusal=BLOCKED)
        problems: list[str] = []
        refusal = ""
        if self._playbooks:
            dry_run = self._batches.dry_run()
            problems += dry_run.lines()
            if dry_run.errors:
                option = PRE_POST_OPTION if self._batches.drained else "--run-handlers"
                refusal = f"Nothing was undone. Correct the playbook, pass missing variables with -e, or omit {option}."
        notes = (*self._notes(ask=ask), *problems)
        orphans = Orphans(removals=self._shown, prunes=True, notes=notes, defers_handlers=not self._playbooks)
        has_work = bool(self._playbooks) or not all(map(keeps_change, self._shown))
        return confirm(
            self.remover, orphans, "undo", ask=ask and has_work, other_work=self._other_work, refusal=refusal
        )

    def report_if_idle(self) -> int:
        """If the undo has nothing that it can revert, say so, suggest another run, and return `FAILED`. Otherwise 0.

        It is no failure if the changes are gone already, as after an earlier undo, or if drained hosts return to
        service.
        """
        remover, run = self.remover, self._run
        claims = list(self._changes.claims_of_changes())
        if not claims:
            cause = "changed no resource"
        elif not any(map(remover.hosts.covers, claims)):
            if remover.hosts.unknown:  # the preview has said that they are not in the inventory
                return FAILED
            cause = "changed no resource on the selected hosts"
        elif self._removals and all(map(keeps_change, self._removals)) and not self._completed:
            cause = "has no change that can be reverted now"
        else:
            return 0
        if self._batches.drained and run.unfinished:
            return 0
        advice = advice_to_undo_another(remover.ledger, run)
        remover.reporter.print_line(
            f"Nothing is reverted, because run {run.name} {cause}" + (f"; {advice}." if advice else ".")
        )
        return FAILED

    def _find_playbooks(self) -> Sequence[str]:
        """Return the playbooks that --run-handlers would open. Raises AuthorError."""
        own = self.remover.project
        return own.request.playbooks or playbooks_of_run(self._run.name, own.request, own.caller)

    def carry_out(self) -> int:
        """Revert the changes, run or store their handlers, and return the exit code."""
        remover, stack, changes = self.remover, self.stack, self._changes
        hosts = {claim.host for claim in self._claims} - self._completed.difference(self._pending)
        more_hosts = set(self._pending).union(*self._batches.drained.values())
        is_partial = not changes.is_whole_run
        with remover.as_run(stack, "undo", self._shown, self._run.name, more_hosts=more_hosts, is_partial=is_partial):
            try:
                self._batches.carry_out(self._find_playbooks)
            finally:
                self._record_completed()
            shown = self._batches.repeat_restarts(self._shown)
            remover.reporter.history.add_left(not_undone(shown))
            if self._run.loaded is not None:  # only a run that recorded its loads shows which changes had none
                self._handlers.other_work.discard_unneeded_loads(
                    (*remover.recorder.done, *self._handlers.manually_reverted)
                )
            self._handlers.other_work.report(hosts)
        for line in self._unrecorded_action_lines():
            remover.reporter.print_line(line)
        code = conclude(remover, shown, "undo", ran_handlers=bool(self._other_work))
        unknown_code = report_unknown_outcomes(remover, stack, self._run.name)
        # The run counts as undone only if nothing of it is left, and the undo has covered all its hosts.
        claims = (claim for scope in changes.scopes for claim in changes.claims_in(scope))
        is_incomplete = is_partial or remover.reporter.code or unknown_code or not_undone(self._removals)
        if not is_incomplete and all(map(remover.hosts.covers, claims)):
            record_undone(remover.ledger, stack, self._run.name)
        self.reverted_hosts = () if code else hosts
        return self._with_advice(code or unknown_code or self._handlers.code)

    def _record_completed(self) -> None:
        """Record the hosts on which no removal is left, so that a repeated undo leaves them alone."""
        remover = self.remover
        if remover.undoes_lockout:  # the undo of a lockout covers only some of a host's machines
            return
        left = (*remover.recorder.missed(self._removals), *not_undone(self._removals))
        unknown = (entry.claims[0] for entry in with_unknown_outcome(remover.project, remover.ledger, self.stack))
        incomplete = {claim.host for claim in (*unknown, *(claim for removal in left for claim in removal.claims))}
        completed = {claim.host for claim in self._claims} - incomplete - self._completed
        if completed and not self._changes.is_whole_run:
            record_restored(remover.ledger, self._run, (claim for claim in self._claims if claim.host in completed))
        elif completed:
            hosts = completed.union(undone_hosts(remover.ledger, self._run))
            amend(remover.ledger, self._run.name, undone_hosts=sorted(hosts))


def _undo_removals(
    remover: Remover, changes: RunUndo, scopes: Iterable[str], completed: Collection[str], *, with_data: bool
) -> list[Removal]:
    """Return the removals that undo `changes` in `scopes`, not yet probed. Raises ProtectedError.

    The hosts that an earlier undo has `completed` have none.
    """
    removals: list[Removal] = []
    errors: list[Diagnostic] = []
    for scope in scopes:
        claims = changes.claims_in(scope)
        if claims and all(claim.host in completed for claim in claims):
            continue
        entries = remover.ledger.entries(scope)
        decided = changes.decide(scope, entries, remover.rules.rule, with_data=with_data)
        decided = [each for each in decided if remover.hosts.covers(each.claim) and each.claim.host not in completed]
        removed = [removal for removal in decided if removal.disposition is Disposition.REMOVE]
        objections = list(check_removals(removed, entries, "undo"))
        # An undo that ends a lockout must not be refused, so it only skips the protected resources.
        if objections and remover.undoes_lockout:
            decided, objections = _keep_protected(decided, entries), []
        removals += decided
        errors += objections
    refuse(errors)
    return removals


def _keep_protected(decided: Iterable[Removal], entries: Mapping[Key, LedgerEntry]) -> list[Removal]:
    """Return `decided`, changed to keep the resources that have `prevent_destroy`, and what they need."""
    removals = {removal.key: removal for removal in decided}
    spared: list[LedgerEntry] = []
    for key, removal in removals.items():
        if removal.disposition is Disposition.REMOVE and any(check_removals([removal], entries, "undo")):
            removals[key] = replace(removal, disposition=Disposition.KEEP, reason="it has prevent_destroy")
            spared.append(removal.entry)
    keep_needed(removals, spared)
    return list(removals.values())
