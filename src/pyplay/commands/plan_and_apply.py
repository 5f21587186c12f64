"""Plans and applies, from request to outcome.

A *proposal* is a plan, its options, and a snapshot of every file that planning read. `propose` makes one, a plan file
stores one, and `carry_out` applies it. The two halves are imported only when they are needed, since both are large.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import closing, contextmanager
from functools import partial
from typing import Any, NamedTuple

from pyplay import VERSION
from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, InventoryError, OptionsError
from pyplay.base.diagnostics.model import Severity
from pyplay.base.user_key import ensure_key, find_key
from pyplay.commands.loading import load
from pyplay.executor.spare import SpareWorkers
from pyplay.ledger.model import LedgerEntry
from pyplay.report.names import MACHINE_READABLE, select_reporters
from pyplay.report.shown import one_line
from pyplay.run.console import Console
from pyplay.run.history_recording.command import CommandRecording
from pyplay.run.opening import open_for_planning, open_project
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest
from pyplay.state.plan.file.overrides import request_of
from pyplay.state.plan.model.steps import HostStatus, Plan
from pyplay.state.plan.render.approval import check_can_ask, is_approved
from pyplay.state.plan.render.plan_text import PlanText, has_planned_hosts, summary
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.commands.destroy import apply_destroy, plan_destroy
lazy from pyplay.commands.drift import check_drift_again
lazy from pyplay.commands.lockouts import guarding_logins
lazy from pyplay.commands.rollback_subject import note_rejected_apply
lazy from pyplay.commands.stored_revisions import add_to_playset, supplied, warn_if_rolled_back
lazy from pyplay.ledger.locks import Locks
lazy from pyplay.state.apply.controller.run_apply import apply_plan
lazy from pyplay.state.apply.controller.stale_plan import EarlyLocks
lazy from pyplay.state.apply.controller.summary import warn_of_new_hosts
lazy from pyplay.state.apply.worker.task_checks import ApplyOptions
lazy from pyplay.state.plan.file import archive, plan_file
lazy from pyplay.state.plan.file.plan_file import read_proposal
lazy from pyplay.state.plan.model.records import Proposal
lazy from pyplay.state.plan.model.schema import PlanDocument
lazy from pyplay.state.plan.snapshot import capture, recorder
lazy from pyplay.state.plan.snapshot.capture import replaying
lazy from pyplay.state.plan.snapshot.recorder import Recorder
lazy from pyplay.state.plan.snapshot.supplied import inputs_digest
lazy from pyplay.state.predict.controller import create_plan
lazy from pyplay.state.recording.api import key_problem, lost_sources, open_ledger
lazy from pyplay.state.recording.edit.importing import record_existing
lazy from pyplay.state.removal.api import Reverts, report_leftovers

type Watch = Callable[[Project, Console], None]  # records the run of a project in the history


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanRequest:
    """A request to plan `run`, and to save the plan at `out`. If `brief`, only the text of the plan is needed.

    With `destroy`, the plan is that of `pyplay destroy`.
    """

    run: RunRequest
    out: str | None = None
    brief: bool = False
    destroy: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class ApplyRequest:
    """A request to apply the plan in `plan_file`, or else to plan `run` and apply that.

    `overrides` replace fields of the request that a saved plan was made with. The other fields are the command line's
    options of that name.
    """

    run: RunRequest | None = None
    plan_file: str | None = None
    overrides: Mapping[str, Any] | None = None
    auto_approve: bool = False
    strict: bool = False
    allow_newer: bool = False
    allow_unplanned_commands: bool = False
    in_playset: str | None = None


class Rollback(NamedTuple):
    """What makes a plan and apply a rollback. Its plan `reads` a revision. With `is_preview`, nothing is applied.

    `earlier` is a project that has asked for the passwords already. `remarks` come before the plan.
    """

    reads: Callable[[], Recorder]
    reverts: Reverts
    is_preview: bool
    earlier: Project
    remarks: Sequence[str]


class Planned(NamedTuple):
    """A plan's document, and the console on which to show it.

    `has_right_key` says whether the ledger accepts the key of its apply. `has_succeeded` is false if a host has failed
    or is unreachable. As in a regular run, an inventory source that cannot be read is no failure.
    """

    document: PlanDocument
    console: Console
    has_right_key: bool
    has_succeeded: bool


def plan(request: PlanRequest, caller: Caller) -> Planned:
    """Make a plan. Raises AuthorError."""
    with CommandRecording() as history:
        planned = _plan(request, caller, partial(history.watch, kind="plan"))
        history.planned(summary(planned.document), complete=planned.has_succeeded)
        return planned


def _plan(request: PlanRequest, caller: Caller, watch: Watch) -> Planned:
    if request.out is None:  # a plan that is never applied needs no snapshot
        project, console = open_for_planning(replace(request.run, only_shown=True), caller)
        watch(project, console)
        with console.reporting():
            made = _make(project, console, destroy=request.destroy)
            brief = request.brief and not project.options.verbosity
            document = create_plan.describe(project, made, shows_private=project.shows_private_text, brief=brief)
            return Planned(document, console, _check_with_ledger(project, made), made.is_complete)
    archive.check_destination(request.out)  # before the hosts are probed, which takes time
    key = ensure_key(os.environ)
    proposal, project, console = propose(request.run, caller, watch=watch, destroy=request.destroy, is_saved=True)
    if project.settings.diff_reveal:
        hint = "a saved plan could expose secrets; omit -o, or unset PYPLAY_DIFF_REVEAL"
        raise OptionsError.of("plan-option", "a plan cannot be saved with the setting diff_reveal", help=hint)
    with_diff = project.shows_private_text
    documents = {
        with_diff: proposal.document,
        not with_diff: create_plan.describe(project, proposal.plan, shows_private=not with_diff),
    }
    plan_file.write_proposal(request.out, replace(proposal, document=documents[False]), documents[True], key, VERSION)
    return Planned(proposal.document, console, _check_with_ledger(project, proposal.plan), proposal.plan.is_complete)


def _check_with_ledger(project: Project, made: Plan) -> bool:
    """Warn of what would make the apply of `made` be refused. Return whether the ledger would accept its key."""
    if made.ledger is None or made.destroys:
        return True
    with closing(open_ledger(project)) as ledger:
        problem = key_problem(ledger)
        lost = lost_sources(project, ledger, made.ledger.stack, made.ledger)
    for refusal in filter(None, (problem, *lost)):
        project.warn(replace(refusal, severity=Severity.WARNING, notes=("an apply would be refused",)))
    return problem is None


def _make(
    project: Project,
    console: Console,
    early_locks: EarlyLocks | None = None,
    *,
    destroy: bool,
    rollback: Rollback | None = None,
) -> Plan:
    if destroy:
        return plan_destroy(project, console)
    playbooks = load(project)
    if early_locks is not None:
        early_locks.take(project)
    made = create_plan.make_plan(project, console, playbooks, rollback and rollback.reverts.prepare(project))
    if (unread := made.overview.unread_sources) and not (made.hosts or project.inventory.hosts):
        message = f"the plan has no hosts, and the inventory source {unread[0]} could not be read"
        raise InventoryError.of("no-inventory", message, help="fix or remove that inventory source")
    if rollback is not None:
        return rollback.reverts.added_to(made, project, console)
    if made.ledger is not None and made.ledger.lineage:
        warn_if_rolled_back(project, made.ledger)
    return made


def apply(request: ApplyRequest, caller: Caller) -> int:
    """Apply a plan, and return the exit code. A new plan is shown and needs approval. Raises AuthorError."""
    try:
        return _apply(request, caller)
    except (AuthorError, KeyboardInterrupt) as error:
        # A job with the wrong key cannot roll back either.
        if not (isinstance(error, AuthorError) and error.diagnostics[0].code == "ledger-key"):
            note_rejected_apply(request.run or RunRequest.of(request.overrides or {}))
        raise


def _apply(request: ApplyRequest, caller: Caller) -> int:
    with CommandRecording() as history:
        if request.run is None:
            path = request.plan_file or ""
            proposal, watch = restore(path), partial(history.watch, kind="apply", words=("apply", path))
            run = request_of(proposal.options, request.overrides or {})
            history.expect(run, "apply")
            with closing(SpareWorkers()) as spare_workers:
                code = carry_out(proposal, run, request, replace(caller, spare_workers=spare_workers), watch)
            return history.ended(code)
        history.expect(request.run, "apply")
        code = plan_and_apply(request.run, request, caller, partial(history.watch, kind="apply"))
        return history.ended(1, "declined") if code is None else history.ended(code)


def plan_and_apply(
    run: RunRequest, request: ApplyRequest, caller: Caller, watch: Watch, rollback: Rollback | None = None
) -> int | None:
    """Return the exit code of the apply, or None if the user declines the plan. Raises AuthorError."""
    is_preview = rollback is not None and rollback.is_preview
    if not (request.auto_approve or is_preview):
        check_can_ask(run.playbooks)
    with EarlyLocks() as early_locks, closing(SpareWorkers()) as spare_workers:
        caller = replace(caller, spare_workers=spare_workers)
        planning = replace(caller, reporters=())
        locking = None if is_preview else early_locks
        proposal, project, console = propose(run, planning, locking, watch=watch, rollback=rollback)
        if rollback and rollback.reverts.needs_new_plan:
            planning, rollback = replace(planning, zygote=None), rollback._replace(earlier=project)
            proposal, project, console = propose(run, planning, locking, watch=watch, rollback=rollback)
        output = console.output
        if select_reporters(project.settings.stdout_callback, ()).stdout in MACHINE_READABLE:
            output = output.on_stderr()
        for line in (*rollback.reverts.returning(), *rollback.remarks) if rollback else ():
            output.line(one_line(project.secrets.mask(line)))
        PlanText(output).write({**proposal.document, "rollback": rollback is not None})
        if is_preview:
            return _preview_code(proposal.plan)
        if proposal.plan.has_work and not request.auto_approve:
            if console.history is not None:  # until the user approves, however the question ends
                console.history().withdraw()
            if not is_approved(console):
                return None
        if not proposal.plan.is_complete:
            output.line(
                "The apply continues, but will not change hosts that could not be planned."
                if has_planned_hosts(proposal.document)
                else "No host could be planned, so the apply will not change any host."
            )
        caller = replace(caller, zygote=None)
        locks, reverts = early_locks.locks, rollback and rollback.reverts
        return carry_out(proposal, run, request, caller, watch, earlier=project, locks=locks, reverts=reverts)


def _preview_code(made: Plan) -> int:
    if any(host.status is HostStatus.UNREACHABLE for host in made.hosts.values()):
        return 4
    return 0 if made.is_complete else 2


def import_existing(
    request: RunRequest, caller: Caller, *, patterns: Sequence[str], own: bool
) -> tuple[Plan, list[LedgerEntry]]:
    """Plan `request`, and record the resources that exist already. Return the plan and their entries."""
    with EarlyLocks("ledger import") as early:
        proposal, project, _ = propose(replace(request, skip_unchanged=False), replace(caller, zygote=None), early)
        return proposal.plan, record_existing(project, proposal.plan, early.locks, patterns=patterns, own=own)


def propose(
    request: RunRequest,
    caller: Caller,
    early_locks: EarlyLocks | None = None,
    *,
    watch: Watch | None = None,
    destroy: bool = False,
    is_saved: bool = False,
    rollback: Rollback | None = None,
) -> tuple[Proposal, Project, Console]:
    """Plan the playbooks of `request`, for an apply. Raises AuthorError.

    If `early_locks` is given, the hosts are locked in the ledger before planning starts.
    """
    reads = rollback.reads() if rollback else recorder.Recorder()
    with reads.installed():
        project, console = open_for_planning(request, caller, earlier=rollback and rollback.earlier)
        reads.use_vault(project.vault)
        if watch is not None:
            watch(project, console)
        with console.reporting():
            made = _make(project, console, early_locks, destroy=destroy, rollback=rollback)
            document = create_plan.describe(project, made, shows_private=project.shows_private_text)
            snapshot = capture.take_snapshot(reads, project, made.in_full, is_saved=is_saved)
    return Proposal(plan=made, document=document, options=request.options(), snapshot=snapshot), project, console


def restore(path: str) -> Proposal:
    """Read the proposal in a plan file. Raises AuthorError if the file cannot be verified with the user's key."""
    return read_proposal(path, find_key(os.environ))


