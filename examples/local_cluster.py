"""A throw-away cluster for demonstrations and tests: a broker and Celery workers on loopback, with new certificates.

    python examples/local_cluster.py [--dir .demo/cluster] [--workers 2] [--broker rabbitmq]

Prints the URL for `--executor`, and runs until Ctrl-C. It needs the extra `cluster`, and `redis-server` or
`rabbitmq-server`. The certificates and the logs are in the directory.
"""

from __future__ import annotations

import argparse
import datetime as dt
import ipaddress
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import urlencode

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.executor.cluster.nodes import find_nodes
from pyplay.executor.cluster.server import Server

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Sequence

START_SECONDS = 120
RABBITMQ_CONF = """
listeners.tcp = none
listeners.ssl.default = {address}:{port}
ssl_options.cacertfile = {directory}/ca.pem
ssl_options.certfile = {directory}/server.pem
ssl_options.keyfile = {directory}/server.key
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = true
loopback_users = none
log.console = true
log.file = false
"""


def write_certificates(directory: Path, address: str) -> None:
    """Write `ca.pem`, and a certificate and key for the server at `address`, the workers and the controller."""
    authority, now = ec.generate_private_key(ec.SECP256R1()), dt.datetime.now(dt.UTC)
    for name in ("ca", "server", "worker", "controller"):
        key = authority if name == "ca" else ec.generate_private_key(ec.SECP256R1())
        usages = [True, False, False, False, False, name == "ca", False, False, False]  # signing data, and certificates
        builder = (
            x509.CertificateBuilder(
                x509.Name.from_rfc4514_string("CN=ca"),
                x509.Name.from_rfc4514_string(f"CN={name}"),
                key.public_key(),
                x509.random_serial_number(),
                now - dt.timedelta(hours=1),
                now + dt.timedelta(days=1),
            )
            .add_extension(x509.BasicConstraints(ca=name == "ca", path_length=None), critical=True)
            .add_extension(x509.KeyUsage(*usages), critical=True)
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
            .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(authority.public_key()), critical=False)
        )
        if name == "server":
            names = x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(address))])
            builder = builder.add_extension(names, critical=False)
        pem = serialization.Encoding.PEM
        (directory / f"{name}.pem").write_bytes(builder.sign(authority, hashes.SHA256()).public_bytes(pem))
        if name != "ca":
            (directory / f"{name}.key").touch(0o600)
            (directory / f"{name}.key").write_bytes(
                key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
            )


