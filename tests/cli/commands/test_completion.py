"""Completion in the real shells, and what it offers; help and the man page."""

from __future__ import annotations

import os
import pty
import select
import shutil
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from pyplay.cli.commands.completion import candidates
from pyplay.cli.commands.help import TOPICS, man_page
from pyplay.cli.names import COMMANDS

if TYPE_CHECKING:
    from command_line import CommandLine

ROWS = [
    ("inv", ["inventory"]),
    ("--syntax", ["--syntax-check"]),
    ("-i hosts site.yml --limit we", ["web", "web1", "web2"]),
    ("-i hosts site.yml -l web:!we", ["web:!web", "web:!web1", "web:!web2"]),
    ("-i hosts site.yml --tags be", ["beta"]),
    ("-i hosts site.yml --skip-tags alpha,be", ["alpha,beta"]),
    ("-i hosts site.yml --start-at-task on", ["one thing"]),
    ("adhoc -i hosts d", ["db", "db1"]),
    ("adhoc db1 -m", []),
    ("adhoc db1 --module-n", ["--module-name"]),
    ("vault en", ["encrypt", "encrypt_string"]),
    ("vault encrypt --vault-i", ["--vault-id"]),
    ("doc -t fi", ["filter"]),
    ("help pa", ["patterns"]),
    ("completion f", ["fish"]),
    ("site.yml --private-key /x", []),
]


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "hosts").write_text("[web]\nweb1\nweb2\n[db]\ndb1\n")
    (tmp_path / "site.yml").write_text(
        "- hosts: web\n  tasks:\n    - {name: one thing, debug: , tags: [alpha, beta]}\n"
    )
    return tmp_path


@pytest.mark.parametrize(("typed", "expected"), ROWS)
@pytest.mark.usefixtures("project")
def test_completion_offers_exactly_the_fitting_words(typed: str, expected: list[str]) -> None:
    assert candidates(typed.split(" ")) == expected


@pytest.mark.usefixtures("project")
@pytest.mark.parametrize("before", ["adhoc all -m", "doc", "module run"])
def test_modules_are_completed(before: str) -> None:
    Path("library").mkdir()
    Path("library/linear.py").touch()
    assert candidates([*before.split(), "line"]) == ["linear", "lineinfile"]
    assert candidates([*before.split(), "ansible.builtin.line"]) == ["ansible.builtin.lineinfile"]


def shell_environment() -> dict[str, str]:
    return {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "TERM": "dumb"}


BASH = """
eval "$(pyplay completion bash)"
COMP_WORDS=(pyplay -i hosts site.yml --limit we); COMP_CWORD=5; _pyplay; echo "${COMPREPLY[@]}"
"""
FISH = 'pyplay completion fish | source; complete -C "pyplay -i hosts site.yml --limit we" | string join " "'


@pytest.mark.long
@pytest.mark.parametrize(("shell", "script"), [("bash", BASH), ("fish", FISH)])
def test_a_real_shell_completes(project: Path, shell: str, script: str) -> None:
    if shutil.which(shell) is None:
        pytest.skip(f"{shell} is not installed")
    done = subprocess.run(
        [shell, "-c", script], cwd=project, env=shell_environment(), capture_output=True, text=True, check=False
    )
    assert done.stdout == "web web1 web2\n", done.stderr


@pytest.mark.long
@pytest.mark.skipif(shutil.which("zsh") is None, reason="zsh is not installed")
def test_zsh_completes_what_is_typed(project: Path) -> None:
    pid, terminal = pty.fork()
    if pid == 0:
        os.chdir(project)
        os.execvpe("zsh", ["zsh", "-f", "-i"], shell_environment())
    typed = ["PS1='ready> '\n", "autoload -U compinit; compinit -u; eval \"$(pyplay completion zsh)\"; echo lo''aded\n"]
    os.write(terminal, "".join(typed).encode())
    assert "loaded" in read_until(terminal, "loaded")
    os.write(terminal, b"pyplay invent\t")
    shown = read_until(terminal, "inventory")
    os.write(terminal, b"\x03exit\n")
    os.close(terminal)
    os.waitpid(pid, 0)
    assert "inventory" in shown


def read_until(terminal: int, word: str) -> str:
    """Return the output up to `word`, or all output of 30 seconds if `word` does not appear."""
    written = ""
    while word not in written and select.select([terminal], [], [], 30)[0]:
        try:
            written += os.read(terminal, 4096).decode(errors="replace")
        except OSError:
            break
    return written


@pytest.mark.long
def test_help_knows_every_command_and_topic(pyplay: CommandLine) -> None:
    overview = pyplay("help")
    assert overview.code == 0
    assert all(f"  {name} " in overview.out for name in COMMANDS)
    assert all(topic in overview.out for topic in TOPICS)
    assert pyplay("help", "inventory").out == pyplay("inventory", "--help").out
    assert pyplay("help", "patterns").out == TOPICS["patterns"]
    assert "did you mean 'vault'?" in pyplay("help", "vualt").err


@pytest.mark.long
def test_the_man_page_has_every_option(tmp_path: Path) -> None:
    page = man_page()
    assert all(rf"pyplay {name}" in page for name in COMMANDS if name != "playbook")
    assert r"\-\-become\-method" in page
    if shutil.which("man") is None:
        pytest.skip("man is not installed")
    (tmp_path / "pyplay.1").write_text(page)
    done = subprocess.run(
        ["man", "-l", str(tmp_path / "pyplay.1")], capture_output=True, text=True, check=False,
        env={**os.environ, "MANWIDTH": "80", "MANPAGER": "cat"},
    )  # fmt: skip
    assert "run playbooks written for Ansible" in done.stdout
