"""What an apply tells the user after its tasks: the stopped hosts, what was not applied or not planned, and totals."""

from collections.abc import Iterator, Sequence

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.location import in_checkout
from pyplay.ledger.resources.model import Change
from pyplay.report.shown import join_names, one_line
from pyplay.run.console import Console
from pyplay.state.apply.worker.task_checks import CAUSED_BY_PLAYBOOK
from pyplay.state.plan.model.steps import HostStatus, Plan, Step
from pyplay.state.plan.render.contradictions import CONTRADICTION
from pyplay.state.plan.render.plan_text import NO_CHANGES, pluralize, with_actions
from pyplay.state.recording.api import hosts_of
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.run.project import Project
lazy from pyplay.state.apply.controller.apply_observer import ApplyObserver
lazy from pyplay.state.recording.api import Recording

_MAX_NAMED_TASKS = 6
_CHANGES_BY_VERB = {
    "created": (Change.CREATE,),
    "updated": (Change.UPDATE,),
    "replaced": (Change.REPLACE, Change.CREATE_THEN_REMOVE),
    "removed": (Change.REMOVE,),
}


def write_summary(
    project: Project,
    console: Console,
    observer: ApplyObserver,
    code: int,
    recording: Recording | None = None,
    *,
    revert_hint: str = "",
) -> None:
    """Print the summary of an apply whose tasks ended with `code`. `revert_hint` suggests how to revert it."""
    if recording is not None and (recording.recorder.changed or recording.recorder.has_observed_files):
        console.write_note(f"Recorded as run {recording.run}.\n")
    if revert_hint:
        console.write_note(one_line(revert_hint) + "\n")
    advice = _advice_lines(project, observer) if observer.contradicted else ()
    lines = (*_contradiction_lines(observer), *advice, *_drained_lines(recording), *_summary_lines(observer, code))
    console.write_note("".join(one_line(project.secrets.mask(line)) + "\n" for line in lines))


def _drained_lines(recording: Recording | None) -> Iterator[str]:
    if recording is not None and (hosts := recording.maybe_drained()):
        yield f"The rolling play did not finish on {join_names(hosts)}, which may still be drained."


def _summary_lines(observer: ApplyObserver, code: int) -> Iterator[str]:
    """Yield the summary: what was not applied or not planned, and the counts."""
    # The counts are incomplete if a task was interrupted, since it may have done some work.
    is_complete = True
    hosts_by_tasks: dict[str, list[str]] = {}
    for host, planned in observer.plan.hosts.items():
        if planned.status is not HostStatus.PLANNED:
            continue
        not_applied = observer.not_applied(host)
        if not not_applied:
            continue
        cut_off = observer.cut_off(host)
        if cut_off:
            is_complete = False
            yield f"Possibly partly applied on {host}: {_format_task_names(cut_off)}; plan again to see what remains"
        begun = {step.address for step in cut_off}
        others = [step for step in not_applied if step.address not in begun]
        if others:
            failed = [step for step in others if (host, stable_address(step.address)) in observer.failed_steps]
            hosts_by_tasks.setdefault(_format_task_names(others, failed), []).append(host)
    yield from (f"Not applied on {', '.join(hosts)}: {tasks}" for tasks, hosts in hosts_by_tasks.items())
    yield from _unshown_lines(observer)
    yield from observer.watched.lines()
    heading = "Applied" if is_complete else "Applied, not counting interrupted tasks"
    counts = _format_counts(observer, code)
    if counts == NO_CHANGES and observer.watched.has_files:
        yield f"{heading}: {counts}, except for the files above."
    elif counts == NO_CHANGES and code == 0 and observer.plan.orphans.has_work:
        is_in_batches = any(removal.rolling_play for removal in observer.plan.orphans.removals)
        yield f"{heading}: {counts} by tasks." + ("" if is_in_batches else " Pruning next.")
    else:
        yield f"{heading}: {counts}."


