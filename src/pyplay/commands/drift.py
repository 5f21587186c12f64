"""Find *drift*: differences between the resources on hosts and the state that the ledger recorded for them.

A `StateReader` reads the recorded resources of each machine, in a direct call. With `accepts`, what it finds is written
to the ledger.
"""

from __future__ import annotations

from collections import defaultdict
from contextlib import closing, suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.calls.direct_calls import DirectCallFailure, call_hosts
from pyplay.inspection.command_paths import CommandPath
from pyplay.inspection.comparing import compare, with_drift_accepted
from pyplay.inspection.machine_state import MachineState
from pyplay.inspection.observed import accept_observed, observed_by_machine, observed_notes
from pyplay.inspection.reader_views import GroupRead
from pyplay.inspection.state_reader import StateReader, deciding_claim
from pyplay.language.inventory.patterns import select_names
from pyplay.ledger.documents import PROJECTS
from pyplay.ledger.drift import EXISTS
from pyplay.ledger.errors import ONLY_APPLY_RECORDS, LedgerError
from pyplay.ledger.lock_names import conflicting_locks, scope_lock
from pyplay.ledger.locks import describe, locks_of_others
from pyplay.ledger.model import SECRET_TEXT, LedgerEntry, Transaction
from pyplay.ledger.prefetch import GROUP_SIZE, prefetched, with_blobs
from pyplay.ledger.readings import expected_state, manifest_digests
from pyplay.ledger.selection import Selection
from pyplay.ledger.shown import attributes_of
from pyplay.ledger.writer import Writer
from pyplay.plan.model.removals import IS_PUBLIC
from pyplay.plan.model.steps import CONTROLLER
from pyplay.plan.render.host_names import host_groups
from pyplay.plan.render.private_files import counted
from pyplay.recording.controller.done_commands import forget_command_path, record_command_paths, recorded_command_paths
from pyplay.recording.controller.hosts import resolve_intents
from pyplay.recording.controller.last_declared import is_superseded, is_unwanted
from pyplay.recording.controller.opening import key_problem, locks_of, open_ledger, stack_of
from pyplay.recording.controller.rebuilt_hosts import forget_rebuilt, missing_stacks
from pyplay.recording.controller.refresh import LastReading
from pyplay.recording.controller.unread_trees import unread_trees
from pyplay.report import old_text
from pyplay.report.diffs import diff_text
from pyplay.report.masking import mask_value
from pyplay.run.fleet import drifted_hosts
from pyplay.run.status_notes import of_drift

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping, Sequence

    from pyplay.ledger.resources.model import Attributes
    from pyplay.ledger.store.sql import Ledger
    from pyplay.removal.execute.remover import Remover
    from pyplay.run.console import Console
    from pyplay.run.project import Project

FORMAT_VERSION = 1


def masked_drift(project: Project, *, accepts: bool, diffs: bool) -> dict[str, Any]:
    """Return the drift of the project's hosts as `find_drift` does, with secrets masked. Raises AuthorError."""
    with closing(open_ledger(project)) as ledger:
        project.check_limit()
        document = find_drift(project, ledger, accepts=accepts, diffs=diffs)

    def hide(value: object) -> Any:
        project.secret_files.recognize(value)
        return mask_value(value, project.secrets.mask)

    for host_report in document["hosts"].values():
        host_report["reason"] = hide(host_report["reason"])
        for resource in (*host_report["drifted"], *host_report["not_probed"], *host_report.get("notes", ())):
            if "reason" in resource:
                resource["reason"] = hide(resource["reason"])
        for resource in host_report["drifted"]:
            resource["diff"] = _shown_diff(project, resource["diff"])
            for attribute in resource["attributes"]:
                attribute.update(applied=hide(attribute["applied"]), found=hide(attribute["found"]))
    document |= host_groups(document["hosts"], project.inventory, project.secrets.mask)
    return {**document, "hides_old_text": True} if project.secret_files.has_hidden else document


