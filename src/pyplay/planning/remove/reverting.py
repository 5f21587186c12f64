"""The commands `pyplay destroy`, which reverts all that a playbook manages, and `pyplay undo`, which reverts one run.

Both work from the ledger, in the same steps: lock the hosts, choose the removals, try them in check mode, show them,
get approval, and carry them out. The locks are held throughout, so no apply comes between the preview and the removal.

`plan --destroy` saves the removals instead. It holds no lock, so its apply works them out again and refuses to go on if
they differ.

The ledger has a *claim* for each task that manages a resource. A *stack* is the claims of one playbook, and a *scope*
is the machine or server that has the resource. To *probe* a removal is to try it in check mode.
"""

from __future__ import annotations

import shlex
from contextlib import closing, contextmanager
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.suggest import did_you_mean
from pyplay.ledger.documents import MOVES, RUN
from pyplay.ledger.errors import LedgerError, StaleError
from pyplay.ledger.locks import scope_lock
from pyplay.ledger.moves import Move, apply_moves, move_change
from pyplay.planning.model.basis import stale_reasons
from pyplay.planning.model.removals import Disposition, Orphans, Removal
from pyplay.planning.model.steps import Basis, Plan
from pyplay.planning.record.last_wanted import outdated_removals
from pyplay.planning.record.opening import check_stack, check_workspace, locks_of, open_ledger, project_of, stack_of
from pyplay.planning.record.pending_handlers import read_pending, write_pending
from pyplay.planning.record.protection import RULE, check_removals, refuse
from pyplay.planning.remove.actions import with_actions
from pyplay.planning.remove.dispositions import PlannedResources, decide, describe
from pyplay.planning.remove.notifying import naming_handlers
from pyplay.planning.remove.remover import FAILED, Remover
from pyplay.planning.remove.selection import Selection
from pyplay.planning.remove.stack_notes import stack_notes
from pyplay.planning.remove.task_order import edges_of, in_reverse
from pyplay.planning.remove.undoing import RunUndo, check_can_be_undone, check_own_run, find_run
from pyplay.planning.remove.unfinished import settle_applies, unsettled
from pyplay.planning.render.approval import check_can_ask, is_approved
from pyplay.planning.render.plan_text import pluralize
from pyplay.planning.render.removals_document import orphans_document
from pyplay.planning.render.removals_text import totals_text, write_removals
from pyplay.report.diffs import diff_text
from pyplay.report.masking import mask_value
from pyplay.report.shown import join_names, printable
from pyplay.run.opening import open_quietly
from pyplay.run.remembering import Remembering
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Collection, Generator, Iterable, Iterator, Sequence

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.ledger.model import Claim, Key, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.run.request import Caller, RunRequest

_DECLINED = 1
"""The exit code if the user does not approve."""


def destroy(request: RunRequest, caller: Caller, *, auto_approve: bool) -> int:
    """Revert every resource that a stack manages, and return the exit code. Raises AuthorError."""
    with _opened(request, caller, "destroy", auto_approve=auto_approve) as (project, console, ledger, history):
        stack, remover = stack_of(project), Remover(project, console, ledger)
        with _destroying(remover, stack, project_of(project), locks=not request.check) as removals:
            notes = list(stack_notes(project, ledger, stack, removals))
            if not ledger.scopes(stack):
                for line in (_nothing_to_destroy(stack), *notes):
                    remover.print_line(line)
                return history.ended(_report_unsettled(remover, stack))
            probed = remover.probe(remover.spare_shared(removals), diff=request.diff)
            probed = with_actions(naming_handlers(probed))
            selection = Selection(ledger, stack, request.only)
            probed = selection.without_heirs(probed)
            code = _confirm(remover, probed, "destroy", notes, ask=not auto_approve)
            if code is None:
                code = _carry_out_destroy(remover, probed, stack)
            code = code or _report_not_reverted(remover, selection.not_reverted(probed))
            unsettled_code = _report_unsettled(remover, stack)
            return _ended(history, code or unsettled_code)


