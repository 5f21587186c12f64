"""Graph algorithms. Nodes are numbered from 0, and `needs[n]` holds the nodes that node `n` depends on."""

import heapq
from collections import deque
from collections.abc import Collection, Iterator, Sequence

type Needs = Sequence[Collection[int]]


_MAX_REDUCED = 20_000  # nodes


def dependents(needs: Needs) -> list[list[int]]:
    """Return the reverse graph, which lists for each node the nodes that depend on it."""
    reverse: list[list[int]] = [[] for _ in needs]
    for node, needed in enumerate(needs):
        for other in needed:
            reverse[other].append(node)
    return reverse


def sort(needs: Needs, soft_needs: Needs | None = None) -> list[int]:
    """Return the nodes in topological order, preferring lower numbers.

    A node is omitted if it is part of a cycle, or depends on one. `soft_needs` are optional edges, which are ignored
    where they would form a cycle. If they are given, `needs` must have no cycle.
    """
    edges = needs if soft_needs is None else [{*hard, *soft} for hard, soft in zip(needs, soft_needs, strict=True)]
    reverse, missing = dependents(edges), [len(needed) for needed in edges]
    ready = [node for node, count in enumerate(missing) if not count]
    done: dict[int, None] = {}
    forced = _forced_nodes(needs, done)
    while ready or (soft_needs is not None and len(done) < len(needs)):
        node = heapq.heappop(ready) if ready else next(forced)
        done[node] = None
        for other in reverse[node]:
            missing[other] -= 1
            if not missing[other] and other not in done:
                heapq.heappush(ready, other)
    return list(done)


def _forced_nodes(needs: Needs, done: Collection[int]) -> Iterator[int]:
    """Yield the next node whenever the optional edges form a cycle, so that only `needs` can be honoured.

    This is the lowest unfinished node or, if that is not ready, a ready node that it depends on. The caller adds each
    finished node to `done`.
    """
    stack = list(reversed(range(len(needs))))
    while stack:
        if (node := stack[-1]) in done:
            stack.pop()
        elif missing := [other for other in needs[node] if other not in done]:
            stack += sorted(missing, reverse=True)
        else:
            yield node


def cycles(needs: Needs) -> list[list[int]]:
    """Return disjoint cycles, shortest first. In a cycle, each node needs the next, and the last needs the first."""
    suspects = set(range(len(needs))).difference(sort(needs))
    if suspects:
        suspects.difference_update(sort(dependents(needs)))
    shortest = (_shortest_cycle(needs, node, suspects) for node in sorted(suspects))
    disjoint: list[list[int]] = []
    for cycle in sorted(filter(None, shortest), key=len):
        if suspects.issuperset(cycle):
            suspects.difference_update(cycle)
            disjoint.append(cycle)
    return disjoint


def _shortest_cycle(needs: Needs, start: int, within: Collection[int]) -> list[int]:
    """Return the shortest cycle whose lowest node is `start`, or an empty list."""
    parents, queue = {start: start}, deque([start])
    while queue:
        node = queue.popleft()
        if start in needs[node]:
            path = [node]
            while path[-1] != start:
                path.append(parents[path[-1]])
            return path[::-1]
        for other in needs[node]:
            if other > start and other in within and other not in parents:
                parents[other] = node
                queue.append(other)
    return []


def ancestors(needs: Needs) -> list[int]:
    """Return each node's transitive dependencies as a bit set, in which bit `n` stands for node `n`."""
    bits = [0] * len(needs)
    for node in sort(needs):
        for other in needs[node]:
            bits[node] |= bits[other] | 1 << other
    return bits


def essential_edges(needs: Needs) -> Iterator[tuple[int, int]]:
    """Yield the `(node, dependency)` pairs of the transitive reduction.

    An edge is left out if the node also reaches that dependency indirectly. That takes quadratic memory, so a huge
    graph keeps all its edges.
    """
    bits = ancestors(needs) if len(needs) <= _MAX_REDUCED else [0] * len(needs)
    for node, needed in enumerate(needs):
        implied = 0
        for other in needed:
            implied |= bits[other]
        yield from ((node, other) for other in needed if not implied >> other & 1)


def heights(needs: Needs) -> list[int]:
    """Return, for each node, the length of the longest chain of nodes that depend on it."""
    lengths = [0] * len(needs)
    for node in reversed(sort(needs)):
        for other in needs[node]:
            lengths[other] = max(lengths[other], lengths[node] + 1)
    return lengths
