"""Hosts that are handed over, beside a direct run of the same ansible-core with the same forks.

    lab/lab fleet 500
    benchmarks/hand_over.py ANSIBLE_PLAYBOOK $LAB_DIR/fleet.ini --hosts 50 500

Memory is the peak of the summed PSS of all processes on the controller, including ssh. The two sides take turns.
It needs Linux.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

HERE = Path(__file__).resolve().parent
LOOK = 1.0  # seconds between samples of the memory
WORK = {
    "raw": [{"raw": "echo {{ inventory_hostname }}"}] * 3,  # the hosts do almost nothing, so the controller shows
    "ping": [{"ping": None}],
}


def descendants(pid: int) -> list[int]:
    """Return the processes below `pid`."""
    children: list[int] = []
    with suppress(OSError):
        for file in Path(f"/proc/{pid}/task").glob("*/children"):
            children += map(int, file.read_text().split())
    return [*children, *(each for child in children for each in descendants(child))]


def megabytes(pid: int) -> float:
    """Return the PSS of a process, or 0 if it has ended."""
    with suppress(OSError):
        if found := re.search(r"(?m)^Pss: +(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text()):
            return int(found[1]) / 1024
    return 0


def measure(command: list[str], directory: Path) -> dict[str, float]:
    """Run `command`, and return its seconds of wall and CPU time and its memory. Raises SystemExit if it fails."""
    figures, output, peak = directory / "figures.json", directory / "output", 0.0
    environment = os.environ | {"HOME": str(directory), "ANSIBLE_PIPELINING": "1"}
    with output.open("w") as file:
        words = [sys.executable, str(HERE / "tree.py"), str(figures), "PLAY", *command]
        with subprocess.Popen(words, cwd=directory, env=environment, stdout=file, stderr=file) as tree:
            while tree.poll() is None:
                peak = max(peak, sum(map(megabytes, descendants(tree.pid))))
                time.sleep(LOOK)
    if tree.returncode:
        raise SystemExit(f"{' '.join(command)} ended with {tree.returncode}:\n{output.read_text()[-3000:]}")
    return json.loads(figures.read_text()) | {"memory": peak}


def compare(given: argparse.Namespace, hosts: int) -> str:
    """Return a row with the medians of both sides, and their ratios."""
    core, inventory, forks = given.core, given.inventory, given.forks
    common = ["-i", inventory, "--limit", f"all[0:{hosts - 1}]", "-f", str(forks), "site.yml"]
    common += ["-e", "ansible_python_interpreter=/usr/bin/python3", "-T", "120"]  # one sshd takes all logins
    sides = [sys.executable, "-m", "pyplay", "-e", f"pyplay_ansible={core}", *common], [core, *common]
    tasks = WORK[given.work]
    with tempfile.TemporaryDirectory() as name:
        (Path(name) / "site.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
        runs = [[measure(side, Path(name)) for side in sides] for _ in range(given.pairs)]
    cells = [str(hosts), str(forks)]
    for key in ("memory", "wall", "cpu"):
        ours, theirs = (statistics.median(run[key] for run in side) for side in zip(*runs, strict=True))
        cells += [f"{ours:.0f}", f"{theirs:.0f}", f"{ours / theirs:.2f}"]
    return f"| {' | '.join(cells)} |"


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("core", help="the path of an ansible-playbook")
    parser.add_argument("inventory", type=os.path.abspath, help="hosts that can be thrown away")
    parser.add_argument("--work", choices=WORK, default="raw")
    parser.add_argument("--hosts", type=int, nargs="+", default=[50, 500])
    parser.add_argument("--forks", type=int, default=50)
    parser.add_argument("--pairs", type=int, default=3, help="the number of runs of each side")
    given = parser.parse_args()
    print(
        "| hosts | forks | MB: pyplay | core | ratio | wall s: pyplay | core | ratio | CPU s: pyplay | core | ratio |"
    )
    for hosts in given.hosts:
        print(compare(given, hosts), flush=True)


if __name__ == "__main__":
    main()
