"""The ways to name the Python of a host."""

import shlex
import sys

import pytest
from hosts import drive, runner


@pytest.mark.parametrize("spell", [str, shlex.quote, lambda path: f"/usr/bin/env A=1 {shlex.quote(path)}"])
@pytest.mark.parametrize("directory", ["Application Support", "o'neil", "a$b (1)"])
def test_python_may_be_at_any_path(tmp_path, directory, spell):
    python = tmp_path / directory / "python3"
    python.parent.mkdir()
    python.symlink_to(sys.executable)

    async def started():
        async with runner(spell(str(python))) as client:
            return client.interpreter.path

    assert drive(started()) == str(python)
