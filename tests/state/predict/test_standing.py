"""A plan counts the actions that are just as in the last apply, and lists all that is new."""

from __future__ import annotations

import json

import pytest

pytestmark = pytest.mark.long

WORDS = "-i", "a,", "-c", "local", "site.yml"
SITE = """
    - hosts: all
      gather_facts: false
      tasks:
        - {name: Plain, command: "echo {{ word }}", args: {chdir: "{{ directory }}", stdin: "{{ token }}"}}
        - {name: Environment, command: "true", environment: {LEVEL: "{{ level }}"}}
        - {name: Script, script: rotate.sh}
        - {name: Module, own: {}}
        - {name: Items, command: "echo {{ item }}", loop: "{{ words }}"}
        - {name: Ask, command: "echo {{ question }}", register: asked}
        - {name: Condition, command: "true", when: asked.stdout | length > limit}
        - {name: Derive, set_fact: {derived: "{{ asked.stdout | replace('a', letter) }}"}}
        - {name: Argument, command: "echo {{ derived }}"}
        - {name: Conf, copy: {dest: "{{ playbook_dir }}/conf", content: "{{ text }}"}, notify: Restart, register: conf}
        - {name: Load, command: "true", when: conf is changed}
        - {name: Last, command: "test {{ outcome }}"}
      handlers:
        - {name: Restart, command: "true"}
"""
VARIABLES = {
    "word": "a", "directory": "/", "token": "canary-4711", "level": 1, "words": ["a", "b"], "question": "a",
    "limit": 0, "letter": "b", "text": "a", "outcome": "yes",
}  # fmt: skip
MODULE = "from ansible.module_utils.basic import AnsibleModule\nAnsibleModule({}).exit_json(changed=%s)\n"


def write(pyplay, **variables):
    pyplay.write({"group_vars/all.json": json.dumps(VARIABLES | variables)})


def new_tasks(pyplay, *words):
    (group,) = json.loads(pyplay("plan", *WORDS, "--json", *words).out)["groups"]
    return [step["task"] for step in group["steps"] if step["new"]]


@pytest.fixture
def applied(pyplay):
    pyplay.write({"site.yml": SITE, "rotate.sh": "#!/bin/sh\n", "library/own.py": MODULE % True})
    write(pyplay)
    done = pyplay("apply", *WORDS, "--auto-approve")
    assert (done.code, "last apply" in done.out) == (0, False), done.out + done.err
    return pyplay


@pytest.mark.full
def test_what_is_as_in_the_last_apply_takes_one_line(applied):
    line = "! 9 actions and 1 other task repeated from the last apply; -v lists them"
    text = applied("plan", *WORDS, "-o", "site.plan", "--exit-code")
    assert (text.code, line in text.out, "echo" in text.out, "cannot be undone" in text.out) == (
        2,
        True,
        False,
        False,
    ), text.out
    assert line in applied("show", "site.plan").out
    assert line[2:] in applied("show", "site.plan", "--format", "markdown").out
    verbose = applied("show", "site.plan", "-v").out
    assert (
        verbose.count("repeated from the last apply") == 12
    )  # with Load and Restart, which are expected to be skipped
    assert "canary" not in applied("ledger", "pull").out


@pytest.mark.full
@pytest.mark.parametrize(
    ("variables", "files", "new"),
    [
        ({"directory": "/usr", "level": 2, "words": ["a", "b", "b"]}, {}, ["Plain", "Environment", "Items"]),
        ({"token": "other", "limit": 5, "letter": "c"}, {}, ["Plain", "Condition", "Argument"]),
        ({"question": "b"}, {"rotate.sh": "#!/bin/sh\nexit\n"}, ["Script", "Ask", "Condition", "Argument"]),
        ({"text": "b"}, {"library/own.py": MODULE % False}, ["Module", "Conf", "Load", "Restart"]),
    ],
    ids=["arguments", "unrendered", "sources", "consequences"],
)
def test_whatever_decides_what_a_task_does_makes_it_new(applied, variables, files, new):
    write(applied, **variables)
    applied.write(files)
    assert new_tasks(applied) == new


@pytest.mark.full
def test_another_shell_in_the_inventory_makes_every_action_new(applied):
    assert "Plain" in new_tasks(applied, "-e", "ansible_shell_executable=/bin/bash")


@pytest.mark.full
def test_a_failed_apply_is_no_evidence_for_either_version(applied):
    write(applied, word="b", outcome="")
    assert applied("apply", *WORDS, "--auto-approve").code == 2
    assert new_tasks(applied) == ["Plain", "Last"]
    write(applied)
    assert new_tasks(applied) == ["Plain", "Last"]


def test_a_removal_and_a_command_whose_file_is_missing_are_always_listed(pyplay):
    tasks = """
        - hosts: all
          gather_facts: false
          tasks:
            - {name: Ask, command: echo, register: asked}
            - {name: Remove, file: {path: "{{ playbook_dir }}/gone", state: absent}, when: asked.rc == 0}
            - {name: Create, command: "true", args: {creates: "{{ playbook_dir }}/never"}}
            - {name: Look up, command: "echo {{ asked.rc }} {{ lookup('env', 'WORD') }}"}
    """
    pyplay.write({"site.yml": tasks})
    assert pyplay("apply", *WORDS, "--auto-approve").code == 0
    text = pyplay("plan", *WORDS).out
    assert [name for name in ("Ask", "Remove", "Create", "Look up") if f"[{name}," not in text] == ["Ask"]


def test_a_listed_action_shows_its_user_and_its_environment_without_secrets(pyplay):
    tasks = """
        - hosts: all
          gather_facts: false
          vars: {account: backup, licence: canary-1}
          tasks:
            - {command: "true", become: true, become_user: "{{ account }}"}
            - {command: "true", become: true, become_user: root}
            - {command: "true", environment: {TZ: UTC, LICENCE: "{{ licence }}", MYSQL_PWD: canary-2}}
    """
    del pyplay.environ["ANSIBLE_PYTHON_INTERPRETER"]  # another user may not be able to start ours
    pyplay.write({"site.yml": tasks})
    (group,) = json.loads(pyplay("plan", *WORDS, "--json").out)["groups"]
    assert [step.get("arguments") for step in group["steps"]] == [
        {"become_user": "backup"},
        None,
        {"environment": {"TZ": "UTC", "LICENCE": "{{ licence }}", "MYSQL_PWD": "********"}},
    ]


@pytest.mark.full
def test_a_moved_action_is_new_and_so_is_a_skipped_task_that_a_change_may_wake(pyplay):
    site = """
        - hosts: all
          gather_facts: false
          tasks:
            - {name: Write, shell: "echo {{ item }} > last", loop: "{{ words }}"}
            - {name: Conf, copy: {dest: "{{ playbook_dir }}/conf", content: "{{ text }}"}}
            - {name: Ask, shell: "test $(cat conf) = b", register: asked, changed_when: false, failed_when: false}
            - {name: Wipe, command: rm -f data, when: asked.rc == 0}
    """
    pyplay.write({"site.yml": site})
    write(pyplay)
    assert pyplay("apply", *WORDS, "--auto-approve").code == 0
    assert new_tasks(pyplay) == []
    assert new_tasks(pyplay, "-e", "text=b") == ["Conf", "Wipe"]
    assert new_tasks(pyplay, "-e", '{"words": ["b", "a"]}') == ["Write", "Wipe"]
