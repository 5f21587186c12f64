"""su's option `-s` chooses the shell on Linux. On FreeBSD it takes no argument, and macOS does not have it."""

from __future__ import annotations

import subprocess

import pytest

from pyplay.transport.connection.base import BecomeOptions
from pyplay.transport.connection.become.su import Su

# Parses its options as su(1) of the system does, then runs the command with the user's shell.
SU = """#!/bin/sh
shell=login-shell
while getopts {options} option; do
    case $option in s) shell=${{OPTARG:-$shell}};; m) ;; *) exit 1;; esac
done
shift $((OPTIND - 1))
[ "$1" = app ] || {{ echo "su: unknown login: $1" >&2; exit 1; }}
shift; echo "$shell"; exec /bin/sh "$@"
"""


@pytest.mark.parametrize(
    ("system", "options", "shell"),
    [("Linux", "lmps:", "/bin/sh"), ("FreeBSD", "c:flms", "login-shell"), ("Darwin", "flm", "login-shell")],
)
def test_su_gets_the_options_of_its_system(tmp_path, system, options, shell):
    for name, text in (("su", SU.format(options=options)), ("uname", f"#!/bin/sh\necho {system}\n")):
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    argv = Su().command(BecomeOptions(method="su", user="app", flags="-m"), ["/bin/echo", "it's $HOME"], "KEY")
    output = subprocess.check_output(argv, env={"PATH": str(tmp_path)}, text=True)
    assert output.splitlines() == [shell, "it's $HOME"]


@pytest.mark.parametrize(
    ("exe", "flags", "adds_shell"),
    [
        ("sudo su -", "", False),
        ("sudo /bin/su --login", "", False),
        ("su", "--shell=/bin/bash", False),
        ("su", "-ms/bin/bash", False),
        ("wrapper -l", "", False),
        ("sudo -s su", "-m", True),
    ],
)
def test_the_users_choice_of_a_shell_or_login_stands(exe, flags, adds_shell):
    argv = Su().command(BecomeOptions(method="su", user="app", exe=exe, flags=flags), ["id"], "KEY")
    assert ("-s /bin/sh" in " ".join(argv)) is adds_shell


@pytest.mark.parametrize("word", ["口令", "Pasahitza", "Συνθηματικό", "पासवर्ड", "රහස්පදය", "పాత సంకేతపదము"])
def test_translated_prompts_are_recognized(word):
    assert Su().has_prompt(f"{word}: ".encode(), "KEY")
    assert not Su().has_prompt(word.encode(), "KEY")


def test_sudos_login_shell_finds_nothing_to_expand():
    line = Su().command(BecomeOptions(method="su", user="root", exe="sudo -i su -"), ["echo", "$HOME"], "key")[-1]
    assert ("$" in line, subprocess.check_output(["/bin/sh", "-c", line], text=True)) == (False, "$HOME\n")
