"""Build the graphs that `pyplay graph` shows.

A `Picture` is one graph with its title and hosts. There is one per play. If the hosts of a play have different graphs,
there is one per distinct graph.

The package `graph` finds the dependencies between tasks, but knows nothing of plans. This module adds the handlers at
their flushes and, with `--plan`, what each task will change and which resources no task manages any more.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.arguments import RAW
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.playbook.walk import tasks_of
from pyplay.language.templating.syntax import is_template
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import Change, Resource, resource_name
from pyplay.scheduler.graph.audit import audit
from pyplay.scheduler.graph.build import Draft, Item, Orphan, build
from pyplay.scheduler.graph.document import Picture
from pyplay.scheduler.graph.links import Links
from pyplay.scheduler.graph.model import Dependency, Reason
from pyplay.scheduler.graph.units import Unit, is_include, rewrite_tasks
from pyplay.scheduler.graph_run.expanded_play import ExpandedPlay
from pyplay.scheduler.render import flattened
from pyplay.state.plan.model.removals import Disposition
from pyplay.state.plan.model.steps import HostPlan, Plan, Step
lazy from pyplay.language.playbook.loader import PlaybookLoader
lazy from pyplay.scheduler.graph.analysis import Analysis, HostGroup
lazy from pyplay.scheduler.graph_run.analyses import PlayAnalyses
lazy from pyplay.scheduler.handlers import Handlers

_CHANGES_BY_SEVERITY = (Change.CREATE_THEN_REMOVE, Change.REPLACE, Change.REMOVE, Change.CREATE, Change.UPDATE)


class _AlikeHosts(NamedTuple):
    """Those `hosts` of `group` that have the same `planned` steps. The hosts of a group have equal variables."""

    group: HostGroup
    planned: HostPlan
    hosts: list[str]


def pictures(
    analyses: PlayAnalyses, plan: Plan | None = None, only: str | None = None, *, auditing: PlaybookLoader | None = None
) -> list[Picture]:
    """Return the graphs of all plays, plus the graphs of the resources that `plan` would remove as orphans.

    If `only` is given, the result covers just that host. If the loader `auditing` is given, it loads the plays'
    includes, and the graphs are audited (see `scheduler.graph.audit`).
    """
    # By host, the symbolic and hard links that the plays so far create. If one play links `/srv/current` to `/srv/v2`,
    # the audit of a later play must know that tasks which use these two paths touch the same files.
    links: defaultdict[str, Links] = defaultdict(list)
    all_pictures: list[Picture] = []
    for play in analyses.plays:
        expanded = None if auditing is None else ExpandedPlay(analyses, play, auditing)
        all_pictures += _play_pictures(analyses, play, plan, only, expanded=expanded, links=links)
    if plan is not None:
        all_pictures += _orphan_pictures(plan, only)
    return all_pictures


def _orphan_pictures(plan: Plan, only: str | None) -> list[Picture]:
    """Return one picture for each set of hosts with the same orphans."""
    hosts_by_orphans: defaultdict[Sequence[Orphan], list[str]] = defaultdict(list)
    for scope, orphans in orphans_of(plan).items():
        if only in (None, scope):
            hosts_by_orphans[tuple(orphans)].append(scope)
    return [Picture("Orphans", hosts, build(Draft((), orphans=orphans))) for orphans, hosts in hosts_by_orphans.items()]


def _play_pictures(
    analyses: PlayAnalyses,
    play: Play,
    plan: Plan | None,
    only: str | None,
    *,
    expanded: ExpandedPlay | None,
    links: dict[str, Links],
) -> list[Picture]:
    """Return one picture for each distinct graph among the hosts of `play`. Also add the play's links to `links`."""
    flushes = _HandlerInserter(analyses.handlers(play))

    def with_included(task: Task) -> list[Unit]:
        """Return `task`. If it is an include that has been loaded, add its tasks and a node for its end."""
        if expanded is None or task not in expanded.included_blocks:
            return [task]
        end = replace(task, name=f"end of {task.label}", address="", depends_on=(), notify=())
        return [task, *rewrite_tasks(analyses.blocks(play, expanded.included_blocks[task]), with_included), end]

    units = rewrite_tasks(analyses.blocks(play), with_included)
    units = _strip_flushes(rewrite_tasks(units, flushes.rewrite))
    analysis = analyses.analysis(play, units, expanded.names if expanded else None)
    unexpanded = [task for task in analysis.tasks if task in expanded.unexpanded] if expanded else []
    title = str(play.name or ",".join(map(str, flattened(play.hosts))))
    by_graph: dict[Hashable, Picture] = {}
    for group, planned, hosts in _alike_hosts(analysis, plan, only):
        dependencies = [*flushes.notifications, *analysis.dependencies(group)]
        steps_by_task = _steps_by_task(analysis.tasks, planned)
        draft = Draft(units, dependencies, {task: _items_of(task, steps) for task, steps in steps_by_task.items()})
        graph = build(draft)

        all_links = _add_links(links, group, hosts)
        resources = {task: _resources_of(steps) for task, steps in steps_by_task.items()}
        findings = audit(draft, group, analysis.profiles, resources, all_links) if expanded else []

        # Hosts share a picture even if the details, such as the name of a shared file, differ.
        edges = tuple((dependency.task, dependency.needs, dependency.reason) for dependency in dependencies)
        conflicts = tuple((finding.first, finding.second) for finding in findings)
        key = tuple(graph.nodes), edges, conflicts
        picture = by_graph.setdefault(key, Picture(title, [], graph, findings, unexpanded))
        picture.hosts.extend(hosts)
    return list(by_graph.values())


