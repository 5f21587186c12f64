"""Boot hosts with systemd-nspawn."""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay_lab.access import write_files
from pyplay_lab.hosts import BRIDGE, address, pythons
from pyplay_lab.network import banner, bridge_up, drop_bridge_if_unused
from pyplay_lab.system import HOSTS, LabError
from pyplay_lab.units import kill, leader, spawn

if TYPE_CHECKING:
    import subprocess

# The tmpfs takes what nspawn would leave under /run; exit code 133 is the guest's wish to reboot.
RUN_GUEST = """
mkdir -p /run/systemd/nspawn
mount -t tmpfs lab /run/systemd/nspawn
mount -t overlay lab -o "lowerdir=base,upperdir=$1/upper,workdir=$1/work" "$1/root"
shift
code=133
while [ $code = 133 ]; do code=0; "$@" || code=$?; done
exit $code
"""


def nspawn(name: str, *options: str) -> list[str]:
    argv = ["systemd-nspawn", "--quiet", "--keep-unit", "--register=no", f"--machine={name}",
            f"--directory=hosts/{name}/root", "--resolv-conf=off", "--timezone=off", "--link-journal=no"]  # fmt: skip
    if versions := pythons():
        argv.append(f"--bind-ro={versions}:/opt/pythons")
    return argv + list(options)


def boot(name: str) -> subprocess.Popen[bytes]:
    guest = nspawn(name, f"--network-bridge={BRIDGE}", "--boot")
    return spawn(name, RUN_GUEST, f"hosts/{name}", *guest, log=HOSTS / name / "console.log")


def ready(name: str) -> bool:
    """Whether sshd greets, and PAM no longer turns ordinary users away (/run/nologin)."""
    guest_run = Path(f"/proc/{leader(name)}/root/run")
    return (guest_run / "sshd.pid").exists() and not (guest_run / "nologin").exists() and banner(address(name), 22)


def failure(name: str, what: str) -> LabError:
    log = (HOSTS / name / "console.log").read_text(errors="replace")
    lines = [s for s in re.sub(r"\x1b\[[0-9;]*[A-Za-z]", "", log).splitlines() if s.strip()]
    return LabError(f"{name} {what}: {lines[-1].strip() if lines else 'it said nothing'}")


def boot_all(wanted: list[str]) -> None:
    """Boot the hosts in parallel and wait for each; on any failure power off all of them."""
    bridge_up()
    write_files()
    deadline = time.monotonic() + 60 + 15 * len(wanted)
    guests: dict[str, subprocess.Popen[bytes]] = {}
    try:
        for name in wanted:
            kill(name)
            guests[name] = boot(name)
        waiting = list(guests)
        while waiting:
            for name in waiting:
                if guests[name].poll() is not None:
                    raise failure(name, "ended while booting")
            if time.monotonic() > deadline:
                raise failure(waiting[0], "does not answer on port 22")
            waiting = [name for name in waiting if not ready(name)]
            time.sleep(0.2)
    except BaseException:
        for name in guests:
            kill(name)
        drop_bridge_if_unused()
        raise
