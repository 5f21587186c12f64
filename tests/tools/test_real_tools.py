"""Molecule, testinfra and ansible-lint from PyPI run through pyplay's links. `PYPLAY_TOOLS` is their directory."""

from __future__ import annotations

import os
import subprocess

import pytest

pytestmark = [pytest.mark.tools, pytest.mark.skipif(not os.environ.get("PYPLAY_TOOLS"), reason="run `.ci/run tools`")]

CONVERGE = """---
- name: Converge
  hosts: localhost
  gather_facts: false
  become: false
  become_method: ansible.builtin.sudo
  tasks:
    - name: Write the file
      ansible.builtin.copy:
        dest: "{{ playbook_dir }}/made"
        content: "{{ lookup('env', 'CONTENT') or now() }}"
        mode: "0644"
      vars:
        pyplay_id: made
        pyplay_depends_on: []
        pyplay_lifecycle:
          precondition:
            - condition: lookup('env', 'CONTENT') != 'bad'
              error_message: Only pyplay checks this.
"""
MOLECULE = """---
prerun: false
scenario:
  test_sequence: [syntax, converge, idempotence]
"""
TESTINFRA = """
import pytest

def test_variables_and_commands(host):
    assert host.ansible.get_variables()["colour"] == "red"
    assert host.run("echo hello").stdout.strip() == "hello"
    assert host.run("false").rc == 1
    assert host.ansible("pyplay.builtin.data", "input=x")["output"] == "x"

def test_a_command_that_did_not_run_is_no_success(host):
    with pytest.raises(host.ansible.AnsibleException, match="Skipped"):
        host.ansible("command", "false")
"""


@pytest.fixture
def tool(pyplay):
    """Return a function that runs a tool, with the links before the tools' own ansible-core on the PATH."""
    assert pyplay("links", "links").code == 0
    path = os.pathsep.join([str(pyplay.root / "links"), os.environ["PYPLAY_TOOLS"], os.environ["PATH"]])

    def run(line: str, **more: str) -> tuple[int, str]:
        environ = {**pyplay.environ, "PATH": path, "LC_ALL": "C.UTF-8", "NO_COLOR": "1", **more}
        done = subprocess.run(
            line.split(), cwd=pyplay.root, env=environ, input="", capture_output=True, text=True, check=False
        )
        return done.returncode, done.stdout + done.stderr

    return run


@pytest.mark.parametrize(
    ("content", "complaint"), [("good", ""), ("", "Idempotence test failed"), ("bad", "Only pyplay")]
)
def test_molecule(pyplay, tool, content, complaint) -> None:
    pyplay.write({"molecule/default/molecule.yml": MOLECULE, "molecule/default/converge.yml": CONVERGE})
    code, output = tool("molecule test", CONTENT=content)
    assert (bool(code), complaint in output) == (bool(complaint), True), output
    assert (pyplay.root / "molecule/default/made").exists() == (content != "bad")


def test_testinfra(pyplay, tool) -> None:
    pyplay.write({"hosts": "web ansible_connection=local colour=red", "test_web.py": TESTINFRA})
    code, output = tool("pytest test_web.py --hosts=ansible://web --ansible-inventory=hosts --force-ansible")
    assert (code, "2 passed" in output) == (0, True), output


def test_ansible_lint(pyplay, tool) -> None:
    broken = CONVERGE.replace("ansible.builtin.copy", "ansible.builtin.cpy")
    pyplay.write(
        {"good.yml": CONVERGE, "short.yml": CONVERGE.replace("ansible.builtin.copy", "copy"), "broken.yml": broken}
    )
    code, output = tool("ansible-lint --offline good.yml")
    assert code == 0, output
    code, output = tool("ansible-lint --offline short.yml broken.yml")
    assert (code, "fqcn[action-core]" in output, "syntax-check" in output) == (2, True, True), output
