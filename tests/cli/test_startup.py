"""What a command loads: heavy libraries only where a run needs them."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections import Counter
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from pathlib import Path

IMPORTED = re.compile(r"^import time:.*\|\s+(\S+)$", re.MULTILINE)

PLAYBOOK = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.debug: {msg: hello}
    - ansible.builtin.set_fact: {word: "{{ inventory_hostname }}"}
"""


def loads(*words: str) -> list[str]:
    """Return the modules that a run of pyplay imports, once for each process that imports them."""
    command = [sys.executable, "-X", "importtime", "-m", "pyplay", *words]
    done = subprocess.run(command, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    assert done.returncode == 0, done.stdout + done.stderr
    return IMPORTED.findall(done.stderr)


def imported(*words: str) -> set[str]:
    """Return the modules that a run of pyplay imports, in all of its processes."""
    return set(loads(*words))


def packages(names: set[str]) -> set[str]:
    return {name.partition(".")[0] for name in names}


@pytest.mark.long
@pytest.mark.parametrize("inventory", ["localhost,", "away.example.com,"])
def test_a_debug_playbook_loads_no_ssh_and_no_live_output(tmp_path: Path, inventory: str) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK)
    names = imported("-i", inventory, str(path))
    assert not packages(names) & {"asyncssh", "cryptography", "rich", "matplotlib", "passlib", "bcrypt"}
    assert "pyplay.report.live.screen" not in names


@pytest.mark.parametrize("option", ["--version", "--help"])
def test_help_and_version_load_almost_nothing(option: str) -> None:
    heavy = {"asyncio", "jinja2", "yaml", "asyncssh", "cryptography", "rich", "json", "ssl"}
    names = imported(option)
    assert not packages(names) & (heavy - ({"json"} if option == "--version" else set()))


@pytest.mark.long
@pytest.mark.parametrize("option", ["--list-tasks", "--list-tags", "--list-hosts"])
def test_a_listing_loads_no_template_engine_and_nothing_that_a_run_needs(tmp_path: Path, option: str) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK)
    names = imported("-i", "away.example.com,", option, str(path))
    heavy = {"jinja2", "asyncio", "ssl", "asyncssh", "cryptography", "rich", "json", "subprocess", "hashlib", "tomllib"}
    heavy |= {"configparser", "string", "zipfile", "urllib"}
    assert not packages(names) & (heavy | {"traceback", "shutil", "tempfile", "pickle"})
    assert not names & {"pyplay.tasks.actions", "pyplay.report", "pyplay.transport", "pyplay.language.variables"}
    assert "pyplay.tasks.contract.messages" not in names


@pytest.mark.long
def test_a_listing_loads_the_template_engine_for_a_name_that_is_a_template(tmp_path: Path) -> None:
    path = tmp_path / "site.yml"
    path.write_text("- hosts: all\n  name: '{{ 1 + 1 }}'\n  tasks: []\n")
    assert "jinja2" in packages(imported("-i", "away.example.com,", "--list-tasks", str(path)))


@pytest.mark.long
def test_a_syntax_check_reads_option_tables_without_loading_shipping(tmp_path: Path) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK + "    - ansible.builtin.copy: {content: x, dest: /x}\n      when: x | default(true)\n")
    names = imported("-i", "away.example.com,", "--syntax-check", str(path))
    heavy = {"asyncio", "asyncssh", "cryptography", "rich"}
    assert not packages(names) & heavy
    assert "pyplay.transport.shipping.build" not in names


CONTROLLERS = """
import sys
import pyplay.cli.edge
from pyplay.cli.commands.playbook import command
from pyplay.executor import zygote
zygote.Zygote.__init__ = lambda *_, **__: print(*sorted(sys.modules)) or sys.exit(0)
command.main(sys.argv[1:], standalone_mode=False)
"""


