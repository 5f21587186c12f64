"""An apply that is stopped while the controller handles a result still owns the change, and owes its handler."""

import signal
import sys

import pytest

PLAY = """
- hosts: localhost
  gather_facts: false
  tasks:
    - {copy: {dest: made, content: x}, notify: reload}
    - debug:
  handlers:
    - {name: reload, command: touch reloaded}
"""

# Runs pyplay, and has an accident in the first call of a method once the file is there.
DRIVER = """
import os, runpy, signal
from pyplay.scheduler.results import Results
from pyplay.executor.frames import FrameReader
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.writer import Writer

original = {method}

def unlucky(*args):
    if os.path.exists("made"):
        {method} = original
        {accident}
    return original(*args)

{method} = unlucky
runpy.run_module("pyplay", run_name="__main__")
"""
CTRL_C = "signal.raise_signal(signal.SIGINT)"


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    ("method", "accident", "code"),
    [
        ("Writer.transaction_for", CTRL_C, 99),
        ("Writer.transaction_for", f"{CTRL_C}; {CTRL_C}; os._exit(70)", 99),
        ("Writer.transaction_for", "raise LedgerError.of('ledger', 'the disk is full')", 1),
        ("FrameReader.feed", CTRL_C, 99),
        ("Results._notify", "signal.raise_signal(signal.SIGTERM)", -signal.SIGTERM),
    ],
    ids=["writing", "twice", "error", "reading", "notifying"],
)
def test_a_change_and_its_handler_survive(pyplay, method, accident, code):
    pyplay.write({"site.yml": PLAY})
    words = "site.yml", "--auto-approve"
    stopped = pyplay._run(
        [sys.executable, "-c", DRIVER.format(method=method, accident=accident), "apply", *words], "", {}
    )
    assert (stopped.code, (pyplay.root / "reloaded").exists()) == (code, False), stopped
    assert (pyplay("apply", *words).code, (pyplay.root / "reloaded").exists()) == (0, True)
    assert (pyplay("destroy", *words).code, (pyplay.root / "made").exists()) == (0, False)


@pytest.mark.long
def test_a_recovered_file_whose_content_the_plan_did_not_know_is_reverted(pyplay):
    play = """
    - hosts: localhost
      gather_facts: false
      tasks:
        - {command: echo new, register: said}
        - {copy: {dest: "{{ item }}", content: "it is {{ said.stdout }}"}, loop: [old, made]}
    """
    pyplay.write({"site.yml": play, "old": "original"})
    words = "site.yml", "--auto-approve"
    driver = DRIVER.format(method="Writer.transaction_for", accident=f"{CTRL_C}; {CTRL_C}")
    assert pyplay._run([sys.executable, "-c", driver, "apply", *words], "", {}).code == 99
    assert pyplay("destroy", *words).code == 0
    assert ((pyplay.root / "old").read_text(), (pyplay.root / "made").exists()) == ("original", False)