@contextmanager
def _destroying(remover: Remover, stack: str, owner: str, *, locks: bool) -> Generator[list[Removal]]:
    """Yield the removals that destroy `stack` of the project `owner`, not yet probed. Raises AuthorError.

    With `locks`, their scopes are locked within the block.
    """
    project, ledger = remover.project, remover.ledger
    check_stack(project, ledger, stack, owner)
    settle_applies(project, ledger, stack, waits=locks)
    _check_was_applied(project, ledger, stack)
    selection = Selection(ledger, stack, project.request.only)

    def is_ending(shared: Collection[Key], entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `claim` ends. Its `prevent_destroy` stays in force if the resource is `shared` with another stack."""
        is_protected = claim.unreadable or (entry.key in shared and claim.lifecycle.get(RULE))
        return claim.stack == stack and selection.has(entry, claim) and remover.covers(claim) and not is_protected

    scopes = ledger.scopes(stack)
    with _lock_scopes(remover, scopes, stack, "destroy", takes=locks and bool(scopes)) as covered:
        removals, errors = list[Removal](), list["Diagnostic"]()
        task_dependencies = edges_of(project) if scopes else []
        for entries in map(ledger.entries, covered):
            claims = ((key, claim) for key, entry in entries.items() for claim in entry.claims)
            shared = {key for key, claim in claims if claim.stack != stack and claim.present}
            ends = partial(is_ending, shared)
            with_data = project.request.with_data
            decided = decide(entries.values(), ends, PlannedResources(), remover.rule, with_data=with_data)
            ordered = in_reverse(decided, task_dependencies) if task_dependencies else decided
            removals += map(_explain_absent_resource, ordered)
            errors += check_removals(decided, entries, "destroy")
        refuse(errors)
        yield removals


def _check_was_applied(project: Project, ledger: Ledger, stack: str) -> None:
    """Raise LedgerError if the ledger knows nothing of `stack`. A job that destroys the wrong name must not pass."""
    check_workspace(ledger)
    if ledger.scopes(stack):
        return
    known = sorted({str(run.body.get("stack")) for run in ledger.documents(RUN)})
    if stack in known:  # it has been destroyed already, or manages nothing
        return
    # Playbooks that are applied together share a stack, such as `db.yml+web.yml`.
    joint = next((name for name in known if set(name.split("+")) & set(stack.split("+"))), None)
    hint = f"it was applied as part of --stack {shlex.quote(joint)}" if joint else did_you_mean(stack, known)
    hint = " ".join(stack_notes(project, ledger, stack, ())) or hint
    message = f"the ledger {ledger.database.shown} has no record of the stack {stack}"
    raise LedgerError.of("empty-ledger", message, help=hint or "check --stack, --workspace and the current directory")


def _nothing_to_destroy(stack: str) -> str:
    return f"Nothing to destroy: the ledger has no resources for the stack {stack}."


def _carry_out_destroy(remover: Remover, removals: Sequence[Removal], stack: str) -> int:
    """Carry out the probed `removals` of a destroy, drop their hosts' pending handlers, and return the exit code."""
    code = _remove(remover, removals, stack, "destroy") if removals else 0
    if not code and not remover.project.request.only:
        hosts = {removal.claim.host for removal in removals} & read_pending(remover.ledger, stack).keys()
        write_pending(remover.ledger, stack, {host: {} for host in hosts})
    return code


def _explain_absent_resource(removal: Removal) -> Removal:
    """Add an explanation to the removal of a resource that a task deleted. Return any other removal unchanged.

    Such a resource is not restored, so it is shown as forgotten.
    """
    entry = removal.entry
    if removal.disposition is Disposition.RELEASE and entry.attributes is None and entry.original is not None:
        return replace(removal, disposition=Disposition.FORGET, reason="resources that a task removed are not restored")
    return removal


def undo(name: str, request: RunRequest, caller: Caller, *, auto_approve: bool) -> int:
    """Undo the changes of the run `name`, and return the exit code. Raises AuthorError."""
    with _opened(request, caller, "undo", name, auto_approve=auto_approve) as (project, console, ledger, history):
        run = find_run(ledger, name)
        # What has been renamed in the ledger since that run is undone under its new name.
        moves = [Move(*move) for later in ledger.documents(MOVES) if later.name > run.name for move in later.body]
        stack = apply_moves(run.body["stack"], "stack", moves)
        if name == "last":
            check_own_run(project, ledger, run, stack)
        settle_applies(project, ledger, stack, waits=not request.check)
        run = ledger.document(RUN, run.name)  # it may have ended meanwhile
        check_can_be_undone(ledger, run, is_last=name == "last")
        changes = RunUndo(run.name, (move_change(record, moves) for record in ledger.changes(run.name)))
        remover = Remover(project, console, ledger, changes.entry_after_undo)
        with _lock_scopes(remover, changes.scopes, stack, "undo", takes=not request.check) as covered:
            removals = _undo_removals(remover, changes, covered, with_data=request.with_data)
            who = run.body["who"]
            remover.print_line(f"Run {run.name} of {stack}, by {who}. Commands and handlers cannot be undone.")
            probed = remover.probe(remover.spare_shared(removals), diff=request.diff)
            probed = with_actions(naming_handlers(map(_kept_instead_of_forgotten, probed)), undoing=True)
            code = _confirm(remover, probed, "undo", ask=not auto_approve)
            if code is None:
                code = _remove(remover, probed, stack, "undo", run.name)
            unsettled_code = _report_unsettled(remover, stack, run.name)
            return _ended(history, code or unsettled_code)


def _undo_removals(remover: Remover, changes: RunUndo, scopes: Iterable[str], *, with_data: bool) -> list[Removal]:
    """Return the removals that undo `changes` in `scopes`, not yet probed. Raises ProtectedError."""
    removals: list[Removal] = []
    errors: list[Diagnostic] = []
    for scope in scopes:
        entries = remover.ledger.entries(scope)
        decided = changes.decide(scope, entries, remover.rule, with_data=with_data)
        decided = [removal for removal in decided if remover.covers(removal.claim)]
        removals += decided
        removed = (removal for removal in decided if removal.disposition is Disposition.REMOVE)
        errors += check_removals(removed, entries, "undo")
    refuse(errors)
    return removals


def _kept_instead_of_forgotten(removal: Removal) -> Removal:
    """Keep a resource in the ledger if an undo leaves it on its host, since the playbook still manages it."""
    stays_on_host = removal.former or not removal.gone
    if removal.disposition is Disposition.FORGET and stays_on_host:
        return replace(removal, disposition=Disposition.KEEP)
    return removal


@contextmanager
def _opened(
    request: RunRequest, caller: Caller, command: str, *arguments: str, auto_approve: bool
) -> Generator[tuple[Project, Console, Ledger, Remembering]]:
    """Open the project, console, ledger and history for `command`. Fail first if approval cannot be asked for."""
    if not request.check and not auto_approve:
        check_can_ask(request.playbooks, "add --auto-approve, or use --check to preview the changes")
    project, console = open_quietly(request, caller)
    with Remembering() as history, console.logging_errors(), closing(open_ledger(project)) as ledger:
        history.watch(project, console, command, (command, *request.playbooks, *arguments))
        project.check_limit()
        yield project, console, ledger, history


def _ended(history: Remembering, code: int) -> int:
    return history.ended(code, "declined" if code == _DECLINED else "")


def _report_not_reverted(remover: Remover, names: Sequence[str]) -> int:
    """Name the resources of `--only` that stay, and return the exit code."""
    if not names:
        return 0
    remover.print_line(f"Not reverted: {join_names(names)}.")
    if remover.is_limited:
        remover.print_line("--only reverts nothing on the hosts that --limit leaves out.")
    return FAILED


def _report_unsettled(remover: Remover, stack: str, run: str = "") -> int:
    """Name what an unfinished apply of `stack`, or only `run`, may have left behind, and return the exit code."""
    entries = [entry for entry in unsettled(remover.project, remover.ledger, stack) if run in ("", entry.run)]
    if not entries:
        return 0
    names = join_names([f"{describe(entry)} on {entry.key.scope}" for entry in entries])
    remover.print_line(f"Not reverted, because the outcome of an apply is unknown: {names}.")
    remover.print_line("Repeat this command when that apply has ended and the host answers.")
    return FAILED


@contextmanager
def _lock_scopes(
    remover: Remover, scopes: Iterable[str], stack: str, operation: str, *, takes: bool
) -> Generator[list[str]]:
    """Yield the scopes that this command affects. With `takes`, they are locked.

    A scope in `scopes` is affected if `stack` has a claim there for one of the selected hosts.
    """

    def is_covered(scope: str) -> bool:
        claims = (claim for entry in remover.ledger.entries(scope).values() for claim in entry.claims)
        return any(claim.stack == stack and remover.covers(claim) for claim in claims)

    covered = sorted(filter(is_covered, scopes))
    with locks_of(remover.project, remover.ledger, f"{operation} {stack}") as locks:
        if takes:
            locks.take([scope_lock(scope) for scope in covered])
        yield covered


def _confirm(
    remover: Remover, removals: Sequence[Removal], operation: str, notes: Sequence[str] = (), *, ask: bool
) -> int | None:
    """Show `removals`. Return None if they are to be carried out, and otherwise the exit code."""
    project, console = remover.project, remover.console
    orphans = Orphans(removals=tuple(removals), prunes=True, notes=(*remover.notes(), *notes))
    document = orphans_document(orphans, partial(mask_value, mask=project.secrets.mask), partial(diff_text, safe=str))
    write_removals(console.output, document)
    console.output.line(f"{operation.capitalize()}: {totals_text(document) or 'nothing to do'}.")
    if left_changed := _left_changed(removals, operation):
        console.output.line(
            f"The undo is incomplete: it leaves {pluralize(left_changed, 'resource')} changed, and exits with {FAILED}."
        )
    is_incomplete = left_changed or any(removal.sealed for removal in removals)
    if project.request.check or not removals:
        has_only_unknown_hosts = remover.unknown_hosts and not removals
        return FAILED if is_incomplete or orphans.has_failures or has_only_unknown_hosts else 0
    return _DECLINED if ask and not is_approved(console) else None


def _remove(remover: Remover, removals: Sequence[Removal], stack: str, operation: str, undoes: str = "") -> int:
    """Carry out `removals`, print the totals, and return the exit code."""
    code, counts = remover.carry_out(removals, stack, operation, undoes)
    remover.print_line(f"Done: {counts}.")
    is_incomplete = _left_changed(removals, operation) or any(removal.sealed for removal in removals)
    return code or (FAILED if is_incomplete else 0)


def _left_changed(removals: Sequence[Removal], operation: str) -> int:
    """Return how many resources an undo does not bring back, or only in part, to what they were before the run.

    A kept resource that no task named, such as a package's dependency, does not count.
    """
    if operation != "undo":
        return 0
    named = (removal for removal in removals if not (removal.claims and removal.is_implied))
    kept = (removal for removal in named if removal.disposition is Disposition.KEEP and not removal.gone)
    partly_restored = (removal for removal in removals if removal.disposition is Disposition.RESTORE and removal.reason)
    return len([*kept, *partly_restored])


def plan_destroy(project: Project, console: Console) -> Plan:
    """Return the plan of what `destroy` would do. No host is changed, and no lock is taken. Raises AuthorError."""
    with closing(open_ledger(project)) as ledger:
        project.check_limit()
        stack, remover = stack_of(project), Remover(project, console, ledger)
        with _destroying(remover, stack, project_of(project), locks=False) as decided:
            removals = remover.probe(remover.spare_shared(decided), diff=True)
        notes = remover.notes() if ledger.scopes(stack) else (_nothing_to_destroy(stack),)
        notes += tuple(stack_notes(project, ledger, stack, decided))
        basis = Basis(
            lineage=ledger.lineage(),
            workspace=ledger.workspace,
            stack=stack,
            versions={},
            machines={},
            serial=ledger.serial(),
            project=project_of(project),
        )
    orphans = Orphans(removals=tuple(with_actions(naming_handlers(removals))), prunes=True, notes=notes)
    return Plan(hosts={}, ledger=basis, orphans=orphans, destroys=True)


def apply_destroy(project: Project, console: Console, plan: Plan, basis: Basis) -> int:
    """Carry out the removals of `plan`, and return the exit code.

    Raises StaleError, and changes nothing, unless a new plan would have the same removals.
    """
    with closing(open_ledger(project)) as ledger:
        _refuse(stale_reasons(plan, ledger, trusts_unchanged=False))
        remover = Remover(project, console, ledger)
        with _destroying(remover, basis.stack, basis.project, locks=True) as decided:
            current = with_actions(remover.probe(remover.spare_shared(decided)))
            _refuse(_differences(plan.orphans.removals, current))
            _refuse(outdated_removals(plan, ledger))
            code = _carry_out_destroy(remover, plan.orphans.removals, basis.stack)
            return code or _report_unsettled(remover, basis.stack)


def _differences(planned: Sequence[Removal], current: Sequence[Removal]) -> Iterator[str]:
    """Yield a reason for each resource whose `current` removal is not the `planned` one."""
    unmatched = {removal.key: removal for removal in current}
    for old in planned:
        new = unmatched.pop(old.key, None)
        name = f"{describe(old.entry)} on {old.key.scope}"
        if new is None:
            yield f"{name} is no longer in the ledger"
        elif _recorded(new) != _recorded(old):
            yield f"{name} has been recorded again"
        elif new.disposition is not old.disposition:
            yield f"{name} has changed"
    yield from (f"{describe(new.entry)} on {new.key.scope} is not in the plan" for new in unmatched.values())


def _recorded(removal: Removal) -> tuple[Any, ...]:
    return removal.entry.version, removal.entry.run


def _refuse(reasons: Iterator[str]) -> None:
    """Raise StaleError with the first of `reasons`, if there is one."""
    if reason := next(reasons, ""):
        message = printable(f"the plan is stale, so nothing was destroyed: {reason}")
        raise StaleError.of("stale-plan", message, help="make a new plan")
