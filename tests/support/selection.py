"""Which tests a run takes, by their markers alone. Every function runs; a table whose cases are costly is sampled."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict

COSTLY = ("long", "lab", "parity")
SEARCHED = ("generated", "hypothesis", "sweep")  # hypothesis marks its tests itself
USUAL_STEP = 32


def function_of(node_id):
    return node_id.partition("[")[0]


def draw(seed, node_id):
    """Return a number from 0 to 1 that depends on nothing else."""
    return int.from_bytes(hashlib.sha256(f"{seed} {node_id}".encode()).digest()[:8]) / 2**64


def sample(seed, shares):
    """Return the ids that run, from {id: the chance that it does}. The lowest draw always does, so one is left."""
    draws = {node_id: draw(seed, node_id) for node_id in shares}
    return {min(draws, key=draws.get), *(node_id for node_id in draws if draws[node_id] < shares[node_id])}


def step_of(item):
    """Return the number of the marker `sample`, or None if there is no such marker or number."""
    match getattr(item.get_closest_marker("sample"), "args", ()):
        case [int(step)] if step > 0:
            return step
    return None


def _share(item):
    if step := step_of(item):
        return 1 / step
    if any(map(item.get_closest_marker, COSTLY)):
        return 1 / USUAL_STEP
    return 1


def sampled(items, seed, *, whole=False):
    """Return the items that `seed` chooses. With `whole`, only the sweeps are sampled, and the heavy tests run too."""
    tables = defaultdict(dict)
    for item in items:
        if not item.get_closest_marker("heavy"):
            markers = tuple(filter(item.get_closest_marker, COSTLY))  # separate runs take these
            tables[function_of(item.nodeid), markers][item.nodeid] = _share(item)
    chosen = {node_id for shares in tables.values() for node_id in sample(seed, shares)}
    return [item for item in items if item.nodeid in chosen or (whole and not item.get_closest_marker("sweep"))]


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
