"""The seeds of the generated examples that an oracle is tried on.

The tests have fixed seeds, so that a case passes always or never. A search adds fresh ones: PYPLAY_SEED chooses them,
and PYPLAY_EXAMPLES replaces their number. It starts nothing more after PYPLAY_DEADLINE, in seconds since 1970.
"""

import math
import os
import time

import pytest

SEED = os.environ.get("PYPLAY_SEED")
_DEADLINE = float(os.environ.get("PYPLAY_DEADLINE") or math.inf)


def is_time_up():
    return time.time() > _DEADLINE


def fresh_seeds(count):
    """Return seeds that no other PYPLAY_SEED gives; none without it. Mark a test that uses them as `generated`."""
    if not SEED:
        return range(0)
    first = (int(SEED) + 1) * 10_000
    return range(first, first + int(os.environ.get("PYPLAY_EXAMPLES") or count))


def seeds(fixed, fresh):
    """Return the parameters of a test: the `fixed` seeds, and in a search `fresh` more."""
    return [
        *(pytest.param(seed, marks=pytest.mark.long) for seed in fixed),
        *(pytest.param(seed, marks=[pytest.mark.long, pytest.mark.generated]) for seed in fresh_seeds(fresh)),
    ]
