"""How a worker meets a program that is no fitting ansible-core."""

from __future__ import annotations

import asyncio
import os
import sys
from typing import TYPE_CHECKING

import pytest

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.tasks.ansible_core.server import CoreServer

if TYPE_CHECKING:
    from pathlib import Path

GREETER = """
import json, os, shutil, socket
setup = json.loads(os.environ["PYPLAY_SERVER"])
link = socket.socket(fileno=setup["listener"]).accept()[0]
link.sendall(f"{VERSION} {os.getpid()}".encode())
link.recv(1)
shutil.rmtree(setup["directory"], ignore_errors=True)
"""


def warnings_of(code: str, directory: Path) -> list[str]:
    (program := directory / "core").write_text(code)
    (start := directory / "ansible-playbook").write_text(f'#!/bin/sh\nexec "{sys.executable}" "{program}"\n')
    start.chmod(0o755)
    warnings = []

    async def join() -> None:
        server = CoreServer(str(start), os.urandom(8).hex(), {}, 0, warnings.append)
        try:
            await server.join()
        finally:
            await server.close()
            assert not server.directory.exists()

    asyncio.run(join())
    return [warning.code for warning in warnings]


@pytest.mark.parametrize(
    ("version", "codes"), [("2.16.0", []), ("2.22.9", []), ("2.23.0.dev0", ["untested-ansible-core"])]
)
def test_a_release_after_the_tested_ones_is_a_warning(tmp_path: Path, version: str, codes: list[str]) -> None:
    assert warnings_of(f"VERSION = {version!r}{GREETER}", tmp_path) == codes


@pytest.mark.parametrize(
    ("code", "reason"),
    [
        (f"VERSION = '2.15.3'{GREETER}", "2.16 or newer is needed"),
        ("exit('no such setting')", "status 1: no such setting"),
    ],
    ids=["too old", "fails"],
)
def test_a_program_that_cannot_serve_says_why(tmp_path: Path, code: str, reason: str) -> None:
    with pytest.raises(RunnerError, match=reason):
        warnings_of(code, tmp_path)
