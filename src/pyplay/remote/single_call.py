"""Run one module call in a short-lived Runner, for connections that cannot keep a process running.

`transport.shipping.single_calls` sends this program to the host for each call. A Runner (see `runner`) is the process
that runs modules on a host, and its messages are called *frames*.

The program's input is everything that the controller would write to a Runner. Its output is the Runner's frames,
followed by a line with a dot. Both are in base64, because these connections may pass them through a terminal.
"""

import base64
import struct
import subprocess
import sys
import threading

HEAD = struct.Struct(">BIII")
CHUNK, NEED, RESULT, RENEW = 5, 6, 7, 13
MISSING = b'{"missing": true}'


def send(runner, data):
    """Write to the Runner, which may have ended."""
    try:
        runner.stdin.write(data)
        runner.stdin.flush()
    except OSError:
        return


def read_frames(runner):
    """Yield the Runner's frames until the call ends.

    All file content was sent with the call, so a request for more is answered with "missing".
    """
    kind = None
    while kind not in (RESULT, RENEW):
        head = runner.stdout.read(HEAD.size)
        if len(head) < HEAD.size:
            return
        kind, call, header, body = HEAD.unpack(head)
        rest = runner.stdout.read(header + body)
        if kind == NEED:
            send(runner, HEAD.pack(CHUNK, call, len(MISSING), 0) + MISSING)
        else:
            yield head + rest


def main():
    """Start the Runner with the bootstrap program that is the first line of the input."""
    bootstrap, _, data = base64.b64decode(sys.stdin.buffer.read()).partition(b"\n")
    argv = [sys.executable, "-I", "-S", "-Xutf8", "-c", bootstrap, sys.argv[1]]
    runner = subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    threading.Thread(target=send, args=(runner, data), daemon=True).start()
    for _ in range(2):  # an empty line and the greeting
        runner.stdout.readline()
    sys.stdout.buffer.write(base64.encodebytes(b"".join(read_frames(runner))) + b".\n")
    runner.stdin.close()
    sys.exit(runner.wait())


if __name__ == "__main__":
    main()
