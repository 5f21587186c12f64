"""Real shells split our command lines into the original arguments."""

from __future__ import annotations

import shutil
import subprocess

import pytest

from pyplay.transport.connection.shells import command_line, shell_family, with_arguments, words_of

WORDS = ["it's", "a!b", "two\nlines", "back\\\\slash\\", '$HOME `id` "*"', ""]


@pytest.mark.parametrize("shell", ["sh", "bash", "tcsh", "fish"])
@pytest.mark.parametrize("is_named", [True, False], ids=["ansible_shell_type", "unknown"])
def test_arguments_arrive_unchanged(shell: str, *, is_named: bool) -> None:
    if not shutil.which(shell):
        pytest.skip(f"{shell} is not installed")
    line = command_line(["/bin/sh", "-c", 'printf "%s|" "$@"', "sh", *WORDS], shell_family(shell) if is_named else "sh")
    assert subprocess.check_output([shell, "-c", line], text=True).split("|") == [*WORDS, ""]


@pytest.mark.parametrize(
    ("line", "expected"),
    [("echo -n", "a b"), ("A=x printenv A; echo", "x\na b\n"), ("echo '$1  ' $((1 + 1))", "$1   2 a b\n")],
)
def test_a_setting_may_be_a_command_line(line: str, expected: str) -> None:
    assert subprocess.check_output(with_arguments(" ".join(words_of(line)), "a b"), text=True) == expected
