"""A real cluster for tests, whose workers share neither files nor environment with the controller."""

from __future__ import annotations

import shutil
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from functools import cache
from pathlib import Path

import pytest
from starts import PYPLAY

EXAMPLES = Path(__file__).parents[2] / "examples"
_NAMESPACE = ("unshare", "--user", "--map-root-user", "--mount")


@cache
def _has_namespaces() -> bool:
    return bool(shutil.which("unshare")) and not subprocess.run([*_NAMESPACE, "true"], check=False).returncode


def start_worker(cluster, name, hidden, *options, prefix=(), inside=(), **environment):
    """Start a worker that cannot see the directory `hidden`, if this system can arrange that."""
    script = 'mount -t tmpfs none "$0" && exec "$@"'
    hiding = (*_NAMESPACE, "sh", "-c", script, str(hidden)) if _has_namespaces() else ()
    own = {"HOME": str(cluster.directory), "TZ": "XXX-7", "SIDE": name, "SSH_AUTH_SOCK": ""}
    cluster.start_worker(name, *options, prefix=(*prefix, *hiding, *inside), **own | environment)


@contextmanager
def cluster_with(hidden, address="127.0.0.1", broker="redis", **workers):
    """Yield a `LocalCluster`. `workers` are their zones, by name."""
    pytest.importorskip("celery", reason="the extra `cluster`, for Redis, is not installed")
    from local_cluster import local_cluster, rabbitmq_program  # noqa: PLC0415  # needs the extra

    if not (shutil.which("redis-server") if broker == "redis" else rabbitmq_program()):
        pytest.skip(f"{'Redis' if broker == 'redis' else 'RabbitMQ'} is not installed")
    with tempfile.TemporaryDirectory() as top, local_cluster(Path(top), address=address, broker=broker) as cluster:
        for name, zones in workers.items():
            start_worker(cluster, name, hidden, "--queues", zones)
        if workers:
            cluster.wait_for_workers()
        yield cluster


@contextmanager
def ssh_hosts(directory, count):
    """Yield the inventory of throw-away SSH hosts called demo1, demo2 and so on."""
    words = [EXAMPLES / "embedded_hosts.py", "--hosts", str(count), "--dir", directory, "--until-eof"]
    with subprocess.Popen([sys.executable, *words], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as hosts:
        assert hosts.stdout.readline().strip() == "ready"
        yield directory / "inventory.ini"


@contextmanager
def far_zone(cluster, hidden):
    """Yield the inventory of the host demo1, in the zone `far`. It is alone with its worker, in a network of their own.

    Neither sees the directory `hidden`. The inventory's directory has the host's home, `hosts/demo1`.
    """
    if not _has_namespaces():
        pytest.skip("this system has no user namespaces")
    directory = Path(tempfile.mkdtemp(dir=cluster.directory))
    gate = [sys.executable, Path(__file__).with_name("zone_gate.py"), directory, str(cluster.port)]
    try:
        start_worker(cluster, "far", hidden, "--queues", "far", inside=("unshare", "--net", *gate, "inside"))
        with subprocess.Popen([*gate, "outside"], stdin=subprocess.PIPE):
            cluster.wait_for_workers()
            with (directory / "inventory.ini").open("a") as inventory:
                inventory.write("\n[all:vars]\npyplay_zone=far\n")
            yield directory / "inventory.ini"
    finally:
        cluster.kill_worker("far")


def redis_client(cluster):
    """Return a client of the cluster's Redis."""
    import redis  # noqa: PLC0415  # needs the extra

    names = {"ssl_ca_certs": "ca.pem", "ssl_certfile": "controller.pem", "ssl_keyfile": "controller.key"}
    files = {name: str(cluster.directory / file) for name, file in names.items()}
    return redis.Redis(cluster.address, cluster.port, ssl=True, protocol=2, **files)


def play(*tasks, hosts="demo", **keywords):
    """Return the text of a playbook."""
    return str([{"hosts": hosts, "gather_facts": False, "tasks": list(tasks), **keywords}])


@contextmanager
def running(run, *words):
    """Start a run in the background, and yield it."""
    options = {"cwd": run.root, "env": run.environ, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen([*PYPLAY, *words], stdin=subprocess.DEVNULL, text=True, **options) as process:
        try:
            yield process
        finally:
            process.kill()


def is_running(pid_file) -> bool:
    """Whether the process whose pid is in `pid_file` runs."""
    status = subprocess.run(["ps", "-o", "stat=", "-p", pid_file.read_text().strip()], capture_output=True, check=False)
    return status.stdout[:1] not in (b"", b"Z")
