"""What a cluster costs and gains. Linux only.

    python benchmarks/cluster.py [--broker rabbitmq] [--hosts 1000 10000]
    python benchmarks/cluster.py [--broker rabbitmq] --fleet /var/tmp/lab/fleet.ini   # after: lab/lab fleet 50 --rtt 80

The first form simulates hosts: each task renders a text in its worker, which becomes a variable, and nothing is
contacted. The second runs workloads/roles over SSH, for which ANSIBLE_COLLECTIONS_PATH must lead to community.general.
The worker is beside the hosts, and the broker beside the controller. The two places are first 80 ms apart, and then
together. The controller's figures include its relays, or its forked workers.
"""

from __future__ import annotations

import argparse
import atexit
import json
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter, defaultdict
from contextlib import suppress
from itertools import product
from pathlib import Path
from typing import NamedTuple

from pyplay.executor.cluster.server import Server, connected

sys.path.append(str(Path(__file__).parents[1] / "examples"))

from local_cluster import LocalCluster, local_cluster

VALUE = "\"{{ inventory_hostname }} says {{ 'x' * 100 }}\""
SET_FACT = f"set_fact: {{said: {VALUE}}}"
SHORT, LONG, ROUNDS = 2, 12, 500
WORKLOADS = Path(__file__).absolute().parent / "workloads"
ROUND_TRIP, NEAR_PORT = 0.08, 2222  # the fleet's inventory has the far port


class Cost(NamedTuple):
    """The seconds and bytes of one run. `memory` is the peak of the controller's proportional set sizes."""

    wall: float
    cpu: float
    memory: float


def memory_of(pid: int) -> int:
    """Return the proportional set size of a process and its descendants."""
    with suppress(OSError, IndexError):
        own = int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("Pss:")[1].split()[0]) << 10
        return own + sum(
            memory_of(int(child)) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        )
    return 0


def measure(top: Path, executor: str, *arguments: str, weigh: bool = False) -> Cost:
    """Run pyplay in the directory `top`. To `weigh` its memory takes time from it."""
    words = [sys.executable, "-m", "pyplay", "--executor", executor, "-f", "1000", *arguments]
    environment = os.environ | {"XDG_STATE_HOME": str(top)}
    began, memory = time.monotonic(), 0
    with subprocess.Popen(words, cwd=top, env=environment, stdout=subprocess.DEVNULL) as process:
        while not (ended := os.wait4(process.pid, os.WNOHANG if weigh else 0))[0]:
            memory = max(memory, memory_of(process.pid))
            time.sleep(0.1)
    if ended[1]:
        raise SystemExit("the run has failed")
    return Cost(time.monotonic() - began, ended[2].ru_utime + ended[2].ru_stime, memory)


def simulate(top: Path, executor: str, hosts: int, count: int) -> Cost:
    """Run `count` tasks on `hosts` simulated hosts."""
    (top / "hosts.ini").write_text(f"host[1:{hosts}].invalid\n")
    (top / "site.yml").write_text("- hosts: all\n  gather_facts: false\n  tasks:\n" + f"  - {SET_FACT}\n" * count)
    return measure(top, executor, "-i", "hosts.ini", "site.yml", weigh=True)


def simulated(cluster: LocalCluster, counts: list[int]) -> None:
    """Print the cost of a host's task, and of a round. Each is the difference between a short and a long playbook."""
    top, executors = cluster.directory, {"forked pool": "local", "cluster": cluster.url}
    for name in ("w1", "w2"):
        cluster.start_worker(name)
    cluster.wait_for_workers()
    for hosts, (name, executor) in product(counts, executors.items()):
        short, long = (simulate(top, executor, hosts, count) for count in (SHORT, LONG))
        each = Cost(*((more - less) / hosts / (LONG - SHORT) for less, more in zip(short, long, strict=True)))
        print(f"{name}, {hosts} hosts, each task: {each.cpu * 1e3:.3f} ms of CPU, {each.memory:.0f} bytes", flush=True)
    for name, executor in executors.items():
        short, long = (simulate(top, executor, 1, count) for count in (1, ROUNDS + 1))
        print(f"{name}: {short.wall:.2f} s for one task, {(long.wall - short.wall) / ROUNDS * 1e3:.2f} ms a round")