def _shown_diff(project: Project, diff: Mapping[str, Any]) -> str:
    """Return what may be shown of `diff`. No task is behind it, so both sides are old text."""
    if not (project.shows_private_text or diff.get(IS_PUBLIC)):
        return counted(diff_text(diff, safe=str))
    shown = mask_value([project.secret_files.shown(diff, old_text.Writer())], project.secrets.mask)
    return diff_text(shown, safe=str, context=max(0, project.settings.diff_context))


def find_drift(project: Project, ledger: Ledger, *, accepts: bool, diffs: bool) -> dict[str, Any]:
    """Probe the project's hosts, and return their drift as the data that `--json` prints. Raises AuthorError.

    With `accepts`, also write the drift to the ledger. With `diffs`, an edited file has an unformatted `diff`.
    """
    stack = stack_of(project) if project.request.playbooks else project.request.stack
    hosts = {*select_names(project.inventory, ["all", CONTROLLER], limit=project.options.limit)}
    resolve_intents(project, ledger, hosts)
    scopes, not_in_inventory = _scopes_by_machine(ledger, stack, hosts, project.inventory.hosts)
    command_paths = _command_paths_by_machine(ledger, stack, hosts)
    observed = observed_by_machine(ledger, stack, hosts)
    scopes = {machine: list[str]() for machine in (*command_paths, *observed)} | scopes
    missing = missing_stacks(ledger, stack, hosts)
    if not (scopes or missing):
        message = f"the ledger's workspace {ledger.workspace} has no entries for these hosts"
        hint = f"{ONLY_APPLY_RECORDS}\notherwise, check -i, --limit, --stack, --workspace and the current directory"
        raise LedgerError.of("empty-ledger", message, help=hint)
    if problem := key_problem(ledger):
        project.warn(replace(problem, severity=Severity.WARNING))
    machines: dict[str, dict[str, Any]] = {}
    stacks = {name: set(ledger.scopes(name)) for name in ([stack] if stack else sorted(ledger.stacks()))}

    unreported: dict[str, MachineState | DirectCallFailure] = {}

    def add_reports() -> None:
        view = _prepare_reports(project, ledger, unreported, scopes)
        for machine, answer in unreported.items():
            machines[machine] = _machine_report(view, scopes[machine], answer, accepts=accepts)
            own_stacks = [name for name in stacks if not stacks[name].isdisjoint(scopes[machine])]
            machines[machine]["stacks"] = sorted({*own_stacks, *(each.stack for each in command_paths[machine])})
        unreported.clear()

    def add_answer(machine: str, answer: MachineState | DirectCallFailure) -> None:
        unreported[machine] = answer
        if accepts or len(unreported) >= GROUP_SIZE:  # after a write, a view would read all its scopes again
            add_reports()

    with locks_of(project, ledger, "drift --accept") as locks:
        names = {scope_lock(scope) for machine_scopes in scopes.values() for scope in machine_scopes}
        if accepts:
            locks.take(names)
        elif busy := conflicting_locks(names, locks_of_others(ledger)):
            hint = "that command's changes may be reported as drift"
            project.warn(Diagnostic("ledger-locked", describe(busy), help=hint, severity=Severity.WARNING))
        size = project.settings.max_diff_size if diffs else None
        readers = {
            machine: StateReader(
                ledger,
                machine,
                own,
                stack,
                hosts,
                max_diff_size=size,
                command_paths=command_paths[machine],
                observed_files=observed.get(machine, ()),
            )
            for machine, own in scopes.items()
        }
        group = GroupRead(ledger)
        calls = {machine: partial(group.run, reader) for machine, reader in readers.items()}
        answers = call_hosts(project, ledger, calls, on_answer=add_answer, zygote=project.caller.zygote)
        unreported.update({machine: answer for machine, answer in answers.items() if machine not in machines})
        add_reports()
    _add_missing_stacks(ledger, machines, missing, accepts=accepts)
    for host, tree in unread_trees(ledger, stack):
        if host in hosts:
            machines.setdefault(host, _empty_report() | {"stacks": []})["not_probed"].append(tree)
    # A host that the inventory lacks may have been retired. Only a whole inventory of these machines can say so.
    is_related = project.options.limit or not project.inventory.hosts.keys().isdisjoint(machines)
    if not_in_inventory and not (is_related and all(project.inventory.parsed.values())):
        return _document(machines, not_in_inventory, accepted=accepts) | {"complete": False}
    return _document(machines, [] if project.options.limit else not_in_inventory, accepted=accepts)


