"""Real shells split our command lines into the original arguments."""

from __future__ import annotations

import shutil
import subprocess

import pytest

from pyplay.connection.login.shells import command_line, exports, shell_family

WORDS = ["it's", "a!b", "two\nlines", "back\\\\slash\\", '$HOME `id` "*"', ""]


@pytest.mark.parametrize("shell", ["sh", "tcsh", "fish"])
def test_arguments_and_environment_arrive_unchanged(shell: str) -> None:
    if not shutil.which(shell):
        pytest.skip(f"{shell} is not installed")
    family = shell_family(shell)
    line = exports({"W": WORDS[0]}, family) + command_line(["sh", "-c", 'printf "%s|" "$W" "$@"', "sh", *WORDS], family)
    assert subprocess.check_output([shell, "-c", line], text=True).split("|") == [WORDS[0], *WORDS, ""]
