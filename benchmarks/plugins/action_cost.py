"""Print the CPU time of a module called directly, and through an action plugin that is unforked, warm or forked.

python -m benchmarks.plugins.action_cost [MOST_TASKS]
"""

from __future__ import annotations

import ctypes
import os
import subprocess
import sys
import tempfile
from contextlib import suppress
from pathlib import Path

PLUGIN = """
import os, subprocess, yaml
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        return self._execute_module(self._task.action[4:], task_vars=task_vars)
"""
MODULE = "from ansible.module_utils.basic import AnsibleModule\nAnsibleModule({}).exit_json()\n"
CASES = (("ping", "{}", 1000), ("command", "{cmd: 'true'}", 150), ("own", "{}", 100))
FORKED_TASKS = 50
MOST_TASKS, RUNS = (int(sys.argv[1]), 1) if sys.argv[1:] else (1000, 3)
ADOPT_ORPHANS = 36  # prctl(2): workers and Runners that outlive the command count, too


def seconds(root: Path, task: str, count: int) -> float:
    (root / "site.yml").write_text("- hosts: localhost\n  gather_facts: false\n  tasks:\n" + f"  - {task}\n" * count)
    before = sum(os.times()[2:4])
    subprocess.run([sys.executable, "-m", "pyplay", "site.yml"], cwd=root, capture_output=True, check=True)
    with suppress(ChildProcessError):
        while True:
            os.wait()
    return sum(os.times()[2:4]) - before


def milliseconds(root: Path, task: str, count: int) -> float:
    """Return the cost of one more task, from the fastest of several runs."""
    count = min(count, MOST_TASKS)
    many, one = (min(seconds(root, task, number) for _ in range(RUNS)) for number in (count + 1, 1))
    return 1000 * (many - one) / count


def main() -> None:
    os.environ["PYPLAY_UNFORKED_PLUGINS"] = ",".join(f"via_{name}" for name, _, _ in CASES)
    os.environ["PYPLAY_FORKED_PLUGINS"] = ",".join(f"far_{name}" for name, _, _ in CASES)
    ctypes.CDLL(None).prctl(ADOPT_ORPHANS, 1, 0, 0, 0)
    with tempfile.TemporaryDirectory() as directory:
        root = Path(directory)
        for folder in ("library", "action_plugins"):
            (root / folder).mkdir()
        (root / "library/own.py").write_text(MODULE)
        for name, args, count in CASES:
            for prefix in ("via_", "hot_", "far_"):
                (root / f"action_plugins/{prefix}{name}.py").write_text(PLUGIN)
            alone, plain = (milliseconds(root, f"{prefix}{name}: {args}", count) for prefix in ("", "via_"))
            warm, forked = (milliseconds(root, f"{prefix}{name}: {args}", FORKED_TASKS) for prefix in ("hot_", "far_"))
            print(f"{name}: {alone:.2f} ms alone, {plain:.2f} unforked, {warm:.1f} warm, {forked:.1f} forked")


if __name__ == "__main__":
    main()
