"""The command that adds a library fits the way in which pyplay was installed."""

import re
from pathlib import Path

import pytest

import pyplay
from pyplay.base.diagnostics.libraries import library_command


@pytest.mark.parametrize(
    ("file", "text", "words"),
    [
        ("pipx_metadata.json", "{}", "pipx inject pyplay-next "),
        ("pyvenv.cfg", "uv = 0.9", "uv pip install --python "),
        ("pyvenv.cfg", "home = /usr/bin", " -m pip install "),
    ],
)
def test_the_command_is_that_of_the_installer(tmp_path, file, text, words):
    (prefix := tmp_path / "pyplay-next").mkdir()
    (prefix / file).write_text(text)
    command = library_command("psycopg[binary]", prefix=str(prefix))
    assert (words in command, command.endswith(" 'psycopg[binary]'")) == (True, True)


@pytest.mark.long
def test_no_message_names_the_unrelated_package():
    sources = Path(pyplay.__file__).parent.rglob("*.py")
    assert [
        path for path in sources if re.search(r"pyplay\[|(pipx?|tool) install pyplay", path.read_text("utf-8"))
    ] == []
