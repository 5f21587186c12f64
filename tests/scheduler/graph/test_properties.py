"""Properties of sorting, cycles, reduction and the walk, on random graphs."""

from __future__ import annotations

from collections import Counter
from itertools import permutations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pyplay.base.diagnostics.model import Origin
from pyplay.language.playbook.model import Task
from pyplay.ledger import model as ledger
from pyplay.scheduler.graph.algorithms import cycles, essential_edges, sort
from pyplay.scheduler.graph.build import Draft, Item, Orphan, build
from pyplay.scheduler.graph.model import Dependency, Reason
from pyplay.scheduler.graph.slots import Job, SlotRequest, Slots
from pyplay.scheduler.graph.walk import HostWalk, Route
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.order import RemovalOrder

Needs = list[set[int]]
patient = settings(deadline=None, max_examples=100)
graphs = st.integers(1, 6).flatmap(
    lambda n: st.lists(st.sets(st.integers(0, n - 1), max_size=2), min_size=n, max_size=n)
)


@st.composite
def dags(draw: st.DrawFn) -> Needs:
    order = draw(st.permutations(range(draw(st.integers(1, 9)))))
    earlier = [order[: order.index(node)] for node in range(len(order))]
    return [draw(st.sets(st.sampled_from(nodes), max_size=3)) if nodes else set() for nodes in earlier]


def above(needs: Needs, node: int) -> set[int]:
    return needs[node].union(*(above(needs, other) for other in needs[node]))


def draft(needs: Needs, changes: list[str] | None = None) -> Draft:
    tasks = [
        Task(id=n, play_id=1, action="ping", resolved_action="ping", origin=Origin("x")) for n in range(len(needs))
    ]
    edges = [Dependency(task, tasks[other], Reason.DEPENDS_ON, None) for task in tasks for other in needs[task.id]]
    return Draft(tasks, edges, {task: [Item("", change)] for task, change in zip(tasks, changes or (), strict=False)})


@pytest.mark.long
@patient
@given(dags(), st.sets(st.integers(0, 8)), st.integers(1, 5), st.data())
def test_the_walk_keeps_edges_and_bounds_and_isolates_failures(
    needs: Needs, failing: set[int], limit: int, data: st.DataObject
) -> None:
    walk, slots = HostWalk(Route(build(draft(needs)))), Slots(limit)
    claims = st.lists(st.sampled_from([SlotRequest("a", 1), SlotRequest("b", 1), SlotRequest("host", 2)]), unique=True)
    due, waiting, running, ended, skipped = walk.begin(), [], [], [], []
    while True:
        for node, cause in due:
            if cause is None:
                assert needs[node] <= set(ended)
                waiting.append(Job(0, node, 0, tuple(data.draw(claims))))
                slots.add(waiting[-1])
            else:
                assert cause.node in failing & above(needs, node) & set(ended)
                skipped.append(node)
        running += slots.start()
        waiting = [job for job in waiting if job not in running]
        held = Counter(claim for job in running for claim in job.claims)
        assert len(running) <= limit
        assert all(count <= claim.capacity for claim, count in held.items())
        assert len(running) == limit or all(any(held[c] == c.capacity for c in job.claims) for job in waiting), "idle"
        if not running:
            break
        job = running.pop(data.draw(st.integers(0, len(running) - 1)))
        slots.release(job)
        ended.append(job.node)
        due = walk.end(job.node, failed=job.node in failing)
    assert sorted(ended + skipped) == list(range(len(needs)))
    assert set(skipped) == {node for node in range(len(needs)) if above(needs, node) & failing}


@pytest.mark.long
@patient
@given(graphs)
def test_cycles_are_always_found_and_the_first_is_minimal(needs: Needs) -> None:
    paths = (path for size in range(1, len(needs) + 1) for path in permutations(range(len(needs)), size))
    every = [list(path) for path in paths if all(node in needs[path[at - 1]] for at, node in enumerate(path))]
    lengths = [len(cycle) for cycle in cycles(needs)]
    assert all(cycle in every for cycle in cycles(needs))
    assert lengths == sorted(lengths)
    assert lengths[:1] == [len(cycle) for cycle in every[:1]]


@pytest.mark.long
@patient
@given(dags())
def test_the_reduction_keeps_exactly_the_edges_that_no_path_implies(needs: Needs) -> None:
    direct = {(n, m) for n, each in enumerate(needs) for m in each if not any(m in above(needs, k) for k in each)}
    assert set(essential_edges(needs)) == direct


@pytest.mark.long
@patient
@given(dags(), st.data())
def test_soft_edges_never_break_a_need(needs: Needs, data: st.DataObject) -> None:
    order = sort(needs, [data.draw(st.sets(st.integers(0, len(needs) - 1), max_size=2)) for _ in needs])
    assert sorted(order) == list(range(len(needs)))
    assert all(needs[node] <= set(order[:at]) for at, node in enumerate(order))


@pytest.mark.long
@patient
@given(dags(), st.lists(st.sampled_from(["update", "replace", "create_then_remove"]), min_size=9, max_size=9))
def test_replacements_make_no_cycle(needs: Needs, changes: list[str]) -> None:
    assert not cycles(build(draft(needs, changes)).needs)


@pytest.mark.long
@patient
@given(dags())
def test_orphans_go_in_the_reverse_order_of_need(needs: Needs) -> None:
    orphans = [Orphan(str(node), "remove", tuple(map(str, each))) for node, each in enumerate(needs)]
    order = sort(build(Draft((), orphans=orphans)).needs)
    assert all(order.index(node) < order.index(other) for node, each in enumerate(needs) for other in each)


def removal(task: int, path: str) -> Removal:
    claim = ledger.Claim(stack="s", host="h", address=str(task))
    return Removal(
        entry=ledger.LedgerEntry(key=ledger.Key("h", "path", path)), claims=(claim,), disposition=Disposition.REMOVE
    )


@pytest.mark.long
@patient
@given(dags(), st.data())
def test_destroy_walks_the_reverse_also_through_tasks_without_resources(needs: Needs, data: st.DataObject) -> None:
    tasks = data.draw(st.lists(st.integers(0, len(needs) - 1)))
    edges = [(str(node), str(other)) for node, each in enumerate(needs) for other in each]
    removals = [removal(task, f"/{number}") for number, task in enumerate(tasks)]
    order = [int(each.claim.address) for each in RemovalOrder(removals, edges).sorted()]
    assert sorted(order) == sorted(tasks)
    assert all(above(needs, task).isdisjoint(order[:at]) for at, task in enumerate(order))
    nested = [removal(task, "/d" * (len(tasks) - number)) for number, task in enumerate(tasks)]
    assert RemovalOrder(nested, edges).sorted() == nested, "no edge removes a directory before its contents"
