"""Stands in for the interpreter of ansible-core's modules, which spend most of their time on imports.

The first call leaves a server behind, which does those imports once. Each call hands its streams, directory and
environment to a fork of that server, which runs the payload. The server ends when it has been idle for a while.
"""

import _socket  # `socket` would double the time of a call
import marshal
import os
import sys

TOP = sys.argv[0].rpartition("/")[0]
ADDRESS = f"{TOP}/warm.socket"
IDLE_SECONDS = 20
STREAMS = (0, 1, 2)


def serve(listener) -> bytes:
    """Serve calls, one at a time. Returns only in a fork, with the payload to run."""
    import base64, importlib, io, re, site, socket, threading, zipfile  # noqa: E401, F401, I001, PLC0415  # only the server needs them

    site.main()
    sys.path.insert(0, f"{TOP}/unpacked")
    listener = socket.socket(fileno=listener.detach())
    listener.settimeout(IDLE_SECONDS)
    unpacked = set()
    while True:
        try:
            caller = listener.accept()[0]
        except TimeoutError:
            os._exit(0)
        request, streams, _, _ = socket.recv_fds(caller, 1 << 17, len(STREAMS))
        with os.fdopen(streams[0], "rb", closefd=False) as stream:
            payload = stream.read()
        packed = re.search(rb"^zip_data='(.*)'", payload, re.MULTILINE)[1]
        if packed not in unpacked:
            unpacked.add(packed)
            archive = zipfile.ZipFile(io.BytesIO(base64.b64decode(packed)))
            new = [name for name in archive.namelist() if not os.access(f"{sys.path[0]}/{name}", os.F_OK)]
            archive.extractall(sys.path[0], new)
            importlib.invalidate_caches()
            importlib.import_module("ansible.module_utils.basic")
        if not (child := os.fork()):
            directory, environment = marshal.loads(request)
            os.chdir(directory)
            os.environ.clear()
            os.environ.update(environment)
            for number, stream in enumerate(streams):
                os.dup2(stream, number)
                os.close(stream)
            return payload
        for stream in streams:
            os.close(stream)
        with caller:
            caller.send(bytes([os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) % 256]))


def main() -> None:
    """Run the payload on stdin, and exit with its status."""
    if os.geteuid() or sys.argv[1:]:  # the server is root's, and reads payloads only from stdin
        __import__("site").main()
        globals()["run_traced"]()
        return
    server = _socket.socket(_socket.AF_UNIX, _socket.SOCK_SEQPACKET)
    if server.connect_ex(ADDRESS):
        if os.access(ADDRESS, os.F_OK):
            os.unlink(ADDRESS)  # noqa: PTH108  # as `socket`
        listener = _socket.socket(_socket.AF_UNIX, _socket.SOCK_SEQPACKET)
        listener.bind(ADDRESS)
        listener.listen()
        if not os.fork():
            server.close()
            os.setsid()
            for number in STREAMS:
                os.dup2(os.open(os.devnull, os.O_RDWR), number)
            payload = serve(listener)
            globals()["trace_modules"]()  # of `traced_python`, which comes first in the same file
            exec(payload, globals())
            return
        server.connect(ADDRESS)
    streams = b"".join(number.to_bytes(4, sys.byteorder) for number in STREAMS)
    request = marshal.dumps((os.getcwd(), dict(os.environ)))  # noqa: PTH109  # as `socket`
    server.sendmsg([request], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, streams)])
    os._exit(server.recv(1)[0])