class LocalCluster:
    """Starts and stops the processes. The server listens on a free port of `address`."""

    def __init__(self, directory: Path, address: str = "127.0.0.1", broker: str = "redis") -> None:
        self.directory, self.address, self.broker = directory.absolute(), address, broker
        self.directory.mkdir(parents=True, exist_ok=True)
        write_certificates(self.directory, address)
        self.port = _free_port(address)
        self.url = self.url_of("controller")
        self.servers: dict[str, subprocess.Popen[bytes]] = {}
        self.workers: dict[str, subprocess.Popen[bytes]] = {}

    def url_of(self, side: str) -> str:
        """Return the URL with the certificate of `side`: `controller` or `worker`."""
        names = {"ssl_ca_certs": "ca.pem", "ssl_certfile": f"{side}.pem", "ssl_keyfile": f"{side}.key"}
        query = urlencode({name: self.directory / file for name, file in names.items()}, safe="/")
        return f"{'rediss' if self.broker == 'redis' else 'amqps'}://{self.address}:{self.port}?{query}"

    def start_server(self, *more: str) -> None:
        """Start the broker, and wait until it listens. `more` are options of Redis, or lines of rabbitmq.conf."""
        (self._start_redis if self.broker == "redis" else self._start_rabbitmq)(more)
        self._wait(self.servers, lambda: _listens(self.address, self.port))

    def _start_redis(self, more: Sequence[str]) -> None:
        if not shutil.which("redis-server"):
            raise SystemExit("redis-server is not installed: apt install redis-server, or brew install redis")
        words = [
            *("redis-server", "--bind", self.address, "--port", "0", "--tls-port", str(self.port)),
            *("--tls-auth-clients", "yes", "--tls-ca-cert-file", "ca.pem", "--protected-mode", "no"),
            *("--tls-cert-file", "server.pem", "--tls-key-file", "server.key", "--save", "", *more),
        ]
        self.servers["server"] = self._start("server", words, {})

    def _start_rabbitmq(self, more: Sequence[str]) -> None:
        """Erlang's port mapper and distribution port are private, and on loopback."""
        if not (program := rabbitmq_program()):
            raise SystemExit("rabbitmq-server is not installed: apt install rabbitmq-server, or brew install rabbitmq")
        top, mapper = self.directory / "rabbitmq", _free_port("127.0.0.1")
        top.mkdir(exist_ok=True)
        lines = RABBITMQ_CONF.format(address=self.address, port=self.port, directory=self.directory).splitlines()
        by_key = {line.partition(" ")[0]: f"{line}\n" for line in (*lines, *more)}
        (top / "rabbitmq.conf").write_text("".join(by_key.values()))
        self.servers["epmd"] = self._start("epmd", ["epmd", "-address", "127.0.0.1", "-port", str(mapper)], {})
        self._wait(self.servers, lambda: _listens("127.0.0.1", mapper))
        erlang = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1} +sbwt none +sbwtdcpu none +sbwtdio none"
        environment = {
            "HOME": str(top),
            "PATH": f"{os.path.dirname(program)}:{os.environ.get('PATH', '')}",  # the Erlang installed with it, if any
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_EPMD_PORT": str(mapper),
            "RABBITMQ_NODENAME": "pyplay@localhost",
            "RABBITMQ_DIST_PORT": str(_free_port("127.0.0.1")),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": erlang,
            "RABBITMQ_CONF_ENV_FILE": str(top / "rabbitmq-env.conf"),
            "RABBITMQ_CONFIG_FILE": str(top / "rabbitmq.conf"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(top / "enabled_plugins"),
            "RABBITMQ_MNESIA_BASE": str(top),
            "RABBITMQ_LOG_BASE": str(top),
        }
        self.servers["server"] = self._start("server", [program], environment)

    def start_worker(self, name: str, *more: str, prefix: Sequence[str] = (), **environment: str) -> None:
        """Start a worker with `more` options, through the command `prefix`."""
        words = [*prefix, sys.executable, "-m", "celery", "-A", "pyplay.executor.cluster.app", "worker"]
        own = {"PYPLAY_EXECUTOR": self.url_of("worker"), "PYPLAY_WORKER_FILES": str(self.directory)}
        options = ["--hostname", f"{name}@local", "--concurrency", "1", "--loglevel", "info", *more]
        self.workers[name] = self._start(name, [*words, *options], own | environment)

    def wait_for_workers(self) -> None:
        """Wait until all workers answer."""

        def all_answer() -> bool:
            with suppress(OptionsError):
                return len(find_nodes(Server.of(self.url), lambda _: None)) >= len(self.workers)
            return False

        self._wait(self.workers, all_answer)

    def kill_worker(self, name: str) -> None:
        """Kill a worker and all of its processes, as a power cut would."""
        _kill(self.workers.pop(name))

    def kill_server(self) -> None:
        """Kill the broker."""
        while self.servers:
            _kill(self.servers.popitem()[1])
        deadline = time.monotonic() + START_SECONDS  # RabbitMQ is a child of the script that was waited for
        while _listens(self.address, self.port) and time.monotonic() < deadline:
            time.sleep(0.05)

    def close(self) -> None:
        """Kill everything."""
        for name in list(self.workers):
            self.kill_worker(name)
        self.kill_server()

    def _start(self, name: str, words: Sequence[str], environment: dict[str, str]) -> subprocess.Popen[bytes]:
        with (self.directory / f"{name}.log").open("ab") as log:
            return subprocess.Popen(
                words,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                cwd=self.directory,
                env=os.environ | environment,
                start_new_session=True,
            )

    def _wait(self, processes: dict[str, subprocess.Popen[bytes]], is_ready: Callable[[], bool]) -> None:
        deadline = time.monotonic() + START_SECONDS
        while not is_ready():
            for name, process in processes.items():
                if process.poll() is not None or time.monotonic() > deadline:
                    raise SystemExit(f"{name} did not start:\n{(self.directory / f'{name}.log').read_text()}")
            time.sleep(0.1)


def rabbitmq_program() -> str | None:
    """Return RabbitMQ's own start script. The one that Debian puts on the PATH would switch to another user."""
    return shutil.which("rabbitmq-server", path=f"/usr/lib/rabbitmq/bin:{os.environ.get('PATH', '')}")


def _free_port(address: str) -> int:
    with socket.create_server((address, 0)) as probe:
        return probe.getsockname()[1]


def _listens(address: str, port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((address, port)) == 0


def _kill(process: subprocess.Popen[bytes]) -> None:
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


@contextmanager
def local_cluster(
    directory: Path, workers: int = 0, address: str = "127.0.0.1", broker: str = "redis"
) -> Generator[LocalCluster]:
    """Run a cluster during the block. Its `workers` are called w1, w2 and so on."""
    cluster = LocalCluster(directory, address, broker)
    try:
        cluster.start_server()
        for number in range(1, workers + 1):
            cluster.start_worker(f"w{number}")
        if workers:
            cluster.wait_for_workers()
        yield cluster
    finally:
        cluster.close()


def main() -> None:
    """Run a cluster until Ctrl-C."""
    parser = argparse.ArgumentParser(description="Run a throw-away cluster on loopback.")
    parser.add_argument("--dir", default=".demo/cluster", type=Path)
    parser.add_argument("--workers", default=2, type=int)
    parser.add_argument("--broker", default="redis", choices=("redis", "rabbitmq"))
    options = parser.parse_args()
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    with suppress(KeyboardInterrupt), local_cluster(options.dir, options.workers, broker=options.broker) as cluster:
        print(f"export PYPLAY_EXECUTOR='{cluster.url}'")
        for name, process in cluster.workers.items():
            print(f"# {name} has the pid {process.pid}", flush=True)
        while True:
            signal.pause()


if __name__ == "__main__":
    main()
