"""What `drift` says about a checkout that git refuses to update."""

from __future__ import annotations

import json
import subprocess

import pytest


@pytest.mark.long
def test_local_modifications_are_drift_without_a_reading_too(pyplay):
    task = {"git": {"repo": f"{pyplay.root}/origin", "dest": f"{pyplay.root}/c"}}
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]), "origin/f": ""})
    commit = "git init -q; git add f; git -c user.name=a -c user.email=a@b commit -qm m"
    subprocess.run(["sh", "-ec", commit], cwd=pyplay.root / "origin", env=pyplay.environ, check=True)
    words = "-i", "a,", "-c", "local"
    applied = pyplay(*words, "site.yml", PYPLAY_LEDGER="always")
    assert applied.code == 0, applied
    pyplay.write({"c/f": "edited"})

    done = pyplay("drift", *words)
    assert (done.code, "the task would change f\n" in done.out) == (2, True), done.out
