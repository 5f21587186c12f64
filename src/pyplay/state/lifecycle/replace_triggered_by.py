"""Evaluate `replace_triggered_by` during planning: find the tasks that it names, and check whether they change.

With `replace_triggered_by: [Write config]`, a task's resource is removed and created again whenever that earlier task
changes something. Each name in the list becomes a `Watch`, and is looked up among the steps that were planned so far.
If the change is not certain, neither is the replacement, and the apply decides.
"""

from __future__ import annotations

from typing import NamedTuple

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.shapes import is_list
from pyplay.language.playbook.action_table import DATA
from pyplay.language.playbook.addresses import loop_key
from pyplay.language.playbook.lifecycle.rules import TRIGGERED_BY, reference_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.ledger.resources.model import Change
from pyplay.scheduler.graph.references import triggering_tasks
from pyplay.state.plan.model.replacements import Replacement, Watch
from pyplay.state.recording.worker.api import may_manage
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.scheduler.graph.lineage import Lineage
lazy from pyplay.state.recording.worker.api import RuleRecords


class _FiredWatch(NamedTuple):
    """A watch that fires. `name` is its name for users, and `sure` says whether the change is certain."""

    watch: Watch
    name: str
    sure: bool


def triggered_replacement(watches: dict[Watch, str], task: Task, host: str, records: RuleRecords) -> Replacement | None:
    """Return the replacement that the tasks planned so far trigger, or may trigger. Return None if there is none.

    Creating a resource triggers nothing, unless it takes the place of a resource that the ledger records.
    Raises AuthorError.
    """
    _check_attributes(watches, task, host, records)
    # A run that the ledger has not recorded, such as a regular run, has already made the change.
    if fired := [name for watch, name in watches.items() if records.has_fired_elsewhere(host, watch)]:
        return Replacement(forced=True, notes=(f"triggered by {', '.join(fired)}, which changed since the last apply",))
    causes: list[_FiredWatch] = []
    for watch, name in watches.items():
        for event in records.history.events(host, watch):
            # A task that has never had a claim creates its resource for the first time, which is no trigger.
            if event.change is Change.CREATE and not records.claimed(event.scope, host, watch.address, event.key):
                continue
            item_watch = watch._replace(key=event.key or watch.key)  # narrowed to the loop item that changes
            causes.append(_FiredWatch(item_watch, name, event.sure))
    if not causes:
        return None
    sure = any(cause.sure for cause in causes)
    # If some causes are certain, the note names only those.
    names = ", ".join(dict.fromkeys(cause.name for cause in causes if cause.sure == sure))
    note = f"triggered by {names}" if sure else f"only if triggered by {names}"
    fired_watches = tuple(dict.fromkeys(cause.watch for cause in causes))
    return Replacement(forced=True, sure=sure, watches=fired_watches, notes=(note,))


def _check_attributes(watches: dict[Watch, str], task: Task, host: str, records: RuleRecords) -> None:
    """Raise PlaybookError if a watch names an attribute that the watched resources lack. It would never fire."""
    for watch, name in watches.items():
        if not watch.attribute:
            continue
        all_events = records.history.events(host, Watch(watch.address))
        attributes = {attribute for event in all_events for attribute in event.observed}
        if attributes and watch.attribute not in attributes:
            message = f"{TRIGGERED_BY} refers to {name}, which has no such attribute"
            hint = f"available attributes: {', '.join(sorted(attributes))}"
            raise PlaybookError.of("bad-lifecycle", message, task.lifecycle.places[TRIGGERED_BY], help=hint)


def watches_of(templar: Templar, task: Task, lineage: Lineage, directory: str) -> dict[Watch, str]:
    """Return the tasks that `replace_triggered_by` of `task` names, each with its display name. Raises AuthorError."""
    origin = task.lifecycle.places[TRIGGERED_BY]
    value = templar.resolve(task.lifecycle.replace_triggered_by)
    unknown = unknown_in(value)
    if unknown is not None:
        unknown.refuse()  # raises, since the plan cannot tell which tasks are meant
    names = value if is_list(value) else [value]
    watches: dict[Watch, str] = {}
    for text in names:
        reference = reference_of(text, origin)  # a task's name, and perhaps a loop item and an attribute
        named_tasks = triggering_tasks(reference, task, lineage.names)
        # The name of an include stands for the tasks in it.
        watched_tasks = (inner for named in named_tasks for inner in lineage.with_included(named))
        for watched in watched_tasks:
            if not may_manage(watched.resolved_action):
                continue
            base_directory = watched.role.path if watched.role else directory
            key = "" if reference.item is None else loop_key(reference.item, base_directory)
            # A `data` task has only its one value, so any change of it counts.
            attribute = "" if watched.resolved_action == DATA else str.__str__(reference.attribute)
            label = watched.label if watched.name else reference.task
            name = f"'{label}'{key}"
            watches[Watch(watched.address, key, attribute)] = f"{attribute} of {name}" if attribute else name
    return watches