def _contradiction_lines(observer: ApplyObserver) -> Iterator[str]:
    """Yield where each contradicted host has stopped, and why."""
    for host, result in observer.contradicted.items():
        yield f"{host} no longer matches the plan, so the apply stopped there at '{result.name or result.action}':"
        yield from _reason_lines(result)
        if second := observer.stopped_in_always.get(host):
            yield f"On {host}, the apply also stopped in the `always` section, at '{second.name or second.action}':"
            yield from _reason_lines(second)


def _reason_lines(stopped: TaskResult) -> list[str]:
    reasons = ["(hidden by no_log)"] if stopped.private else _reasons_of(stopped)
    return [f"  {reason}" for reason in reasons]


def _reasons_of(stopped: TaskResult) -> Sequence[str]:
    """Return how a host differs from the plan. A contradiction ends a loop, so it is in the result of the last item."""
    return stopped.result.get("results", [stopped.result])[-1].get(CONTRADICTION, ())


def _advice_lines(project: Project, observer: ApplyObserver) -> Iterator[str]:
    """Yield what to do about contradicted hosts. A new plan does not help if the playbook caused the difference."""
    if project.callback_variables:
        for plugin, names in project.callback_variables.items():
            yield f"The callback {plugin} set values that it did not set during planning: {', '.join(sorted(names))}."
        yield "During planning, a callback may run programs or open connections only if plan_callbacks lists it."
        yield "If a value differs in every run, use a regular run instead of plan and apply."
    elif all(CAUSED_BY_PLAYBOOK in _reasons_of(result) for result in observer.contradicted.values()):
        yield "A new plan may stop at the same task. Apply without --strict to allow such differences."
    else:
        yield "Make a new plan."


def _format_counts(observer: ApplyObserver, code: int) -> str:
    """Return the totals of an apply whose tasks ended with `code`, such as "2 created, 1 updated"."""
    totals = observer.totals
    counts: dict[str, int] = {}
    for verb, kinds in _CHANGES_BY_VERB.items():
        counts[verb] = sum(totals.changes[kind] for kind in kinds)
    # Under `create_before_destroy`, a new resource counts as a replacement only if the old one is to be removed.
    replaced = sum(count for host, count in totals.successors.items() if not observer.keeps_old_resources(host, code))
    counts["created"] = max(0, counts["created"] - replaced)
    counts["replaced"] += replaced
    changes = ", ".join(f"{count} {verb}" for verb, count in counts.items() if count)
    failed = f" ({totals.failed_actions} failed)" if totals.failed_actions else ""
    return with_actions(changes, totals.actions) + failed


def _unshown_lines(observer: ApplyObserver) -> Iterator[str]:
    """Yield the changes that the plan did not show. Hosts with the same ones are named together."""
    hosts_by_lines: dict[tuple[str, ...], list[str]] = {}
    for host, lines in sorted(observer.unshown.items()):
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


def warn_of_new_hosts(project: Project, plan: Plan) -> None:
    """Warn of the hosts that the plays of `project` would select now, but that the saved `plan` lacks."""
    # `project.inventory` is the plan's copy, so the inventory must be read again.
    if (inventory := _current_inventory(project)) is None:
        return
    if new_hosts := sorted(hosts_of(project, inventory).difference(hosts_of(project), plan.hosts)):
        message = f"apply skipped hosts that were added to the inventory after the plan: {join_names(new_hosts)}"
        hint = "to include those hosts, make a new plan"
        project.warn(Diagnostic("new-hosts", message, help=hint, severity=Severity.WARNING))


def _current_inventory(project: Project) -> Inventory | None:
    """Read the inventory as it is now, without warnings. The apply does not need it, so None stands for an error."""
    # Read the real files for a moment, instead of the plan's snapshot.
    replay = inputs.install(inputs.InputView())
    try:
        # The apply may run in another checkout than the plan. A source with a comma is a list of hosts.
        sources = [
            each if "," in each else in_checkout(inputs.expanduser(each)) for each in project.options.inventory_sources
        ]
        return project.parse_inventory(sources, lambda _warning: None, fresh=False)
    except AuthorError:
        return None
    finally:
        inputs.install(replay)
