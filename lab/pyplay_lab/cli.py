"""The lab's command line."""

from __future__ import annotations

import argparse
import fcntl
import os
import re
import signal
import sys

from pyplay_lab.commands import cmd_cut, cmd_down, cmd_exec, cmd_freeze, cmd_kill, cmd_reset, cmd_up
from pyplay_lab.fleet import cmd_fleet
from pyplay_lab.image import cmd_build, cmd_download
from pyplay_lab.selinux import cmd_selinux
from pyplay_lab.status import cmd_status
from pyplay_lab.system import LAB_DIR, LabError


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(prog="lab", description="Disposable Linux hosts on one machine.")
    commands = top.add_subparsers(dest="command", required=True, metavar="COMMAND")

    def add(name: str, function: object, summary: str, hosts: str = "") -> argparse.ArgumentParser:
        sub = commands.add_parser(name, help=summary)
        sub.set_defaults(function=function)
        if hosts:
            sub.add_argument("hosts", metavar="HOST", nargs=hosts)
        return sub

    add("build", cmd_build, "build the base image (once)")
    download = add("download", cmd_download, "download Debian packages for the hosts, with missing dependencies")
    download.add_argument("directory", metavar="DIRECTORY")
    download.add_argument("packages", metavar="PACKAGE", nargs="+")
    up = add("up", cmd_up, "boot hosts h1..hN")
    up.add_argument("count", metavar="N", type=int)
    up.add_argument("--prefix", default="h")
    add("down", cmd_down, "power off and discard hosts (all by default)", "*")
    add("status", cmd_status, "list the hosts")
    add("reset", cmd_reset, "discard the disk, boot fresh", "+")
    add("cut", cmd_cut, "let all packets to and from the host vanish", "+")
    add("heal", cmd_cut, "undo cut", "+")
    add("freeze", cmd_freeze, "stop all processes of the host", "+")
    add("thaw", cmd_freeze, "undo freeze", "+")
    add("kill", cmd_kill, "power off hard; the disk stays, lab up boots it again", "+")
    run_in = add("exec", cmd_exec, "run a command as root in the host, without SSH")
    run_in.add_argument("host", metavar="HOST")
    run_in.add_argument("argv", metavar="-- CMD", nargs=argparse.REMAINDER)
    fleet = add("fleet", cmd_fleet, "N cheap SSH addresses for scale tests; 'fleet down' ends them")
    fleet.add_argument("count", metavar="N|down")
    fleet.add_argument("--rtt", metavar="MS", type=float, default=0.0)
    selinux = add("selinux", cmd_selinux, "one host with its own kernel and SELinux enforcing, under QEMU")
    selinux.add_argument("action", choices=("build", "up", "down"))
    return top


def main(argv: list[str]) -> int:
    if argv[:1] == ["_proxy"]:
        import asyncio  # noqa: PLC0415  # importing it takes longer than `exec` does

        from pyplay_lab.proxy import proxy  # noqa: PLC0415

        asyncio.run(proxy(float(argv[1]) / 1000))
        return 0
    args = parser().parse_args(argv)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that cleanup runs
    sys.stdout.reconfigure(line_buffering=True)
    os.environ["PATH"] = os.environ.get("PATH", "/usr/bin:/bin") + ":/usr/local/sbin:/usr/sbin:/sbin"
    try:
        if os.geteuid() != 0:
            raise LabError(f"must run as root; run: sudo lab {args.command} ...")
        if re.search(r"[\s:,\\\"']", str(LAB_DIR)):
            raise LabError(f"LAB_DIR={LAB_DIR} holds a space, quote, colon or comma; choose a plain path")
        if args.command in ("status", "exec"):
            args.function(args)
            return 0
        LAB_DIR.mkdir(parents=True, exist_ok=True)
        # The SELinux host shares nothing with the others, which need not wait for its minutes.
        with (LAB_DIR / ("selinux.lock" if args.command == "selinux" else "lock")).open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            args.function(args)
        return 0
    except LabError as error:
        print(f"lab: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("lab: interrupted", file=sys.stderr)
        return 130
