"""The seeds of the generated examples that an oracle is tried on.

CI runs a fixed sample, so that a commit passes always or never. The other examples are `slow`: PYPLAY_SEED chooses them,
and PYPLAY_EXAMPLES replaces their number.
"""

import os

import pytest

SEED = int(os.environ.get("PYPLAY_SEED") or 0)
FIRST_FRESH = (SEED + 1) * 10_000


def fresh_seeds(count):
    """Return seeds that no other PYPLAY_SEED gives."""
    return range(FIRST_FRESH, FIRST_FRESH + int(os.environ.get("PYPLAY_EXAMPLES") or count))


def seeds(sample, fresh):
    """Return the parameters of a test: the seeds in `sample`, of which CI runs every fourth, and `fresh` more."""
    return [
        *(pytest.param(seed, marks=[pytest.mark.long, pytest.mark.sample(4)]) for seed in sample),
        *(pytest.param(seed, marks=pytest.mark.slow) for seed in fresh_seeds(fresh)),
    ]
