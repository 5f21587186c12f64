"""Read the dependencies between a playbook's tasks, so that `destroy` can remove resources in reverse order.

The ledger knows that a file needs its directory (see `order`). It does not know that the task "App" has `depends_on:
Database`. If the playbook is still there, the app's resources therefore go before the database's.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.addresses import stable_address
from pyplay.planning.remove.order import needs_of
from pyplay.run.dependencies import analyses_of
from pyplay.scheduler.graph.algorithms import sort
from pyplay.scheduler.graph.model import Reason
from pyplay.scheduler.graph_run.expanded_play import ExpandedPlay

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.planning.model.removals import Removal
    from pyplay.run.project import Project


def edges_of(project: Project) -> list[tuple[str, str]]:
    """Return the dependencies as pairs of task addresses. In each pair, the first task depends on the second.

    If the playbook cannot be read, warn and return an empty list, because `destroy` must work without a playbook.
    """
    try:
        return list(_edges(project)) if project.request.playbooks else []
    except AuthorError as error:
        diagnostic = error.diagnostics[0]
        message = f"removals are ordered by the ledger alone: {diagnostic.message}"
        hint = "this matters only if the playbook uses depends_on"
        project.warn(Diagnostic("destroy-order", message, diagnostic.origin, help=hint, severity=Severity.WARNING))
        return []


def _edges(project: Project) -> Iterator[tuple[str, str]]:
    loader = project.new_loader()
    analyses = analyses_of(project, [play for _, plays in project.load_plays(loader) for play in plays])
    for play in analyses.plays:
        expanded_play = ExpandedPlay(analyses, play, loader)
        if analyses.uses_graph(play):  # there, a task also waits for those whose results it reads
            reasons = (Reason.DEPENDS_ON, Reason.REFERENCE)
        elif any(task.depends_on for task in loader.tasks.values()):
            reasons = (Reason.DEPENDS_ON,)
        else:
            continue
        for dependency in analyses.analysis(play, expanded_play.items, expanded_play.names).dependencies():
            if dependency.reason not in reasons:
                continue
            # A dependency of or on an include holds for all the tasks in it.
            for task in expanded_play.with_included(dependency.task):
                for needed in expanded_play.with_included(dependency.needs):
                    yield stable_address(task.address), stable_address(needed.address)


def in_reverse(removals: Sequence[Removal], edges: Sequence[tuple[str, str]]) -> list[Removal]:
    """Return `removals` sorted so that a task's resources are removed before the resources of its dependencies.

    All `removals` must belong to one machine or API endpoint, and be in the order that `staying.decide` returns.
    Each edge is a pair of task addresses: `(task, dependency)`.

    Resources also depend on each other, as a file depends on its directory. If such a dependency conflicts with an
    edge, the edge is ignored.
    """
    addresses = dict.fromkeys(address for task, needed in edges for address in (needed, task))
    # The graph is in the order of creation, and its nodes are numbers. Each task has two nodes, its start and its end.
    # The nodes of its resources are ordered between them.
    starts = {address: 2 * number for number, address in enumerate(addresses)}
    ends = {address: start + 1 for address, start in starts.items()}
    task_node_count = len(starts) + len(ends)
    removal_by_node = dict(enumerate(reversed(removals), task_node_count))
    node_by_resource = {removal.key.id: node for node, removal in removal_by_node.items()}

    nodes = range(task_node_count + len(removals))
    needs = [set[int]() for _ in nodes]  # between resources
    soft_needs = [set[int]() for _ in nodes]  # from tasks; `sort` ignores those that would form a cycle
    for task, needed in edges:
        soft_needs[starts[task]].add(ends[needed])
        soft_needs[ends[task]].add(starts[task])
    for node, removal in removal_by_node.items():
        for need in needs_of(removal.key.id, removal.entry.needs):
            if need in node_by_resource and node_by_resource[need] < node:  # only backwards, so there is no cycle
                needs[node].add(node_by_resource[need])
        task = stable_address(removal.claim.address)
        if task in starts and not removal.claim.implied:
            soft_needs[node].add(starts[task])
            soft_needs[ends[task]].add(node)

    creation_order = sort(needs, soft_needs)
    return [removal_by_node[node] for node in reversed(creation_order) if node in removal_by_node]
