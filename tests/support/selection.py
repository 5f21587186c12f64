"""Which tests a run takes, by their markers alone. Every function runs; a table whose cases are costly is sampled.

A sample has every case that is new or changed since the baseline, and those of the others whose turn it is.
"""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict

from baseline import baseline_cases, has_baseline
from case_digests import digest_of_values

COSTLY = ("long", "lab", "parity")
SEARCHED = ("generated", "hypothesis", "sweep")  # hypothesis marks its tests itself
USUAL_STEP = 32
COMMITS_PER_TURN = 200  # the most that land at once, so that no turn is skipped


def function_of(node_id):
    return node_id.partition("[")[0]


def draw(seed, node_id):
    """Return a number from 0 to 1 that depends on nothing else."""
    return int.from_bytes(hashlib.sha256(f"{seed} {node_id}".encode()).digest()[:8]) / 2**64


def step_of(item):
    """Return the number of the marker `sample`, or None if there is no such marker or number."""
    match getattr(item.get_closest_marker("sample"), "args", ()):
        case [int(step)] if step > 0:
            return step
    return None


def _step(item):
    return step_of(item) or (USUAL_STEP if any(map(item.get_closest_marker, COSTLY)) else 1)


def tables(items):
    """Return the cases of each function, without the heavy ones."""
    by_function = defaultdict(list)
    for item in items:
        if not item.get_closest_marker("heavy"):
            markers = tuple(filter(item.get_closest_marker, COSTLY))  # separate runs take these
            by_function[function_of(item.nodeid), markers].append(item)
    return list(by_function.values())


def is_sampled(table):
    return len(table) > 1 and any(_step(item) > 1 for item in table)


def is_due(digest, step, turn):
    """Whether an old case runs in this turn. It does once in `step` turns, whatever happens to the other cases."""
    return (int(digest, 16) + turn) % step == 0


def _sample(table, turn, old):
    """Return the cases that are new, changed or due. If there is none, the cases take turns at being the only one.

    If the `old` cases are unknown, none counts as new.
    """
    chosen = []
    for item in table:
        digest = digest_of_values(item)
        if (old is not None and digest not in old) or is_due(digest, _step(item), turn):
            chosen.append(item)
    return chosen or [table[turn % len(table)]]


def sampled(items, commits, root, *, whole=False):
    """Return the items that run when the history of the checkout at `root` has that many `commits`.

    With `whole`, only the sweeps are sampled, and the heavy tests run too.
    """
    files = {table[0].path for table in tables(items) if is_sampled(table)}
    old = baseline_cases(root, files) if files and has_baseline(root) else None
    chosen = set()
    for table in tables(items):
        chosen.update(_sample(table, commits // COMMITS_PER_TURN, old) if is_sampled(table) else table)
    return [item for item in items if item in chosen or (whole and not item.get_closest_marker("sweep"))]


def searched(items, seed):
    """Return the items of a search: one case of each function, then a second one of each, and so on.

    So a search whose time runs out has tried a little of everything, and another seed tries other cases.
    """
    taken, turns = Counter(), {}
    for item in sorted(items, key=lambda item: draw(seed, item.nodeid)):
        if any(map(item.get_closest_marker, SEARCHED)):
            function = function_of(item.nodeid)
            taken[function] += 1
            turns[item] = taken[function], draw(seed, function)
    return sorted(turns, key=turns.get)
