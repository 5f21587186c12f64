"""A run that is broken at a random place and then resumed leaves the same traces as the unbroken run."""

import pytest
from random_projects.broken_runs import KINDS, check
from seeds import seeds


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds(range(3 * len(KINDS)), fresh=40))
def test_a_resumed_run_ends_as_the_unbroken_one(tmp_path, seed):
    check(seed, tmp_path)


@pytest.mark.gate_cases("3")
@pytest.mark.parametrize("seed", seeds(range(len(KINDS)), fresh=20))
def test_so_does_one_whose_blocks_loop_and_retry(tmp_path, seed):
    check(seed, tmp_path, repeats=True)
