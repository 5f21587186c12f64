"""Open an apply's record in the ledger (`record_apply`): take the locks, and refuse a plan that has become stale.

A plan is stale if another run has since recorded a resource that the plan changes, or has declared one that the plan
removes. It is also stale if it was already applied, if an apply has since run its tasks from different inputs, or if
the ledger now has another machine under a host's name. That is checked after the hosts are locked, so no other apply
can come between the check and the changes.

`plan.ledger`, a `Basis`, holds the state of the ledger on which the plan was made.
"""

from collections.abc import Generator, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from itertools import chain

from pyplay.base.diagnostics.errors import InventoryError
from pyplay.ledger import machines
from pyplay.ledger.documents import update
from pyplay.ledger.errors import StaleError
from pyplay.ledger.kinds.applied import APPLIED
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.lock_names import resource_lock, scope_lock
from pyplay.ledger.locks import Locks
from pyplay.ledger.machine_records import recording_transaction
from pyplay.ledger.model import CONTROLLER, Key
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.store.trimming import trim
from pyplay.report.shown import printable
from pyplay.state.apply.controller.last_changes import LastChanges
from pyplay.state.plan.model.basis import changes_by_others, planned_hosts, stale_reasons
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Basis, Plan
from pyplay.state.recording.api import (
    Recording,
    check_key,
    hosts_of,
    join_stack,
    locks_of,
    lost_sources,
    open_ledger,
    outdated_removals,
    project_of,
    resolve_intents,
    stack_of,
    tasks_to_load,
    uses_ledger,
)
lazy from pyplay.run.project import Project


class EarlyLocks(ExitStack):
    """The locks for planning and applying in one go, without a saved plan.

    They are taken before planning, so the plan cannot go stale.
    """

    def __init__(self, operation: str = "apply") -> None:
        super().__init__()
        self._operation = operation
        self.locks: Locks | None = None

    def take(self, project: Project) -> None:
        """Lock the hosts of the project's plays until the `with` block ends. Raises LedgerError and InventoryError."""
        if uses_ledger(project) and self.locks is None:
            ledger = self.enter_context(closing(open_ledger(project)))
            check_key(ledger)
            # Refuse a missing inventory source now, before the hosts are probed and the user is asked for approval.
            if self._operation == "apply":
                _refuse_lost_sources(project, ledger, stack_of(project))
            self.locks = self.enter_context(locks_of(project, ledger, f"{self._operation} {stack_of(project)}"))
            self.locks.take([scope_lock(host) for host in hosts_of(project)])


class ApplyRecording(Recording):
    """The ledger's record of an apply. Unlike a regular run, an apply holds `locks` and writes intents."""

    def __init__(
        self,
        project: Project,
        ledger: Ledger,
        stack: str,
        locks: Locks,
        *,
        basis: Basis | None,
        changes: LastChanges,
        fingerprint: str,
    ) -> None:
        super().__init__(project, ledger, stack, "apply", locks, basis=basis)
        self.last_changes = changes
        self.fingerprint = fingerprint  # that of a saved plan, and otherwise ""
        # These inventory sources were read by the last apply and are missing now, but a task of the playbook may
        # generate them. So they are no error yet. `changed_variables` stops the hosts if they stay missing.
        awaited = lost_sources(project, ledger, stack, basis, generated=True)
        self.awaited_sources = [error.origin.path for error in awaited if error.origin]

    def expect_machines(self, basis: Basis) -> None:
        """Record the machines that answered the plan, so that the apply's intents can be tied to them.

        A host's name may come to mean another machine. A machine counts as the recorded one only if both its connection
        (the address or the host key) and its machine id match. No intents are written for any other machine; see
        `ledger.machines`.
        """
        self.recorder.ledger_view.planned_machines = basis.machines
        update(self.ledger, lambda: recording_transaction(self.ledger, basis.machines))


