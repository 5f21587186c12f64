"""`doctor --portable` lists what ansible-core would refuse."""

from __future__ import annotations

import os
import subprocess

import pytest

OWN_MODULE = (
    "from pyplay.remote.module_utils.module import main\nOPTIONS = {'options': {}}\nmain(lambda _: {}, OPTIONS)"
)
CASES = {
    "pyplay_lifecycle": "tasks: [{block: [ping: {}], lifecycle: {destroy: false}}]",
    "pyplay_depends_on": "tasks: [include_tasks: inner.yml]",
    "pyplay_id": "tasks: [{ping: {}, id: one}]",
    "pyplay_moved": "moved: []",
    "ANSIBLE_STRATEGY=graph": "strategy: graph",
    "pyplay.builtin.data": "tasks: [pyplay.builtin.data: {input: 1}]",
    "pyplay install ansible.posix": "tasks: [acl: {path: site.yml}]",
    "AnsibleModule": "tasks: [own: {}]",
    "": "tasks: [{ping: {}, vars: {pyplay_id: a, pyplay_depends_on: [], pyplay_lifecycle: {destroy: false}}}]",
}


def write(pyplay, play: str) -> None:
    site = f"- {{hosts: localhost, gather_facts: false, {play}}}"
    pyplay.write({"site.yml": site, "inner.yml": "- {ping: {}, depends_on: []}", "library/own.py": OWN_MODULE})


@pytest.mark.parametrize("advice", CASES)
def test_each_finding_has_its_portable_form(pyplay, advice) -> None:
    write(pyplay, CASES[advice])
    done = pyplay("doctor", "--portable", "site.yml")
    assert (done.code, advice in done.out, pyplay("doctor", "site.yml").code) == (bool(advice), True, 0), done


def test_connections_of_the_inventory_count(pyplay) -> None:
    pyplay.write({"hosts": "a ansible_connection=openssh\nb ansible_connection=docker", "site.yml": "- hosts: all"})
    out = pyplay("doctor", "--portable", "-i", "hosts", "site.yml").out
    assert ("the connection openssh" in out, "pyplay install community.docker" in out) == (True, True), out


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE"), reason="PYPLAY_ORACLE names no ansible-core")
@pytest.mark.parametrize("advice", CASES)
def test_ansible_refuses_exactly_those(pyplay, advice) -> None:
    write(pyplay, CASES[advice])
    command, environ = (
        [f"{os.environ['PYPLAY_ORACLE']}/ansible-playbook", "site.yml"],
        {**pyplay.environ, "LC_ALL": "C.UTF-8"},
    )
    done = subprocess.run(command, cwd=pyplay.root, env=environ, input=b"", capture_output=True, check=False)
    assert bool(done.returncode) == bool(advice), done
