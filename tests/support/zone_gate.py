"""The only way out of a network namespace: to the broker, through a Unix socket.

zone_gate.py DIRECTORY PORT outside            passes the socket on to the broker, until its input ends
zone_gate.py DIRECTORY PORT inside COMMAND…    offers the broker's port, starts an SSH host, and runs the worker
"""

from __future__ import annotations

import fcntl
import socket
import struct
import subprocess
import sys
import threading
from contextlib import suppress
from pathlib import Path

SIOCSIFFLAGS, IFF_UP = 0x8914, 1


def copy(source, target):
    with suppress(OSError):
        while data := source.recv(1 << 16):
            target.sendall(data)
    with suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def pass_on(listener, family, address):
    while True:
        near, far = listener.accept()[0], socket.socket(family)
        if far.connect_ex(address):
            near.close()
            continue
        for ends in (near, far), (far, near):
            if ends[0].family == socket.AF_INET:
                ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=copy, args=ends, daemon=True).start()


def main(directory, port, side, *command):
    ends = [(socket.AF_UNIX, f"{directory}/gate"), (socket.AF_INET, ("127.0.0.1", int(port)))]
    if side == "inside":
        ends.reverse()
        with socket.socket() as any_socket:
            fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
    listener = socket.create_server(ends[0][1], family=ends[0][0])
    threading.Thread(target=pass_on, args=(listener, *ends[1]), daemon=True).start()
    if side == "outside":
        sys.stdin.read()
        return 0
    words = [Path(__file__).parents[2] / "examples/embedded_hosts.py", "--hosts", "1", "--dir", directory]
    with subprocess.Popen(
        [sys.executable, *words, "--until-eof"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as host:
        host.stdout.readline()
        return subprocess.call(command)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
