"""Evaluate `replace_triggered_by` during planning: find the tasks that it names, and check whether they change.

With `replace_triggered_by: [Write config]`, a task's resource is removed and created again whenever that earlier task
changes something. Each entry becomes a `Watch`, and is looked up among the steps that were planned so far. If the
change is not certain, neither is the replacement, and the apply decides.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import PlaybookError
from pyplay.graph.references import triggering_tasks
from pyplay.ledger.resources.model import Change
from pyplay.planning.model.replacements import Replacement, Watch
from pyplay.planning.record.claiming import may_manage
from pyplay.playbook.action_table import DATA
from pyplay.playbook.addresses import loop_key
from pyplay.playbook.lifecycle.rules import TRIGGERED_BY, reference_of
from pyplay.source.shapes import is_list
from pyplay.templating.unknowns.value import unknown_in

if TYPE_CHECKING:
    from pyplay.graph.lineage import Lineage
    from pyplay.planning.record.rule_records import RuleRecords
    from pyplay.playbook.model import Play, Task
    from pyplay.templating.templar import Templar


def triggered_replacement(
    templar: Templar, task: Task, play: Play, host: str, records: RuleRecords
) -> Replacement | None:
    """Return the replacement that the tasks planned so far trigger, or may trigger. Return None if there is none.

    Creating a resource triggers nothing, unless it takes the place of a resource that the ledger records.
    Raises AuthorError.
    """
    names = _watches(templar, task, records.lineage(play), play.basedir)
    for watch in (each for each in names if each.attribute):
        attributes = {name for event in records.history.events(host, Watch(watch.address)) for name in event.observed}
        if attributes and watch.attribute not in attributes:
            message = f"{TRIGGERED_BY} refers to {names[watch]}, which has no such attribute"
            hint = f"it has {', '.join(sorted(attributes))}"
            raise PlaybookError.of("bad-lifecycle", message, task.lifecycle.places[TRIGGERED_BY], help=hint)
    fired = [
        (watch._replace(key=event.key or watch.key), event.sure, name)
        for watch, name in names.items()
        for event in records.history.events(host, watch)
        if event.change is not Change.CREATE or records.claimed(event.scope, host, watch.address, event.key)
    ]
    if not fired:
        return None
    sure = any(is_sure for _, is_sure, _ in fired)
    causes = ", ".join(dict.fromkeys(name for _, is_sure, name in fired if is_sure == sure))
    note = f"{'triggered by' if sure else 'only if it is triggered by'} {causes}"
    return Replacement(forced=True, sure=sure, watches=tuple(dict.fromkeys(each[0] for each in fired)), notes=(note,))


def _watches(templar: Templar, task: Task, lineage: Lineage, directory: str) -> dict[Watch, str]:
    """Return the tasks that `replace_triggered_by` of `task` names, each with its display name. Raises AuthorError."""
    origin, value = task.lifecycle.places[TRIGGERED_BY], templar.resolve(task.lifecycle.replace_triggered_by)
    if (unknown := unknown_in(value)) is not None:
        unknown.refuse()
    watches: dict[Watch, str] = {}
    for reference in (reference_of(each, origin) for each in (value if is_list(value) else [value])):
        named = triggering_tasks(reference, task, lineage.names)
        included = (inner for each in named for inner in lineage.with_included(each))
        for other in (each for each in included if may_manage(each.resolved_action)):
            base = other.role.path if other.role else directory
            key = "" if reference.item is None else loop_key(reference.item, base)
            attribute = "" if other.resolved_action == DATA else str.__str__(reference.attribute)
            name = other.label if other.name else reference.task
            watches[Watch(other.address, key, attribute)] = f"{attribute}{attribute and ' of '}'{name}'{key}"
    return watches
