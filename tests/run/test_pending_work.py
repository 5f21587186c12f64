"""The record of pending work, and the cost of tracking it."""

import subprocess
import sys

import pytest
import yaml
from linear import is_straight

from pyplay.history.pending_work import (
    PendingKind,
    PendingWork,
    cut_off_work,
    load_work,
    name_digest,
    notification_work,
    task_key,
    unit_work,
)
from pyplay.resume.recovery import recover
from pyplay.run.pending_work.tracker import with_removed

TASK, KEY = "site.yml > Web > Copy", name_digest(" : Restart")
OF_REMOVAL = with_removed(notification_work("web: Restart", TASK)._replace(play=name_digest("Web")), ["/etc/a"])


@pytest.mark.parametrize(
    ("work", "key", "value"),
    [
        (PendingWork(PendingKind.HANDLER, KEY, "", task_key(TASK)), KEY, task_key(TASK)),
        (PendingWork(PendingKind.HANDLER, f"{KEY}2", ""), f"{KEY}2", ""),
        (notification_work("load: rules", TASK), "notify:load: rules", task_key(TASK)),
        (
            OF_REMOVAL,
            "notify:web: Restart",
            f"{task_key(TASK)} play:{name_digest('Web')} {name_digest('/etc/a')} {name_digest('argument a')}",
        ),
        (load_work(TASK, "[a]", "Copy it"), f"load:{task_key(TASK)}{name_digest('[a]')}", "Copy it"),
        (cut_off_work(TASK, "Copy it"), f"cut-off:{task_key(TASK)}", "Copy it"),
        (unit_work("web 1", "a.service"), "unit:web 1 a.service", "a.service"),
    ],
)
def test_each_kind_is_stored_as_earlier_releases_stored_it(work, key, value):
    assert (work.key, work.value) == (key, value)
    assert PendingWork.parse(key, value) == work


def test_work_names_its_task_or_machine():
    assert {work.task for work in (OF_REMOVAL, load_work(TASK, "[a]", ""), cut_off_work(TASK, ""))} == {task_key(TASK)}
    assert unit_work("web 1", "a.service").machine == "web 1"


@pytest.mark.parametrize(
    "events",
    [
        pytest.param(
            [["pending", "a", {"x": "1", "y": "2"}, {"x": "X", "y": "Y"}], ["pending", "a", {"y": "2"}, {}]],
            id="format 5",
        ),
        pytest.param(
            [["handler", "a", "x", "1", "X"], ["handler", "a", "y", "2", "Y"], ["handler_cleared", "a", "x"]],
            id="format 6",
        ),
    ],
)
def test_the_log_of_a_killed_run_has_its_pending_handlers(events):
    checkpoint = recover([["play", "site.yml > Web", ["a"]], *events])
    assert (checkpoint.stops["a"].pending, checkpoint.handler_labels) == ({"y": "2"}, {"x": "X", "y": "Y"})


# The command may end with `os._exit`, so the count is kept in a mapped file.
COUNTING = """
import mmap, runpy, sys
with open("lines", "r+b") as file:
    count = memoryview(mmap.mmap(file.fileno(), 8)).cast("Q")
def trace(frame, event, argument):
    if "/pending_work" in frame.f_code.co_filename:
        count[0] += 1
        return trace
sys.settrace(trace)
runpy.run_module("pyplay", run_name="__main__")
"""


def lines_of_tracking(pyplay, command, handlers):
    """Return the lines that track `handlers` pending handlers, in a run that fails and in the one that runs them."""
    names = [f"Restart {number}" for number in range(handlers)]
    tasks = [{"name": name, "debug": {}, "changed_when": "fails | bool", "notify": name} for name in names]
    tasks.append({"command": "{{ 'false' if fails | bool else 'true' }}"})
    play = {"hosts": "all", "connection": "local", "gather_facts": False, "tasks": tasks}
    play["handlers"] = [{"name": name, "debug": {"msg": "restarted"}} for name in names]
    pyplay.write({f"site{handlers}.yml": yaml.safe_dump([play])})
    (pyplay.root / "lines").write_bytes(bytes(8))
    for fails in (True, False):
        words = [sys.executable, "-c", COUNTING, *command, "-i", "web1,", f"site{handlers}.yml", "-e", f"fails={fails}"]
        done = subprocess.run(words, cwd=pyplay.root, env=pyplay.environ, capture_output=True, text=True, check=False)
        assert done.returncode == (2 if fails else 0), done
    assert done.stdout.count("restarted") >= handlers
    return int.from_bytes((pyplay.root / "lines").read_bytes(), sys.byteorder)


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("command", [("apply", "--auto-approve"), ("--run-pending-handlers",)])
def test_the_cost_of_pending_handlers_is_linear(pyplay, command):
    counts = [lines_of_tracking(pyplay, command, handlers) for handlers in (10, 20, 30)]
    assert counts[0] < counts[1]
    assert is_straight(*counts), counts
