"""Modules that a role carries: for its own tasks, and for those of other roles and of plays."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

MODULE = """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule
m = AnsibleModule(argument_spec=dict(who=dict(default="nobody")))
m.exit_json(changed=False, greeting="hello " + m.params["who"])
"""
BY_OTHERS = """
- hosts: localhost
  gather_facts: false
  module_defaults: {greet: {who: default}}
  pre_tasks:
    - greet:
      register: before
  roles: [user]
  tasks:
    - include_tasks: more.yml
    - debug: {msg: "{{ [before, of_role, included] | map(attribute='greeting') | join(', ') }}"}
"""


@pytest.mark.long
def test_modules_of_a_role_are_available_to_other_roles(pyplay: CommandLine) -> None:
    pyplay.write(
        {
            "roles/lender/library/greet.py": MODULE,
            "roles/user/meta/main.yml": "dependencies: [lender]\n",
            "roles/user/tasks/main.yml": "- greet: {who: role}\n  register: of_role\n",
            "more.yml": "- greet: {who: file}\n  register: included\n",
            "site.yml": BY_OTHERS,
        }
    )
    done = pyplay("site.yml")
    assert done.code == 0, done.out + done.err
    assert "hello default, hello role, hello file" in done.out


def test_modules_that_no_role_has_are_reported_with_their_locations(pyplay: CommandLine) -> None:
    pyplay.write(
        {
            "roles/lender/library/greet.py": MODULE,
            "site.yml": """
            - hosts: localhost
              module_defaults: {great: {}}
              roles: [lender]
              tasks:
                - greed:
        """,
        }
    )
    done = pyplay("site.yml")
    assert done.code == 4
    assert "module `great` not found" in done.err
    assert "site.yml:3:21" in done.err
    assert "module 'greed' not found" in done.err
    assert "site.yml:6:7" in done.err


@pytest.mark.long
def test_a_roles_module_overrides_a_built_in_outside_the_role(pyplay: CommandLine) -> None:
    play = (
        "- {hosts: localhost, gather_facts: false, roles: [lender], tasks: [ping: {who: play}, ansible.builtin.ping: ]}"
    )
    pyplay.write({"roles/lender/library/ping.py": MODULE, "site.yml": play})
    done = pyplay("site.yml", "-v")
    assert re.findall("pong|hello play", done.out) == ["hello play", "pong"], done.out + done.err


@pytest.mark.long
def test_an_included_role_overrides_a_built_in_from_then_on(pyplay: CommandLine) -> None:
    pyplay.write({"roles/lender/library/ping.py": MODULE, "roles/lender/tasks/main.yml": "- debug:"})
    done = pyplay.play(
        "[{include_role: {name: lender}, when: false}, ping: , include_role: {name: lender}, ping: ]", "-v"
    )
    assert re.findall("pong|hello", done.out) == ["pong", "hello"], done.out + done.err
