"""The graph strategy against its critical path and against linear, on one Debian host with sudo.

python benchmarks/graphs.py INVENTORY HOST ADDRESS_OF_THIS_MACHINE

Files are left in /tmp/pyplay-graphs on the host. A host runs ten tasks at a time, which the critical paths allow for.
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
PACKAGES = ("apt", "bash", "coreutils", "dash", "dpkg", "grep", "gzip", "sed", "sudo", "tar")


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


def main() -> None:
    w1 = Path(__file__).parent / "workloads/w1/site.yml"
    report("W1, CPU, graph : linear", *(min(run(w1, each)[1] for _ in range(3)) for each in ("graph", "linear")))
    server = Server((sys.argv[3], 0), Slow)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"http://{sys.argv[3]}:{server.server_port}/"
    downloads = [{"get_url": {"url": url, "dest": f"{WORK}/d{n}", "use_proxy": False}} for n in range(20)]
    packages = [{"apt": {"name": name}, "become": True} for name in PACKAGES]
    files = [{"copy": {"content": "x", "dest": f"{WORK}/f{n}"}} for n in range(30)]
    critical = max(elapsed(packages), elapsed(downloads[:1] * 2))
    report("downloads, packages and files : critical path", elapsed(downloads + packages + files), critical)
    report("diamond : critical path", elapsed(diamond(10)), elapsed(diamond(1)))


if __name__ == "__main__":
    main()
