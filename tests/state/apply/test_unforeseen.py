"""After an include of unknown name, only the tasks that it adds, notifies or affects may deviate from the plan."""

from __future__ import annotations

import re
from typing import Any

import pytest

PROJECT = {
    "site.yml": """
        - hosts: all
          gather_facts: false
          vars: {word: planned, at: "out/{{ inventory_hostname }}"}
          tasks:
            - {command: echo inner, register: r, changed_when: false}
            - include_tasks: "{{ r.stdout }}.yml"
            - set_fact: {derived: "{{ word }}"}
            - {name: Uses it, template: {src: t.j2, dest: "{{ at }}-template"}}
            - {include_role: {name: late}, when: word != 'planned'}
            - meta: flush_handlers
            - {name: Held, copy: {dest: "{{ at }}-held", content: "{{ ansible_play_hosts | join }}"}}
          handlers:
            - {name: Unplanned, copy: {dest: "{{ at }}-handler", content: h}}
    """,
    "inner.yml": """
        - {fail: {}, when: inventory_hostname == 'b'}
        - {name: Inner, copy: {dest: "{{ at }}-inner", content: i}, notify: Unplanned}
        - set_fact: {word: unforeseen}
    """,
    "roles/late/tasks/main.yml": "[{name: Late, copy: {dest: '{{ at }}-role', content: r}}]",
    "t.j2": "{{ derived }}",
    "out/.keep": "",
}


@pytest.mark.long
def test_a_task_that_does_not_depend_on_the_include_must_follow_the_plan(pyplay: Any) -> None:
    pyplay.write(PROJECT)
    done = pyplay("apply", "-i", "a,b,", "-c", "local", "site.yml", "--auto-approve")
    assert done.code == 6, done.out + done.err
    assert "a no longer matches the plan, so the apply stopped there at 'Held'" in done.out
    unshown = done.out.partition("Changed on a, but not shown as a change in the plan:")[2]
    assert re.findall(r"\[(.+)\]", unshown) == ["Inner", "Uses it", "late : Late", "Unplanned"]
    made = {path.name: path.read_text() for path in (pyplay.root / "out").glob("a-*")}
    assert made == {"a-inner": "i", "a-template": "unforeseen", "a-role": "r", "a-handler": "h"}
