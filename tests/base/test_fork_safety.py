"""A fork while another thread is inside a lock or an import. Each scene runs in a Python of its own."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

import pyplay

SCENE = """
import os, signal, sys, threading, time
from pyplay.base.fork_safety import ForkSafeLock, fork

inside, go_on, done = threading.Event(), threading.Event(), []
lock, parent = ForkSafeLock(), os.getpid()

def pause():
    if os.getpid() == parent:
        inside.set()
        go_on.wait()
    done.append(os.getpid())

def locked():
    with lock:
        pause()

def importing():
    import slow

work = {work}
threading.Thread(target=work, daemon=True).start()
inside.wait()
if {releases}:  # the other thread goes on only once `fork` waits for it
    sleep, time.sleep = time.sleep, lambda seconds: (go_on.set(), sleep(seconds))
if (child := fork({patience})) == 0:
    signal.alarm(60)
    was_done = parent in done
    worker = threading.Thread(target=work)
    worker.start()
    worker.join()
    os._exit(10 + was_done)
print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
go_on.set()
"""


@pytest.mark.parametrize(
    ("work", "releases", "patience", "waited"),
    [
        ("locked", True, 200, True),
        ("importing", True, 200, True),
        ("locked", False, 0, False),
    ],
)
def test_the_child_can_do_what_another_thread_was_doing(tmp_path, work, releases, patience, waited) -> None:
    (tmp_path / "slow.py").write_text("import __main__\n__main__.pause()\n")
    scene = SCENE.format(work=work, releases=releases, patience=patience)
    environ = {"PYTHONPATH": str(Path(pyplay.__file__).parents[1]), "PYTHONDONTWRITEBYTECODE": "1"}
    done = subprocess.run(
        [sys.executable, "-c", scene], cwd=tmp_path, env=environ, capture_output=True, text=True, check=False
    )
    assert done.stdout == f"{10 + waited}\n", done.stderr
