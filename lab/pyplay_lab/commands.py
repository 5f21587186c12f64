"""The commands that start, stop, disturb and enter hosts."""

from __future__ import annotations

import os
import re
import time
from typing import TYPE_CHECKING

from pyplay_lab.access import write_files
from pyplay_lab.boot import boot_all
from pyplay_lab.hosts import BRIDGE, MAC, SUBNET, address, define_guest, index, known, names, running
from pyplay_lab.image import require_image
from pyplay_lab.network import drop_bridge_if_unused
from pyplay_lab.status import show
from pyplay_lab.system import FLEET, HOSTS, LAB_DIR, LabError, discard, run
from pyplay_lab.units import freezer, kill, leader

if TYPE_CHECKING:
    import argparse


def cmd_up(args: argparse.Namespace) -> None:
    require_image()
    if not re.fullmatch(r"[a-z][a-z0-9-]{0,8}", args.prefix) or args.prefix.startswith(FLEET):
        raise LabError(f"prefix {args.prefix!r}: use at most nine of a-z 0-9 -, a letter first, and not 'fleet'")
    if not 1 <= args.count <= 200:
        raise LabError("N must lie in 1..200")
    wanted = [f"{args.prefix}{i}" for i in range(1, args.count + 1)]
    taken = {index(name) for name in names()}
    for i, name in enumerate(wanted, 1):
        if name not in names():
            number = i if i not in taken else min(set(range(1, 245)) - taken, default=0)
            if not number:
                raise LabError(f"no address left in {SUBNET}.0/24; run: lab down")
            taken.add(number)
            define_guest(name, number)
    start = time.monotonic()
    down = [name for name in wanted if leader(name) is None]
    if down:
        boot_all(down)
    write_files()
    show(names())
    print(f"{len(down)} booted in {time.monotonic() - start:.1f} s; inventory: {LAB_DIR}/inventory.ini")


def cmd_down(args: argparse.Namespace) -> None:
    half_made = {d.name for d in HOSTS.iterdir()} - {FLEET, *names()} if HOSTS.is_dir() else set()
    hosts = [known(n) for n in args.hosts] or [*names(), *half_made]
    for name in hosts:
        kill(name)
    drop_bridge_if_unused()
    for name in hosts:
        discard(HOSTS / name)
    if LAB_DIR.is_dir():
        write_files()


def cmd_reset(args: argparse.Namespace) -> None:
    require_image()
    for name in [known(n) for n in args.hosts]:
        kill(name)
        define_guest(name, index(name))
    boot_all(args.hosts)
    show(args.hosts)


def cmd_kill(args: argparse.Namespace) -> None:
    for name in [known(n) for n in args.hosts]:
        kill(name)


def cmd_freeze(args: argparse.Namespace) -> None:
    for name in [running(n) for n in args.hosts]:
        switch, freeze, thaw = freezer(name)
        switch.write_text(freeze if args.command == "freeze" else thaw)


def cmd_cut(args: argparse.Namespace) -> None:
    """Take the controller's end of the host's link down, or up again.

    The fixed neighbour entry makes packets vanish. Without it, ARP would soon answer "no route to host".
    """
    for name in [running(n) for n in args.hosts]:
        entry = [address(name), "lladdr", f"{MAC}:{10 + index(name):02x}", "dev", BRIDGE]
        if args.command == "cut":
            run("ip", "neighbour", "replace", *entry, "nud", "permanent")
            run("ip", "link", "set", f"vb-{name}", "down")
        else:
            run("ip", "link", "set", f"vb-{name}", "up")
            run("ip", "neighbour", "replace", *entry, "nud", "stale")


def cmd_exec(args: argparse.Namespace) -> None:
    argv = args.argv[1:] if args.argv[:1] == ["--"] else args.argv
    if not argv:
        raise LabError("no command; use: lab exec HOST -- CMD [ARG...]")
    if args.host != FLEET:
        known(args.host)
    pid = leader(args.host)
    if pid is None:
        raise LabError(f"{args.host} is off")
    env = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root",
           "LANG": "C.UTF-8", "TERM": os.environ.get("TERM", "dumb")}  # fmt: skip
    spaces = "--mount --uts --ipc --net --pid --cgroup --root --wdns=/root".split()
    enter = ["nsenter", "--no-fork", f"--target={pid}", *spaces]
    # A shell does the fork. nsenter would stop for good if the command is stopped, as all are during a shutdown.
    fork = ["/bin/sh", "-c", '(exec "$@"); exit $?', "sh"]
    os.execvpe(enter[0], [*enter, "--", *fork, *argv], env)
