"""Which tests a run takes. That depends only on their markers and names; see `docs/internals/testing.md`."""

from __future__ import annotations

import hashlib
from collections import Counter

import pytest

COSTLY = ("long", "lab", "parity")
SEARCHED = ("generated", "hypothesis", "sweep")  # hypothesis marks its tests itself


def function_of(node_id):
    return node_id.partition("[")[0]


def draw(seed, node_id):
    """Return a number from 0 to 1 that depends on nothing else."""
    return int.from_bytes(hashlib.sha256(f"{seed} {node_id}".encode()).digest()[:8]) / 2**64


def mark_full_cases(cases):
    """Mark as `full` the cases of one function that `full_cases` names, or that `gate_cases` does not name."""
    names = [case.name.partition("[")[2].removesuffix("]") for case in cases]
    for marker_name, is_full_if_named in ("full_cases", True), ("gate_cases", False):
        marker = cases[0].get_closest_marker(marker_name)
        if marker is None:
            continue
        if unknown := sorted(set(marker.args).difference(names)):
            pytest.fail(f"{function_of(cases[0].nodeid)}: {marker_name} names no case with {unknown}", pytrace=False)
        for case, name in zip(cases, names, strict=True):
            if (name in marker.args) == is_full_if_named:
                case.add_marker(pytest.mark.full)


def shard(text):
    """Return the number and the count of a shard that is written as in `2/4`."""
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return number, count


def in_shard(items, number, count):
    """Return the items of one of `count` shards. A function's name decides, so its cases share their fixtures."""
    return [item for item in items if int(draw("shard", function_of(item.nodeid)) * count) == number - 1]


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
