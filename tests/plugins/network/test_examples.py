"""The resource modules of `cisco.ios` render and parse their documented examples as they do under ansible-core."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest
from agreed import Comparison
from devices import COLLECTIONS
from ios_examples import resource_modules, write_playbook

ORACLE = os.environ.get("PYPLAY_ORACLE")
MODULES = resource_modules(Path(COLLECTIONS or "", "ansible_collections"))

pytestmark = [
    pytest.mark.parity,
    pytest.mark.skipif(not ORACLE, reason="PYPLAY_ORACLE names no ansible-core"),
]


@pytest.mark.sweep
@pytest.mark.parametrize("module", MODULES, ids=lambda file: file.stem)
def test_rendered_and_parsed(rack, tmp_path, module):
    rack.add("switch")
    rack.pyplay.environ["PYTHONHASHSEED"] = "0"  # the collection takes some lists from sets
    playbook, ours, theirs = write_playbook(module, tmp_path), tmp_path / "ours", tmp_path / "theirs"
    rack.run(str(playbook), "-e", f"out={ours} ansible_become=false")
    results = json.loads(ours.read_text())
    assert any("rendered" in result or "parsed" in result for result in results)
    comparison = Comparison(ORACLE, module.read_text(), playbook.read_text(), results)
    if not comparison.has_agreed:
        command = [f"{ORACLE}/ansible-playbook", playbook, "-e", f"out={theirs} ansible_become=false"]
        subprocess.run(command, cwd=tmp_path, env=rack.pyplay.environ, stdin=subprocess.DEVNULL, check=True)
        assert results == json.loads(theirs.read_text())
        comparison.agrees()
