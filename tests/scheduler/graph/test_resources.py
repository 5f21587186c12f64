"""What a task touches. `+` marks a write, `?` a guess, and `*` a write that makes the parent directories."""

from __future__ import annotations

import pytest
from graph_plays import tasks_by_text

from pyplay.language.playbook.uses import path_key, uses_of
from pyplay.scheduler.graph.preview import Preview

USES = {
    "file: {path: /a/b}": "+/a/b",
    "file: {path: /a/b, state: directory}": "+/a/b*",
    "file: {path: /a/b, state: '{{ known }}'}": "+/a/b*",
    "lineinfile: {path: /a/b, create: true}": "+/a/b*",
    "copy: {src: s, dest: /a/b/}": "+/a/b*",
    "copy: {src: s/, dest: /a/b}": "+/a/b*",
    "git: {repo: 'https://x/y', dest: /a/b}": "+/a/b*, network?, packages?",
    "copy: {src: /s/, dest: /a}": "+/a*, /s",
    "copy: {src: s, dest: /a, remote_src: true}": "+/a, /?",
    "copy: {src: ~/s, dest: /a}": "+/a, /?",
    "file: {src: s, path: /a}": "+/a, /?",
    "file: {path: relative}": "+/?",
    "file: {path: '/a/*.conf'}": "+/a?",
    "file: {path: '/a/b,/c'}": "+/?",
    "stat: {path: /a/}": "/a",
    "stat: {path: relative}": "/?",
    "stat: {path: /var/a}": "/var/a, packages?",
    "stat: {path: /etc/passwd}": "/etc/passwd",
    "stat: {path: /etc/hosts}": "/etc/hosts",
    "file: {path: /etc/passwd}": "+/?, +/etc/passwd",
    "file: {path: /etc/hosts}": "+/etc/hosts, +network?",
    "get_url: {url: 'file:///s', dest: /a}": "+/a, /s, network?",
    "unarchive: {src: s, dest: /a}": "+/a, packages?",
    "unarchive: {src: 'https://x/y', dest: /a, remote_src: true}": "+/a, network?, packages?",
    "file: {path: /a, owner: u, group: g}": "+/a, group g, user g, user u",
    "file: {path: /a, owner: root, group: 5}": "+/a",
    "file: {path: /a, owner: '{{ later }}'}": "+/a, user?",
    "ping: , become_user: u, remote_user: v": "user u, user v",
    "service: {name: a.service}": "+service a",
    "group: {name: g}": "+accounts?, +group g",
    # Options are rendered as far as that is possible and harmless.
    "file: {path: '/{{ known }}/{{ 1 + 1 }}'}": "+/k/2",
    "file: {path: '/a/{{ later }}/b'}": "+/a?",
    "file: {path: '{{ partly }}/b'}": "+/p?",
    "file: {path: '{{ circle }}'}": "+/?",
    "file: {path: '/a/{{ 9 | random }}'}": "+/a?",
    "file: {path: \"/a/{{ lookup('pipe', 'echo b') }}\"}": "+/a?",
    "file: {path: '/a/{{ {} }}'}": "+/a?",
    "file: {path: '/a/{% if true %}{{ known }}{% endif %}'}": "+/a/k",
    "file: {path: '/a/{{ ansible_hostname }}'}": "+/a/<ansible_hostname>",
    "file: {path: '/a/{{ undefined }}'}": "+/a?",
    "file: {path: '{{ omit }}'}": "",
    "file: {path: '/a/{{ item }}'}, loop: [b, c]": "+/a/b, +/a/c",
    "file: {path: '/a/{{ item }}'}, loop: []": "",
    "file: {path: '/a/{{ item }}'}, loop: [b, '{{ undefined }}']": "+/a/b, +/a?",
    "file: {path: '/a/{{ item }}'}, with_items: [[b], c]": "+/a/b, +/a/c",
    "file: {path: '/a/{{ item }}'}, with_items: b": "+/a/b",
    "file: {path: '/a/{{ item }}'}, with_lines: echo b": "+/a?",
    "file: {path: '/a/{{ item }}'}, with_dict: 1": "+/a?",
    "file: {path: '/a/{{ known }}'}, loop: '{{ later }}', loop_control: {loop_var: known}": "+/a?",
    "file: {path: '/a/{{ known }}'}, loop: [b], loop_control: {index_var: known}": "+/a?",
    "file: {path: '/a/{{ known }}'}, loop: [b], loop_control: {loop_var: known}": "+/a/b",
}
HEAD = "vars: {known: k, later: stale, partly: '/p/{{ later }}', circle: '{{ circle }}'}"


@pytest.fixture(scope="module")
def uses(tmp_path_factory):
    play, tasks = tasks_by_text(tmp_path_factory.mktemp("uses"), list(USES), HEAD)
    preview = Preview(play.analyses.profiles(play.play).variables, "h", {"later"}, symbolic=True)
    return lambda text: uses_of(tasks[text], preview)


@pytest.mark.parametrize("task", USES)
def test_what_a_task_touches(uses, task):
    shown = ("+" * use.writes + use.name + "*" * use.parents + "?" * use.assumed for use in uses(task))
    assert ", ".join(sorted(shown)) == USES[task]


def test_a_very_deep_path_counts_as_somewhere_below_its_first_components() -> None:
    key, exact = path_key("/a" * 20_000)
    assert not exact
    assert path_key("/a" * 64) == (key, True)
