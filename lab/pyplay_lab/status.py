"""Show the state of the hosts."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay_lab.hosts import address, fleet_hosts, names
from pyplay_lab.network import banner
from pyplay_lab.system import FLEET, LAB_DIR
from pyplay_lab.units import freezer, leader, pids

if TYPE_CHECKING:
    import argparse
    from collections.abc import Iterable


def cmd_status(_args: argparse.Namespace) -> None:
    show(names())
    if fleet := fleet_hosts():
        port = (LAB_DIR / "fleet.size").read_text().split()[1]
        print(f"fleet: {len(fleet)} hosts on port {port}, {'up' if pids(FLEET) else 'off'}")


def state(name: str) -> str:
    pid = leader(name)
    if pid is None:
        return "off"
    switch, _, thaw = freezer(name)
    if switch.read_text().strip() != thaw:
        return "frozen"
    flags = Path("/sys/class/net", f"vb-{name}", "flags")
    if flags.exists() and not int(flags.read_text(), 16) & 1:
        return "cut"
    return "up" if banner(address(name), 22) else "no sshd"


def memory(name: str) -> int:
    """Proportional resident memory of the host's processes, in MiB."""
    total = 0
    for pid in pids(name):
        with contextlib.suppress(OSError):
            match = re.search(r"^Pss:\s+(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text(), re.MULTILINE)
            total += int(match[1]) if match else 0
    return total // 1024


def show(hosts: Iterable[str]) -> None:
    rows = [("HOST", "ADDRESS", "STATE", "PID", "MEMORY")]
    rows += [(n, address(n), state(n), str(leader(n) or "-"), f"{memory(n)} MiB") for n in hosts]
    for row in rows:
        print("{:<12} {:<15} {:<8} {:>8} {:>9}".format(*row))
