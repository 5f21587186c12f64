"""The resource modules of `cisco.ios` render and parse their documented examples as they do under ansible-core."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest
from devices import COLLECTIONS
from ios_examples import write_playbook

ORACLE = os.environ.get("PYPLAY_ORACLE")

pytestmark = [
    pytest.mark.parity,
    pytest.mark.long,
    pytest.mark.skipif(not ORACLE, reason="PYPLAY_ORACLE names no ansible-core"),
]


def results_in(directory):
    return {file.name: json.loads(file.read_text()) for file in directory.iterdir()}


def test_rendered_and_parsed(rack, tmp_path):
    rack.add("switch")
    rack.pyplay.environ["PYTHONHASHSEED"] = "0"  # the collection takes some lists from sets
    playbook = str(write_playbook(Path(COLLECTIONS, "ansible_collections"), tmp_path))
    ours, theirs = tmp_path / "ours", tmp_path / "theirs"
    ours.mkdir()
    theirs.mkdir()
    rack.run(playbook, "-e", f"out={ours} ansible_become=false")
    command = [f"{ORACLE}/ansible-playbook", playbook, "-e", f"out={theirs} ansible_become=false"]
    subprocess.run(command, cwd=tmp_path, env=rack.pyplay.environ, stdin=subprocess.DEVNULL, check=True)
    expected = results_in(theirs)
    assert sum("rendered" in result for results in expected.values() for result in results) > 100
    assert results_in(ours) == expected