def _prepare_reports(
    project: Project, ledger: Ledger, answers: Mapping[str, object], scopes: Mapping[str, Sequence[str]]
) -> Ledger:
    """Return a view of `ledger` that has what the reports on `answers` need. `scopes` are those of each machine."""
    states = [answer for answer in answers.values() if isinstance(answer, MachineState)]
    _note_secret_files(project, ledger, states)  # before accepting replaces the digests of the layouts
    trees = ledger.find([key for state in states for key in state.trees]).values()
    selection = Selection(scopes={scope for machine in answers for scope in scopes[machine]})
    return with_blobs(prefetched(ledger, selection), manifest_digests(trees))


def _note_secret_files(project: Project, ledger: Ledger, states: Collection[MachineState]) -> None:
    """Learn from the ledger what the diffs in `states` may show."""
    files = project.secret_files
    diffs = {key: diff for state in states for key, diff in state.diffs.items()}
    files.add_recorded(ledger, [state.machine for state in states if state.diffs])
    for key, entry in ledger.find(diffs).items():
        if SECRET_TEXT not in entry.secret:
            files.add_public(diffs[key].get("before", ""))
    files.add_old_secrets(ledger)


def read_after_removals(remover: Remover, stack: str) -> None:
    """Let the readings of the resources that stay follow the files that an undo or a destroy has changed.

    The paths of commands may have gone with those files, so they are not checked until the next apply.
    """
    record_command_paths(remover.ledger, stack, {removal.claim.host for removal in remover.done}, ())
    reading = LastReading(remover.project, remover.ledger, stack)
    reading.read_after_removals(remover.done, remover.guard)
    for note in reading.record():
        remover.console.write_note(note)


def check_drift_again(project: Project, console: Console, ledger: Ledger, stack: str, reverted: Iterable[str]) -> None:
    """Tell the status what is left of the drift that it has for the `reverted` hosts."""
    history = console.history
    with suppress(AuthorError):  # the status then keeps the drift
        if history is None or not (hosts := sorted(drifted_hosts(project, reverted))):
            return
        scopes, _ = _scopes_by_machine(ledger, stack, hosts, project.inventory.hosts)
        readers = {name: StateReader(ledger, name, own, stack, hosts) for name, own in scopes.items()}
        answers = call_hosts(project, ledger, readers)
        machines = {name: _machine_report(ledger, scopes[name], answers[name], accepts=False) for name in answers}
        document = _document(machines, [], accepted=False)
        for finding in of_drift(project, document, hosts, owners_of_stacks(project), [stack]):
            history().add_finding(finding)


def _scopes_by_machine(
    ledger: Ledger,
    stack: str | None,
    hosts: Collection[str],
    inventory: Collection[str],
) -> tuple[dict[str, list[str]], list[str]]:
    """Decide which machine probes each scope that belongs to `hosts`.

    Returns a pair: the scopes of each machine, and the scopes that are no longer in the inventory.
    """
    scopes: defaultdict[str, list[str]] = defaultdict(list)
    not_in_inventory: list[str] = []
    for scope in ledger.scopes(stack):
        if scope in hosts:
            scopes[scope].append(scope)
        # an endpoint, a delegate, or a host that has left the inventory
        elif scope not in inventory or scope == CONTROLLER:
            entries = [entry for entry in ledger.entries(scope).values() if any(c.host in hosts for c in entry.claims)]
            for machine in {claim.machine for entry in entries if (claim := deciding_claim(entry, stack))}:
                scopes[machine].append(scope)
            not_in_inventory += [] if entries else [scope]
    return dict(scopes), not_in_inventory


