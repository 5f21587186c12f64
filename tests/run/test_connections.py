"""Refused connections and become methods stop only the runs that are sure to need them."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

HOSTS = """
    a ansible_connection=local
    own ansible_connection=grpc
    left_out ansible_connection=psrp
    [foreign]
    w ansible_connection=winrm ansible_become_method=runas
    n ansible_connection=ansible.netcommon.grpc
"""


@pytest.mark.long
def test_runs_that_do_not_need_them_continue(pyplay: CommandLine) -> None:
    pyplay.write({
        "hosts": HOSTS,
        "connection_plugins/grpc.py": "from ansible.plugins.connection.local import Connection",
        "roles/here/vars/main.yml": "ansible_connection: local",
        "roles/here/tasks/main.yml": "- raw: 'true'",
        "p.yml": """
            - {hosts: "all:!foreign", tasks: [{raw: "true", become_method: runas}]}
            - hosts: "{{ target | default('all') }}"
              vars_prompt: [{name: target, default: a}]
              tasks: [raw: "true"]
            - {hosts: a, tasks: [set_fact: {chosen: a}]}
            - {hosts: "{{ hostvars.a.chosen | default('all') }}", tasks: [raw: "true"]}
            - hosts: foreign
              roles: [here]
              tasks:
                - assert: {that: true}
                - set_stats: {data: {a: 1}}
                - validate_argument_spec: {argument_spec: {}}
                - local_action: raw true
                - {block: [raw: "true"], delegate_to: a}
                - {block: [raw: "true"], vars: {ansible_connection: local}}
                - {ping: , tags: never}
                - meta: end_host
                - ping:
              handlers: [{name: unused, ping: }]
        """,
    })  # fmt: skip
    done = pyplay("p.yml", "-i", "hosts", "--limit", "!left_out", ANSIBLE_GATHERING="explicit")
    assert (done.code, "no-ansible-core" in done.err) == (0, False), done.out + done.err


@pytest.mark.parametrize(("files", "task", "message"), [
    ({}, "{ping: , become: true, become_method: runas}", "for the become method runas"),
    ({"host_vars/a.json": '{"ansible_become_method": "ansible.builtin.runas"}'}, "{ping: , become: true}", "a.json"),
    ({}, "{block: [ping: ], vars: {ansible_connection: winrm}}", "a needs ansible-core 2.16 or newer for the connection winrm"),
])  # fmt: skip
def test_runs_that_need_them_stop_before_any_task(
    pyplay: CommandLine, files: dict[str, str], task: str, message: str
) -> None:
    pyplay.write({"hosts": HOSTS, "p.yml": f"- {{hosts: a, tasks: [ping: , {task}]}}", **files})
    done = pyplay("p.yml", "-i", "hosts")
    assert message in done.err
    assert "TASK" not in done.out


@pytest.mark.long
def test_files_of_other_hosts_are_not_opened(pyplay: CommandLine) -> None:
    pyplay.write({f"host_vars/{name}.yml": "x: 1" for name in "abc"} | {"p.yml": "- {hosts: 'a,b', gather_facts: no}"})
    watch = "sys.addaudithook(lambda event, args: event == 'open' and print(args[0], file=sys.stderr))"
    program = f"import runpy, sys; {watch}; runpy.run_module('pyplay', run_name='__main__')"
    done = pyplay._run([sys.executable, "-c", program, "p.yml", "-i", "a,b,c", "--limit", "a,c"], "", {})
    assert [name for name in "abc" if f"host_vars/{name}.yml" in done.err] == ["a"]
