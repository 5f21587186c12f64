"""The bridge that joins the hosts to this machine."""

from __future__ import annotations

import contextlib
import socket
from pathlib import Path

from pyplay_lab.hosts import BRIDGE, SUBNET
from pyplay_lab.system import LAB_DIR, LabError, run


def bridge_up() -> None:
    alias = Path("/sys/class/net", BRIDGE, "ifalias")
    if alias.exists() and alias.read_text().strip() != str(LAB_DIR):
        drop_bridge_if_unused()  # it outlives a lab whose hosts were killed
    if not alias.exists():
        run("ip", "link", "add", BRIDGE, "type", "bridge", "forward_delay", "0")
        run("ip", "link", "set", BRIDGE, "alias", str(LAB_DIR))
        run("ip", "address", "add", f"{SUBNET}.1/24", "dev", BRIDGE)
        for setting, value in (("ipv4/conf/{}/forwarding", "0"), ("ipv6/conf/{}/disable_ipv6", "1")):
            with contextlib.suppress(OSError):
                Path("/proc/sys/net", setting.format(BRIDGE)).write_text(value)
    owner = alias.read_text().strip()
    if owner != str(LAB_DIR):
        raise LabError(f"{BRIDGE} belongs to the lab in {owner or 'an unknown place'}; run: LAB_DIR={owner} lab down")
    run("ip", "link", "set", BRIDGE, "up")
    limit = Path("/proc/sys/fs/inotify/max_user_instances")  # each guest's systemd takes about ten
    if int(limit.read_text()) < 4096:
        limit.write_text("4096")


def drop_bridge_if_unused() -> None:
    ports = Path("/sys/class/net", BRIDGE, "brif")
    if ports.exists() and not any(ports.iterdir()):
        run("ip", "link", "delete", BRIDGE)


def banner(host: str, port: int, timeout: float = 1) -> bool:
    """Whether an SSH server greets there."""
    with contextlib.suppress(OSError), socket.create_connection((host, port), timeout=timeout) as sock:
        return sock.recv(4) == b"SSH-"
    return False