def _command_paths_by_machine(
    ledger: Ledger, stack: str | None, hosts: Collection[str]
) -> defaultdict[str, list[CommandPath]]:
    command_paths = defaultdict[str, list[CommandPath]](list)
    for command_path in recorded_command_paths(ledger, stack):
        if command_path.host in hosts:
            command_paths[command_path.machine].append(command_path)
    return command_paths


def _empty_report() -> dict[str, Any]:
    return {"status": "probed", "reason": "", "unchanged": 0, "drifted": [], "not_probed": []}


def _machine_report(
    ledger: Ledger,
    scopes: Sequence[str],
    answer: MachineState | DirectCallFailure,
    *,
    accepts: bool,
) -> dict[str, Any]:
    """Return one machine's part of the drift report. If `accepts` is true, also write the drift to the ledger."""
    report = _empty_report()
    if isinstance(answer, DirectCallFailure):
        return report | {"status": "unreachable" if answer.unreachable else "failed", "reason": answer.reason}
    if answer.is_replaced:
        report |= {
            "status": "replaced",
            "reason": "this host name may now refer to a different machine, so its resources were not checked; "
            "if the host was rebuilt, apply its playbooks; if only its address changed, run `pyplay ledger rebind`",
        }
        scopes = [scope for scope in scopes if scope != answer.machine]
    transaction, writer = Transaction(durable=True), Writer(ledger, "")
    entries = (entry for scope in scopes for entry in ledger.entries(scope).values() if entry.key in answer.versions)
    for entry in sorted(entries, key=lambda entry: entry.shown):
        comparison = compare(ledger, entry, answer)
        observed, names = comparison.observed, comparison.names
        if comparison.has_drifted and _is_given_up(ledger, entry, is_gone=comparison.is_gone):
            continue
        if comparison.has_drifted:
            reason = {"reason": comparison.reason} if comparison.reason else {}
            diff = {"diff": answer.diffs.get(entry.key, {})}
            report["drifted"].append(
                _describe_drift(entry, observed, names) | reason | diff | _managed_by(entry, names)
            )
            if accepts:
                user = claim.limited_user if (claim := deciding_claim(entry, None)) else ""  # who has observed it
                accepted = with_drift_accepted(ledger, entry, answer, comparison, transaction)
                transaction.put.append(writer.with_note_of_user(user, entry, accepted, transaction, changes=False))
        elif comparison.not_probed:
            report["not_probed"].append(_describe_resource(entry) | comparison.not_probed._asdict())
        else:
            report["unchanged"] += 1
        if comparison.note:
            report.setdefault("notes", []).append(_describe_resource(entry) | {"reason": comparison.note})
    if accepts:
        ledger.write(transaction)
        accept_observed(ledger, answer)
    _add_commands(ledger, report, answer, accepts=accepts)
    for note in observed_notes(answer, {resource["id"] for resource in report["drifted"]}):
        report.setdefault("notes", []).append(note)
    answer.observed.clear()  # saves memory: all answers are held until the last one arrives
    answer.versions.clear()
    answer.differences.clear()
    answer.trees.clear()
    return report


def _add_commands(ledger: Ledger, report: dict[str, Any], answer: MachineState, *, accepts: bool) -> None:
    """Add to `report` the paths in `creates` and `removes`. If `accepts` is true, stop checking those with drift."""
    for command_path, is_done in answer.commands.items():
        resource = {
            "scope": command_path.machine,
            "kind": "path",
            "id": command_path.path or "(secret)",
            "tasks": [command_path.task],
            "for_hosts": sorted({command_path.host} - {command_path.machine}),
            "stacks": [command_path.stack],
        }
        if is_done is True:
            report["unchanged"] += 1
        elif is_done is False:
            drift = "gone" if command_path.option == "creates" else "appeared"
            reason = f"this path is the task's `{command_path.option}` argument, so the command would run again"
            report["drifted"].append(resource | _without_attributes(drift, reason))
            if accepts:
                forget_command_path(ledger, command_path)
        else:
            report["not_probed"].append(resource | is_done._asdict())


