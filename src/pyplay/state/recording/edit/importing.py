"""`pyplay ledger import`: record resources that already exist on the hosts, without changing them.

A project that comes from Ansible has configured hosts and an empty ledger, so drift and removals know nothing of them.
The command makes a plan, which reveals the resources that the playbooks manage, and records those that exist in the
state in which it found them. They do not count as created by pyplay unless the user passes `--own`.
"""

from collections.abc import Iterator, Sequence
from contextlib import closing

from pyplay.base.dataclass import replace
from pyplay.ledger.claims import Report
from pyplay.ledger.documents import update
from pyplay.ledger.lock_names import scope_lock
from pyplay.ledger.locks import Locks
from pyplay.ledger.machine_records import recording_transaction
from pyplay.ledger.model import LedgerEntry, Ownership
from pyplay.ledger.resources.model import Change
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.writer import Writer
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.reports import planned_reports
from pyplay.state.plan.model.steps import Basis, Plan, Verdict
from pyplay.state.plan.render.plan_text import pluralize
from pyplay.state.recording.controller.opening import open_ledger
from pyplay.state.recording.controller.recorded_runs import Recording, join_stack
from pyplay.state.recording.controller.sources import sources_digest
from pyplay.state.recording.edit.editing import check_each_matches, matches
lazy from pyplay.run.project import Project


def record_existing(
    project: Project, plan: Plan, locks: Locks | None, *, patterns: Sequence[str], own: bool
) -> list[LedgerEntry]:
    """Record the existing resources of `plan` in the ledger, and return their entries. Raises AuthorError.

    Resources that the playbook's stack already has are skipped, and so are those that `patterns` exclude. With `own`,
    they count as created by pyplay.
    """
    with closing(open_ledger(project)) as ledger:
        # This only narrows the types. Both are None with `ledger = never`, which `open_ledger` has just refused.
        if plan.ledger is None or locks is None:
            return []
        return _record(project, ledger, plan, plan.ledger, locks, patterns=patterns, own=own)


def _record(
    project: Project, ledger: Ledger, plan: Plan, basis: Basis, locks: Locks, *, patterns: Sequence[str], own: bool
) -> list[LedgerEntry]:
    """Do the work of `record_existing`. `basis` holds what the plan knew of the ledger and of the machines."""
    existing = _existing_resources(ledger, plan, basis)
    matching = [report for report in existing if matches(LedgerEntry(key=report.key), patterns)]
    check_each_matches([LedgerEntry(key=report.key) for report in matching], patterns)

    scopes = {report.key.scope for report in matching}
    locks.take(set(map(scope_lock, scopes)))
    join_stack(project, ledger, basis.stack, basis.project)
    recording = Recording(project, ledger, basis.stack, "import")
    recording.begin()
    update(ledger, lambda: recording_transaction(ledger, basis.machines))

    recorded = (entry for scope in scopes for entry in ledger.entries(scope).values())
    in_stack = {entry.key for entry in recorded if matches(entry, patterns=(), stack=basis.stack)}
    new = [report for report in matching if report.key not in in_stack]
    # These resources differ from what their tasks declare, so their entries are marked as `accepted` drift. A plan with
    # `--no-refresh` does not trust such an entry: it asks the host, and so still finds the change.
    differing = {report.key for report in new if report.resource.changes}
    transaction = Writer(ledger, recording.run).transaction_for(list(map(_as_unchanged, new)))
    written = [row for row in transaction.put if isinstance(row, LedgerEntry)]
    entries = [replace(entry, accepted=entry.key in differing) for entry in written]
    if own:
        entries = [replace(entry, ownership=Ownership.OWNED, original=None) for entry in entries]
    ledger.write(replace(transaction, put=entries, durable=True))
    recording.end()
    return entries


def skipped_note(plan: Plan) -> str:
    """Return a sentence about the hosts and tasks that `plan` could not predict, or "" if there are none."""
    planned = dict(planned_hosts(plan))
    steps = (step for host in planned.values() for step in host.steps)
    undecided = sum(step.verdict is Verdict.UNDECIDED and step.counts_as_work for step in steps)
    counts = {"failed or unreachable host": len(plan.hosts) - len(planned), "unpredictable task": undecided}
    listed = ", ".join(pluralize(count, noun) for noun, count in counts.items() if count)
    return f" Skipped: {listed}; run `pyplay plan` to see why." if listed else ""


def _existing_resources(ledger: Ledger, plan: Plan, basis: Basis) -> Iterator[Report]:
    """Yield a report for each resource that exists, and that a task names and declares present."""
    sources = sources_digest(basis.sources or ())
    for name, host in planned_hosts(plan):
        for step in host.steps:
            for report in planned_reports(basis, name, step, ledger.codec, sources):
                if report.resource.before is not None and report.claim.present and not report.claim.implied:
                    yield report


def _as_unchanged(report: Report) -> Report:
    """Return `report` with the resource as it is now, since the planned change is not made."""
    resource = replace(report.resource, change=Change.NONE, after=report.resource.before, undo_data={})
    return replace(report, resource=resource, tainted=False)
