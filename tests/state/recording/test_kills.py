"""After `kill -9` the ledger has no false entries, it owns what was created, and the next plan finds the rest."""

from __future__ import annotations

import json
import subprocess
import sys
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import killed_applies
import pytest
from postgres import server
from seeds import seeds


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds([0], fresh=50))
@pytest.mark.parametrize("database", ["sqlite", "postgres"])
@pytest.mark.skipif(not Path("/proc/thread-self/children").exists(), reason="needs Linux's list of child processes")
def test_kills_at_random_moments(pyplay: Any, seed: int, database: str) -> None:
    rounds = 4
    argv = [sys.executable, killed_applies.__file__, str(rounds), str(seed)]
    with server() if database == "postgres" else nullcontext(".pyplay/ledger.db") as location:
        environ = {**pyplay.environ, "PYPLAY_LEDGER_URL": location}
        done = subprocess.run(
            argv, cwd=pyplay.root, env=environ, capture_output=True, text=True, check=False, timeout=60 * rounds
        )
    assert done.returncode == 0, done.stderr
    assert not all(outcome.endswith("untouched") for outcome in json.loads(done.stdout))