@contextmanager
def record_apply(
    project: Project,
    plan: Plan,
    locks: Locks | None = None,
    *,
    inputs: str,
    fingerprint: str,
) -> Generator[ApplyRecording | None]:
    """Prepare the ledger for applying `plan`, yield the apply's recording, and close that record afterwards.

    Before the block, this takes the locks, resolves the intents of crashed applies, refuses a stale plan, and records
    that the run has begun. If the block ends without an error, it ends the run and drops the change records of runs
    older than `undo_runs`. If the ledger is disabled, it only yields None.

    `locks` are the locks that were taken before planning, if any. `inputs` is the digest of the plan's inputs. Only a
    saved plan has a `fingerprint`. Raises LockedError, StaleError and InventoryError.
    """
    if plan.ledger is None and not uses_ledger(project):
        yield None
        return
    stack = plan.ledger.stack if plan.ledger else stack_of(project)
    with closing(open_ledger(project)) as ledger, ExitStack() as exit_stack:
        _refuse_lost_sources(project, ledger, stack, plan.ledger)
        held_locks = locks or exit_stack.enter_context(locks_of(project, ledger, f"apply {stack}"))
        held_locks.take(_locks_for(plan, ledger, held_locks.holder.id))
        held_locks.retake_if_suspended()
        # Find out what a crashed apply has left behind. Planning has done so, too, and if the hosts have been locked
        # ever since, no other apply can have crashed on them.
        if locks is None:
            resolve_intents(project, ledger)
        changes = LastChanges(ledger, stack, plan, inputs=inputs, fingerprint=fingerprint)
        _refuse_stale(_why_stale(project, plan.in_full, ledger, changes, fingerprint), "nothing was applied")

        owner = plan.ledger.project if plan.ledger else project_of(project)
        join_stack(project, ledger, stack, owner)
        recording = ApplyRecording(
            project, ledger, stack, held_locks, basis=plan.ledger, changes=changes, fingerprint=fingerprint
        )
        steps = (step for _, host in planned_hosts(plan) for step in host.steps)
        # The run's record names the tasks that cannot be undone, and those whose changes still need a load.
        recording.begin(
            (step.name for step in steps if step.irreversible or step.may_write), tasks_to_load(plan.pending_work)
        )
        # Record which resources are still wanted, so that an older plan that removes one of them becomes stale.
        recording.want(dict(planned_hosts(plan)), plan.orphans.unwanted)
        if plan.ledger is not None:
            recording.expect_machines(plan.ledger)

        def recheck_after_suspension() -> None:
            """Another run may have taken the locks while this process was suspended, as by Ctrl-Z."""
            changes = changes_by_others(plan, ledger, recording.run, recording.recorder.reported)
            _refuse_stale(changes, "the suspended apply cannot continue")

        recording.recorder.on_waking = recheck_after_suspension
        yield recording
        recording.end()
        trim(ledger, stack, project.settings.undo_runs)


def _refuse_lost_sources(project: Project, ledger: Ledger, stack: str, basis: Basis | None = None) -> None:
    """Raise InventoryError if an inventory source that the last apply read is unreadable, and no task generates it."""
    if errors := lost_sources(project, ledger, stack, basis):
        raise InventoryError(errors)


def _locks_for(plan: Plan, ledger: Ledger, holder_id: str) -> set[str]:
    """Return the locks for the plan's hosts, and for its resources on delegates and endpoints (see `lock_names`)."""
    hosts = {name for name, _ in planned_hosts(plan)}
    locks = set(map(scope_lock, hosts))
    for key, changes in _resources_of(plan):
        is_part = kind_of(key.kind).is_part
        if key.scope not in hosts and (changes or is_part):
            # Lock the whole file for a part, since two edits of one file would overwrite each other even if they change
            # different lines. A part that stays unchanged needs only a shared lock.
            digest = ledger.codec.digest(("path", key.id.file) if is_part else key.id, secret=True)
            locks.add(resource_lock(key.scope, digest, shared_by="" if changes else holder_id))
    return locks


def _resources_of(plan: Plan) -> Iterator[tuple[Key, bool]]:
    """Yield the resources that `plan` manages or removes, and whether it changes each."""
    for name, host in planned_hosts(plan):
        for step in host.steps:
            yield from ((key_of(name, step, resource), resource.changes) for resource in step.managed)
    for _, _, replacement in plan.replacements:
        yield from ((removal.key, True) for removal in replacement.removals)
    if plan.orphans.prunes:
        yield from ((removal.key, True) for removal in plan.orphans.removals if removal.changes)


def _why_stale(project: Project, plan: Plan, ledger: Ledger, changes: LastChanges, fingerprint: str) -> Iterable[str]:
    """Return the reasons why `plan` can no longer be applied, if there are any. Only the first kind found is given."""
    reasons = list(stale_reasons(plan, ledger, trusts_unchanged=project.request.no_refresh))
    reasons = reasons or list(chain(outdated_removals(plan, ledger), changes.stale_reasons()))
    if fingerprint and plan.ledger is not None:
        reasons = reasons or list(_replaced_machines(plan.ledger, ledger))
    if fingerprint and (applied := APPLIED.read(ledger, fingerprint)):
        return [f"it was already applied, in run {applied['run']} by {applied['who']} at {applied['began']}"]
    return reasons


def _replaced_machines(basis: Basis, ledger: Ledger) -> Iterator[str]:
    """Yield a message for each name that the ledger has given to another machine since the plan was made."""
    recorded = MACHINE.read_all(ledger)
    for name, planned in basis.machines.items():
        if (
            name != CONTROLLER
            and name not in basis.suspect_machines
            and machines.is_other_machine(recorded.get(name), planned)
        ):
            yield f"{name} now refers to a different machine than in the plan"


def _refuse_stale(reasons: Iterable[str], consequence: str) -> None:
    """Raise StaleError if there are `reasons`."""
    if listed := list(reasons):
        more = f", and {len(listed) - 1} more" if len(listed) > 1 else ""
        message = printable(f"the plan is stale, so {consequence}: {listed[0]}{more}")
        raise StaleError.of("stale-plan", message, help="make a new plan")
