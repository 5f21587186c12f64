"""What a prune or destroy leaves on a host stays in the ledger, and the commands that it prints for that work."""

import json
import re
import shlex

import pytest
from prunes import apply, copy, write

pytestmark = pytest.mark.long
DIRECTORY = {"file": {"path": "t/full", "state": "directory"}}
LINE = {"lineinfile": {"path": "t/lines", "line": "found"}}


def play(pyplay, *tasks):
    write(pyplay, {"hosts": "localhost", "tasks": tasks})


def follow(pyplay, said, hint, *more):
    commands = re.findall(f"to {hint}: pyplay (.*)", said)
    for done in (pyplay(*shlex.split(command), *more) for command in commands):
        assert done.code == 0, done
    return len(commands)


def left_by_a_prune(pyplay, *words):
    pyplay.write({"t/found": "x", "t/lines": "other\nfound\n"})
    play(pyplay, copy("found"), copy("edited"), DIRECTORY, LINE)
    apply(pyplay)
    pyplay.write({"t/edited": "by hand", "t/full/theirs": ""})
    play(pyplay)
    return apply(pyplay, "--prune", *words, code=2)


@pytest.mark.full
def test_later_plans_count_them_until_they_are_removed(pyplay):
    said = left_by_a_prune(pyplay)
    later = pyplay("plan", "site.yml", "--prune", "--with-data", "--exit-code")
    assert (
        later.code,
        "4 resources remain on the hosts, but no task declares them" in later.out,
        "t/found" in later.out.partition("Orphans that still grant access")[0],
    ) == (
        0,
        True,
        False,
    )
    names = re.findall(r"existed before the first apply: .* \(task '(\w+)'\)", said)
    assert (follow(pyplay, said, "remove", "--auto-approve"), len(names)) == (2, 2)
    apply(pyplay, *(f"--prune-existing={name}" for name in names))
    assert {path.name: path.read_text() for path in pyplay.root.glob("t/[a-z]*")} == {"lines": "other\n"}
    assert pyplay("ledger", "list").out == ""
    assert pyplay("undo", "last", "--auto-approve").code == 0
    assert pyplay("ledger", "list").out.count("pre-existing localhost:") == 2


@pytest.mark.full
def test_they_go_only_when_forced_and_can_be_forgotten(pyplay):
    said = left_by_a_prune(pyplay, "-v")
    for words in (["--with-data"], [f"--only=localhost:path:{pyplay.root}/t/found"]):
        assert pyplay("destroy", "site.yml", "--auto-approve", *words).code == 0
    assert pyplay("destroy", "site.yml", "--auto-approve", "--force").code == 5
    assert follow(pyplay, said, "stop tracking") == 4
    assert (pyplay("ledger", "list").out, len(list(pyplay.root.glob("t/[a-z]*")))) == ("", 4)


@pytest.mark.full
def test_a_task_takes_them_up_again_and_keeps_an_edit_as_the_original(pyplay):
    left_by_a_prune(pyplay)
    play(pyplay, copy("found"), copy("edited"), DIRECTORY, LINE)
    assert "but no task declares" not in apply(pyplay)
    assert "(not removed)" not in pyplay("ledger", "list").out
    pyplay("destroy", "site.yml", "--auto-approve")
    assert (pyplay.root / "t/edited").read_text() == "by hand"


DATABASE = """import os
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"name": {}, "state": {"default": "present"}}, supports_check_mode=True)
if os.path.exists("server-is-gone"):
    module.fail_json(msg="cannot connect")
path, present = "t/" + module.params["name"], module.params["state"] == "present"
changed = os.path.exists(path) != present
if changed and not module.check_mode:
    (os.mkdir if present else os.rmdir)(path)
module.exit_json(changed=changed)
"""


def with_databases(pyplay, *names):
    undo = {"remove": {"state": "absent"}, "data": True}
    declared = {"database": {"kind": "database", "identity": ["name"], "created": {"changed": "true"}, "undo": undo}}
    pyplay.write({"library/database.py": DATABASE, "resources.yml": f"pyplay_resources: {json.dumps(declared)}"})
    play(pyplay, *[copy("conf")] * bool(names), {"database": {"name": "{{ item }}"}, "loop": names})


@pytest.mark.full
def test_data_goes_when_that_is_allowed_later_and_does_not_come_back(pyplay):
    with_databases(pyplay, "shop", "blog")
    apply(pyplay)
    with_databases(pyplay, "shop")
    assert "use --with-data" in apply(pyplay, "--prune")
    apply(pyplay)
    with_databases(pyplay)
    said = apply(pyplay, "--prune", "--with-data")
    assert "Undo cannot fully restore database blog" in said
    done = pyplay("undo", "last", "--auto-approve")
    assert (done.code, "database blog, cannot be restored" in done.out) == (2, True), done
    assert [path.name for path in pyplay.root.glob("t/[a-z]*")] == ["conf"]


def test_a_destroy_can_be_finished_after_the_server_has_gone(pyplay):
    with_databases(pyplay, "shop")
    apply(pyplay)
    pyplay.write({"server-is-gone": ""})
    words = "destroy", "site.yml", "--auto-approve", "--with-data"
    failed = pyplay(*words)
    assert (failed.code, follow(pyplay, failed.out, "stop tracking"), pyplay(*words).code) == (2, 1, 0)
    assert pyplay("ledger", "list").out == ""
