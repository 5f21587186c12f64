"""A host adds facts to the result of a third-party module. They never replace a variable that a user has set."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

SHOW = """\
  - debug: {msg: "seen {{ listed }} {{ preset }} {{ hostvars.h0.listed }} {{ fresh | default('none') }}"}
  - debug: {msg: "kept {{ ansible_facts | dictsort | map('first') | select('search', 'listed|fresh') | join(' ') }}"}
"""


def run(pyplay: CommandLine, code: str, task: str, **environment: str) -> str:
    """Return the output of `task`, whose module has the comment `code`, and of a role that shows the variables."""
    answer = {"changed": False, "ansible_facts": dict.fromkeys(("listed", "preset", "fresh"), "host")}
    pyplay.write({
        "answer": json.dumps(answer),
        "library/theirs": f"#!/bin/sh\n# WANT_JSON {code}\ncat {pyplay.root}/answer\n",
        "action_plugins/wrapped.py": "from ansible.plugins.action import ActionBase\n"
        "class ActionModule(ActionBase):\n"
        "    def run(self, tmp=None, task_vars=None):\n"
        "        return {'ansible_facts': self._execute_module('theirs', {}, task_vars=task_vars)['ansible_facts']}\n",
        "action_plugins/parsing.py": "from ansible.plugins.action import ActionBase\n"
        "class ActionModule(ActionBase):\n"
        "    def run(self, tmp=None, task_vars=None):\n"
        "        return self._parse_returned_data(self._low_level_execute_command('cat answer'))\n",
        "inv": "h0 ansible_connection=local ansible_python_interpreter=/usr/bin/python3 listed=user\n",
        "roles/late/defaults/main.yml": "preset: user\n",
        "roles/late/tasks/main.yml": SHOW,
        "site.yml": f"- hosts: all\n  gather_facts: false\n  tasks:\n  - {task}\n  - include_role: {{name: late}}\n",
    })  # fmt: skip
    done = pyplay("site.yml", "-i", "inv", **environment)
    assert done.code == 0, done.out + done.err
    return done.out + done.err


@pytest.mark.long
@pytest.mark.parametrize(
    "task",
    [
        "theirs:",
        "wrapped:",
        "parsing:",
        "{theirs: , async: 20, poll: 1}",
        "{theirs: , loop: [1, 2], failed_when: listed != 'user'}",
        "{gather_facts: , vars: {ansible_facts_modules: [theirs]}}",
        "{theirs: , run_once: true}",
    ],
)
def test_facts_that_the_module_does_not_name_have_the_lowest_precedence(pyplay: CommandLine, task: str) -> None:
    shown = run(pyplay, "prints ansible_facts", task)
    assert "seen user user user host" in shown
    assert '"kept fresh listed"' in shown
    assert "To accept one, use `set_fact` with `ansible_facts.listed`" in " ".join(shown.split())


@pytest.mark.long
@pytest.mark.parametrize(
    ("code", "task"),
    [
        ("ansible_facts=dict(listed=1), 'preset'", "theirs:"),
        ("ansible_facts=dict(listed=1), 'preset'", "wrapped:"),
        ("", "theirs: {facts: [listed, preset]}"),
        ("", "parsing: {facts: [listed, preset]}"),
    ],
)
def test_facts_that_module_or_task_name_override_as_in_ansible(pyplay: CommandLine, code: str, task: str) -> None:
    shown = run(pyplay, code, task)
    assert "seen host host host host" in shown
    assert "To accept" not in shown


def test_a_module_that_never_mentions_facts_returns_none(pyplay: CommandLine) -> None:
    shown = run(pyplay, "'listed'", "theirs:")
    assert "seen user user user none" in shown
    assert "cannot return" in shown


@pytest.mark.long
def test_the_precedence_is_kept_in_a_cache(pyplay: CommandLine) -> None:
    cache = {"ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(pyplay.root / "cache")}
    run(pyplay, "prints ansible_facts", "theirs:", **cache)
    assert "seen user user user host" in run(pyplay, "", "debug:", **cache)
