"""On a host that nobody has touched, `plan --no-refresh` finds the same changes as a plan that asks the host."""

import json
import shutil

import pytest


def overriding_tasks(root):
    """Return, by case, tasks of which a later one undoes the work of the first."""

    def copy(name, **more):
        return {"copy": {"dest": f"{root}/{name}", "content": "text\n", **more}}

    def file(name, state, **more):
        return {"file": {"path": f"{root}/{name}", "state": state, **more}}

    def link(name):
        return file(name, "link", src=f"{root}/target", force=True)

    def line(name):
        return {"lineinfile": {"path": f"{root}/{name}", "line": "line", "create": True}}

    return {
        "file to link": [copy("a"), link("a")],
        "link to file": [link("b"), copy("b")],
        "link to directory": [link("c"), file("c", "absent"), file("c", "directory")],
        "edited copy": [copy("d"), line("d")],
        "overwritten line": [line("e"), copy("e")],
        "replaced line": [line("f"), {"replace": {"path": f"{root}/f", "regexp": "line", "replace": "other"}}],
        "recursive mode": [copy("g/file", mode="0600"), file("g", "directory", mode="0755", recurse=True)],
        "edited archive": [{"unarchive": {"src": "i.tar", "dest": f"{root}/i"}}, copy("i/file")],
        "removed parent": [line("h/file"), file("h", "absent")],
    }


@pytest.mark.long
def test_a_task_that_a_later_one_undoes_is_a_change(pyplay):
    cases = overriding_tasks(pyplay.root)
    tasks = [task for name, (first, *later) in cases.items() for task in ({"name": name, **first}, *later)]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play]), "target": "", "g/file": "", "i/other": ""})
    shutil.make_archive(str(pyplay.root / "i"), "tar", pyplay.root / "g", "file")
    assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    steps = json.loads(pyplay("plan", "site.yml", "--json", "--no-refresh").out)["groups"][0]["steps"]
    assert {step["task"]: step["verdict"] for step in steps if step["task"] in cases} == dict.fromkeys(cases, "change")