def _add_links(links: dict[str, Links], group: HostGroup, hosts: Sequence[str]) -> Links:
    """Add the symbolic and hard links that a play creates on `hosts` to those of earlier plays, and return them all."""
    host_keys = hosts or [""]  # "" stands for hosts that are not known
    earlier_links = (link for host in host_keys for link in links[host])
    all_links = sorted({*group.links, *earlier_links})
    links.update(dict.fromkeys(host_keys, all_links))
    return all_links


def _resources_of(steps: Iterable[Step]) -> list[Resource]:
    return [resource for step in steps for resource in step.resources]


def _alike_hosts(analysis: Analysis, plan: Plan | None, only: str | None) -> Iterator[_AlikeHosts]:
    """Split the hosts into sets that have equal variables and the same planned steps."""
    for group in analysis.groups():
        by_steps: dict[Hashable, _AlikeHosts] = {}
        for host in group.hosts:
            if only not in (None, host):
                continue
            planned = plan.hosts.get(host or "", HostPlan()) if plan else HostPlan()
            step_ids = tuple(map(id, planned.steps))  # hosts with equal steps share the objects
            alike = by_steps.setdefault(step_ids, _AlikeHosts(group, planned, []))
            if host:
                alike.hosts.append(host)
        yield from by_steps.values()


class _HandlerInserter:
    """Adds handlers to a play's graph. After each flush, it inserts the handlers that may have been notified."""

    def __init__(self, handlers: Handlers) -> None:
        self._handlers = handlers
        # For each pending handler: the tasks that notify it, each with the name that it uses.
        self._notifiers: defaultdict[Task, list[tuple[Task, str]]] = defaultdict(list)
        self.notifications: list[Dependency] = []

    def rewrite(self, task: Task) -> list[Task]:
        """Return what stands for `task` in the graph. Call this for each task in order."""
        self._notify(task)
        if task.kind is not TaskKind.META or task.args.get(RAW) != "flush_handlers":
            return [task]
        handlers = [
            self._handler_node(handler) for handler in tasks_of([self._handlers.block]) if handler in self._notifiers
        ]
        if handlers and task.implicit:  # the playbook does not have this flush, so its handlers stand for it
            return handlers
        return [task, *handlers]

    def _handler_node(self, handler: Task) -> Task:
        node = replace(handler, kind=TaskKind.HANDLER)  # copied, because the handler may run at several flushes
        for task, name in self._notifiers.pop(handler):
            self.notifications.append(Dependency(node, task, Reason.NOTIFY, origin_of(name) or task.origin))
        self._notify(node)
        return node

    def _notify(self, task: Task) -> None:
        for name in task.notify:
            # A templated name may turn out to be that of any handler.
            handlers = tasks_of([self._handlers.block]) if is_template(name) else self._handlers.find(name)
            for handler in handlers:
                self._notifiers[handler].append((task, name))


def _strip_flushes(units: list[Unit]) -> list[Unit]:
    """Return `units` without the implicit flushes at the start and end, which add nothing to the graph."""
    explicit_indexes = [number for number, unit in enumerate(units) if not (isinstance(unit, Task) and unit.implicit)]
    return units[explicit_indexes[0] : explicit_indexes[-1] + 1] if explicit_indexes else []


def _steps_by_task(tasks: Iterable[Task], plan: HostPlan) -> dict[Task, list[Step]]:
    """Return the steps of each task. An include gets the steps of all the tasks that it loads."""
    steps_by_prefix: defaultdict[str, list[Step]] = defaultdict(list)
    for step in plan.steps:
        for address in Address(stable_address(step.address)).lineage():
            steps_by_prefix[address].append(step)
    return {task: steps_by_prefix[task.address] for task in tasks if task.address in steps_by_prefix}


def _items_of(task: Task, steps: Sequence[Step]) -> tuple[Item, ...]:
    """Return what is planned for each item of `task`, or for each task that it includes."""
    if is_include(task):
        return tuple(Item(f"> {step.name}{step.key}", _change(step)) for step in steps)
    items: list[Item] = []
    for step in steps:
        label = step.key if step.key.strip("[]") else f"#{step.item + 1}"
        items.append(Item(label, _change(step)))
    if task.kind is TaskKind.HANDLER:  # it may run at several flushes
        return tuple(dict.fromkeys(items))
    return tuple(items)


def orphans_of(plan: Plan) -> dict[str, list[Orphan]]:
    """Return the plan's orphans, grouped by the machine or API endpoint that they belong to."""
    orphans: defaultdict[str, list[Orphan]] = defaultdict(list)
    # such as `package nginx`, or an alias if the resource's name is secret
    names = {removal.key: resource_name(removal.key.kind, removal.entry.label) for removal in plan.orphans.removals}
    for removal in plan.orphans.removals:
        is_managed_or_absent = removal.disposition is Disposition.RELEASE  # only a claim is dropped
        if not is_managed_or_absent:
            needed = (Key(removal.key.scope, *need) for need in removal.entry.needs)
            needs = tuple(names[key] for key in needed if key in names)
            change = removal.disposition if plan.orphans.prunes else "orphan"
            orphans[removal.key.scope].append(Orphan(names[removal.key], change, needs))
    return orphans


def _change(step: Step) -> str:
    changes = {step.change_of(resource) for resource in step.resources}
    return next((change for change in _CHANGES_BY_SEVERITY if change in changes), step.verdict)
