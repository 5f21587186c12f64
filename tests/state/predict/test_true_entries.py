"""A plan says nothing false of an undecided task, and all that it knows."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.long

FIRST = """
    - {name: Ask, command: echo 0666, register: asked}
    - {name: Main, copy: {dest: "{{ playbook_dir }}/main", content: "on"}, register: main}
"""


def plan(pyplay, tasks):
    indented = "\n".join(f"    {line.strip()}" for line in f"{FIRST}{tasks}".splitlines())
    pyplay.write({"site.yml": f"- hosts: localhost\n  gather_facts: false\n  tasks:{indented}\n", "kept": "old\n"})
    (pyplay.root / "kept").chmod(0o600)
    done = pyplay("plan", "site.yml")
    assert done.code == 0, done.out + done.err
    return done.out + done.err


def test_a_preview_does_not_take_its_own_change_for_an_earlier_one(pyplay):
    text = plan(pyplay, '- {file: {path: "{{ playbook_dir }}/kept", mode: "0666"}, when: main.changed}')
    assert "mode: 0600 -> 0666" in text


def test_a_preview_without_an_unknown_option_does_not_say_that_nothing_changes(pyplay):
    text = plan(pyplay, '- {file: {path: "{{ playbook_dir }}/kept", mode: "{{ asked.stdout }}"}}')
    assert ("if run now: no changes" in text, "mode: (known after apply)" in text) == (False, True), text


def test_a_loop_over_an_unknown_list_shows_its_arguments(pyplay):
    task = '- {file: {path: "{{ item }}/x", owner: "{{ \'ann\' | upper }}"}, loop: "{{ asked.stdout_lines }}"}'
    text = plan(pyplay, task)
    assert ("? file {{ item }}/x" in text, "owner: ANN" in text) == (True, True), text


def test_a_handler_that_may_never_be_missed_is_a_warning(pyplay):
    pyplay.write({"more.yml": '- {copy: {dest: "{{ playbook_dir }}/kept", content: "old\\n"}, notify: nobody}'})
    text = plan(pyplay, "- include_tasks: more.yml")
    assert ("warning[unknown-handler]" in text, "error" in text) == (True, False), text
