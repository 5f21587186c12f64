"""A saved plan is compared only on what its tasks set or read."""

import json

import pytest
from plan_steps import resource

from pyplay.state.plan.model.compared import ignored_attributes
from pyplay.state.plan.model.steps import Call

OLD, NEW = {"version": "1"}, {"version": "2"}
USER = {"shell": "/bin/sh", "groups": ["adm"]}
FILE = {"type": "file", "content": "1", "mode": "0644"}


@pytest.mark.parametrize(
    ("module", "args", "planned", "ignored"),
    [
        ("apt", {"name": "a"}, resource(OLD, OLD, "package a:amd64"), "version"),
        ("apt", {"name": "a", "state": "absent"}, resource(OLD, None, "package a:amd64"), "version"),
        ("apt", {"name": ["a", "b=1"]}, resource(OLD, OLD, "package a:amd64"), "version"),
        ("apt", {"name": ["a", "b=1"]}, resource(OLD, OLD, "package b:amd64"), ""),
        ("apt", {"name": ["a"], "state": "latest"}, resource(OLD, OLD, "package a:amd64"), ""),
        ("apt", {"upgrade": "dist"}, resource(OLD, NEW, "package a:amd64"), ""),
        ("user", {"name": "a"}, resource(USER, USER, "user a"), "groups shell"),
        ("user", {"groups": "adm", "append": True, "shell": "/bin/sh"}, resource(USER, USER, "user a"), "groups"),
        ("user", {"groups": "adm"}, resource(USER, USER, "user a"), "shell"),
        ("copy", {}, resource(FILE, {"type": "file", "content": "2"}), "mode"),
        ("copy", {"force": False}, resource(FILE, FILE), "content mode"),
        ("file", {"state": "absent"}, resource(FILE, None), "mode"),
    ],
)
def test_which_attributes_are_ignored(module, args, planned, ignored):
    names = ignored_attributes(Call(module=f"ansible.builtin.{module}", args=args), planned)
    assert sorted(names & planned.before.keys()) == ignored.split()


def append(text):
    return lambda path: path.write_text(path.read_text() + text)


def chmod(path):
    path.chmod(0o600)


LINE = {"lineinfile": {"path": "conf", "regexp": "^a=", "line": "a=2"}}
REPLACE = {"replace": {"path": "conf", "regexp": "secret", "replace": "x"}}
USE_MODE = {"copy": {"dest": "mode", "content": "{{ conf.mode }}"}}


@pytest.mark.long
@pytest.mark.gate_cases("another line", "a registered mode")
@pytest.mark.parametrize(
    ("tasks", "disturb", "code"),
    [
        pytest.param([LINE], append("b=1\n"), 0, id="another line"),
        pytest.param([LINE | {"async": 20, "poll": 1}], append("b=1\n"), 0, id="another line, in a job"),
        pytest.param([LINE], append("a=3\n"), 6, id="a matching line"),
        pytest.param([REPLACE], append("b=1\n"), 0, id="text that is not replaced"),
        pytest.param([REPLACE], append("secret\n"), 6, id="text that would be replaced"),
        pytest.param([{"copy": {"dest": "conf", "content": "new"}}], chmod, 0, id="a mode that is kept"),
        pytest.param([{"copy": {"dest": "conf", "content": "new"}}], append("b=1\n"), 6, id="overwritten content"),
        pytest.param([{"file": {"path": "conf"}, "register": "conf"}, USE_MODE], chmod, 6, id="a registered mode"),
    ],
)
def test_what_stops_a_saved_plan(pyplay, tasks, disturb, code):
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play]), "conf": "a=1\n"})
    assert pyplay("plan", "site.yml", "-o", "saved").code == 0
    disturb(pyplay.root / "conf")
    assert (done := pyplay("apply", "saved")).code == code, done
