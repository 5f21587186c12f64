"""The *fleet*: many loopback addresses of one sshd, for tests of scale."""

from __future__ import annotations

import socket
import sys
import time
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay_lab.access import write_files
from pyplay_lab.boot import RUN_GUEST, failure, nspawn
from pyplay_lab.hosts import FLEET_PORT, PROXY_PORT, define
from pyplay_lab.image import require_image
from pyplay_lab.network import banner
from pyplay_lab.system import FLEET, HOSTS, LAB_DIR, PROXY, LabError, discard, write
from pyplay_lab.units import kill, pids, spawn

if TYPE_CHECKING:
    import argparse

FLEET_SSHD = f"""
Port {FLEET_PORT}
AddressFamily inet
AllowUsers root@127.*
PermitRootLogin prohibit-password
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM no
UseDNS no
PrintMotd no
MaxStartups 10000
MaxSessions 1000
AcceptEnv LANG LC_*
Subsystem sftp /usr/lib/openssh/sftp-server
"""


def cmd_fleet(args: argparse.Namespace) -> None:
    if args.count == "down":
        kill(PROXY)
        kill(FLEET)
        discard(HOSTS / FLEET)
        (LAB_DIR / "fleet.size").unlink(missing_ok=True)
        if LAB_DIR.is_dir():
            write_files()
        return
    require_image()
    if not args.count.isdigit() or not 1 <= int(args.count) <= 9999:
        raise LabError(f"fleet {args.count}: give a number in 1..9999, or 'down'")
    try:
        if not pids(FLEET):
            define(FLEET, None, {"etc/ssh/fleet_config": FLEET_SSHD})
            server = ["/bin/sh", "-c", "mkdir -p /run/sshd; exec /usr/sbin/sshd -D -e -f /etc/ssh/fleet_config"]
            guest = nspawn(FLEET, "--as-pid2", *server)
            serve(FLEET, FLEET_PORT, RUN_GUEST, f"hosts/{FLEET}", *guest)
        kill(PROXY)
        if args.rtt:
            me = [sys.executable, str(Path(__file__).resolve().parents[1] / "lab"), "_proxy", str(args.rtt)]
            serve(PROXY, PROXY_PORT, 'exec "$@"', *me)
    except BaseException:
        kill(PROXY)
        kill(FLEET)
        raise
    write(LAB_DIR / "fleet.size", f"{args.count} {PROXY_PORT if args.rtt else FLEET_PORT}\n")
    write_files()
    print(f"{args.count} fleet hosts up, {args.rtt:g} ms added round trip; inventory: {LAB_DIR}/fleet.ini")


def serve(unit: str, port: int, script: str, *argv: str) -> None:
    """Start a unit of the fleet and wait until an SSH server greets on its port."""
    try:
        socket.create_server(("", port)).close()
    except OSError:
        raise LabError(f"port {port} is taken; see: ss -ltnp sport = {port}") from None
    process = spawn(unit, script, *argv, log=HOSTS / FLEET / "console.log")
    deadline = time.monotonic() + 30
    while not banner("127.1.0.1", port):
        if process.poll() is not None or time.monotonic() > deadline:
            raise failure(FLEET, f"gives no SSH server on port {port}")
        time.sleep(0.1)
