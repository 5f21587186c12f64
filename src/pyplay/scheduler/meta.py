"""Run meta tasks (`flush_handlers`, `end_play` …), which control the scheduler itself.

They never reach a worker. Their `when` conditions are evaluated in the controller, with the latest variables.
"""

from collections.abc import Callable, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import inputs
from pyplay.base.source.read_log import logged
from pyplay.base.source.text import origin_of
from pyplay.scheduler.outcome import skip
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.missed_hosts import check_condition
lazy from pyplay.scheduler.results import Results

BATCH_ACTIONS = ("refresh_inventory", "clear_facts", "clear_host_errors", "end_batch", "end_play")
"""Actions that run once for the whole batch. Their `when` is evaluated for the first host only."""

HOST_ACTIONS = ("noop", "flush_handlers", "end_host", "end_role", "reset_connection")
"""Actions that run on each host for which `when` is true."""

UNCONDITIONAL = frozenset(("noop", "refresh_inventory", "reset_connection"))
"""Actions that ignore `when`, as in ansible-core. A `when` on one of them causes a warning."""


def run_meta(
    batch: Batch, results: Results, task: Task, hosts: Sequence[str], announce: Callable[[Task, str], None]
) -> None:
    """Run the meta task for `hosts`; `announce` is called before a host is reported as skipped or failed.

    Raises AuthorError if the action is unknown or its name cannot be rendered, unless data led `hosts` to this task.
    """
    raw = task.args.get("_raw_params")
    try:
        value = batch.renderer.value(raw, hosts[0], task)
        name = value if task.repeat else _action_name(value, origin_of(raw) or task.origin)
    except AuthorError as error:
        if not (batch.has_others(hosts) and batch.was_led_by_data(task, hosts[0])):
            raise
        for host in hosts:
            announce(task, host)
            results.fail(task, host, error)
        return
    if task.when and name in UNCONDITIONAL:
        batch.context.reporter.warn(_ignored_when_warning(name, task))
        announce(task, hosts[0])
    elif task.when and not (hosts := _without_failing(batch, results, task, hosts, announce, name=name)):
        return
    if name in BATCH_ACTIONS:
        if name in UNCONDITIONAL or _filter_by_when(batch, results, task, hosts[:1], announce):
            _act(name, batch, task, hosts)
            batch.context.reporter.meta_acted(name, (), task.id)
        elif len(hosts) > 1:
            check_condition(batch, task, hosts)
    else:
        chosen = hosts if name in UNCONDITIONAL else _filter_by_when(batch, results, task, hosts, announce)
        if chosen:
            _act(name, batch, task, chosen)
            if not task.implicit:
                batch.context.reporter.meta_acted(name, chosen, task.id)


def _act(name: str, batch: Batch, task: Task, hosts: Sequence[str]) -> None:
    context = batch.context
    match name:
        case "refresh_inventory":
            with inputs.view().live():  # run inventory scripts and plugins again, even while a plan is applied
                if (inventory := context.reload_inventory()) is not None:
                    context.changes.refresh(inventory)
                    batch.publish_matching_hosts()
        case "clear_facts":
            context.recorder.write_all(batch.hosts, "reset", {"facts": True})
        case "clear_host_errors":
            batch.clear_errors()
        case "end_batch":
            batch.end_early(list(batch.live))
        case "end_play":
            batch.end_play()
        case "flush_handlers":
            batch.iterator.flush(hosts)
        case "end_host":
            batch.end_early(hosts)
            context.failed_hosts.ended.update(hosts)
        case "end_role":
            if task.role is None:
                raise PlaybookError.of("end-role-outside", "meta end_role is not inside a role", task.origin)
            batch.end_role(hosts, task.role)
        case "end_loop":  # the `break_when` of a block
            batch.iterator.end_loop(hosts)
        case "reset_connection":
            for host in hosts:
                context.pool.reset_connection(host)
        case _:  # noop
            pass


def _action_name(value: object, origin: Origin) -> str:
    """Return the action that a meta task names. Raises PlaybookError if there is none of that name."""
    name, names = str(value).strip(), sorted([*BATCH_ACTIONS, *HOST_ACTIONS])
    if name in names:
        return name
    suggestion = nearest(name, names)
    help_ = f"did you mean {suggestion!r}?" if suggestion else "one of " + ", ".join(names)
    raise PlaybookError.of("unknown-meta", f"unknown meta action: {name}", origin, help=help_)


def _ignored_when_warning(name: str, task: Task) -> Diagnostic:
    message = f"meta {name} ignores 'when' and always runs"
    return Diagnostic("meta-when", message, origin_of(task.when[0]) or task.origin, severity=Severity.WARNING)


def _without_failing(
    batch: Batch,
    results: Results,
    task: Task,
    hosts: Sequence[str],
    announce: Callable[[Task, str], None],
    *,
    name: str,
) -> Sequence[str]:
    """Fail the hosts on which the observer objects to the conditions of the meta task `name`, and return the others."""
    remaining: list[str] = []
    for group in [hosts] if name in BATCH_ACTIONS else ([host] for host in hosts):
        failure = batch.context.observer.meta_failure(batch.context.variables, batch.play, task, group[0])
        if failure is None:
            remaining += group
            continue
        for host in group:
            announce(task, host)
            results.take(task, replace(failure, host=host, private=batch.is_no_log(task, host)))
    return remaining


def _filter_by_when(
    batch: Batch, results: Results, task: Task, hosts: Sequence[str], announce: Callable[[Task, str], None]
) -> Sequence[str]:
    """Return the hosts whose conditions hold. The others are shown as skipped but not counted in the recap."""
    chosen: list[str] = []
    for host in hosts:
        try:
            is_true = logged(("meta", task.id, host), batch.renderer.conditions, task.when, host, task)
        except AuthorError as error:
            announce(task, host)
            results.fail(task, host, error)
            continue
        if is_true:
            chosen.append(host)
        else:
            announce(task, host)
            result = replace(skip(task, host), private=batch.is_no_log(task, host))
            batch.context.reporter.host_ended(result, action=task.resolved_action)
    return batch.context.observer.filter_meta_hosts(batch.iterator, task, chosen)
