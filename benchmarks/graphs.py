"""The graph strategy against its critical path and against linear, on one Debian host with sudo.

python benchmarks/graphs.py INVENTORY HOST ADDRESS_OF_THIS_MACHINE

It installs and removes PACKAGES, and leaves files in /tmp/pyplay-graphs. A critical path is measured by running
its tasks alone. To run only some workloads, add their names (w1, mixed, diamond).
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

WORK = "/tmp/pyplay-graphs"
PACKAGES = ("hello", "tree", "jq", "libjq1", "libonig5")


class Slow(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        time.sleep(1)
        self.send_response_only(200)
        self.end_headers()


class Server(ThreadingHTTPServer):
    request_queue_size = 64


def run(playbook: Path, strategy: str = "graph") -> tuple[float, float]:
    """Return the elapsed seconds and the controller's CPU seconds."""
    words = [sys.executable, "-m", "pyplay", "-i", sys.argv[1], "-l", sys.argv[2], "-e", f"work={WORK}", str(playbook)]
    before = os.times()
    subprocess.run(words, env={**os.environ, "ANSIBLE_STRATEGY": strategy}, stdout=subprocess.DEVNULL, check=True)
    after = os.times()
    return after.elapsed - before.elapsed, sum(after[2:4]) - sum(before[2:4])


def elapsed(tasks: list[dict]) -> float:
    with tempfile.TemporaryDirectory() as directory:
        playbook = Path(directory, "site.yml")
        playbook.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
        return run(playbook)[0]


def diamond(width: int) -> list[dict]:
    """Return one task, then 98 in ten layers, then one; of each layer only the first `width`."""
    layers = [[f"n{depth}.{n}" for n in range(min(size, width))] for depth, size in enumerate([1, 9, *[10] * 8, 9, 1])]
    pairs = zip(layers, [[], *layers], strict=False)
    return [{"name": name, "command": "sleep 0.5", "depends_on": above} for layer, above in pairs for name in layer]


def report(name: str, graph: float, other: float) -> None:
    print(f"{name}: {graph:.2f} s : {other:.2f} s = {graph / other:.2f}", flush=True)


def w1() -> None:
    site = Path(__file__).parent / "workloads/w1/site.yml"
    pairs = [(run(site)[1], run(site, "linear")[1]) for _ in range(5)]
    report("W1, CPU, graph : linear", *map(min, zip(*pairs, strict=True)))


def against_critical_path(name: str, tasks: list[dict], path: list[dict]) -> None:
    pairs = [(elapsed(tasks), elapsed(path)) for _ in range(2)]
    report(f"{name} : critical path", *map(min, zip(*pairs, strict=True)))


def mixed() -> None:
    server = Server((sys.argv[3], 0), Slow)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"http://{sys.argv[3]}:{server.server_port}/"
    downloads = [{"get_url": {"url": url, "dest": f"{WORK}/d{n}", "use_proxy": False}} for n in range(20)]
    changes = [*((name, "present") for name in reversed(PACKAGES)), *((name, "absent") for name in PACKAGES)]
    packages = [{"apt": {"name": name, "state": state}, "become": True} for name, state in changes]
    files = [{"copy": {"content": "x", "dest": f"{WORK}/f{n}"}} for n in range(30)]
    directory = {"file": {"path": WORK, "state": "directory"}}
    against_critical_path("downloads, packages and files", [directory, *downloads, *packages, *files], packages)


def main() -> None:
    workloads = {"w1": w1, "mixed": mixed, "diamond": lambda: against_critical_path("diamond", diamond(10), diamond(1))}
    for name in sys.argv[4:] or workloads:
        workloads[name]()


if __name__ == "__main__":
    main()
