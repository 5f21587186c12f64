"""Run the `pyplay` command without paying for its imports each time.

A server imports pyplay once, and forks for each command. The child takes the command's directory, environment and
streams, and then runs `main`. PYPLAY_COLD_STARTS=1 starts a new Python instead.
"""

from __future__ import annotations

import atexit
import contextlib
import gc
import importlib
import json
import os
import pkgutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from functools import cache

PYPLAY = (sys.executable, "-m", "pyplay")
_READ_AT_START = ("PYTHON", "LANG", "LC_", "LD_", "TZ", "NO_COLOR", "PYPLAY_PLAIN_START")
_PACKAGES = "base cli commands executor galaxy language ledger planning plugins report run scheduler tasks transport"
_NOT_FOR_IMPORT = {"netconf", "rpcs", "match_process", "postgres", "cluster"}  # a script; extras
_lock = threading.Lock()


def run_command(argv, *, cwd=None, env=None, stdin="", timeout=None) -> subprocess.CompletedProcess[str]:
    """Run any program, and capture its output as text. `stdin` is its input. Only `PYPLAY` takes the short way."""
    env = {name: os.fspath(value) for name, value in (os.environ if env is None else env).items()}
    argv = [os.fspath(word) for word in argv]
    if tuple(argv[:3]) != PYPLAY or os.environ.get("PYPLAY_COLD_STARTS") or not _starts_alike(env):
        return subprocess.run(
            argv, cwd=cwd, env=env, input=stdin, capture_output=True, text=True, check=False, timeout=timeout
        )  # fmt: skip
    umask = os.umask(0o022)
    os.umask(umask)
    request = json.dumps([argv[3:], os.path.realpath(cwd or "."), env, umask])
    return subprocess.CompletedProcess(argv, *_forked(request, stdin or "", timeout))


def _starts_alike(env) -> bool:
    """Whether a Python that is started with `env` is like the server's."""
    return all(
        value.endswith(".UTF-8") or name in ("PYTHON", "PYTHONUNBUFFERED")  # the first is for make
        for name, value in env.items()
        if name.startswith(_READ_AT_START)
    )


def _forked(request: str, text: str, timeout: float | None) -> tuple[int, str, str]:
    with contextlib.ExitStack() as stack:
        ours, theirs = map(stack.enter_context, socket.socketpair())
        (stdin, feed), (out, stdout), (err, stderr) = os.pipe(), os.pipe(), os.pipe()
        with _lock:
            socket.send_fds(_server(os.getpid()), [b"."], [theirs.fileno(), stdin, stdout, stderr])
        for descriptor in theirs.detach(), stdin, stdout, stderr:
            os.close(descriptor)
        ours.settimeout(timeout)
        channel = stack.enter_context(ours.makefile("rw"))
        print(request, file=channel, flush=True)
        pid = int(channel.readline())
        threads = stack.enter_context(ThreadPoolExecutor(3))
        threads.submit(_write, feed, text)
        outputs = [threads.submit(_read, descriptor) for descriptor in (out, err)]
        try:
            return int(channel.readline()), *(output.result(timeout) for output in outputs)
        except BaseException:
            os.killpg(pid, signal.SIGKILL)
            raise


def _write(descriptor: int, text: str) -> None:
    with contextlib.suppress(BrokenPipeError), os.fdopen(descriptor, "w") as stream:
        stream.write(text)


def _read(descriptor: int) -> str:
    with os.fdopen(descriptor) as stream:
        return stream.read()


@cache
def _server(_owner: int) -> socket.socket:
    ours, theirs = socket.socketpair()
    with theirs:
        env = {name: value for name, value in os.environ.items() if name.startswith("COVERAGE_")} | {"LANG": "C.UTF-8"}
        process = subprocess.Popen([sys.executable, "-P", __file__], stdin=theirs, env=env)
    atexit.register(process.wait)
    atexit.register(ours.close)
    return ours


def _import_pyplay() -> None:
    for name in _PACKAGES.split():
        package = importlib.import_module(f"pyplay.{name}")
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}."):
            if _NOT_FOR_IMPORT.isdisjoint(module.name.split(".")):
                importlib.import_module(module.name)
    importlib.import_module("cryptography.hazmat.primitives.ciphers.aead")  # which pyplay imports late


def _serve() -> list[str]:
    """Fork for each request, until the tests end. Return its words, in a child that is ready to run them."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    requests = socket.socket(fileno=os.dup(0))
    while descriptors := socket.recv_fds(requests, 1, 4)[1]:
        if not os.fork():
            requests.close()
            return _supervise(*descriptors)
        for descriptor in descriptors:
            os.close(descriptor)
    os._exit(0)


def _supervise(connection: int, *streams: int) -> list[str]:
    """Fork again, and report the child's pid and exit code. Only the child returns."""
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    with socket.socket(fileno=connection) as client, client.makefile("rw") as channel:
        words, directory, environment, umask = json.loads(channel.readline())
        if pid := os.fork():
            for descriptor in streams:
                os.close(descriptor)
            print(pid, file=channel, flush=True)
            print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), file=channel, flush=True)
            os._exit(0)
    os.setsid()
    for number, descriptor in enumerate(streams):
        os.dup2(descriptor, number)
        os.close(descriptor)
    os.chdir(directory)
    os.umask(umask)
    os.environ.clear()
    os.environ.update(environment)
    tempfile.tempdir = None
    sys.path.insert(0, directory)
    sys.stdin = sys.__stdin__ = os.fdopen(0, errors="surrogateescape", newline="\n", closefd=False)
    sys.stdout = sys.__stdout__ = os.fdopen(1, "w", errors="surrogateescape", closefd=False)
    sys.stderr = sys.__stderr__ = os.fdopen(2, "w", buffering=1, errors="backslashreplace", closefd=False)
    return words


def _main() -> None:
    code = 1

    @atexit.register  # registered first, so it runs last
    def leave() -> None:
        """Exit without taking all those modules apart, which costs more than most commands."""
        for stream in sys.stdout, sys.stderr:
            with contextlib.suppress(OSError, ValueError):
                stream.flush()
        os._exit(code)

    gc.disable()
    _import_pyplay()
    gc.freeze()
    sys.argv = [f"{sys.modules['pyplay'].__path__[0]}/__main__.py", *_serve()]
    try:
        importlib.import_module("pyplay.cli.main").main()
    except SystemExit as error:
        code = error.code or 0


if __name__ == "__main__":
    _main()
