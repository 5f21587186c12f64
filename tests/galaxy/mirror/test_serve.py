"""Where `pyplay mirror serve` listens."""

from __future__ import annotations

import signal
import socket
import subprocess
import sys
from typing import TYPE_CHECKING

import pytest
from tls_site import certificate
from waiting import PATIENCE

if TYPE_CHECKING:
    from pathlib import Path


def has_ipv6() -> bool:
    try:
        with socket.socket(socket.AF_INET6) as probe:
            probe.bind(("::1", 0))
    except OSError:
        return False
    return True


@pytest.mark.long
@pytest.mark.gate_cases(
    "[::1]:0-serving https://[::1]:", "::1:0-expected ADDRESS:PORT", "nowhere-expected ADDRESS:PORT"
)
@pytest.mark.parametrize(
    ("bind", "answer"),
    [
        ("127.0.0.1:0", "serving https://127.0.0.1:"),
        pytest.param("[::1]:0", "serving https://[::1]:", marks=pytest.mark.skipif(not has_ipv6(), reason="no IPv6")),
        ("::1:0", "expected ADDRESS:PORT"),
        ("127.0.0.1:99999", "expected ADDRESS:PORT"),
        ("nowhere", "expected ADDRESS:PORT"),
        ("192.0.2.1:0", "cannot listen on 192.0.2.1:0"),
    ],
)
def test_where_it_listens(tmp_path: Path, bind: str, answer: str) -> None:
    cert, key = certificate(tmp_path)
    (tmp_path / "m").mkdir()
    words = ["mirror", "serve", "m", "--bind", bind, "--cert", str(cert), "--key", str(key)]
    with subprocess.Popen(
        [sys.executable, "-u", "-m", "pyplay", *words],
        cwd=tmp_path,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        assert process.stdout is not None
        line = process.stdout.readline()
        if line.startswith("serving"):
            port = int(line.strip().rstrip("/").rpartition(":")[2])
            socket.create_connection((bind.rpartition(":")[0].strip("[]"), port), 10).close()
        process.send_signal(signal.SIGINT)
        process.communicate(timeout=PATIENCE)
    assert answer in line
