"""A history of the test's own, and `pyplay runs` in the test's process."""

from __future__ import annotations

import json

import pytest
from command_line import Done

from pyplay.cli.edge import run_command


@pytest.fixture
def state(pyplay, monkeypatch):
    """The state directory. The fixtures `pyplay` and `runs` share it, and the user's key."""
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME", "PYPLAY_KEY", "PYPLAY_KEY_FILE", "ANSIBLE_FORCE_COLOR"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("HOME", pyplay.environ["HOME"])
    return pyplay.root / "home/.local/state/pyplay"


@pytest.fixture
def runs(state, capsys):
    """Call `pyplay runs`. With `--json`, return the document."""

    def call(*words):
        done = Done(run_command(["pyplay", "runs", *map(str, words)]), *capsys.readouterr())
        if "--json" not in words:
            return done
        assert (done.code, done.err) == (0, "")
        return json.loads(done.out)

    return call
