"""The resource modules of `cisco.ios` render and parse their documented examples as they do under ansible-core."""

from __future__ import annotations

import json
import os
import re
import subprocess
from pathlib import Path

import pytest
from devices import COLLECTIONS
from ios_examples import write_playbook

ORACLE = os.environ.get("PYPLAY_ORACLE")
MASKS = r"\*{8}|VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"  # pyplay masks `no_log` options in registered results, too

pytestmark = [
    pytest.mark.parity,
    pytest.mark.slow,
    pytest.mark.skipif(not ORACLE, reason="PYPLAY_ORACLE names no ansible-core"),
]


def _ordered(values):
    """Sort a list of `addresses`, which the collection takes from a set."""
    return {key: sorted(value, key=str) if key == "addresses" else value for key, value in values.items()}


def agree(ours: Path, theirs: Path) -> bool:
    """Whether two files of results are equal, except where ours has a mask."""
    own, other = (
        json.dumps(json.loads(file.read_text(), object_hook=_ordered), sort_keys=True) for file in (ours, theirs)
    )
    pieces = re.split(f'"?(?:{MASKS})"?', own)
    return re.fullmatch("[^,]+?".join(map(re.escape, pieces)), other) is not None


def test_rendered_and_parsed(rack, tmp_path):
    rack.add("switch")
    playbook = str(write_playbook(Path(COLLECTIONS, "ansible_collections"), tmp_path))
    ours, theirs = tmp_path / "ours", tmp_path / "theirs"
    ours.mkdir()
    theirs.mkdir()
    rack.run(playbook, "-e", f"out={ours} ansible_become=false")
    command = [f"{ORACLE}/ansible-playbook", playbook, "-e", f"out={theirs} ansible_become=false"]
    subprocess.run(command, cwd=tmp_path, env=rack.pyplay.environ, stdin=subprocess.DEVNULL, check=True)
    files = sorted(theirs.iterdir())
    assert sum(file.read_text().count('"rendered"') for file in files) > 100
    assert [file.name for file in files if not agree(ours / file.name, file)] == []
