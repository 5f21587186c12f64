"""A destroy, which reverts all that a playbook manages according to the ledger.

It locks the hosts, chooses the removals, tries them in check mode, shows them, gets approval, and carries them out.

`plan --destroy` saves the removals instead. It holds no lock, so its apply works them out again and refuses to continue
if they differ.

To *probe* a removal is to try it in check mode.
"""

import shlex
from collections.abc import Collection, Generator, Iterator, Sequence
from contextlib import contextmanager
from functools import cached_property, partial
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.ledger.errors import ONLY_APPLY_RECORDS, LedgerError, StaleError
from pyplay.ledger.kinds.host_record import read_records
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.store.trimming import trim
from pyplay.report.shown import join_names, printable
from pyplay.run.console import Console
from pyplay.run.dependencies import analyses_of
from pyplay.run.project import Project
from pyplay.scheduler.graph.model import Reason
from pyplay.scheduler.graph_run.expanded_play import ExpandedPlay
from pyplay.state.inspection.observed import forget_observed
from pyplay.state.lockout.login_guard import WARN, LoginGuard
from pyplay.state.plan.model.removals import Disposition, Orphans, Removal
from pyplay.state.plan.model.steps import Plan
from pyplay.state.recording.api import check_stack, check_workspace, forget_rebuilt, latest_rollouts, outdated_removals
from pyplay.state.recording.worker.api import RULE, check_removals, refuse
from pyplay.state.removal.common.batches import RemovalBatch, Schedule, batch_notes, combined
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.common.existing import ExistingResources, check_names
from pyplay.state.removal.common.retention import PlannedResources, decide
from pyplay.state.removal.common.selection import Selection, count_left, left_note, reopened
from pyplay.state.removal.common.stack_notes import stack_notes
from pyplay.state.removal.common.suggested_commands import existing_command, with_commands
from pyplay.state.removal.execute.actions import with_actions
from pyplay.state.removal.execute.links import Links
from pyplay.state.removal.execute.notified_handlers import (
    with_all_handlers,
    with_handlers_unless_warned,
    with_notified_names,
)
from pyplay.state.removal.execute.probing_existing import probe_orphans
from pyplay.state.removal.execute.removal_handlers import RemovalHandlers
from pyplay.state.removal.execute.removal_reporter import FAILED
from pyplay.state.removal.execute.remover import Remover
from pyplay.state.removal.left_effects import all_ended, ended_effects, notes_on, remaining
from pyplay.state.removal.shared_steps import (
    conclude,
    confirm,
    current_rollouts,
    lock_scopes,
    report_unknown_outcomes,
    settle_applies,
)


