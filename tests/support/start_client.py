"""Asks the server of `starts.py` to run a command. As a program, it stands in for `pyplay` in shell scripts:

    start_client.py SOCKET PROGRAM WORD…

It starts for each command, so it imports as little as it can.
"""

import _signal
import _socket
import marshal
import os
import sys

_READ_AT_START = ("PYTHON", "LANG", "LC_", "LD_", "TZ", "NO_COLOR", "PYPLAY_PLAIN_START")
_COLD_START = "import sys; del sys.argv[0]; from pyplay.cli.main import main; main()"  # keeps the name of a link


def starts_alike(env):
    """Whether a Python that is started with `env` is like the server's."""
    return all(
        value.endswith(".UTF-8") or name in ("PYTHON", "PYTHONUNBUFFERED")  # the first is for make
        for name, value in env.items()
        if name.startswith(_READ_AT_START)
    )


def start(channel, argv, directory, env, streams):
    """Have the server at the other end of the socket `channel` start a command. Return its pid."""
    umask = os.umask(0o022)
    os.umask(umask)
    descriptors = b"".join(stream.to_bytes(4, sys.byteorder) for stream in streams)
    channel.sendmsg([b"."], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, descriptors)])
    channel.sendall(marshal.dumps((argv, os.path.realpath(directory), env, umask)))
    return read_number(channel)


def read_number(channel):
    """Return the server's next answer: first the pid, and then the exit code."""
    return int(channel.recv(16, _socket.MSG_WAITALL))


def _main(address, *argv):
    # The server passes on only the three streams, and no terminal. The fourth descriptor is that of this listing.
    if not starts_alike(os.environ) or len(os.listdir("/dev/fd")) > 4 or os.isatty(0):  # noqa: PTH208  # pathlib is slow to import
        os.execv(sys.executable, [sys.executable, "-P", "-c", _COLD_START, *argv])
    channel = _socket.socket(_socket.AF_UNIX)
    channel.connect(address)
    pid = start(channel, list(argv), ".", dict(os.environ), (0, 1, 2))
    for number in _signal.SIGINT, _signal.SIGTERM, _signal.SIGHUP:
        _signal.signal(number, lambda number, _frame: os.kill(pid, number))
    code = read_number(channel)
    os._exit(code if code >= 0 else 128 - code)


if __name__ == "__main__":
    _main(*sys.argv[1:])
