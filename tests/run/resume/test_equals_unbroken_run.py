"""A run that is broken at a random place and then resumed leaves the same traces as the unbroken run."""

import pytest
from random_projects.broken_runs import KINDS, check
from seeds import seeds


@pytest.mark.parametrize("seed", seeds(range(3 * len(KINDS)), fresh=40))
def test_a_resumed_run_ends_as_the_unbroken_one(tmp_path, seed):
    check(seed, tmp_path)
