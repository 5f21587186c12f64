"""A run whose tasks are handed over equals a direct run of that ansible-core. `test_parity.py` has more of 2.22."""

from __future__ import annotations

import os
import re
import shutil
import socket
import threading
from typing import TYPE_CHECKING

import pytest
from agreed import Comparison, contents
from cores import NEW, OLD, both, needs_new, needs_old
from projects import differences, run
from random_projects.generate import project
from random_projects.old_release import old_project
from random_projects.runs import Pair
from seeds import seeds
from starts import PYPLAY
from test_parity import CASES, command_lines, files, prepare
from test_parity import run as run_case

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, pytest.mark.full]
COLLECTIONS = os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
TOO_NEW = ("argument_specs", "inventory_changes", "loops", "modules-repos", "templates")
"""The cases with a module that 2.16 lacks, or about keywords, results and filters that stay pyplay's and have changed since."""
OLD_CASES = sorted(path for path in CASES.iterdir() if path.is_dir() and path.name not in TOO_NEW)


def both_ways(core: str, made: dict, directory: Path):
    program = f"{core}/ansible-playbook"
    direct = run([program], made, directory / "core", ["-v"])
    return direct, run([*PYPLAY, "-e", f"pyplay_ansible={program}"], made, directory / "pyplay", ["-v"])


@needs_old
@pytest.mark.parametrize("case", OLD_CASES, ids=lambda path: path.name)
def test_the_parity_cases_end_as_under_the_old_release(case: Path, tmp_path: Path) -> None:
    """The results of pyplay's own actions have today's keys, so only the recap and the files are compared."""
    program = f"{OLD}/ansible-playbook"
    includes_roles = any("include_role" in path.read_text() for path in case.rglob("*.yml"))

    def counts(outcome) -> dict[str, str]:  # 2.16 does not count an `include_role` as ok
        return {host: line.partition(" ")[2] if includes_roles else line for host, line in outcome.recap.items()}

    def ends(command, directory, **variables):
        prepare(case, directory)
        outcomes = (run_case(command, directory, arguments, **variables) for arguments in command_lines(case))
        return [(counts(outcome), outcome.code, files(directory)) for outcome in outcomes]

    ours = ends([*PYPLAY, "-e", f"pyplay_ansible={program}"], tmp_path / "pyplay", PYPLAY_COMPAT="2.16")
    comparison = Comparison(OLD, contents(case), ours)
    if not comparison.has_agreed:
        assert ours == ends([program], tmp_path / "core")
        comparison.agrees()


@both
@pytest.mark.parametrize("batch", seeds(range(2), fresh=4))
def test_random_projects(core: str, batch: int, tmp_path: Path) -> None:
    pair = Pair(tmp_path, core, old=core == OLD)
    try:
        for seed in range(3 * batch + 1, 3 * batch + 4):
            made = old_project(seed) if core == OLD else project(seed)
            made.arguments = [*made.arguments, "-e", f"pyplay_ansible={core}/ansible-playbook"]
            if made.ordered and "union" not in str(made.files):
                difference = pair.difference(made)
                assert difference is None or difference.documented, f"seed {seed}: {difference}"
    finally:
        pair.close()


SCRIPT = {"script": "param($Word) $Ansible.Result = $Word.ToUpper()", "parameters": {"Word": "{{ item }}"}}
WINDOWS_TASKS = {
    "ping": [{"ansible.windows.win_ping": {"data": "{{ inventory_hostname }}"}}],
    "script": [
        {"ansible.windows.win_powershell": SCRIPT, "loop": ["x", "y"], "register": "said"},
        {"assert": {"that": "said.results | map(attribute='result') | list == ['X', 'Y']"}},
    ],
    "stat": [{"ansible.windows.win_stat": {"path": "/nowhere"}}],
    "crash": [{"ansible.windows.win_ping": {"data": "crash"}, "ignore_errors": True}],
}


@needs_new
@pytest.mark.needs("pwsh")
@pytest.mark.skipif(not COLLECTIONS, reason="PYPLAY_ORACLE_COLLECTIONS names no collections")
@pytest.mark.parametrize("tasks", WINDOWS_TASKS.values(), ids=WINDOWS_TASKS)
def test_modules_for_windows_under_powershell(tasks: list[dict], tmp_path: Path) -> None:
    made = {
        "ansible.cfg": f"[defaults]\ncollections_path = {COLLECTIONS}\n",
        "inventory.ini": f"a ansible_connection=local ansible_pwsh_interpreter={shutil.which('pwsh')}\n",
        "site.yml": [{"hosts": "a", "gather_facts": False, "tasks": tasks}],
    }
    direct, ours = both_ways(NEW, made, tmp_path)
    assert (direct.code, differences(direct, ours)) == (0, [])


@needs_new
def test_a_winrm_listener_gets_the_same_first_request(tmp_path: Path) -> None:
    heard: list[bytes] = []

    def refuse(server: socket.socket) -> None:
        for _ in range(2):
            with server.accept()[0] as client:
                request = b""
                while b"</env:Envelope>" not in request and (data := client.recv(1 << 16)):
                    request += data
                heard.append(re.sub(rb"uuid:[\w-]+", b"uuid", request))
                client.sendall(b"HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=refuse, args=[server], daemon=True).start()
        variables = {
            "ansible_connection": "winrm", "ansible_host": "127.0.0.1", "ansible_port": server.getsockname()[1],
            "ansible_user": "LAB\\admin", "ansible_password": "{{ 'pass' ~ 'word-1' }}", "ansible_winrm_scheme": "http",
            "ansible_winrm_transport": "basic", "ansible_winrm_path": "/{{ inventory_hostname }}",
            "ansible_winrm_operation_timeout_sec": 17,
        }  # fmt: skip
        made = {
            "inventory.ini": "a\n",
            "host_vars/a.yml": variables,
            "site.yml": [{"hosts": "a", "gather_facts": False, "tasks": [{"raw": "dir"}]}],
        }
        direct, ours = both_ways(NEW, made, tmp_path)
    assert (ours.code, ours.recap, direct.code) == (4, direct.recap, 4)
    assert heard[0] == heard[1]
    assert heard[0].startswith(b"POST /a ")


@needs_new
def test_a_change_after_the_hand_over_is_no_drift(pyplay):
    task = 'copy: {dest: "{{ playbook_dir }}/conf", content: "{{ word }}"}'
    for variables in "word=old", f"word=new pyplay_ansible={NEW}/ansible-playbook":
        site = f"- {{hosts: all, gather_facts: false, tasks: [{task}]}}"
        pyplay.write({"site.yml": site, "hosts": f"localhost ansible_connection=local {variables}"})
        assert pyplay("apply", "-i", "hosts", "site.yml", "--auto-approve").code == 0
    drift = pyplay("drift", "-i", "hosts")
    assert (drift.code, "not checked" in drift.out) == (0, False), drift.out
    pyplay.write({"conf": "by hand"})
    assert pyplay("drift", "-i", "hosts").code == 2
