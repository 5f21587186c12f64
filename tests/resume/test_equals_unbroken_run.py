"""A run that is broken at a random place and then resumed leaves the same traces as the unbroken run."""

from __future__ import annotations

import os
import secrets

import pytest
from random_projects.broken_runs import KINDS, check


@pytest.mark.long
@pytest.mark.parametrize("seed", range(2 * len(KINDS)))
def test_seeded_examples(tmp_path, seed):
    check(seed, tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("number", range(int(os.environ.get("PYPLAY_RESUME_EXAMPLES", "60"))))
def test_fresh_examples(tmp_path, number):
    check(len(KINDS) * secrets.randbelow(10**8) + number, tmp_path)
