"""In real interactive shells, Tab inserts a name as one word, and Enter runs no part of it."""

from __future__ import annotations

import json
import os
import pty
import select
import shutil
import sys
from pathlib import Path

import pytest

from pyplay.cli.commands.completion import for_bash, split_line

TASKS = [
    "Install nginx",
    "Install ntp",
    "Report $(touch RAN) `touch RAN` > RAN",
    'web : say "hi"! * \\ é\'',
    "Lines\ntouch RAN",
]
ROWS = [
    ("--start-at-task Rep", TASKS[2]),
    ("--start-at-task 'Rep", TASKS[2]),
    ('--start-at-task "Rep', TASKS[2]),
    ("--start-at-task Install\\ ng", TASKS[0]),
    ("--start-at-task web\\ :\\ s", TASKS[3]),
    ("--start-at-task 'we", TASKS[3]),
    ('--start-at-task "we', TASKS[3]),
    ("--start-at-task=Rep", f"--start-at-task={TASKS[2]}"),
    ("--start-at-task Lin", "Lin"),
    ("-i 'my hosts' --limit all:d", "all:db;1"),
]
SHELLS = {
    "bash": (["--norc", "-i"], 'eval "$(pyplay completion bash)"'),
    "zsh": (["-f", "-i"], 'bindkey -e; autoload -U compinit; compinit -u -D; eval "$(pyplay completion zsh)"'),
    "fish": (["--no-config", "-i"], "pyplay completion fish | source"),
}
FORWARDER = f"""#!/bin/sh
[ "$1" = completion ] && exec "{Path(sys.executable).with_name("pyplay")}" "$@"
for last; do :; done
printf %s "$last" > last
echo "FINI""SHED"
"""


def read_until(terminal: int, word: bytes) -> None:
    seen = b""
    while word not in seen:
        assert select.select([terminal], [], [], 120)[0], seen
        chunk = os.read(terminal, 4096)
        if b"\x1b[0c" in chunk:  # fish asks what the terminal is, and waits for the answer
            os.write(terminal, b"\x1b[?1;2c")
        seen += chunk


@pytest.mark.long
@pytest.mark.gate_cases("bash", "zsh")
@pytest.mark.parametrize(
    ("shell", "rows"),
    [pytest.param(shell, ROWS[:1] + ROWS[5:6], id=shell) for shell in SHELLS]
    + [pytest.param(shell, ROWS, id=f"{shell}, all forms") for shell in SHELLS],
)
def test_tab_inserts_one_word(tmp_path, shell, rows):
    if shutil.which(shell) is None:
        pytest.skip(f"{shell} is not installed")
    tasks = [{"name": name, "debug": {}} for name in TASKS]
    (tmp_path / "site.yml").write_text(json.dumps([{"hosts": "all", "tasks": tasks}]))
    (tmp_path / "my hosts").write_text("db;1\n")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/pyplay").write_text(FORWARDER)
    (tmp_path / "bin/pyplay").chmod(0o755)
    options, setup = SHELLS[shell]
    environment = {
        "PATH": f"{tmp_path}/bin:{os.environ['PATH']}",
        "HOME": str(tmp_path),
        "TERM": "dumb",
        "LC_ALL": "C.UTF-8",
    }
    pid, terminal = pty.fork()
    if pid == 0:
        os.chdir(tmp_path)
        os.execvpe(shell, [shell, *options], environment)
    try:
        os.write(terminal, f"{setup}; pyplay ready\n".encode())
        read_until(terminal, b"FINISHED")
        for typed, expected in rows:
            os.write(terminal, f"pyplay site.yml {typed}\t\n".encode())
            read_until(terminal, b"FINISHED")
            assert (tmp_path / "last").read_text() == expected, typed
    finally:
        os.close(terminal)
        os.waitpid(pid, 0)
    assert not (tmp_path / "RAN").exists()


@pytest.mark.parametrize(
    ("kept", "candidate", "inserted"),
    [
        ("p ", "a $(b) > c", r"a\ \$\(b\)\ \>\ c"),
        ("p all:", "all:!db", r"\!db"),
        ("p '", "it's", r"it'\''s"),
        ('p "', "$a `b`!x", r'\$a \`b\`"\!"x'),
        ("p --tags=", "--tags=a b", r"a\ b"),
    ],
)
def test_quoting_for_bash(kept, candidate, inserted):
    assert for_bash(candidate, split_line(kept)) == inserted
    assert split_line(kept + inserted).words[-1] == candidate
