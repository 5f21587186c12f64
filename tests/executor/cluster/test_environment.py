"""A session sees the controller's environment."""

from __future__ import annotations

import subprocess
import sys

SESSION = """
import os
from pyplay.executor.cluster.environment import adopt

os.environ.update(SHARED="worker", OWN="worker")
adopt({"SHARED": None}, lambda name: "controller")
os.environb[b"NEW"] = b"set"
print(os.getenvb(b"SHARED"), os.getenvb(b"OWN"), os.getenv("NEW"))
"""


def test_the_environment_in_bytes_is_the_controllers_too():
    assert subprocess.check_output([sys.executable, "-c", SESSION], text=True) == "b'controller' None set\n"
