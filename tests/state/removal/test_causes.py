"""Each orphan has a cause that is true, and names a variable only if nothing else can be the reason."""

from __future__ import annotations

import json

import pytest
from prunes import apply, copy, write

from pyplay.base.user_key import find_key
from pyplay.state.plan.file.plan_file import read_proposal

pytestmark = pytest.mark.long


def causes(pyplay, *words):
    done = pyplay("plan", "site.yml", "-clocal", "--prune", "-osite.plan", *words)
    assert done.code == 0, done
    plan = read_proposal(str(pyplay.root / "site.plan"), find_key(pyplay.environ)).plan
    return {
        each.key.identity.rpartition("/t/")[2]: each.advice.cause
        for each in plan.orphans.removals
        if each.stops_managing
    }


def looped(name, loop=None, **keywords):
    return copy(name + "-{{ item }}", loop=loop or f"{{{{ {name} | default([]) }}}}", **keywords) | {"name": name}


def test_what_has_left_the_play_is_named(pyplay):
    directory = {"file": {"path": "{{ playbook_dir }}/t/parent/db", "state": "directory"}}
    roles = {"db": [directory, copy("db.conf")], "emptied": [copy("emptied")], "web": [looped("sites")]}
    pyplay.write({f"roles/{name}/tasks/main.yml": json.dumps(tasks) for name, tasks in roles.items()})
    pyplay.write({"inv": "[web]\na"})
    other = {"hosts": "web", "tasks": [copy("served")]}
    tasks = [copy("private", no_log=True), copy("secret") | {"name": "Get https://ann:hunter2@example.org"}]
    write(pyplay, {"roles": ["db", "emptied", {"role": "web", "sites": ["a", "b"]}], "tasks": tasks}, other)
    apply(pyplay, "-iinv")
    pyplay.write({"inv": "a\n[web]", "roles/emptied/tasks/main.yml": "[]"})
    write(pyplay, {"roles": ["emptied", {"role": "web", "sites": ["a"]}]}, other)
    assert causes(pyplay, "-iinv") == {
        **dict.fromkeys(["parent", "parent/db", "db.conf"], "role db was removed from the play"),
        "emptied": "the task 'emptied : emptied' is no longer in the project",
        "sites-b": "no longer declared by the task 'web : sites'",
        "private": "the task 'private' is no longer in the project",
        "secret": "its task is no longer in the project",
        "served": "the host is no longer in the play",
    }


@pytest.mark.full
def test_a_variable_is_named_only_if_it_alone_can_be_the_reason(pyplay):
    def project(variables, literal, limit):
        pyplay.write({"group_vars/all.yml": json.dumps(variables | {"same": ["a", "b"], "one": "a"})})
        tasks = [
            *map(looped, ("edited", "moved", "deleted", "given")),
            looped("private", "{{ edited }}", no_log=True),
            looped("{{ one }}-named", "{{ edited }}"),
            looped("two", "{{ edited + moved }}"),
            looped("inline", ["{{ one }}", *literal]),
            looped("rewritten", f"{{{{ same[:{limit}] }}}}"),
            looped("{{ prefix }}", "{{ same[:1] }}"),
            copy("flag", when="flag"),
            {"include_tasks": "inner.yml", "when": "flag"},
        ]
        write(pyplay, {"tasks": tasks})

    pyplay.write({"inner.yml": json.dumps([copy("inner")])})
    both = ["a", "b"]
    project({"edited": both, "moved": both, "given": both, "deleted": ["b"], "flag": True, "prefix": "old"}, ["b"], 2)
    apply(pyplay, "-ia,")
    project({"edited": ["a"], "moved": both, "given": both, "flag": False, "prefix": "new"}, [], 1)
    pyplay.write({"host_vars/a.yml": "moved: [a, c]"})
    assert causes(pyplay, "-ia,", "-e{given: [a]}") == {
        **dict.fromkeys(["edited-b", "private-b", "a-named-b"], "no longer declared by `edited` in group_vars/all.yml"),
        **dict.fromkeys(["flag", "inner"], "no longer declared by `flag` in group_vars/all.yml"),
        **{f"{name}-b": f"no longer declared by the task '{name}'" for name in ("two", "inline", "rewritten")},
        "moved-b": "the variable `moved` now comes from host_vars/a.yml",
        "given-b": "the variable `given` now comes from -e",
        "deleted-b": "the variable `deleted` is no longer defined",
        "old-a": "no longer declared by the task '{{ prefix }}'",
    }


UNNAMED = {"copy": {"dest": "{{ playbook_dir }}/t/sites-{{ item }}", "content": ""}, "loop": "{{ sites }}"}
NEW_ADDRESSES = {
    "a role's parameter": lambda sites: {"roles": [{"role": "named", "sites": sites}]},
    "the parameter of an unnamed task's role": lambda sites: {"roles": [{"role": "unnamed", "sites": sites}]},
    "a renamed play": lambda sites: {"name": str(sites), "vars": {"sites": sites}, "tasks": [looped("sites")]},
    "a renamed task": lambda sites: {"vars": {"sites": ["kept", *sites]}, "tasks": [UNNAMED | {"name": str(sites)}]},
}


@pytest.mark.full
@pytest.mark.parametrize("play", NEW_ADDRESSES.values(), ids=NEW_ADDRESSES)
def test_a_task_with_a_new_address_is_not_called_gone(pyplay, play):
    roles = {"named": [looped("sites")], "unnamed": [UNNAMED]}
    pyplay.write({f"roles/{name}/tasks/main.yml": json.dumps(tasks) for name, tasks in roles.items()})
    write(pyplay, play(["a"]))
    apply(pyplay, "-ia,")
    write(pyplay, play([]))
    assert causes(pyplay, "-ia,")["sites-a"].startswith("no longer declared by ")
    said = pyplay("plan", "site.yml", "-clocal", "-ia,", "--prune").out
    assert "no longer declared by its task" in said
    assert "no longer in the project" not in said


@pytest.mark.full
def test_the_summary_of_a_cause_says_what_happens_to_each_orphan(pyplay):
    pyplay.write({"t/sites-changed": "old", "t/sites-found": "x"})
    write(pyplay, {"tasks": [looped("sites")]})
    apply(pyplay, "-ia,", "-e", json.dumps({"sites": ["new", "changed", "found"]}))
    plan = ("plan", "site.yml", "-clocal", "-ia,", "-e", json.dumps({"sites": []}))
    said = pyplay(*plan, "--prune").out
    assert "\nOn localhost, 1 path to remove, 1 path to restore: no longer" in said
    assert "/t/sites-found (task 'sites').\n" in said
    said = pyplay(*plan).out
    assert "\nOn localhost, 1 path may be removed, 1 path may be restored if you add" in said
