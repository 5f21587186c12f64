"""Tasks whose path goes through a link that an earlier task of the same plan sets."""

from __future__ import annotations

import json

import pytest

pytestmark = pytest.mark.long

TOP = "{{ playbook_dir }}"
REPOINT = {"file": {"src": f"{TOP}/new", "dest": f"{TOP}/current", "state": "link"}}
REMOVE = {"file": {"path": f"{TOP}/current/data", "state": "absent"}}
TEMPFILE = {"tempfile": {"state": "directory", "path": TOP}, "register": "tmp"}
THROUGH = {"name": "Through", "copy": {"dest": "{{ tmp.path }}/shared/conf", "content": "lost\n"}}
UNSHOWN = "but not shown as a change"


def write(pyplay, *tasks):
    site = json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])
    pyplay.write({"site.yml": site, "old/conf": "one\n", "old/done": "", "new/conf": "two\n", "new/data/file": ""})
    (pyplay.root / "current").symlink_to("old")
    (pyplay.root / "conf").symlink_to("current/conf")


def apply(pyplay, *options):
    done = pyplay("apply", "site.yml", "--auto-approve", *options)
    assert done.code == 0, done.out + done.err
    return done.out + done.err


def test_a_removal_is_planned_at_the_new_target(pyplay):
    write(pyplay, REPOINT, REMOVE)
    shown = apply(pyplay, "--strict")
    assert f"- path {pyplay.root}/new/data" in shown
    assert "a directory with 1 file" in shown
    assert UNSHOWN not in shown


def test_two_dots_and_a_slash_after_a_new_link_are_planned_as_they_act(pyplay):
    link = {"file": {"src": "new/data", "dest": f"{TOP}/next/", "state": "link"}}
    write(pyplay, link, {"copy": {"dest": f"{TOP}/next/../conf", "content": "three\n"}})
    assert f"~ path {pyplay.root}/new/conf" in apply(pyplay, "--strict")
    assert (pyplay.root / "new/conf").read_text() == "three\n"
    assert "no changes" in apply(pyplay).lower()


def test_an_undecided_removal_is_previewed_at_the_new_target(pyplay):
    write(pyplay, REPOINT, {"command": "echo", "register": "said"}, REMOVE | {"when": "said.stdout == ''"})
    assert "if run, removes a directory with 1 file" in apply(pyplay)


@pytest.mark.gate_cases("task0", "task5")
@pytest.mark.parametrize(
    "task",
    [
        {"copy": {"dest": f"{TOP}/current/conf", "content": "one\n"}},
        {"copy": {"dest": f"{TOP}/current/", "src": "old/conf"}},
        {"copy": {"dest": f"{TOP}/conf", "content": "one\n", "follow": True}},
        {"lineinfile": {"path": f"{TOP}/conf", "regexp": ".", "line": "one"}},
        {"replace": {"path": f"{TOP}/current/conf", "regexp": "two", "replace": "one"}},
        {"shell": {"cmd": "echo one > conf", "creates": f"{TOP}/current/done"}},
    ],
)
def test_a_write_is_planned_at_the_new_target(pyplay, task):
    write(pyplay, REPOINT, task)
    shown = apply(pyplay, "--strict")
    assert ("! shell" if "shell" in task else "-two") in shown
    assert (pyplay.root / "new/conf").read_text() == "one\n"


@pytest.mark.gate_cases("link0--one")
@pytest.mark.parametrize(
    ("link", "expected"),
    [
        ({"file": {"src": f"{TOP}/old", "dest": "{{ tmp.path }}/shared", "state": "link"}}, "-one"),
        ({"command": "ln -s ../old {{ tmp.path }}/shared"}, "? copy (temporary path)/shared/conf"),
        ({"command": "ln -s ../old {{ tmp.path }}/shared", "changed_when": False}, "/old/conf  [Through]"),
    ],
)
def test_a_write_that_leaves_a_temporary_directory_is_shown_and_can_be_undone(pyplay, link, expected):
    write(pyplay, TEMPFILE, link, THROUGH, {"file": {"path": "{{ tmp.path }}", "state": "absent"}})
    shown = apply(pyplay)
    assert expected in shown
    assert "Applied: 1 updated" in shown
    undone = pyplay("undo", "last", "--auto-approve")
    assert (pyplay.root / "old/conf").read_text() == "one\n", undone.out + undone.err
