"""Real hosts through a real cluster: from a controller that cannot reach them, across a restart of the broker, and the loss of a worker."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import urllib.request
from collections import Counter
from contextlib import contextmanager

import pytest
from clusters import EXAMPLES, cluster_with
from waiting import PATIENCE, wait_until

pytestmark = [pytest.mark.lab, pytest.mark.full]
SERVER, CONTROLLER = "198.19.255.1", "198.19.255.2"


@contextmanager
def isolated_network():
    """Yield the prefix for a command that can reach nothing but this machine's address SERVER."""
    name = f"pyplay{os.getpid()}"
    subprocess.run(["ip", "netns", "add", name], check=True)
    try:
        for line in (
            f"link add {name} type veth peer name eth0 netns {name}",
            f"address add {SERVER}/30 dev {name}",
            f"link set {name} up",
            f"-n {name} address add {CONTROLLER}/30 dev eth0",
            f"-n {name} link set eth0 up",
        ):
            subprocess.run(["ip", *line.split()], check=True)
        yield ["ip", "netns", "exec", name]
    finally:
        subprocess.run(["ip", "link", "delete", name], check=False)
        subprocess.run(["ip", "netns", "delete", name], check=True)


def test_a_worker_reaches_hosts_that_the_controller_cannot(lab):
    inventory = lab.inventory(hosts="h1 h2", extra="pyplay_zone=lab")
    source = lab.write("note.j2", f"{{{{ inventory_hostname }}}} {os.getpid()}")
    words = ("adhoc", "all", "-i", inventory, "-b", "-m", "template", "-a", f"src={source} dest=/run/through-a-worker")
    with isolated_network() as inside, cluster_with(lab.directory, SERVER, w1="lab") as cluster:
        direct, through = (
            subprocess.run(
                [*inside, *lab.command_line(*words, "--executor", executor)],
                env=lab.environment(), stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
            )
            for executor in ("local", cluster.url)
        )  # fmt: skip
    assert direct.stdout.count("UNREACHABLE") == 2
    assert through.returncode == 0, through.stdout + through.stderr
    assert lab.exec("h2", "cat /run/through-a-worker") == f"h2 {os.getpid()}"


@pytest.mark.parametrize("broker", ["redis", pytest.param("rabbitmq", marks=pytest.mark.heavy)])
def test_nginx_converges_while_the_broker_restarts_and_each_task_runs_once(lab, broker):
    lab("reset", "h1", "h2")
    shutil.copytree(EXAMPLES / "nginx", lab.directory / "nginx")
    inventory = lab.inventory(hosts="h1 h2", extra="[web]\nh1\nh2\n")
    with cluster_with(lab.directory, broker=broker, w1="default", w2="default") as cluster:
        site = ("--executor", cluster.url, "-i", inventory, "nginx/site.yml")
        with lab.start(*site, quiet=False, PYPLAY_EXECUTOR_TIMEOUT="120") as first:
            assert wait_until(lambda: "apt-get" in lab.exec("h1", "ps -eo args"))
            cluster.kill_server()
            cluster.start_server()
            printed = first.communicate()[0]
        assert first.returncode == 0, printed
        for host in "h1", "h2":
            calls = Counter(
                re.findall(r"ansible-(\w+)\[\d+\]: Invoked", lab.exec(host, "journalctl --sync; journalctl"))
            )
            assert calls == {"apt": 1, "copy": 2, "file": 2, "setup": 2, "systemd_service": 2}
        again = lab.pyplay(*site)
    assert {host: counts["changed"] for host, counts in again.recap.items()} == {"h1": 0, "h2": 0}


def test_nginx_converges_after_the_loss_of_a_worker(lab):
    lab("reset", "h1", "h2")
    shutil.copytree(EXAMPLES / "nginx", lab.directory / "nginx")
    with cluster_with(lab.directory, w1="default", w2="default") as cluster:
        inventory = lab.inventory(hosts="h1 h2", extra="[web]\nh1\nh2\n")
        site = ("--executor", cluster.url, "-i", inventory, "nginx/site.yml")
        with lab.start(*site, quiet=False) as first:
            assert wait_until(lambda: "apt-get" in lab.exec("h1", "ps -eo args"))
            cluster.kill_worker("w1")
            printed = first.communicate()[0]
        assert first.returncode == 4, printed
        assert "outcome unknown; lost the worker w1@local" in printed

        resumed = lab.pyplay("resume", "--auto-approve")
        assert (resumed.code, list(resumed.recap)) == (0, ["h1"]), resumed.out + resumed.err
        again = lab.pyplay(*site)
    assert {host: counts["changed"] for host, counts in again.recap.items()} == {"h1": 0, "h2": 0}
    for host in "h1", "h2":
        with urllib.request.urlopen(f"http://{lab.address(host)}/", timeout=PATIENCE) as answer:
            assert f"This is {host}." in answer.read().decode()
