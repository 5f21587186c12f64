"""The command line of each contestant. `programs` is the directory in which a rival is installed."""

from __future__ import annotations

import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sshd import Hosts

HERE = Path(__file__).parent
RESULT = "ok|changed|skipping|failed|fatal"
"""The prefixes of ansible-playbook's result lines."""


@dataclass(frozen=True)
class Call:
    """A command line, its extra environment variables, and the prefix of its first result line."""

    command: list[str]
    environment: dict[str, str] = field(default_factory=dict)
    first: str = RESULT


def pyplay(playbook: Path, inventory: Path, forks: int, *words: str) -> Call:
    """Return the call of pyplay."""
    command = [sys.executable, "-m", "pyplay", "-f", str(forks), "-i", str(inventory), *words, str(playbook)]
    return Call(command)


def with_ledger(ledger: Path, *arguments: str) -> Call:
    """Return a call of pyplay with a key and the ledger file `ledger`."""
    environment = {"PYPLAY_KEY": "benchmark" * 4, "PYPLAY_LEDGER_URL": str(ledger)}
    return Call([sys.executable, "-m", "pyplay", *arguments], environment)


def baseline(python: Path, call: Call) -> Call:
    """Return a `call` of pyplay for the release that is installed beside `python`. It gets a ledger of its own."""
    ledger = {name: f"{value}.baseline" for name, value in call.environment.items() if name == "PYPLAY_LEDGER_URL"}
    return Call([str(python), *call.command[1:]], call.environment | ledger, call.first)


def ansible(programs: Path, playbook: Path, inventory: Path, forks: int, *words: str) -> Call:
    """Return the call of ansible-core with pipelining."""
    command = [f"{programs}/ansible-playbook", "-f", str(forks), "-i", str(inventory), *words, str(playbook)]
    return Call(command, {"ANSIBLE_PIPELINING": "1", "ANSIBLE_HOST_KEY_CHECKING": "1"})


def mitogen(programs: Path, playbook: Path, inventory: Path, forks: int, *words: str) -> Call:
    """Return the call of ansible-core with Mitogen's strategy."""
    strategies = next(programs.parent.glob("lib/python3*/site-packages/ansible_mitogen/plugins/strategy"))
    base = ansible(programs, playbook, inventory, forks, *words)
    strategy = {"ANSIBLE_STRATEGY": "mitogen_linear", "ANSIBLE_STRATEGY_PLUGINS": str(strategies)}
    return Call(base.command, {**base.environment, **strategy})


def ansible_rs(programs: Path, playbook: Path, inventory: Path, forks: int, *words: str) -> Call:
    """Return the call of ansible-core-rs. It ignores a group's connection variables, so each host gets a copy."""
    hosts, variables = inventory.read_text().split("\n\n", 1)
    shared = " ".join(line for line in variables.splitlines()[1:] if " " not in line)
    own = inventory.with_stem(f"{inventory.stem}-rs")
    own.write_text("".join(f"{line} {shared}\n" for line in hosts.splitlines()))
    base = ansible(programs, playbook, own, forks, *words)
    return Call([f"{programs}/ansible", "playbook", *base.command[1:]], {"ANSIBLE_PIPELINING": "1"})


def pyinfra(programs: Path, deploy: Path, hosts: Hosts, count: int, *, far: bool = False) -> Call:
    """Return the call of pyinfra; its inventory is written beside the hosts'."""
    names = [f"bench{n:04}" for n in range(count)]
    entries = [
        (name, {"ssh_hostname": address, "work": str(hosts.work / name)})
        for name, address in zip(names, hosts.addresses, strict=False)
    ]
    common = {"ssh_port": hosts.far_port if far else hosts.port, "ssh_user": hosts.user, "ssh_key": str(hosts.key)}
    common["big"] = str(hosts.inventory.with_name("big.bin"))
    common["ssh_known_hosts_file"] = str(hosts.known_hosts)
    inventory = hosts.inventory.parent / f"pyinfra_inventory{count}{'far' * far}.py"
    inventory.write_text(f"hosts = ({entries!r}, {common!r})\n")
    return Call([f"{programs}/pyinfra", "-y", str(inventory), str(deploy)], first="    .*(Success|No changes)")


def floor(inventory: Path, workload: str) -> Call:
    """Return the call of the floor program."""
    return Call([sys.executable, str(HERE / "floor.py"), str(inventory), workload])


def rsync(source: Path, hosts: Hosts) -> Call:
    """Return the call of rsync that copies the directory `source` to the first host, comparing checksums."""
    ssh = f"ssh -F /dev/null -p {hosts.port} -i {hosts.key} -o UserKnownHostsFile={hosts.known_hosts}"
    target = f"{hosts.user}@{hosts.addresses[0]}:{hosts.work / 'bench0000'}"
    return Call(["rsync", "-rc", "--mkpath", "-e", ssh, str(source), f"{target}/"])


def version_of(program: Path, *words: str) -> str:
    """Return the first line of a program's version output."""
    done = subprocess.run([str(program), *words], capture_output=True, text=True, check=True)
    return done.stdout.splitlines()[0].strip()
