"""Which tests a run takes. Every function runs; a table whose cases are costly is sampled."""

from __future__ import annotations

import hashlib
from collections import defaultdict

GALAXY = "tests/galaxy/test_as_ansible_galaxy.py"
HEAVY = {
    "tests/system/test_selinux.py": "QEMU",
    f"{GALAXY}::test_an_install_from_pulp_leaves_the_same_files": "pulp",
    f"{GALAXY}::test_a_mirror_and_a_lock_of_pulp_give_what_ansible_galaxy_gets_from_it": "pulp",
}
"""The only files and functions that CI leaves to `test-all`, each with the server that it needs."""
HEAVY_CASES = ("rabbitmq", "whole collection")
"""It never samples the cases with these words, which take minutes. Their functions run on Redis, or on a part."""

COSTLY = ("long", "lab", "parity")
USUAL_STEP = 32


def function_of(node_id):
    return node_id.partition("[")[0]


def is_heavy(node_id):
    function, _, case = node_id.partition("[")
    return function in HEAVY or function.partition("::")[0] in HEAVY or any(word in case for word in HEAVY_CASES)


def draw(seed, node_id):
    """Return a number from 0 to 1 that depends on nothing else."""
    return int.from_bytes(hashlib.sha256(f"{seed} {node_id}".encode()).digest()[:8]) / 2**64


def sample(seed, shares):
    """Return the ids that run, from {id: the chance that it does}. The lowest draw always does, so one is left."""
    draws = {node_id: draw(seed, node_id) for node_id in shares}
    return {min(draws, key=draws.get), *(node_id for node_id in draws if draws[node_id] < shares[node_id])}


def _share(item, *, examples):
    step = item.get_closest_marker("sample")
    if examples and (step or "pyplay" in item.fixturenames):
        return 0
    if step:
        return 1 / step.args[0]
    return 1 / USUAL_STEP if any(map(item.get_closest_marker, COSTLY)) else 1


def sampled(items, seed, *, examples=False, whole=False):
    """Return the items that `seed` chooses.

    With `examples`, a table of whole commands keeps only one case. With `whole`, only the sweeps are sampled.
    """
    tables = defaultdict(dict)
    for item in (item for item in items if not is_heavy(item.nodeid)):
        markers = tuple(filter(item.get_closest_marker, COSTLY))  # separate runs take these
        tables[function_of(item.nodeid), markers][item.nodeid] = _share(item, examples=examples)
    chosen = {node_id for shares in tables.values() for node_id in sample(seed, shares)}
    return [item for item in items if item.nodeid in chosen or (whole and not item.get_closest_marker("sweep"))]