def far_port(port: int) -> int:
    """Return a port of loopback that leads to `port`, with `ROUND_TRIP` added."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        far = free.getsockname()[1]
    words = Path(__file__).with_name("delay.py"), far, port, ROUND_TRIP * 1000
    proxy = subprocess.Popen([sys.executable, *map(str, words)], stderr=subprocess.DEVNULL)
    atexit.register(proxy.kill)
    while proxy.poll() is None:
        with suppress(OSError), socket.create_connection(("127.0.0.1", far)):
            return far
        time.sleep(0.05)
    raise SystemExit("the proxy did not start")


def tasks_taken(cluster: LocalCluster) -> Counter[str]:
    """Return how many Celery tasks the one worker has taken, by name. Each is one round trip."""
    app = Server.of(cluster.url).celery()
    with connected(app) as connection:
        (report,) = app.control.inspect(timeout=10, limit=1, connection=connection).stats().values()
    return Counter(report["total"])


def on_fleet(cluster: LocalCluster, fleet: Path, workload: str, runs: int) -> None:
    """Print the medians of a workload on the lab's fleet, for hosts that need every change, and for converged ones."""
    near = ("-e", f"ansible_port={NEAR_PORT} ansible_ssh_extra_args='-o HostKeyAlias={{{{ inventory_hostname }}}}'")
    for distance, port, local in ("80 ms", far_port(cluster.port), ()), ("near", cluster.port, near):
        cluster.start_worker("w", PYPLAY_EXECUTOR=cluster.url_of("worker").replace(f":{cluster.port}?", f":{port}?"))
        cluster.wait_for_workers()
        costs: defaultdict[tuple[str, str], list[Cost]] = defaultdict(list)
        trips: dict[str, Counter[str]] = {}
        for _, (name, call) in product(
            range(runs), {"local": ("local", *local), "cluster": (cluster.url, *near)}.items()
        ):
            work = json.dumps({"work": f"/tmp/cluster/{os.urandom(4).hex()}/{{{{ inventory_hostname }}}}"})
            words = (*call, "-i", str(fleet), str(WORKLOADS / workload / "site.yml"), "-e", work)
            for state in "new", "converged":
                before = tasks_taken(cluster)
                costs[state, name].append(measure(cluster.directory, *words))
                trips[state] = tasks_taken(cluster) - before
        for (state, name), rows in sorted(costs.items()):
            wall, cpu, _ = map(statistics.median, zip(*rows, strict=True))
            counts = (
                f"; {trips[state].total()} round trips for {trips[state]['pyplay.round']} tasks"
                if name == "cluster"
                else ""
            )
            print(f"{distance}, {state}, {name}: {wall:.1f} s; the controller's CPU: {cpu:.1f} s{counts}", flush=True)
        cluster.kill_worker("w")


def main() -> None:
    """Print the figures."""
    parser = argparse.ArgumentParser(description="Measure a cluster.")
    parser.add_argument("--hosts", nargs="*", default=[1000, 10_000], type=int)
    parser.add_argument("--broker", default="redis", choices=("redis", "rabbitmq"))
    parser.add_argument("--fleet", type=Path)
    parser.add_argument("--workload", default="roles", choices=("roles", "w1"))
    parser.add_argument("--runs", default=3, type=int)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as top, local_cluster(Path(top), broker=options.broker) as cluster:
        if options.fleet:
            on_fleet(cluster, options.fleet.absolute(), options.workload, options.runs)
        else:
            simulated(cluster, options.hosts)
    print(f"load: {os.getloadavg()[0]:.1f}")


if __name__ == "__main__":
    main()
