"""A real PostgreSQL server for tests, on a socket of its own."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from contextlib import contextmanager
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