@contextmanager
def open_destroy(
    project: Project, console: Console, ledger: Ledger, stack: str, owner: str, *, locks: bool
) -> Generator[DestroyOperation]:
    """Yield the destroy of `stack`, which belongs to the project `owner`. Raises AuthorError.

    With `locks`, its hosts are locked within the block.
    """
    remover = Remover(project, console, ledger)
    check_stack(project, ledger, stack, owner)
    settle_applies(project, ledger, stack, waits=locks)
    _check_was_applied(project, ledger, stack)
    request = project.request
    check_names(request.prune_existing)
    selection = Selection(ledger, stack, request.only)
    existing = ExistingResources(ledger, request.prune_existing)

    def is_ending(shared: Collection[Key], entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the destroy ends `claim`. `shared` has the resources that another stack declares, too.

        A claim stays if it cannot be decrypted, or if it has `prevent_destroy` (`RULE`) and its resource is shared.
        """
        is_protected = claim.unreadable or (entry.key in shared and claim.lifecycle.get(RULE))
        return claim.stack == stack and selection.has(entry, claim) and remover.hosts.covers(claim) and not is_protected

    def is_requested(entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the options select a resource that an earlier prune or destroy has left."""
        if selection.named:
            return selection.has(entry, claim)
        return (claim.stack == stack and existing.has(entry)) or remover.rules.may_remove_data(stack, entry, claim)

    def apply_options(removal: Removal) -> Removal:
        """Return `removal` as `--force` and `--prune-existing` change it, with advice on the latter option."""
        if request.force_removal:
            removal = selection.with_force(removal)
        removal = existing.applied_to(removal)
        if selection.named:  # the user has named this very resource, so it gets its own lines
            return removal
        return existing.advised(removal, next(iter(Address(removal.claim.address).roles), ""))

    def claims_in(scope: str) -> Iterator[Claim]:
        return (claim for entry in reopened(ledger.entries(scope).values(), is_requested) for claim in entry.claims)

    scopes = ledger.scopes(stack)
    with lock_scopes(remover, scopes, claims_in, stack, "destroy", takes=locks and bool(scopes)) as covered:
        removals: list[Removal] = []
        errors: list[Diagnostic] = []
        depends_on = task_dependencies(project) if scopes else []
        for entries in map(ledger.entries, covered):
            claims = ((key, claim) for key, entry in entries.items() for claim in entry.claims)
            shared = {key for key, claim in claims if claim.stack != stack and claim.present}
            ends = partial(is_ending, shared)
            candidates = reopened(entries.values(), is_requested)
            decided = decide(
                candidates,
                ends,
                PlannedResources(),
                remover.rules.rule,
                with_data=request.with_data,
                apply_options=apply_options,
                depends_on=depends_on,
            )
            removals += map(_explain_absent_resource, decided)
            errors += check_removals(decided, entries, "destroy")
        refuse(errors)
        yield DestroyOperation(remover, stack, selection, removals, list(existing.notes(request.prune_existing)))


class DestroyOperation:
    """The destroy of the `selection` of `stack`. `decided` has its unprobed removals, and `notes` lines to show.

    Attributes:
        removals: The probed removals, once `confirm` or `check_plan` has approved them.
        reverted_hosts: Their hosts, once they have been carried out without a failure.
    """

    def __init__(
        self, remover: Remover, stack: str, selection: Selection, decided: Sequence[Removal], notes: Sequence[str]
    ) -> None:
        self._notes = notes
        self.remover = remover
        self.stack = stack
        self._selection = selection
        self._decided = decided
        self._request = remover.project.request
        self.removals: Sequence[Removal] = ()
        self.reverted_hosts: Collection[str] = ()
        self._is_empty = False  # whether `confirm` has found no resource of the stack

    @cached_property
    def _schedule(self) -> Schedule:
        """The batches of the stack's plays, according to its playbook if that can be read, and to the ledger."""
        current = current_rollouts(self.remover.project, lambda: self._request.playbooks)
        return Schedule(combined(current or (), latest_rollouts(self.remover.ledger, self.stack)))

    def _batches(self, removals: Sequence[Removal]) -> list[RemovalBatch]:
        return self._schedule.batches(removals, unreachable=self.remover.hosts.unreachable)

    def _probe(self, *, diff: bool = False) -> Sequence[Removal]:
        """Probe the removals. Keep what other hosts or other names of a machine still need."""
        removals = self.remover.shared.keep_aliased(self._decided)
        removals = self.remover.shared.keep_replicated(removals, lambda: self._schedule)
        return probe_orphans(self.remover, removals, Links(self.remover.ledger), diff=diff)

    def _stack_notes(self) -> list[str]:
        remover = self.remover
        notes = [] if remover.ledger.scopes(self.stack) else [_nothing_to_destroy(self.stack)]
        return [*notes, *stack_notes(remover.project, remover.ledger, self.stack, self._decided)]

    def _file_notes(self, removals: Sequence[Removal]) -> Iterator[str]:
        """Yield notes on what commands have done, even for hosts that have no resource to remove."""
        remover, hosts = self.remover, {removal.claim.host for removal in removals}
        recorded = (record.host for record in read_records(remover.ledger, self.stack))
        hosts.update(
            host for host in recorded if remover.project.inventory.get_host(host) and remover.hosts.covers_host(host)
        )
        ended = ended_effects(remover.ledger, self.stack, hosts, removals, None if self._request.only else all_ended)
        return notes_on(remaining(remover, list(ended), removals))

    def _orphans(self, removals: Sequence[Removal]) -> Orphans:
        """Return what the destroy shows for its probed `removals`."""
        ledger, stack, listed = self.remover.ledger, self.stack, {removal.key for removal in removals}
        left = 0
        for scope in ledger.scopes(stack):
            unlisted = [entry for key, entry in ledger.entries(scope).items() if key not in listed]
            left += count_left(unlisted, stack)
        notes = (
            *self._file_notes(removals),
            *self.remover.hosts.notes(),
            *self._notes,
            *self._stack_notes(),
            *batch_notes(self._batches(removals), "destroy"),
            *left_note(left),
        )
        command = existing_command(self._request, "destroy")
        orphans = Orphans(
            removals=tuple(removals), prunes=True, notes=notes, existing_command=command, defers_handlers=True
        )
        return with_commands(orphans, self._request, stack)

    def planned(self) -> Orphans:
        """Return the removals for a saved plan."""
        return self._orphans(with_actions(with_notified_names(self._probe(diff=True))))

    def confirm(self, *, ask: bool) -> int | None:
        """Probe and show the destroy, and set `removals`. Return None to carry it out, and otherwise the exit code."""
        self._is_empty = not self.remover.ledger.scopes(self.stack)
        if self._is_empty:
            for line in (*self._file_notes(()), *self._stack_notes()):
                self.remover.reporter.print_line(line)
            return 0
        probed = self._probe(diff=self._request.diff)
        # With `--only`, the handlers become pending, since the service stays. A whole destroy only names them.
        probed = with_actions(with_all_handlers(probed) if self._request.only else with_notified_names(probed))
        self.removals = self._selection.without_new_claims(probed)
        return confirm(self.remover, self._orphans(self.removals), "destroy", ask=ask)

    def check_plan(self, plan: Plan) -> None:
        """Approve the removals of `plan`. Raises StaleError unless a new plan would have the same ones."""
        refuse_stale(_differences(plan.orphans.removals, with_actions(self._probe())))
        refuse_stale(outdated_removals(plan, self.remover.ledger))
        self.removals = plan.orphans.removals

    def carry_out(self, guard: LoginGuard) -> int:
        """Make the `removals`, drop their hosts' pending handlers, and return the exit code."""
        remover, stack, removals, request = self.remover, self.stack, self.removals, self._request
        remover.guard = guard
        handlers = RemovalHandlers(remover, stack, playbooks=())
        hosts = {removal.claim.host for removal in removals}
        # A destroy runs handlers only if it has broken pyplay's login, which a restart of sshd may fix. That needs a
        # guard that only warns. Any other guard may undo the removals instead, and could not undo a handler's work.
        fixes_lockouts = guard.choice == WARN
        handlers.keeps_pending = bool(request.only)
        adds_handlers = fixes_lockouts and not request.only  # with `--only`, the removals have them already
        batches = self._batches(with_handlers_unless_warned(removals) if adds_handlers else removals)
        find_playbooks = (lambda: request.playbooks) if fixes_lockouts else None
        with remover.as_run(stack, "destroy", removals):
            remover.omit_unreachable(removals)
            handlers.carry_out(batches, handlers.carry_out_batch, find_playbooks)
            handlers.report_pending()
        trim(remover.ledger, stack, remover.project.settings.undo_runs)
        code = conclude(remover, removals, "destroy")
        # After a complete destroy, drop what else is recorded for the hosts, such as pending work and observed files.
        if not code and not request.only:
            handlers.other_work.drop_all(hosts)
            forget_rebuilt(remover.ledger, stack, hosts)
            forget_observed(remover.ledger, stack, hosts)
        handlers.other_work.report(hosts)
        self.reverted_hosts = () if code else hosts
        return code or handlers.code

    def report_remainder(self, code: int) -> int:
        """Name what a destroy that has ended with `code` should have reverted, but has not. Return the final code."""
        remover = self.remover
        is_complete = not (code or self._is_empty)
        if is_complete and (names := self._selection.not_reverted(self.removals, force=self._request.force_removal)):
            code = FAILED
            remover.reporter.print_line(f"Not reverted: {join_names(names)}.")
            if remover.hosts.is_limited:
                remover.reporter.print_line("--only does not revert resources on hosts that --limit excludes.")
        unknown_code = report_unknown_outcomes(remover, self.stack)
        return code or unknown_code


def _check_was_applied(project: Project, ledger: Ledger, stack: str) -> None:
    """Raise LedgerError if the ledger knows nothing of `stack`. A job that destroys the wrong name must not pass."""
    check_workspace(ledger)
    if ledger.scopes(stack):
        return
    known = sorted({run.stack for run in read_runs(ledger)})
    if stack in known:  # it has been destroyed already, or manages nothing
        return
    # Playbooks that are applied together share a stack, such as `db.yml+web.yml`.
    joint = next((name for name in known if set(name.split("+")) & set(stack.split("+"))), None)
    hint = f"the playbook was applied as part of --stack {shlex.quote(joint)}" if joint else did_you_mean(stack, known)
    hint = " ".join(stack_notes(project, ledger, stack, ())) or hint
    message = f"the ledger {ledger.database.shown} has no record of the stack {stack}"
    hint = hint or f"{ONLY_APPLY_RECORDS}\notherwise, check --stack, --workspace and the current directory"
    raise LedgerError.of("empty-ledger", message, help=hint)


def _nothing_to_destroy(stack: str) -> str:
    return f"Nothing to destroy: the ledger has no resources for the stack {stack}."


def _explain_absent_resource(removal: Removal) -> Removal:
    """Add an explanation to the removal of a resource that a task deleted. Return any other removal unchanged.

    Such a resource is not restored, so it is shown as forgotten.
    """
    entry = removal.entry
    was_deleted = entry.attributes is None and entry.original is not None
    if removal.disposition is Disposition.RELEASE and was_deleted:
        return replace(
            removal, disposition=Disposition.FORGET, reason="destroy does not restore resources that a task removed"
        )
    return removal


def _differences(planned: Sequence[Removal], current: Sequence[Removal]) -> Iterator[str]:
    """Yield a reason for each resource whose `current` removal is not the `planned` one."""
    unmatched = {removal.key: removal for removal in current}
    for old in planned:
        new = unmatched.pop(old.key, None)
        name = f"{describe(old.entry)} on {old.key.scope}"
        if new is None:
            yield f"{name} is no longer in the ledger"
        elif _version_of(new) != _version_of(old):
            yield f"{name} was updated in the ledger"
        elif new.disposition is not old.disposition:
            yield f"{name} has changed"
    yield from (f"{describe(new.entry)} on {new.key.scope} is not in the plan" for new in unmatched.values())


def _version_of(removal: Removal) -> tuple[Any, ...]:
    return removal.entry.version, removal.entry.run


def refuse_stale(reasons: Iterator[str]) -> None:
    """Raise StaleError with the first of `reasons`, if there is one."""
    if reason := next(reasons, ""):
        message = printable(f"the plan is stale, so nothing was destroyed: {reason}")
        raise StaleError.of("stale-plan", message, help="make a new plan")


def task_dependencies(project: Project) -> list[tuple[str, str]]:
    """Return the dependencies as pairs of task addresses. In each pair, the first task depends on the second.

    If the playbook cannot be read, warn and return an empty list, because `destroy` must work without a playbook.
    """
    try:
        return list(_dependencies(project)) if project.request.playbooks else []
    except AuthorError as error:
        diagnostic = error.diagnostics[0]
        message = f"the removal order is based only on the ledger: {diagnostic.message}"
        hint = "this matters only if the playbook uses depends_on"
        project.warn(Diagnostic("destroy-order", message, diagnostic.origin, help=hint, severity=Severity.WARNING))
        return []


def _dependencies(project: Project) -> Iterator[tuple[str, str]]:
    loader = project.new_loader()
    analyses = analyses_of(project, [play for _, plays in project.load_plays(loader) for play in plays])
    for play in analyses.plays:
        expanded_play = ExpandedPlay(analyses, play, loader)
        if analyses.uses_graph(play):  # there, a task also waits for those whose results it reads
            reasons = (Reason.DEPENDS_ON, Reason.REFERENCE)
        elif any(task.depends_on for task in loader.tasks.values()):
            reasons = (Reason.DEPENDS_ON,)
        else:
            continue
        for dependency in analyses.analysis(play, expanded_play.items, expanded_play.names).dependencies():
            if dependency.reason not in reasons:
                continue
            # A dependency of or on an include holds for all the tasks in it.
            for task in expanded_play.with_included(dependency.task):
                for needed in expanded_play.with_included(dependency.needs):
                    yield stable_address(task.address), stable_address(needed.address)
