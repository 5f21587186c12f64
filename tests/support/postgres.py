"""A real PostgreSQL server for tests, on a socket of its own."""

from __future__ import annotations

import os
import select
import shutil
import socket
import subprocess
import tempfile
import threading
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from waiting import wait_until

if TYPE_CHECKING:
    from collections.abc import Generator

_INITDB = shutil.which("initdb") or max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
_USER = "nobody" if os.geteuid() == 0 else None  # it refuses to run as root


@contextmanager
def server() -> Generator[str]:
    """Yield the URL of an empty database. Skips the test where there is no server or no psycopg."""
    pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")
    if _INITDB is None:
        pytest.skip("PostgreSQL is not installed")
    with tempfile.TemporaryDirectory(prefix="pyplay-pg-") as top:
        if _USER:
            shutil.chown(top, _USER)
        _run(top, "initdb", "-U", "test", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync")
        _start(top)
        try:
            yield f"postgresql://test@/postgres?host={top}"
        finally:
            _run(top, "pg_ctl", "-m", "immediate", "-w", "stop")


@contextmanager
def stopped(url: str) -> Generator[None]:
    """Within the block, the `server` at `url` is down."""
    top = url.rpartition("=")[2]
    _run(top, "pg_ctl", "-m", "fast", "-w", "stop")
    try:
        yield
    finally:
        _start(top)


def _start(top: str) -> None:
    _run(top, "pg_ctl", "-l", f"{top}/log", "-o", f"-k {top} -h '' -F", "-w", "start")


def _run(top: str, program: str, *words: str) -> None:
    argv = [Path(_INITDB or "").with_name(program), "-D", f"{top}/data", *words]
    subprocess.run(argv, user=_USER, cwd=top, check=True, stdout=subprocess.DEVNULL, timeout=120)


@contextmanager
def pooler(url: str) -> Generator[str]:
    """Yield the URL of a PgBouncer in transaction mode before the `server` at `url`. It keeps no session state."""
    program = shutil.which("pgbouncer")
    if program is None:
        pytest.skip("PgBouncer, for PostgreSQL, is not installed")
    top = Path(url.rpartition("=")[2])
    (top / "users").write_text('"test" ""\n')
    (top / "pooler.ini").write_text(
        f"[databases]\n* = host={top}\n[pgbouncer]\nunix_socket_dir = {top}\nlisten_port = 6432\nauth_type = trust\n"
        f"auth_file = {top}/users\npool_mode = transaction\nserver_reset_query_always = 1\n"
    )
    with subprocess.Popen([program, "-q", top / "pooler.ini"], user="nobody" if os.geteuid() == 0 else None) as process:
        try:
            wait_until((top / ".s.PGSQL.6432").exists)
            yield f"{url}&port=6432"
        finally:
            process.terminate()


class Relay:
    """Passes connections on to the `server` at `url`, and counts their round trips. A context manager.

    If `cut` is "request" or "answer", that half of the next transaction is lost together with its connection. A lost
    request stays in `delayed`, as if it were still on its way. With `stalls`, the connection stays open instead.
    """

    def __init__(self, url):
        start, _, top = url.rpartition("=")
        self._server = f"{top}/.s.PGSQL.5432"
        self._directory = tempfile.TemporaryDirectory(prefix="pyplay-relay-")
        self._listener = socket.socket(socket.AF_UNIX)
        self.url = f"{start}={self._directory.name}"
        self.trips = []
        self.cut = ""
        self.stalls = False
        self.delayed = []

    def __enter__(self):
        self._listener.bind(f"{self._directory.name}/.s.PGSQL.5432")
        self._listener.listen()
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()
        self._directory.cleanup()
        for connection, _request in self.delayed:
            connection.close()

    def deliver_delayed(self):
        """Let the lost requests arrive after all."""
        for connection, request in self.delayed:
            connection.sendall(request)
            connection.recv(1 << 20)

    def _accept(self):
        with suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=self._listener.accept()[:1], daemon=True).start()

    def _serve(self, client):
        with client, socket.socket(socket.AF_UNIX) as upstream, suppress(OSError):
            upstream.connect(self._server)
            last = upstream
            while True:
                source = select.select([client, upstream], [], [])[0][0]
                data = source.recv(1 << 20)
                if not data:
                    return
                if source is client and self.cut and data.endswith(b"COMMIT;\0"):
                    self._lose(upstream, data)
                    while self.stalls and client.recv(1 << 20):
                        pass
                    return
                if source is client and last is upstream and not data.startswith(b"X"):  # X says goodbye
                    self.trips.append(data[:200])
                last = source
                (upstream if source is client else client).sendall(data)

    def _lose(self, upstream, request):
        half, self.cut = self.cut, ""
        if half == "request":
            self.delayed.append((upstream.dup(), request))
        else:
            upstream.sendall(request)
            upstream.recv(1 << 20)
