"""What a network device costs the controller, for pyplay, ansible-core, and Nornir with Netmiko. Linux only.

    python benchmarks/network.py [--devices 10 200] [--core BIN_DIRECTORY] [--nornir PYTHON]

ANSIBLE_COLLECTIONS_PATH must lead to cisco.ios. The devices are the stand-ins of examples/network.
Each tool logs in, enables, and then in turn shows the version and sets a new line of configuration.
The CPU for a task is the difference between a long and a short run.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

HERE = Path(__file__).resolve().parent
FIRST_PORT, SHORT = 16500, 2
NORNIR = """
import sys
from nornir.core import Nornir
from nornir.core.inventory import ConnectionOptions, Defaults, Groups, Host, Hosts, Inventory
from nornir.core.plugins.connections import ConnectionPluginRegister
from nornir.plugins.runners import ThreadedRunner
from nornir_netmiko import netmiko_send_command, netmiko_send_config

first_port, count, tasks, mark = map(int, sys.argv[1:])
ConnectionPluginRegister.auto_register()
limits = dict.fromkeys(("conn_timeout", "auth_timeout", "banner_timeout", "read_timeout_override"), 600)
options = {"netmiko": ConnectionOptions(extras={"secret": "example-enable", **limits})}
login = dict(hostname="127.0.0.1", username="admin", password="example-login", platform="cisco_ios")
hosts = Hosts({str(n): Host(str(n), port=first_port + n, connection_options=options, **login) for n in range(count)})
nornir = Nornir(Inventory(hosts, Groups(), Defaults()), runner=ThreadedRunner(count))
for n in range(tasks // 2):
    nornir.run(netmiko_send_command, command_string="show version", enable=True, raise_on_error=True)
    nornir.run(netmiko_send_config, config_commands=[f"logging host h{mark}-{n}"], raise_on_error=True)
nornir.close_connections()
"""


def write_project(directory: Path, count: int, tasks: int, mark: int) -> None:
    """Write an inventory of `count` devices, and a playbook whose lines of configuration contain `mark`."""
    variables = {
        "connection": "ansible.netcommon.network_cli",
        "network_os": "cisco.ios.ios",
        "host": "127.0.0.1",
        "user": "admin",
        "password": "example-login",
        "host_key_checking": False,
        "command_timeout": 600,
        "become": True,
        "become_method": "enable",
        "become_password": "example-enable",
        "connect_timeout": 600,
        "ssh_common_args": "-o UserKnownHostsFile=/dev/null",
    }
    hosts = {f"sw{number}": {"ansible_port": FIRST_PORT + number} for number in range(count)}
    group = {"hosts": hosts, "vars": {f"ansible_{name}": value for name, value in variables.items()}}
    steps = []
    for number in range(tasks // 2):
        steps.append({"cisco.ios.ios_command": {"commands": ["show version"]}})
        steps.append({"cisco.ios.ios_config": {"lines": [f"logging host h{mark}-{number}"]}})
    (directory / "hosts.json").write_text(json.dumps({"all": group}))
    (directory / "site.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": steps}]))


def memory_below(pid: int) -> float:
    """Return the proportional set size of the descendants of `pid`, in MB."""
    total = 0.0
    for children in Path(f"/proc/{pid}/task").glob("*/children"):
        with suppress(OSError, IndexError):
            for child in children.read_text().split():
                own = int(Path(f"/proc/{child}/smaps_rollup").read_text().split("Pss:")[1].split()[0])
                total += own / 1024 + memory_below(int(child))
    return total


def measure(command: list[str], directory: Path) -> dict[str, float]:
    """Return the `wall`, `cpu` and `memory` of a command and all that it starts. Raises SystemExit if it fails."""
    figures, log, memory = directory / "figures.json", directory / "log", 0.0
    words = [sys.executable, HERE / "tree.py", figures, "PLAY", *command]
    environment = os.environ | {"XDG_STATE_HOME": str(directory), "ANSIBLE_HOME": str(directory)}
    with (
        log.open("w") as output,
        subprocess.Popen(words, cwd=directory, env=environment, stdout=output, stderr=output) as process,
    ):
        while process.poll() is None:
            memory = max(memory, memory_below(process.pid))
            time.sleep(0.25)
    if process.returncode:
        raise SystemExit(log.read_text()[-3000:])
    return json.loads(figures.read_text()) | {"memory": memory}


def main() -> None:
    """Print a row for each number of devices and tool."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--devices", type=int, nargs="+", default=[10, 200])
    parser.add_argument("--tasks", type=int, default=10, help="of the long run")
    parser.add_argument("--core", type=Path, help="the directory of an ansible-playbook that has paramiko")
    parser.add_argument("--nornir", help="a Python that has nornir-netmiko")
    options = parser.parse_args()
    playbook = ["-i", "hosts.json", "site.yml"]
    tools = {
        "pyplay": [str(Path(sys.executable).with_name("pyplay")), *playbook],
        "ansible-core": options.core and [str(options.core / "ansible-playbook"), *playbook, "--forks", "20"],
        "Nornir": options.nornir and [options.nornir, "-c", NORNIR],
    }
    serve = [sys.executable, HERE.parent / "examples/network/switches.py", str(max(options.devices)), str(FIRST_PORT)]
    print("| devices | tool | wall s | CPU s | CPU ms for a task and device | peak MB |\n|---|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as top, subprocess.Popen(serve, stdout=subprocess.PIPE) as switches:
        try:
            if not switches.stdout.readline():
                raise SystemExit(1)
            for count in options.devices:
                for name, command in ((name, command) for name, command in tools.items() if command):
                    short, long = (_run(command, Path(top), count, tasks) for tasks in (SHORT, options.tasks))
                    each = (long["cpu"] - short["cpu"]) / (options.tasks - SHORT) / count * 1000
                    cells = f"{long['wall']:.1f} | {long['cpu']:.1f} | {each:.0f} | {long['memory']:.0f}"
                    print(f"| {count} | {name} | {cells} |", flush=True)
        finally:
            switches.terminate()


def _run(command: list[str], directory: Path, count: int, tasks: int) -> dict[str, float]:
    mark = time.monotonic_ns()
    write_project(directory, count, tasks, mark)
    numbers = map(str, (FIRST_PORT, count, tasks, mark)) if NORNIR in command else ()
    return measure([*command, *numbers], directory)


if __name__ == "__main__":
    main()
