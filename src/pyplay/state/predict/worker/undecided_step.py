"""Make the step of an item that is undecided: only the apply can tell whether it runs, or with which arguments.

An example is a task with `when: migration.rc == 0`, after a command that the plan has not run. Later tasks must be
planned so that they are right in both cases. So its result and the variables that it may set become unknown, its
handlers may run, and the worst that it can do goes into the forecast.

Of `include_tasks: "{{ migration.stdout }}.yml"`, not even that much is known. Its step gets `open_ended`, and the apply
runs the included tasks without comparing them with the plan.
"""

from collections.abc import Iterable
from typing import Any

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import ModuleOptions, Result, is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.forecast import ABSENT, ADDS_HOSTS, NEW_FACTS, OPEN_ENDED, REGROUPS
from pyplay.state.plan.model.read_only_tasks import is_declared
from pyplay.state.plan.model.steps import CONTROLLER, Step, Undecided, Verdict
from pyplay.state.plan.model.values import to_stored
from pyplay.state.predict.worker.predicted_results import PREDICTED_RESULT_KEY, altered_facts
from pyplay.state.recording.worker.api import contacts_host
from pyplay.tasks.keywords import notifications_of
lazy from pyplay.plugins.network.commands import only_shows
lazy from pyplay.state.predict.worker.item_draft import ItemDraft
lazy from pyplay.state.predict.worker.planned_lifecycle import PlannedLifecycle
lazy from pyplay.tasks.contract.uncertainty import Uncertainty


def leave_undecided(
    draft: ItemDraft,
    lifecycle: PlannedLifecycle | None,
    uncertainty: Uncertainty,
    variables: Iterable[str] | None,
    *,
    is_reached: bool,
) -> Result:
    """Give `draft` an undecided step, and return the item's result.

    `variables` are the names that it would set, if the caller knows them. `is_reached` says whether the apply is
    certain to get as far as the item's `when`.
    """
    refuse_ahead()  # if look-ahead has started the item early, it restarts later, so that effects stay in order
    item = draft.item
    task = item.task
    action = traits_of(task.resolved_action)
    draft.try_rendering_arguments()
    args: ModuleOptions = item.arguments or {}
    # The names that a `set_fact` sets are known, unless one is a template or hidden in `_raw_params`.
    if action.is_set_fact and not any(is_template(name) or name.startswith("_") for name in task.args):
        variables = [name for name in task.args if name != "cacheable"]
    # An include that is not loaded, or variables whose names are unknown, may change any later task.
    open_ended = variables is None and (action.is_include_or_meta or action.is_set_fact or action.is_include_vars)
    affects_later_tasks = open_ended or action.changes_inventory
    # `harmless`: the step counts as no change, whether or not it runs.
    harmless = not affects_later_tasks and (not contacts_host(task) or draft.is_harmless(args))
    # During an apply, a `harmless` task may only read from a network device. So a task that may configure the device
    # cannot be `harmless`. The lines that it may remove there are noted, since a later task may declare them.
    on_device = draft.recorder.may_reach_device() and not (harmless and _only_reads_device(task, args))
    if on_device:
        harmless = False
        draft.probe.removed_lines.add(task.label, to_stored(args or task.args))

    unknown = Unknown(uncertainty.reason, uncertainty.decided_by)
    if action.gathers_facts:  # a fact keeps its known value, unless an earlier task may change it
        draft.set_unknown(altered_facts(item.base.scope.get("ansible_facts"), draft.probe.forecast), unknown)
    draft.set_unknown([*(variables or ()), *traits.fact_names(task, args)], unknown)

    draft.recorder.calls.clear()
    draft.step = undecided_step(
        draft, lifecycle, uncertainty, harmless=harmless, open_ended=open_ended, on_device=on_device
    )

    # `ABSENT` marks a host that an earlier task has yet to create. Not even the names of its facts are known.
    if open_ended or (action.gathers_facts and draft.probe.forecast.task_with_mark(ABSENT)):
        draft.mark_variables(OPEN_ENDED)
        draft.step = replace(draft.step, open_ended=True)
    _tell_later_tasks(draft, args, uncertainty, harmless=harmless, open_ended=open_ended)

    may_change = _may_report_change(draft, args, harmless=harmless)
    try:
        item.outcome.notify = notifications_of(item.templar(), task) if may_change else ()
    except AuthorError:  # the handler names are unknown, so any handler may run
        draft.step = replace(draft.step, open_ended=True)
    registered = unknown.derived(defined=is_reached)  # even a skipped task registers a result
    return {"changed": may_change, "failed": False, PREDICTED_RESULT_KEY: registered}


def _tell_later_tasks(
    draft: ItemDraft, args: ModuleOptions, uncertainty: Uncertainty, *, harmless: bool, open_ended: bool
) -> None:
    """Add to the forecast the worst that the undecided item may do."""
    action = traits_of(draft.item.task.resolved_action)
    if action.changes_inventory:
        draft.effects.mark(CONTROLLER, REGROUPS)
        if action.name == "add_host":
            draft.effects.mark(CONTROLLER, f"{ADDS_HOSTS}{draft.item.task.play_id}")
    elif action.gathers_facts or action.is_third_party:  # either may return any fact
        draft.mark_variables(NEW_FACTS)
    if uncertainty.contingent:  # the forecast omits what happens only after a failure, as in `rescue`
        return
    if harmless:  # it counts as no change, but may still write a file that a later command reads
        draft.mark_unseen(args)
    elif action.contacts_host or open_ended:
        draft.effects.add_possible(args)


def undecided_step(
    draft: ItemDraft, lifecycle: PlannedLifecycle | None, uncertainty: Uncertainty, **fields: Any
) -> Step:
    """Return just the step, without telling later tasks. It is CONTINGENT if the item runs only after a failure."""
    if lifecycle is not None:
        fields["replacement"] = lifecycle.undecided_replacement()
    verdict = Verdict.CONTINGENT if uncertainty.contingent else Verdict.UNDECIDED
    undecided = Undecided(condition=uncertainty.condition, decided_by=uncertainty.decided_by)
    return draft.new_step(verdict, settled=False, reason=uncertainty.reason, undecided=undecided, **fields)


def _only_reads_device(task: Task, args: ModuleOptions) -> bool:
    """Whether the module of `task` is one that reads, or all its commands are known to."""
    if traits.is_read(task) or task.check_mode is True:
        return True
    listed = args.get("commands") or args.get("command")
    commands = listed if is_list(listed) else [listed]
    return all(isinstance(command, str) and only_shows(command) for command in commands)


def _may_report_change(draft: ItemDraft, args: ModuleOptions, *, harmless: bool) -> bool:
    """Whether an undecided item may report `changed`, and so notify its handlers. Even one that is `harmless` may."""
    task = draft.item.task
    if traits.never_changed(task):
        return False
    # A task that the setting `read_only_tasks` lists is `harmless`, but may still report `changed`, as a command does.
    declared = is_declared(task, draft.item.context.settings)
    return bool(not harmless or declared or task.changed_when or traits.is_temporary(task, args))
