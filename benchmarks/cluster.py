"""What a cluster costs its controller for each host and task, and what it adds to a round. Linux only.

    python benchmarks/cluster.py [--hosts 1000 10000]

The hosts are simulated: each task renders a text in its worker, which becomes a variable, and nothing is contacted. The
controller's figures include its relays. Each is the difference between a short and a long playbook.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from itertools import product
from pathlib import Path
from typing import NamedTuple

sys.path.append(str(Path(__file__).parents[1] / "examples"))

from local_cluster import LocalCluster, local_cluster

VALUE = "\"{{ inventory_hostname }} says {{ 'x' * 100 }}\""
TASKS = {
    "set_fact": f"set_fact: {{said: {VALUE}}}",
    "debug, registered": f"{{debug: {{msg: {VALUE}}}, register: said}}",
}
SHORT, LONG, ROUNDS = 2, 22, 1000


class Cost(NamedTuple):
    """The seconds and bytes of one run. `memory` is the peak of the controller's proportional set sizes."""

    wall: float
    cpu: float
    memory: int
    redis_cpu: float
    redis_bytes: int


def memory_of(pid: int) -> int:
    """Return the proportional set size of a process and its descendants."""
    with suppress(OSError, IndexError):
        own = int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("Pss:")[1].split()[0]) << 10
        return own + sum(
            memory_of(int(child)) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        )
    return 0


def measure(cluster: LocalCluster, executor: str, hosts: int, task: str, count: int) -> Cost:
    """Run `task` `count` times on `hosts` hosts."""

    def server_totals() -> tuple[float, int]:
        with cluster.client() as client:
            info = client.info()
        return info["used_cpu_user"] + info["used_cpu_sys"], info["total_net_input_bytes"]

    top = cluster.directory
    (top / "hosts.ini").write_text(f"host[1:{hosts}].invalid\n")
    (top / "site.yml").write_text("- hosts: all\n  gather_facts: false\n  tasks:\n" + f"  - {task}\n" * count)
    words = [sys.executable, "-m", "pyplay", "--executor", executor, "-i", "hosts.ini", "-f", "1000", "site.yml"]
    environment = os.environ | {"XDG_STATE_HOME": str(top)}
    before, began, memory = server_totals(), time.monotonic(), 0
    with subprocess.Popen(words, cwd=top, env=environment, stdout=subprocess.DEVNULL) as process:
        while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
            memory = max(memory, memory_of(process.pid))
            time.sleep(0.05)
    wall, (_, status, usage), after = time.monotonic() - began, ended, server_totals()
    if status:
        raise SystemExit("the run has failed")
    return Cost(wall, usage.ru_utime + usage.ru_stime, memory, after[0] - before[0], after[1] - before[1])


def main() -> None:
    """Print the figures."""
    parser = argparse.ArgumentParser(description="Measure the controller of a cluster with two workers.")
    parser.add_argument("--hosts", nargs="+", default=[1000, 10_000], type=int)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as top, local_cluster(Path(top), workers=2) as cluster:
        for (name, task), hosts in product(TASKS.items(), options.hosts):
            short, long = (measure(cluster, cluster.url, hosts, task, count) for count in (SHORT, LONG))
            each = Cost(*((more - less) / hosts / (LONG - SHORT) for less, more in zip(short, long, strict=True)))
            print(
                f"{name}, {hosts} hosts, each: controller {each.cpu * 1e3:.3f} ms, {each.memory:.0f} bytes;"
                f" Redis {each.redis_cpu * 1e3:.4f} ms, {each.redis_bytes:.0f} bytes in."
                f" With {LONG} tasks: controller {long.cpu:.1f} s, {long.memory >> 20} MiB",
                flush=True,
            )
        for name, executor in ("forked pool", "local"), ("cluster", cluster.url):
            short, long = (measure(cluster, executor, 1, TASKS["set_fact"], count) for count in (1, ROUNDS + 1))
            print(f"{name}: {short.wall:.2f} s for one task, {(long.wall - short.wall) / ROUNDS * 1e3:.2f} ms a round")


if __name__ == "__main__":
    main()