@pytest.mark.long
def test_worker_code_is_loaded_only_in_the_zygote(tmp_path: Path) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK)
    command = [sys.executable, "-c", CONTROLLERS, "-i", "away.example.com,", str(path)]
    done = subprocess.run(command, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    names = set(done.stdout.split())
    assert "pyplay.executor.pool" in names, done.stderr
    heavy = {"asyncio", "ssl", "asyncssh", "ctypes", "zipfile", "subprocess", "configparser", "csv", "jinja2", "json"}
    if hasattr(os, "memfd_create"):  # otherwise a temporary file takes its place
        heavy |= {"random", "tempfile"}
    assert not packages(names) & (heavy | {"ipaddress", "urllib", "shlex"})
    assert not names & {
        "pyplay.executor.worker",
        "pyplay.transport.shipping.build",
        "pyplay.transport.connection.open",
        "pyplay.run.checks.static",
    }


@pytest.mark.long
def test_the_zygote_loads_neither_the_playbook_parser_nor_ssh() -> None:
    script = (
        "import sys; from pyplay.executor import preload; preload.load_shared(); preload.load(); print(*sys.modules)"
    )
    done = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    names = set(done.stdout.split())
    assert "pyplay.executor.worker" in names
    assert not packages(names) & {"yaml", "click", "asyncssh", "cryptography", "rich"}


FORKED = """
import os, sys
from pyplay.cli.main import main
from pyplay.executor import worker

def telling(run):
    def told(channel, **options):
        before = set(sys.modules)
        run(channel, **options)
        os.write(2, " ".join({"loaded", *sys.modules} - before).encode() + b"\\n")
    return told

from pyplay.executor import preload
loads = preload.load
def load():
    loads()
    worker.run_worker = telling(worker.run_worker)
    sys.modules["pyplay.executor.worker_setup"].run_worker = worker.run_worker
preload.load = load
main()
"""


@pytest.mark.long
@pytest.mark.parametrize(
    "more",
    ["", "    - ansible.builtin.command: 'true'\n", "    - {ping: , register: it, when: 1.5 < 2}\n"],
)
def test_workers_load_nothing(tmp_path: Path, more: str) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK + more)
    if "ping" in more:
        (tmp_path / "group_vars").mkdir()
        (tmp_path / "group_vars/all.yml").write_text("size: 80\n")
    command = [sys.executable, "-c", FORKED, "-i", "localhost,", "-c", "local", str(path)]
    done = subprocess.run(command, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    assert "failed=0" in done.stdout, done.stderr
    assert done.stderr.split() == ["loaded"]


@pytest.mark.long
@pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="on one core there is one process to load in")
def test_code_that_controller_and_workers_share_is_loaded_once(tmp_path: Path) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK)
    times = Counter(loads("-i", "localhost,", str(path)))
    twice = {name for name, count in times.items() if count > 1}
    assert "jinja2.environment" in times
    assert not twice & {
        "pickle",
        "pyplay.language.inventory.members",
        "pyplay.language.playbook.model",
        "pyplay.base.config.setting",
    }


@pytest.mark.long
def test_a_plain_run_loads_nothing_of_plans(tmp_path: Path) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK + "    - ansible.builtin.stat: {path: /}\n")
    ours = [name for name in imported("-i", "localhost,", "-c", "local", str(path)) if name.startswith("pyplay.")]
    choose_the_mode = {
        "pyplay.state",
        "pyplay.state.lifecycle",
        "pyplay.state.lifecycle.modes",
        "pyplay.state.lifecycle.regular_mode",
    }
    assert {name for name in ours if name.split(".")[1] == "state"} <= choose_the_mode
    assert not [name for name in ours if {"unknowns", "resources", "ledger"} & set(name.split("."))]


@pytest.mark.long
@pytest.mark.full
def test_only_a_recorded_run_loads_the_recording_code(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYPLAY_LEDGER_URL", str(tmp_path / "ledger.db"))
    monkeypatch.setenv("PYPLAY_KEY_FILE", str(tmp_path / "key"))
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK + f"    - ansible.builtin.copy: {{content: hello, dest: {tmp_path}/greeting}}\n")
    recording = {"pyplay.state.calls.examine", "pyplay.state.plan.model.steps", "pyplay.ledger.claims"}
    assert not recording & imported("-i", "localhost,", "-c", "local", str(path))
    monkeypatch.setenv("PYPLAY_LEDGER", "always")
    assert recording <= imported("-i", "localhost,", "-c", "local", str(path))


@pytest.mark.long
def test_connection_code_is_loaded_for_plays_that_connect(tmp_path: Path) -> None:
    path = tmp_path / "site.yml"
    path.write_text(PLAYBOOK)
    names = imported("-i", "localhost,", "-c", "local", str(path))
    sending = {"pyplay.transport.shipping.archive", "pyplay.transport.connection.local"}
    assert not names & sending
    path.write_text(PLAYBOOK + "    - ansible.builtin.command: 'true'\n")
    assert imported("-i", "localhost,", "-c", "local", str(path)) & sending


@pytest.mark.long
def test_loading_ssh_starts_no_compiler_and_leaves_the_path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("gcc", "ld"):
        (tmp_path / name).write_text(f"#!/bin/sh\necho {name} >> {tmp_path}/started\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.delenv("LD_LIBRARY_PATH", raising=False)
    path = tmp_path / "site.yml"
    path.write_text(
        PLAYBOOK + "    - {ping: {}, when: not word}\n    - {set_fact: {seen: \"{{ lookup('pipe', 'gcc') }}\"}}\n"
    )
    assert "asyncssh" in imported("-i", "away.example.com,", str(path))
    assert (tmp_path / "started").read_text() == "gcc\n"
