"""`PYPLAY_PLAIN_START` turns each trick off, or all of them."""

from __future__ import annotations

import subprocess
import sys

import pytest

from pyplay.startup.switch import TRICKS

TRICKS_IN_USE = """
import re, sys
from pyplay.startup import dataclass, patterns, ssh_library
used = {"dataclass": dataclass.dataclass.__module__ != "dataclasses", "late_modules": "inspect" not in sys.modules}
used["patterns"] = not isinstance(patterns.late_pattern("a"), re.Pattern)
ssh_library.load_asyncssh()
optional = sys.modules["asyncssh.connection"].Optional
used |= {"plain_annotations": optional[int] is optional, "ssh_library": "cryptography.x509" not in sys.modules}
print(*(name for name in used if used[name]))
"""


@pytest.mark.parametrize("off", ["", "all", *TRICKS])
def test_only_the_named_tricks_are_off(off: str) -> None:
    output = subprocess.check_output([sys.executable, "-c", TRICKS_IN_USE], env={"PYPLAY_PLAIN_START": off}, text=True)
    assert output.split() == [trick for trick in TRICKS if off not in (trick, "all")]
