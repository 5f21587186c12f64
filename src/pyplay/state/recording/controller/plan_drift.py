"""Warn in a plan of the drift that its probes cannot see, so that the plan agrees with `pyplay drift`.

The probe of an archive says only that the files differ from it, and not which side has changed. A skipped task is not
probed at all. So those resources are read, and compared with their readings.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.model import Task
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import resource_name
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names, one_line
from pyplay.run.project import Project
from pyplay.state.inspection.comparing import compare
from pyplay.state.inspection.state_reader import deciding_claim
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Expectation, Plan, Step, Verdict
from pyplay.state.recording.controller.first_reading import read_claims, unchecked_claims
from pyplay.state.recording.controller.last_declared import is_given_up


def warn_of_drift(project: Project, ledger: Ledger, stack: str, plan: Plan) -> None:
    """Warn of the edited files that `plan` overwrites from an archive, and of the drift that it leaves in place."""
    steps = [(host, step) for host, host_plan in planned_hosts(plan) for step in host_plan.steps]
    unpacked = _unpacked_again(ledger, steps)
    claims = [*unpacked.values(), *_skipped(ledger, stack, plan, steps, project.loader.tasks.values())]
    # The machines, by task and by what has drifted.
    overwritten: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
    left: defaultdict[tuple[str, str], list[str]] = defaultdict(list)

    def shown(text: str) -> str:
        return one_line(project.secrets.mask(text))

    for entry, claim, answer in read_claims(project, ledger, claims):
        comparison = compare(ledger, entry, answer)
        # An entry is given up if it is obsolete, as the archive of version 1 is once version 2 has been unpacked.
        if not comparison.has_drifted or is_given_up(ledger, entry, comparison.is_gone):
            continue
        task, name = shown(claim.shown_name), shown(resource_name(entry.key.kind, entry.label))
        if entry.key not in unpacked:
            left[task, name].append(claim.machine)
        elif not comparison.is_gone:
            overwritten[task, shown(comparison.reason) or name].append(claim.machine)
    for (task, files), hosts in overwritten.items():
        message = f"on {join_names(sorted(hosts))}, the task '{task}' overwrites drift ({files})"
        hint = "to keep an edit, add it to the task's source"
        project.warn(Diagnostic("drift-overwritten", message, help=hint, severity=Severity.WARNING))
    for (task, name), hosts in left.items():
        message = f"on {join_names(sorted(hosts))}, the drift of {name} remains, because the task '{task}' is skipped"
        hint = "to repair it, let the task run; to keep it, run `pyplay drift --accept PATH`"
        project.warn(Diagnostic("drift-remains", message, help=hint, severity=Severity.WARNING))


def _unpacked_again(ledger: Ledger, steps: list[tuple[str, Step]]) -> dict[Key, tuple[LedgerEntry, Claim]]:
    """Return the recorded archives and copied trees whose files the `steps` overwrite."""
    keys = [
        key_of(host, step, resource)
        for host, step in steps
        for resource in step.managed
        if resource.changes and kind_of(resource.id.kind).saves_nothing  # it overwrites files without a backup
    ]
    entries = ledger.find(keys) if keys else {}
    return {key: (entry, claim) for key, entry in entries.items() if (claim := deciding_claim(entry, None))}


def _skipped(
    ledger: Ledger, stack: str, plan: Plan, steps: list[tuple[str, Step]], tasks: Iterable[Task]
) -> Iterator[tuple[LedgerEntry, Claim]]:
    """Yield the resources that no step will check, although the playbook still declares them."""
    reached: set[Key] = set()
    undecided: set[tuple[str, str]] = set()
    for host, step in steps:
        # An `unarchive` whose `creates` exists has a step, but lists no files.
        looked_at = (each for each in step.managed if each.listing or each.changes or each.id.kind != "archive")
        reached.update(key_of(host, step, resource) for resource in looked_at)
        if step.verdict is Verdict.UNDECIDED and step.outlook.expected is not Expectation.SKIPPED:
            undecided.add((host, step.address))
    # These hosts may still run tasks that the plan does not know, such as those of an include with an unknown name.
    open_ended = {host for host, step in steps if step.open_ended}
    orphans = set(plan.orphans.unwanted)  # the claims that no task declares any more, each as (host, `Claim.order`)
    addresses = {task.address for task in tasks}
    running = {(host, step.address) for host, step in steps}
    for entry, claim in unchecked_claims(ledger, stack, plan, _logins_by_machine(plan, steps)):
        may_run = entry.key in reached or (claim.host, claim.address) in undecided or claim.host in open_ended
        # An orphan gets a warning only if a false condition has skipped its task. It gets none if it is pruned, if its
        # task is gone, or if its task runs without that loop item.
        is_dropped = plan.orphans.prunes or claim.address not in addresses or (claim.host, claim.address) in running
        is_abandoned = is_dropped and (claim.host, claim.order) in orphans
        if not (may_run or is_abandoned):
            yield entry, claim


def _logins_by_machine(plan: Plan, steps: list[tuple[str, Step]]) -> dict[str, set[tuple[str, object]]]:
    """Return the pairs of host and `ansible_user` with which `plan` connects to each machine. None is for no user."""
    logins: defaultdict[str, set[tuple[str, object]]] = defaultdict(set)
    for host, _ in planned_hosts(plan):
        logins[host].add((host, None))
    for host, step in steps:
        logins[step.scope or host].add((host, step.route.get("ansible_user")))
    return logins