def _add_missing_stacks(
    ledger: Ledger, machines: dict[str, dict[str, Any]], missing: Iterable[tuple[str, str]], *, accepts: bool
) -> None:
    """Add to the reports in `machines` the stacks that rebuilt hosts lack. If `accepts` is true, forget those."""
    for stack, host in missing:
        report = machines.setdefault(host, _empty_report() | {"stacks": []})
        report["drifted"].append(_describe_missing_stack(stack, host))
        report["stacks"] = sorted({*report["stacks"], stack})
        if accepts:
            forget_rebuilt(ledger, stack, [host])


def _describe_missing_stack(stack: str, host: str) -> dict[str, Any]:
    resource = {"scope": host, "kind": "stack", "id": stack, "tasks": [], "for_hosts": [], "stacks": [stack]}
    return resource | _without_attributes("gone", "the host was rebuilt, and this stack has not been applied since")


def _without_attributes(drift: str, reason: str) -> dict[str, Any]:
    return {"drift": drift, "attributes": [], "reason": reason, "diff": {}, "managed_by": None}


def _is_given_up(ledger: Ledger, entry: LedgerEntry, *, is_gone: bool) -> bool:
    """Whether no task wants the resource any more, and it has made way, as an old release does for a new one."""
    return (is_gone and is_unwanted(ledger, entry)) or is_superseded(ledger, entry)


def _describe_resource(entry: LedgerEntry) -> dict[str, Any]:
    claims = [claim for claim in entry.claims if not claim.implied] or entry.claims
    tasks = dict.fromkeys(claim.shown_name for claim in claims)
    scope, kind, identity = entry.shown
    others = sorted({claim.host for claim in entry.claims} - {scope})
    stacks = sorted({claim.stack for claim in claims})
    names = {"id": identity} if entry.label == identity else {"id": identity, "label": entry.label}
    return {"scope": scope, "kind": kind, **names, "tasks": list(tasks), "for_hosts": others, "stacks": stacks}


def _managed_by(entry: LedgerEntry, names: Collection[str]) -> dict[str, Any]:
    """Describe the last task that manages one of the drifted attributes `names`, unless its address is secret."""
    claims = [claim for claim in entry.claims if not claim.implied] or entry.claims
    claim = ([each for each in claims if not set(names).isdisjoint(each.watched)] or claims)[-1]
    task = {"stack": claim.stack, "host": claim.host, "address": claim.address, "in_loop": bool(claim.item)}
    return {"managed_by": None if claim.secret else task}


def _describe_drift(entry: LedgerEntry, observed: Attributes | None, names: Sequence[str]) -> dict[str, Any]:
    if EXISTS in names:
        return {**_describe_resource(entry), "drift": "gone" if observed is None else "appeared", "attributes": []}
    applied, now = (attributes_of(entry, state) or {} for state in (expected_state(entry), observed))
    attributes = [{"name": name, "applied": applied[name], "found": now[name]} for name in names]
    return {**_describe_resource(entry), "drift": "changed", "attributes": attributes}


def _document(
    machines: Mapping[str, dict[str, Any]],
    not_in_inventory: Sequence[str],
    *,
    accepted: bool,
) -> dict[str, Any]:
    reports = machines.values()
    replaced = any(report["status"] == "replaced" for name, report in machines.items() if name != CONTROLLER)
    totals = {name: sum(len(report[name]) for report in reports) for name in ("drifted", "not_probed")}
    has_missed = any(resource["missed"] for report in reports for resource in report["not_probed"])
    return {
        "format_version": FORMAT_VERSION,
        "complete": not has_missed and all(report["status"] in ("probed", "replaced") for report in reports),
        "has_drift": replaced or bool(totals["drifted"] and not accepted),
        "accepted": accepted,
        "totals": {**totals, "unchanged": sum(report["unchanged"] for report in reports)},
        "hosts": dict(sorted(machines.items())),
        "not_in_inventory": list(not_in_inventory),
    }


def owners_of_stacks(project: Project) -> dict[str, list[str]]:
    """Return by stack the projects that have applied it. Raises AuthorError."""
    with closing(open_ledger(project)) as ledger:
        return {document.name: document.body for document in ledger.documents(PROJECTS)}
