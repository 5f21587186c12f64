"""A parallel loop against its ideal time, and the cost of a plain loop, on this machine.

python benchmarks/loops.py [ITEMS]

ITEMS (40) commands of one second each run ten at once. The start, a run with one item that does nothing, is subtracted.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path


def seconds(task: dict, runs: int = 3) -> float:
    """Return the shortest time of some runs of `task`."""
    times = []
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "site.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
        words = [sys.executable, "-m", "pyplay", "-i", "host,", "-c", "local", "site.yml"]
        for _ in range(runs):
            began = time.monotonic()
            environ = {**os.environ, "HOME": directory}
            subprocess.run(words, cwd=directory, env=environ, stdout=subprocess.DEVNULL, check=True)
            times.append(time.monotonic() - began)
    return min(times)


def main() -> None:
    count = int(sys.argv[1]) if len(sys.argv) > 1 else 40
    start = seconds({"command": "true", "loop": [0]})
    at_once = seconds({"command": "sleep 1", "loop": [*range(count)], "loop_control": {"parallel": 10}})
    print(f"{count} items of one second, ten at once: {at_once - start:.2f} s beyond a start of {start:.2f} s")
    plain = seconds({"debug": {"msg": "{{ item }}"}, "loop": [*range(100 * count)]})
    print(f"a plain loop of {100 * count} debug items: {plain:.2f} s")


if __name__ == "__main__":
    main()
