"""What an interrupted destroy says, and what the status is until it has been repeated."""

from __future__ import annotations

import json
import signal
import subprocess

import pytest
from command_line import PYPLAY
from waiting import shell_wait, wait_until

DESTROY = "destroy", "site.yml", "--auto-approve"


def states(pyplay):
    (row,) = json.loads(pyplay("status", "-i", "localhost,", "--json").out)["rows"]
    return row["states"]


def interrupt_destroy(pyplay):
    """Press Ctrl-C when the host has removed the file `conf`, and has not yet answered. Return the output."""
    removed, released = pyplay.root / "removed", pyplay.root / "released"
    hold = {"events": ["after_destroy"], "actions": [{"shell": f"touch {removed}; {shell_wait(released)}"}]}
    task = {"copy": {"dest": "conf", "content": ""}, "vars": {"pyplay_lifecycle": {"action_trigger": [hold]}}}
    pyplay.play(json.dumps([task]), "--syntax-check")
    assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    with subprocess.Popen(
        [*PYPLAY, *DESTROY],
        cwd=pyplay.root,
        env=pyplay.environ,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as destroy:
        try:
            assert wait_until(removed.exists)
            destroy.send_signal(signal.SIGINT)
            output, _ = destroy.communicate(timeout=60)
        finally:
            released.touch()
    return output


@pytest.mark.long
def test_an_interrupted_destroy_can_be_undone(pyplay):
    interrupt_destroy(pyplay)
    assert not (pyplay.root / "conf").exists()
    assert (pyplay("undo", "last", "--auto-approve").code, (pyplay.root / "conf").exists()) == (0, True)


@pytest.mark.long
@pytest.mark.full
def test_the_undo_of_the_repeated_command_points_to_the_interrupted_one(pyplay):
    interrupt_destroy(pyplay)
    interrupted = pyplay("runs", "applied").out.splitlines()[-1].split()[0]
    pyplay(*DESTROY)
    done = pyplay("undo", "last", "--auto-approve")
    assert interrupted in done.out + done.err
    assert (pyplay("undo", interrupted, "--auto-approve").code, (pyplay.root / "conf").exists()) == (0, True)


@pytest.mark.long
@pytest.mark.full
def test_the_status_is_interrupted_until_the_destroy_is_repeated(pyplay):
    assert "To finish, rerun the command." in interrupt_destroy(pyplay)
    assert states(pyplay) == ["interrupted"]
    assert (pyplay(*DESTROY).code, states(pyplay)) == (0, ["reverted"])
