"""How much of the controller's memory one host can take with its output, at the default `max_host_data`.

    python benchmarks/flood.py [CASE …]

In each case, a host prints more and more until pyplay refuses it. The figure is the highest sum of the resident memory
of pyplay's processes on the controller.
"""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

import contestants as by
from sshd import Hosts, sshd
from tree import children

LOOK = 0.01  # seconds between samples
LONG, SHORT = "'x' * 999 + '\\n'", "'line\\n'"
GROWING = (20, 35, 50, 65, 100, 150, 250, 300)  # MB


def printing(line: str, megabytes: Any, first: str = "") -> dict[str, Any]:
    """Return a task that prints `first`, and then so many megabytes of the Python expression `line`."""
    program = f"line = {line}; print('{first}' + line * int({megabytes} * 1e6 / len(line)))"
    return {"command": {"argv": ["/usr/bin/python3", "-c", program]}}


CASES = {
    "registered": [{**printing(LONG, 20), "register": f"r{n}"} for n in range(60)],
    "short-lines": [{**printing(SHORT, 2), "register": f"r{n}"} for n in range(60)],
    "loop": [{**printing(LONG, 20), "loop": list(range(60)), "register": "r"}],
    "small-items": [{**printing(LONG, 0.2), "loop": list(range(6000)), "register": "r"}],
    "growing": [printing(LONG, size) for size in GROWING],
    "failing": [{**printing(LONG, size), "failed_when": True, "ignore_errors": True} for size in (70, 300)],
    "raw": [{"raw": f"yes {'x' * 999} | head -c {size}000000", "register": "r"} for size in (50, 300)],
    "wide": [printing(LONG, size, first="\\U0001f600") for size in GROWING],  # Python then takes 4 bytes a character
}


def resident(pid: int) -> float:
    """Return the resident MB of a process and its descendants."""
    with suppress(OSError):
        pages = int(Path(f"/proc/{pid}/statm").read_text().split()[1])
        return pages * 4096 / 1e6 + sum(map(resident, children(pid)))
    return 0


def peak(hosts: Hosts, directory: Path, tasks: list[dict[str, Any]]) -> float:
    """Run `tasks` on one host, and return the peak in MB. Raises SystemExit unless the host is refused."""
    playbook, output = directory / "flood.json", directory / "flood.txt"
    playbook.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    highest, command = 0.0, by.pyplay(playbook, hosts.first(1), 5).command
    with output.open("wb") as stream, subprocess.Popen(command, stdout=stream, stderr=stream) as run:
        while run.poll() is None:
            highest = max(highest, resident(run.pid))
            time.sleep(LOOK)
    if not any(words in output.read_bytes() for words in (b"max_host_data", b"wrote more than")):
        raise SystemExit(f"the host was not refused:\n{output.read_text()[-2000:]}")
    return highest


def main(names: list[str]) -> None:
    """Print the peak of each case."""
    if unknown := set(names) - CASES.keys():
        raise SystemExit(f"there is no case {', '.join(sorted(unknown))}; known are {', '.join(CASES)}")
    with tempfile.TemporaryDirectory(prefix="pyplay-bench-") as name, sshd(Path(name), 1, "/usr/bin/python3") as hosts:
        for case in names or CASES:
            print(f"{case:12} {peak(hosts, Path(name), CASES[case]):5.0f} MB", flush=True)


if __name__ == "__main__":
    main(sys.argv[1:])