@contextmanager
def reopened(proposal: Proposal, opening: Callable[[], tuple[Project, Console]]) -> Generator[tuple[Project, Console]]:
    """Yield the project that `opening` returns. Within the block, it reads what the plan of `proposal` read."""
    with replaying(proposal.snapshot, proposal.plan, proposal.options["playbooks"]) as replay:
        project, console = opening()
        replay.use_vault(project.vault)
        for secret in proposal.snapshot.secrets:
            project.secrets.add(secret, derived=True)
        yield project, console


def carry_out(
    proposal: Proposal,
    run: RunRequest,
    request: ApplyRequest,
    caller: Caller,
    watch: Watch,
    *,
    earlier: Project | None = None,
    locks: Locks | None = None,
    reverts: Reverts | None = None,
) -> int:
    """Apply `proposal` with the options `run`, and return the exit code. Raises AuthorError.

    If the proposal was made by the same command, pass its project as `earlier` and its ledger locks as `locks`.
    A rollback passes its `reverts`.
    """
    options = ApplyOptions(
        strict=request.strict,
        allow_newer=request.allow_newer,
        allow_unplanned_commands=request.allow_unplanned_commands,
        no_refresh=run.no_refresh,
        planned_at=proposal.snapshot.began.timestamp(),
        is_saved=bool(proposal.fingerprint),
        is_rollback=reverts is not None,
    )
    opening = partial(open_project, run, replace(caller, is_brief=True), earlier=earlier)
    with reopened(proposal, opening) as (project, console), console.reporting():
        watch(project, console)
        console.shows_hidden_values = False
        if proposal.plan.destroys and proposal.plan.ledger is not None:
            return apply_destroy(
                project, console, proposal.plan, proposal.plan.ledger, auto_approve=request.auto_approve
            )
        playbooks, plan = load(project), proposal.plan
        with guarding_logins(
            project, console, "apply", playbooks, auto_approve=request.auto_approve, is_locked=bool(locks)
        ) as guard:
            guard.plan = plan
            code = apply_plan(
                project,
                console,
                playbooks,
                plan,
                options,
                guard=guard,
                locks=locks,
                inputs=inputs_digest(proposal),
                fingerprint=proposal.fingerprint,
                source=reverts or (None if request.in_playset else supplied(proposal, project)),
            )
            if request.in_playset:
                add_to_playset(proposal, project, request.in_playset)
            if code == 0:
                _check_removed_for_drift(project, console, plan)
                code = report_leftovers(project, console, plan.orphans)  # the apply itself counts as a success
        if options.is_saved and code != INTERRUPTED:
            warn_of_new_hosts(project, plan)
        return code


def _check_removed_for_drift(project: Project, console: Console, plan: Plan) -> None:
    """Update the drift in the status. No task looks at a resource that was pruned or superseded, so none ends it."""
    if plan.ledger is None or not (plan.orphans.unwanted or plan.orphans.has_work):
        return
    with closing(open_ledger(project)) as ledger:
        check_drift_again(project, console, ledger, plan.ledger.stack, plan.hosts)
